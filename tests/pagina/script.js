"use strict";

/** Desfaz o `SemRepeticao` de gerar.py. O último valor é o que tem todos os outros. */
function lerOsDados() {
  const valores = [];
  for (const valor of JSON.parse(document.getElementById("dados").textContent)) {
    if (valor instanceof Object) {
      Object.keys(valor).forEach((chave) => (valor[chave] = valores[valor[chave]]));
    }
    valores.push(valor);
  }
  return valores.at(-1);
}

const dados = lerOsDados();
const porId = (id) => document.getElementById(id);

const INICIO = { id: "inicio", aba: "Início" };
const RESUMO = { id: "resumo", aba: "Resumo" };
const EXPLORE = { id: "explore", aba: "Explore" };
const ROTEIRO = [INICIO, ...dados.capitulos, RESUMO, EXPLORE];
const AMBOS = [0, 1];
const DURACAO = { mensagem: 280, outroPasso: 90 }; // milissegundos

// Onde o leitor está.
let capitulo = INICIO;
let cenario = dados.cenarios[0]; // este e o seguinte, só no Explore
let falha = cenario.falhas[0];
let quadro = 0; // a posição na lista que `quadros` devolve
let comRaias = false;
let comCodigo = false;
let tocando = null; // enquanto uma tecla toca os passos, identifica essa tecla
const apostas = new Map(); // {capítulo: a posição da opção escolhida}

// --- os quadros de um capítulo ---

/** Devolve o que está na tela depois de cada passo: quantos cada lado deu, e que lados aparecem. */
function quadros() {
  const { paradas = [], resposta, passosDaResposta } = capitulo === EXPLORE ? falha : capitulo;
  const lista = [{ passos: [0, 0], lados: AMBOS, parada: true }];
  for (const { passos: meta, lados = AMBOS, legenda } of paradas) {
    let passos = lista.at(-1).passos;
    while (passos.some((quantos, lado) => quantos < meta[lado])) {
      passos = passos.map((quantos, lado) => Math.min(quantos + 1, meta[lado]));
      lista.push({ passos, lados });
    }
    Object.assign(lista.at(-1), { parada: true, legenda });
  }
  if (resposta) {
    lista.push({ passos: passosDaResposta, lados: AMBOS, parada: true, resposta });
  }
  return lista;
}

function osDoisLados() {
  return (capitulo === EXPLORE ? falha : capitulo).lados;
}

/** Devolve a cena de um lado depois de tantos passos. É a `Cena` de palco.py. */
function cenaDe(lado, passos) {
  const [palco, placar, raias, fala, viagem, codigo] = lado.cenas.at(passos);
  return { palco, placar, raias, fala, viagem, codigo };
}

/** Devolve as cenas novas de um quadro, cada uma com a posição do seu lado. */
function cenasNovas(lista, n) {
  const andaram = AMBOS.filter((lado) => lista[n].passos[lado] > lista[n - 1]?.passos[lado]);
  return andaram.map((lado) => ({ lado, ...cenaDe(osDoisLados()[lado], lista[n].passos[lado]) }));
}

// --- o desenho de um lado ---

/** Cria um elemento. Um filho que é um texto entra como texto, e um que é falso fica de fora. */
function criar(tag, classes, ...filhos) {
  const elemento = document.createElement(tag);
  elemento.className = classes || "";
  elemento.append(...filhos.filter(Boolean));
  return elemento;
}

/** Desenha uma `Peca` de pecas.py, ou devolve o texto que está no lugar dela. */
function desenhar(peca) {
  if (typeof peca === "string") {
    return peca;
  }
  const [[classes, raia, lugar], ...filhos] = peca;
  const elemento = criar("div", classes, ...filhos.map(desenhar));
  elemento.dataset.raia = raia;
  elemento.style.gridArea = lugar;
  return elemento;
}

/** Devolve as peças que têm este nome, como "trava" ou "estoque.trava". */
function acharPecas(onde, nome) {
  const [classe, raia] = nome.split(".").reverse();
  return [...onde.querySelectorAll(raia ? `.${classe}[data-raia=${raia}]` : `.${classe}`)];
}

/** A última cena entra junto, invisível, para guardar o espaço. Assim, nada pula de lugar. */
function desenharPalco(lado, passos) {
  const palco = desenhar(cenaDe(lado, passos).palco);
  palco.append(desenhar(lado.cabecalho));
  if (!quadros()[quadro].resposta) {
    palco.append(criar("div", "grupo reserva", ...desenhar(cenaDe(lado, -1).palco).children));
  }
  return palco;
}

function desenharRaias(cenas) {
  const caixa = criar("pre", "raias", ...cenas.map(({ raias }) => criar("div", "", raias)));
  caixa.tabIndex = 0; // para rolar com o teclado
  caixa.role = "img";
  caixa.ariaLabel = "Os passos, desenhados em raias. A lista deles vem a seguir.";
  return caixa;
}

function desenharCodigo(lado, trecho) {
  const linhas = (trecho?.linhas ?? []).map(([numero, texto]) =>
    criar("p", numero === trecho.atual && "atual", `${String(numero).padStart(3)}  ${texto}`),
  );
  const onde = criar("p", "onde", trecho?.onde ?? "Este passo não vem de uma linha da loja.");
  const comandos = lado.comandos.map((comando) => criar("p", "comando", comando));
  return criar("div", "codigo", onde, ...linhas, ...comandos);
}

/** Desenha um lado depois de tantos passos. O que descansa fica só com o placar. */
function desenharLado(lado, passos, descansa) {
  const cenas = lado.cenas.slice(0, passos + 1).map((_, n) => cenaDe(lado, n));
  const { placar, codigo } = cenas.at(-1);
  const titulo = criar("h2", "", lado.titulo);
  if (descansa) {
    const resumo = passos ? desenhar(placar) : criar("p", "nota", "a seguir");
    return criar("section", "lado descansa", titulo, resumo);
  }
  const comTravas = cenas.some(({ raias }) => raias.includes("█"));
  titulo.className = comRaias ? "" : "so-para-ouvir"; // o palco já tem o título
  return criar(
    "section",
    "lado",
    titulo,
    comRaias && comTravas && criar("p", "nota", "█ é uma trava, que continua lá sob uma seta."),
    comRaias ? desenharRaias(cenas) : desenharPalco(lado, passos),
    criar("ol", "so-para-ouvir", ...cenas.slice(1).map(({ fala }) => criar("li", "", fala))),
    desenhar(placar),
    comCodigo && desenharCodigo(lado, codigo),
  );
}

function desenharLados(passos, aparecem) {
  const lados = osDoisLados().map((lado, n) => desenharLado(lado, passos[n], !aparecem.includes(n)));
  porId("lados").replaceChildren(...lados);
  porId("lados").className = aparecem.length === 2 ? "os-dois" : "um-so";
  document.querySelectorAll(".raias").forEach((caixa) => (caixa.scrollTop = caixa.scrollHeight));
}

// --- o movimento ---

/** Faz uma mensagem sair de uma peça, andar pelo fio ou pelo arco e entrar em outra. */
function viajar(lado, [texto, ...nomes]) {
  const [de, fio, para] = nomes.map((nome) => acharPecas(lado, nome)[0].getBoundingClientRect());
  const origem = lado.getBoundingClientRect();
  const ponto = (peca, y = peca.y + peca.height / 2) => {
    const x = Math.max(fio.left, Math.min(peca.x + peca.width / 2, fio.right));
    return { left: `${x - origem.x}px`, top: `${y - origem.y}px` };
  };
  const caminho = [ponto(de), ponto(de, fio.top), ponto(para, fio.top), ponto(para)];
  const viajante = lado.appendChild(criar("div", "mensagem viajante", texto));
  viajante.animate(caminho, { duration: DURACAO.mensagem, fill: "forwards" });
}

/** Mostra, um a um, os quadros desde `de` até o atual. Qualquer `mostrar` interrompe. */
async function tocar(de) {
  const lista = quadros();
  const esta = (tocando = Symbol());
  for (let n = de; n < quadro && tocando === esta; n++) {
    desenharLados(lista[n].passos, lista[quadro].lados);
    const mensagens = cenasNovas(lista, n + 1).filter(({ viagem }) => viagem && !comRaias);
    mensagens.forEach(({ lado, viagem }) => viajar(porId("lados").children[lado], viagem));
    const duracao = mensagens.length ? DURACAO.mensagem : DURACAO.outroPasso;
    await new Promise((seguir) => setTimeout(seguir, duracao));
  }
  if (tocando === esta) {
    pararNoQuadro();
  }
}

/** Desenha o quadro atual e acende as peças de que a legenda fala. */
function pararNoQuadro() {
  tocando = null;
  const { passos, lados } = quadros()[quadro];
  desenharLados(passos, lados);
  for (const trecho of porId("legenda").querySelectorAll("mark")) {
    for (const lado of document.querySelectorAll(".lado:not(.descansa)")) {
      acharPecas(lado, trecho.dataset.peca).forEach((peca) => peca.classList.add("acesa"));
    }
  }
  document.querySelector(".codigo .atual")?.scrollIntoView({ block: "nearest" });
}

// --- as telas ---

function mostrarIntroducao() {
  const tela = porId("introducao");
  tela.querySelector("h1").textContent = capitulo.titulo;
  tela.querySelector(".prosa").innerHTML = capitulo.introducao;
  tela.querySelector("legend").textContent = `Aposte: ${capitulo.pergunta}`;
  const botoes = capitulo.opcoes.map((opcao, posicao) => {
    const botao = criar("button", "", `${posicao + 1}. ${opcao}`);
    botao.setAttribute("aria-pressed", apostas.get(capitulo) === posicao);
    botao.onclick = () => apostar(posicao);
    return botao;
  });
  tela.querySelector(".opcoes").replaceChildren(...botoes);
  return tela.textContent;
}

function mostrarResposta(legenda) {
  const aposta = apostas.get(capitulo);
  let comeco = "Resposta:";
  if (aposta === capitulo.certa) {
    comeco = "✓ Você acertou:";
  } else if (aposta !== undefined) {
    comeco = `✗ Você apostou em “${capitulo.opcoes[aposta]}”. Resposta:`;
  }
  legenda.innerHTML = ` ${capitulo.resposta}`;
  legenda.prepend(criar("b", "resposta", `${comeco} ${capitulo.opcoes[capitulo.certa]}.`));
  porId("saiba-mais").querySelector(".prosa").innerHTML = capitulo.saibaMais;
}

function mostrarAcertos() {
  const acertos = [...apostas].filter(([{ certa }, aposta]) => aposta === certa).length;
  porId("acertos").textContent = `Apostas que você acertou: ${acertos} de ${apostas.size}.`;
  porId("acertos").hidden = !apostas.size;
}

/** Escreve a legenda, desenha os dois lados e devolve o que um leitor de tela deve dizer. */
function mostrarHistoria(lista) {
  const { legenda, resposta } = lista[quadro];
  const novas = cenasNovas(lista, quadro);
  const nomeDo = (lado) => osDoisLados()[lado].titulo.split(/[:,]/)[0];
  const falas = novas.map(({ lado, fala }) => `(${nomeDo(lado)}) ${fala}`).join(" ");
  const caixa = porId("legenda");
  if (resposta) {
    mostrarResposta(caixa);
  } else if (legenda) {
    caixa.innerHTML = legenda;
  } else {
    caixa.textContent = falas || caixa.dataset.explore;
  }
  pararNoQuadro();
  const vereditos = document.querySelectorAll(".lado:not(.descansa) .placar:not(.andamento)");
  const placares = [...vereditos].map((placar) => placar.innerText);
  return [legenda ? falas : "", caixa.textContent, ...placares].join(" ");
}

function mostrarCabecalho() {
  porId("do-capitulo").hidden = capitulo === EXPLORE;
  porId("do-capitulo").querySelector("h1").textContent = capitulo.titulo ?? "";
  porId("do-capitulo").querySelector("p").textContent = capitulo.pergunta ?? "";
  porId("da-escolha").hidden = capitulo !== EXPLORE;
  porId("falha").replaceChildren(...cenario.falhas.map(({ texto, id }) => new Option(texto, id)));
  porId("cenario").value = cenario.id;
  porId("falha").value = falha.id;
}

function mostrarControles(lista, emHistoria) {
  const noFim = quadro === lista.length - 1;
  const paradas = lista.filter((outro) => outro.parada).length - 1;
  const vistas = lista.slice(1, quadro + 1).filter((outro) => outro.parada).length;
  porId("progresso").textContent = emHistoria ? `${vistas} de ${paradas}` : "";
  porId("avancar").textContent = noFim && emHistoria ? "Próximo →" : "Avançar →";
  porId("avancar").setAttribute("aria-disabled", noFim && capitulo === EXPLORE);
  porId("recuar").setAttribute("aria-disabled", capitulo === INICIO);
  porId("ver-raias").setAttribute("aria-pressed", comRaias);
  porId("ver-codigo").setAttribute("aria-pressed", comCodigo);
  const naResposta = Boolean(lista[quadro].resposta);
  porId("um-passo").hidden = porId("um-passo-atras").hidden = !emHistoria || naResposta;
  porId("ver-raias").hidden = porId("ver-codigo").hidden = !emHistoria;
  porId("saiba-mais").hidden = !naResposta;
  porId("saiba-mais").open = false;
  ROTEIRO.forEach((outro, n) => {
    porId("abas").children[n].ariaCurrent = outro === capitulo ? "step" : null;
  });
}

function mostrar() {
  const lista = quadros();
  quadro = Math.max(0, Math.min(quadro, lista.length - 1));
  const emHistoria = capitulo === EXPLORE || quadro > 0;
  const deTexto = capitulo.introducao ? "introducao" : capitulo.id;
  const tela = porId(emHistoria ? "historia" : deTexto);
  for (const outra of porId("principal").children) {
    outra.hidden = outra !== tela;
  }
  mostrarCabecalho();
  mostrarControles(lista, emHistoria);
  mostrarAcertos();
  tocando = null;
  if (capitulo !== EXPLORE || quadro === 0) {
    scrollTo(0, 0); // no Explore, uma janela pequena fica no lado que o leitor está olhando
  }
  if (emHistoria) {
    porId("voz").textContent = mostrarHistoria(lista);
  } else {
    porId("voz").textContent = capitulo.introducao ? mostrarIntroducao() : tela.textContent;
  }
}

// --- o endereço da página, que guarda onde o leitor está ---

/** Vai a um quadro. Só uma troca de capítulo entra no histórico, para o Voltar do navegador. */
function ir(novoCapitulo, novoQuadro) {
  const guardar = novoCapitulo === capitulo ? "replaceState" : "pushState";
  capitulo = novoCapitulo;
  quadro = novoQuadro;
  mostrar();
  const escolha = capitulo === EXPLORE ? `&cenario=${cenario.id}&falha=${falha.id}` : "";
  const numeros = dados.capitulos.map((outro) => (apostas.get(outro) ?? -1) + 1); // 0: sem aposta
  const feitas = apostas.size ? `&apostas=${numeros.join("")}` : "";
  try {
    history[guardar](null, "", `#capitulo=${capitulo.id}${escolha}${feitas}&passo=${quadro}`);
  } catch {
    // Dentro de outro site, o navegador pode proibir a troca do endereço. A página segue sem ela.
  }
}

/** Devolve o item da lista que tem este id ou, se nenhum tem, o primeiro. */
function achar(lista, id) {
  return lista.find((item) => item.id === id) ?? lista[0];
}

function abrirOEndereco() {
  const campos = new URLSearchParams(location.hash.slice(1));
  capitulo = achar(ROTEIRO, campos.get("capitulo"));
  if (capitulo === EXPLORE) {
    cenario = achar(dados.cenarios, campos.get("cenario"));
    falha = achar(cenario.falhas, campos.get("falha"));
  }
  dados.capitulos.forEach((outro, n) => {
    const aposta = campos.get("apostas")?.[n] - 1;
    if (outro.opcoes[aposta] && !apostas.has(outro)) {
      apostas.set(outro, aposta);
    }
  });
  ir(capitulo, parseInt(campos.get("passo")) || 0);
}

// --- o que o leitor faz ---

/** Anda para a frente (1) ou para trás (-1), até a próxima parada ou só um passo. */
function andar(sentido, umPassoSo = false) {
  if (tocando && sentido > 0) {
    return pararNoQuadro(); // a segunda tecla pula o movimento
  }
  const lista = quadros();
  const origem = quadro;
  let destino = quadro + sentido;
  while (lista[destino] && !lista[destino].parada && !umPassoSo) {
    destino += sentido;
  }
  const vizinho = ROTEIRO[ROTEIRO.indexOf(capitulo) + sentido];
  if (lista[destino]) {
    ir(capitulo, destino);
    const semMovimento = matchMedia("(prefers-reduced-motion: reduce)").matches;
    if (sentido > 0 && !lista[destino].resposta && !semMovimento) {
      tocar(origem);
    }
  } else if (vizinho) {
    ir(vizinho, sentido > 0 ? 0 : Infinity);
  }
}

function apostar(posicao) {
  apostas.set(capitulo, posicao);
  porId("principal").focus({ preventScroll: true }); // o botão da aposta vai sumir
  andar(1);
}

function escolher() {
  cenario = achar(dados.cenarios, porId("cenario").value);
  falha = achar(cenario.falhas, porId("falha").value);
  ir(EXPLORE, 0);
}

function aoTeclar(evento) {
  const { key, shiftKey, target } = evento;
  const apertaUmBotao = key === " " && target.matches("button, summary");
  const rolaAsRaias = key.startsWith("Arrow") && target.matches(".raias:focus-visible");
  if (evento.altKey || evento.ctrlKey || evento.metaKey || apertaUmBotao || rolaAsRaias) {
    return;
  }
  const espaco = shiftKey ? -1 : 1;
  const sentido = { ArrowRight: 1, PageDown: 1, ArrowLeft: -1, PageUp: -1, " ": espaco }[key];
  if (sentido) {
    evento.preventDefault(); // numa lista, estas teclas mudariam a escolha
    andar(sentido, shiftKey && key !== " ");
  } else if (quadro === 0 && capitulo.opcoes?.[key - 1]) {
    apostar(key - 1);
  }
}

/** Depois de um clique do mouse, o espaço avança a página, em vez de apertar o botão de novo. */
function aoClicar(evento) {
  if (evento.detail > 0 && evento.target.closest("button, summary")) {
    porId("principal").focus({ preventScroll: true });
  }
}

function criarAba(destino, posicao) {
  const partes = destino.opcoes
    ? [`${posicao} `, criar("span", "nome", destino.aba)]
    : [destino.aba];
  const aba = criar("button", "", ...partes);
  aba.setAttribute("aria-label", aba.textContent);
  aba.onclick = () => ir(destino, 0);
  return aba;
}

porId("sem-script").remove();
porId("controles").hidden = false;
porId("abas").append(...ROTEIRO.map(criarAba));
porId("cenario").append(...dados.cenarios.map(({ texto, id }) => new Option(texto, id)));
porId("cenario").onchange = escolher;
porId("falha").onchange = escolher;
porId("recuar").onclick = () => andar(-1);
porId("avancar").onclick = () => andar(1);
porId("um-passo-atras").onclick = () => andar(-1, true);
porId("um-passo").onclick = () => andar(1, true);
porId("ver-raias").onclick = () => {
  comRaias = !comRaias;
  mostrar();
};
porId("ver-codigo").onclick = () => {
  comCodigo = !comCodigo;
  mostrar();
};
addEventListener("keydown", aoTeclar);
addEventListener("click", aoClicar);
addEventListener("hashchange", abrirOEndereco);
abrirOEndereco();
