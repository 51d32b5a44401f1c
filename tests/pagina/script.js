"use strict";

// Nos dados, um número no lugar de um valor é a posição dele em `dados.valores` (veja gerar.py).
const dados = JSON.parse(document.getElementById("dados").textContent);
const valor = (numero) => dados.valores[numero];
const porId = (id) => document.getElementById(id);

const INICIO = { id: "inicio", aba: "Início" };
const RESUMO = { id: "resumo", aba: "Resumo" };
const EXPLORE = { id: "explore", aba: "Explore" };
const ROTEIRO = [INICIO, ...dados.capitulos, RESUMO, EXPLORE];
const SINAIS = { recusa: "Ø", compensacao: "↺", espera: "○", queda: "×", reinicio: "▲" };
const SINAIS_DO_VEREDITO = { bem: "✓", "no-meio": "…", atrapalhou: "!", errado: "✗" };

// Onde o leitor está.
let capitulo = INICIO;
let cenario = dados.cenarios[0]; // este e o seguinte, só no Explore
let falha = cenario.falhas[0];
let quadro = 0; // a posição na lista que `quadros` devolve
let comCodigo = false;
const apostas = new Map(); // {capítulo: a posição da opção escolhida}

// --- os quadros de um capítulo ---

/** Devolve o que está na tela depois de cada passo. `passos` diz quantos cada lado mostra. */
function quadros() {
  const { paradas = [], legendas = [], resposta } = capitulo === EXPLORE ? falha : capitulo;
  const lista = [{ passos: [0, 0], andaram: [], parada: true }];
  paradas.forEach((meta, n) => {
    let passos = lista.at(-1).passos;
    const andaram = [0, 1].filter((lado) => passos[lado] < meta[lado]);
    while (passos.some((quantos, lado) => quantos < meta[lado])) {
      passos = passos.map((quantos, lado) => Math.min(quantos + 1, meta[lado]));
      lista.push({ passos, andaram });
    }
    Object.assign(lista.at(-1), { parada: true, legenda: legendas[n] });
  });
  if (resposta) {
    lista.push({ passos: lista.at(-1).passos, andaram: [], parada: true, resposta });
  }
  return lista;
}

/** Devolve os passos de um lado, com os valores no lugar dos números. */
function passosDe(lado) {
  return lado.passos.map(([desenho, numero, cartoes, codigo, veredito]) => ({
    ...valor(desenho),
    numero,
    cartoes: valor(cartoes).map(valor),
    codigo: valor(codigo),
    veredito: valor(veredito),
  }));
}

/** Devolve um passo numa frase, com quem manda e quem recebe. */
function falar(passo, lado) {
  const raias = valor(lado.raias);
  const de = raias[passo.de];
  const quem = passo.para === null ? de : `De ${de} para ${raias[passo.para]}`;
  const cliente = passo.cliente === null ? "" : `, no pedido de ${lado.clientes[passo.cliente]}`;
  return `${quem}${cliente}: ${passo.texto}.`;
}

// --- o desenho de um lado ---

/** Cria um elemento. Um filho que é um texto entra como texto, e um que é falso fica de fora. */
function criar(tag, classes, ...filhos) {
  const elemento = document.createElement(tag);
  elemento.className = classes.filter(Boolean).join(" ");
  elemento.append(...filhos.filter(Boolean));
  return elemento;
}

/** Põe o elemento entre duas posições do diagrama, que vão de 0 a 1. */
function posicionar(elemento, de, ate = de) {
  elemento.style.setProperty("--de", `${100 * de}%`);
  elemento.style.setProperty("--ate", `${100 * ate}%`);
  return elemento;
}

function desenharCliente(lado, posicao) {
  return criar("b", ["cliente", posicao === 1 && "segundo"], lado.clientes[posicao]);
}

function desenharCartao(lado, nome, cartao, anterior) {
  const guardas = cartao.guarda.map((itens, posicao) => {
    const cliente = lado.clientes.length > 1 && itens.length && desenharCliente(lado, posicao);
    return criar("p", ["guarda"], cliente, ...itens.map((item) => criar("span", [], item)));
  });
  const mudou = String(cartao.guarda) !== String(anterior.guarda);
  return criar(
    "li",
    ["cartao", mudou && "mudou", cartao.fora && "fora"],
    criar("b", [], nome),
    ...guardas,
    criar("p", ["detalhe"], cartao.detalhe),
    cartao.fora && criar("p", ["aviso", "fora"], "fora do ar"),
    cartao.trava && criar("p", ["aviso", "trava"], `trava ${cartao.trava}`),
    // Depois do ponto vai um espaço invisível, onde a linha pode quebrar.
    cartao.fila && criar("p", ["aviso", "fila"], `fila: ${cartao.fila.replaceAll(".", ".\u200b")}`),
  );
}

function desenharPasso(lado, passo, atual) {
  const posicaoDa = (raia) => (raia + 0.5) / passo.cartoes.length;
  const desenho = criar("div", [], criar("span", ["numero"], passo.numero));
  passo.cartoes.forEach(({ trava, fila, fora }, raia) => {
    const classes = ["raia", trava && "trava", fila && "fila", fora && "fora"];
    desenho.append(posicionar(criar("span", classes), posicaoDa(raia)));
  });
  const cliente = passo.cliente !== null && desenharCliente(lado, passo.cliente);
  const recusa = passo.tipo === "recusa" && passo.para !== null ? `${SINAIS.recusa} ` : "";
  const rotulo = criar("p", ["rotulo"], criar("span", ["texto"], recusa + passo.texto, cliente));
  const origem = posicaoDa(passo.de);
  if (passo.para === null) {
    const aDireita = origem <= 0.5;
    rotulo.classList.add(aDireita ? "a-direita" : "a-esquerda");
    desenho.append(
      posicionar(criar("span", ["sinal"], SINAIS[passo.tipo] ?? "●"), origem),
      aDireita ? posicionar(rotulo, origem, 1) : posicionar(rotulo, 0, origem),
    );
  } else {
    const destino = posicaoDa(passo.para);
    const seta = criar("span", ["seta", destino < origem && "para-a-esquerda"]);
    const meio = (origem + destino) / 2;
    const folga = Math.min(meio, 1 - meio); // o rótulo fica no meio da seta, sem sair do diagrama
    desenho.append(
      posicionar(rotulo, meio - folga, meio + folga),
      posicionar(seta, Math.min(origem, destino), Math.max(origem, destino)),
    );
  }
  desenho.setAttribute("aria-hidden", "true");
  const fala = criar("span", ["so-para-ouvir"], falar(passo, lado));
  return criar("li", ["passo", passo.tipo, atual && "atual"], desenho, fala);
}

function desenharVeredito({ tipo, titulo, frases }) {
  const cabecalho = criar("h3", [], `${SINAIS_DO_VEREDITO[tipo]} ${titulo}`);
  return criar("div", ["veredito", tipo], cabecalho, ...frases.map((f) => criar("p", [], f)));
}

function desenharCodigo(lado, trecho) {
  const linhas = (trecho?.linhas ?? []).map(([numero, texto]) =>
    criar("p", [numero === trecho.atual && "atual"], `${String(numero).padStart(3)}  ${texto}`),
  );
  const onde = criar("p", ["onde"], trecho?.onde ?? "Este passo não vem de uma linha da loja.");
  const comandos = valor(lado.comandos).map((comando) => criar("p", ["comando"], comando));
  return criar("div", ["codigo"], onde, ...linhas, ...comandos);
}

/** Desenha os primeiros passos de um lado. desde: quantos ele mostrava na parada anterior. */
function desenharLado(lado, quantos, desde, ativo) {
  const passos = passosDe(lado).slice(0, quantos);
  const ultimo = passos.at(-1);
  const cartoesApos = (n) => passos[n - 1]?.cartoes ?? valor(lado.comeco).map(valor);
  const raias = valor(lado.raias);
  const cartoes = raias.map((nome, raia) =>
    desenharCartao(lado, nome, cartoesApos(quantos)[raia], cartoesApos(desde)[raia]),
  );
  const linhas = passos.map((passo) => desenharPasso(lado, passo, ativo && passo === ultimo));
  linhas.slice(desde).forEach((linha) => linha.classList.add("novo"));
  const diagrama = criar("ol", ["diagrama"], ...linhas);
  const acima = criar("small", ["acima"]);
  diagrama.onscroll = () => {
    const topo = diagrama.getBoundingClientRect().top;
    const fora = linhas.filter((linha) => linha.getBoundingClientRect().top < topo - 2).length;
    acima.textContent = fora ? `↑ mais ${fora} acima` : "";
  };
  return criar(
    "section",
    ["lado", ativo && "ativo", lado.comFilas && "com-filas"],
    criar("h2", [], criar("span", [], lado.titulo), acima),
    criar("ul", ["cartoes"], ...cartoes),
    diagrama,
    ultimo?.veredito && desenharVeredito(ultimo.veredito),
    comCodigo && desenharCodigo(lado, ultimo?.codigo),
  );
}

// --- as telas ---

function mostrarIntroducao() {
  const tela = porId("introducao");
  tela.querySelector("h1").textContent = capitulo.titulo;
  tela.querySelector(".prosa").innerHTML = capitulo.introducao;
  tela.querySelector("legend").textContent = `Aposte: ${capitulo.pergunta}`;
  const botoes = capitulo.opcoes.map((opcao, posicao) => {
    const botao = criar("button", [], `${posicao + 1}. ${opcao}`);
    botao.setAttribute("aria-pressed", apostas.get(capitulo) === posicao);
    botao.onclick = () => apostar(posicao);
    return botao;
  });
  tela.querySelector(".opcoes").replaceChildren(...botoes);
  return tela.textContent;
}

function mostrarResposta(legenda) {
  const aposta = apostas.get(capitulo);
  let comeco = "A resposta é";
  if (aposta === capitulo.certa) {
    comeco = "✓ Você acertou:";
  } else if (aposta !== undefined) {
    comeco = `✗ Você apostou em “${capitulo.opcoes[aposta]}”, e a resposta é`;
  }
  legenda.innerHTML = ` ${capitulo.resposta}`;
  legenda.prepend(criar("b", [], `${comeco} “${capitulo.opcoes[capitulo.certa]}”.`));
}

/** Desenha os dois lados e a legenda, e devolve o que um leitor de tela deve dizer. */
function mostrarHistoria(lista) {
  const { lados } = capitulo === EXPLORE ? falha : capitulo;
  const { passos, andaram, legenda, resposta } = lista[quadro];
  const desde = lista.slice(0, quadro).findLast((outro) => outro.parada)?.passos ?? passos;
  porId("lados").replaceChildren(
    ...lados.map((lado, n) => desenharLado(lado, passos[n], desde[n], andaram.includes(n))),
  );
  const ultimos = andaram.map((n) => [lados[n], passosDe(lados[n])[passos[n] - 1]]);
  const falas = ultimos.map(([lado, passo]) => `(${lado.titulo}) ${falar(passo, lado)}`).join(" ");
  const vereditos = ultimos.flatMap(([, { veredito }]) =>
    veredito ? [`${veredito.titulo}.`, ...veredito.frases] : [],
  );
  const caixa = porId("legenda");
  if (resposta) {
    mostrarResposta(caixa);
  } else if (legenda) {
    caixa.innerHTML = legenda;
  } else {
    caixa.textContent = falas || caixa.dataset.explore;
  }
  return [legenda ? falas : "", caixa.textContent, ...vereditos].join(" ");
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
  porId("ver-codigo").setAttribute("aria-pressed", comCodigo);
  for (const id of ["um-passo-atras", "um-passo", "ver-codigo", "sinais"]) {
    porId(id).hidden = !emHistoria;
  }
  ROTEIRO.forEach((outro, n) => {
    porId("abas").children[n].ariaCurrent = outro === capitulo ? "step" : null;
  });
}

/** Rola cada diagrama até o último passo, sem esconder nenhum dos que acabaram de chegar. */
function rolarOsDiagramas() {
  for (const diagrama of document.querySelectorAll(".diagrama")) {
    const novos = [...diagrama.querySelectorAll(".novo")];
    const altura = novos.reduce((soma, linha) => soma + linha.getBoundingClientRect().height, 0);
    diagrama.style.setProperty("--novos", `${altura}px`);
    diagrama.scrollTop = diagrama.scrollHeight;
    diagrama.onscroll();
  }
}

/** Numa janela pequena, rola a página até o lado que andou, de preferência sem cobrir os cartões. */
function rolarAJanela() {
  const caixa = (elemento) => elemento.getBoundingClientRect();
  const [primeiro, segundo] = porId("lados").children;
  const lado = document.querySelector(".lado.ativo") ?? primeiro;
  const ateOComecoDe = (secao) => caixa(secao).top - caixa(porId("legenda")).height;
  const ateOFimDe = (seletor) =>
    caixa([...lado.querySelectorAll(seletor)].at(-1)).bottom - caixa(porId("controles")).top + 4;
  const paraVerTudo = Math.min(ateOFimDe(".passo, .veredito"), ateOComecoDe(lado));
  const indispensavel = ateOFimDe(".passo, .veredito h3, .codigo");
  const empilhados = caixa(segundo).top > caixa(primeiro).top;
  scrollTo(0, Math.max(paraVerTudo, indispensavel, empilhados ? ateOComecoDe(primeiro) : 0));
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
  scrollTo(0, 0);
  if (emHistoria) {
    porId("voz").textContent = mostrarHistoria(lista);
    rolarOsDiagramas();
  } else {
    porId("voz").textContent = capitulo.introducao ? mostrarIntroducao() : tela.textContent;
  }
  if (quadro > 0) {
    rolarAJanela();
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
  const aposta = apostas.has(capitulo) ? `&aposta=${apostas.get(capitulo) + 1}` : "";
  try {
    history[guardar](null, "", `#capitulo=${capitulo.id}${escolha}${aposta}&passo=${quadro}`);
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
  if (capitulo.opcoes?.[campos.get("aposta") - 1]) {
    apostas.set(capitulo, campos.get("aposta") - 1);
  }
  quadro = parseInt(campos.get("passo")) || 0;
  mostrar();
}

// --- o que o leitor faz ---

/** Anda para a frente (1) ou para trás (-1), até a próxima parada ou só um passo. */
function andar(sentido, umPassoSo = false) {
  const lista = quadros();
  let destino = quadro + sentido;
  while (lista[destino] && !lista[destino].parada && !umPassoSo) {
    destino += sentido;
  }
  const vizinho = ROTEIRO[ROTEIRO.indexOf(capitulo) + sentido];
  if (lista[destino]) {
    ir(capitulo, destino);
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
  if (evento.altKey || evento.ctrlKey || evento.metaKey || apertaUmBotao) {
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
    ? [`${posicao} `, criar("span", ["nome"], destino.aba)]
    : [destino.aba];
  const aba = criar("button", [], ...partes);
  aba.setAttribute("aria-label", aba.textContent);
  aba.onclick = () => ir(destino, 0);
  return aba;
}

porId("abas").append(...ROTEIRO.map(criarAba));
porId("cenario").append(...dados.cenarios.map(({ texto, id }) => new Option(texto, id)));
porId("cenario").onchange = escolher;
porId("falha").onchange = escolher;
porId("recuar").onclick = () => andar(-1);
porId("avancar").onclick = () => andar(1);
porId("um-passo-atras").onclick = () => andar(-1, true);
porId("um-passo").onclick = () => andar(1, true);
porId("ver-codigo").onclick = () => {
  comCodigo = !comCodigo;
  mostrar();
};
addEventListener("keydown", aoTeclar);
addEventListener("click", aoClicar);
addEventListener("hashchange", abrirOEndereco);
abrirOEndereco();
