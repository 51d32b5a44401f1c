// A página já vem inteira. Este script mostra uma <section> (uma parada) de cada vez, muda o --t dos
// filmes dela e guarda as apostas. Ele não desenha nada.
"use strict";

const todos = (seletor, dentro = document) => [...dentro.querySelectorAll(seletor)];
const um = (seletor, dentro = document) => dentro.querySelector(seletor);
const doCapitulo = (id) => todos("section").filter((parada) => parada.dataset.capitulo === id);

const SENTIDOS = new Map([
  ["ArrowRight", 1], ["ArrowDown", 1], ["PageDown", 1], [" ", 1],
  ["ArrowLeft", -1], ["ArrowUp", -1], ["PageUp", -1],
]);
const MS_POR_PASSO = 800;
const SEM_MOVIMENTO = matchMedia("(prefers-reduced-motion: reduce)");

let atual = um("section");
let quadro = 0;
let relogio = null; // enquanto o filme toca, o setTimeout do próximo quadro
let focoPeloTab = false; // um clique também deixa o foco numa opção, e o CSS não distingue os dois

// --- os quadros de uma parada: no 0, ela ainda não começou; o último é o que a legenda diz ---

const frases = () => todos(".legenda > p", atual); // uma para cada quadro
const ultimoQuadro = () => Math.max(0, frases().length - 1);

// Enquanto o filme toca, fica a legenda. Num quadro parado, ela dá lugar à frase daquele passo.
function irAoQuadro(numero, tocando = false) {
  const ultimo = ultimoQuadro();
  quadro = Math.min(numero, ultimo);
  const noMeio = atual.classList.toggle("no-meio", quadro < ultimo);
  clearTimeout(relogio);
  relogio = tocando && noMeio ? setTimeout(irAoQuadro, MS_POR_PASSO, quadro + 1, true) : null;

  for (const lado of todos(".lado", atual)) {
    const passos = lado.dataset.passos.split(" ");
    lado.style.setProperty("--t", passos[quadro] ?? passos.at(-1));
  }
  frases().forEach((frase, n) => (frase.hidden = n !== (tocando ? ultimo : quadro)));
  const comOFoco = um("footer :focus");
  um("#devagar").hidden = ultimo === 0;
  um("#quadro").textContent = noMeio ? `passo ${quadro}/${ultimo}` : "um passo";
  um("#recuar").disabled = !vizinha(-1);
  um("#avancar").disabled = !vizinha(1) && !noMeio;
  if (comOFoco?.closest(":disabled, [hidden]")) passarOFoco();
  falar();
}

function tocar(desde) {
  irAoQuadro(SEM_MOVIMENTO.matches ? Infinity : desde, true);
}

// Um leitor de tela ouve o que mudou, uma vez só.
function falar() {
  const partes = todos(".chapeu output, .legenda > p:not([hidden]), .razao", atual);
  const texto = (partes.length ? partes : [atual]).map((parte) => parte.innerText).join(" ");
  if (um("#voz").textContent !== texto) um("#voz").textContent = texto;
}

// --- os desenhos: montar todos de uma vez levaria segundos, então cada um espera a sua parada ---

// O navegador só monta um <use> que tem href. Os desenhos do acervo começam com #d (veja filme.py).
function guardarOsDesenhos(dentro) {
  for (const uso of todos("use[href^='#d']", dentro)) {
    uso.dataset.href = uso.getAttribute("href");
    uso.removeAttribute("href");
  }
}

function montarOsDesenhos(dentro) {
  for (const uso of todos("use:not([href])", dentro)) {
    montarOsDesenhos(um(uso.dataset.href)); // um desenho pode ser feito de outros
    uso.setAttribute("href", uso.dataset.href);
  }
}

// --- as paradas ---

const vizinha = (sentido) => todos("section")[todos("section").indexOf(atual) + sentido];

function mostrar(parada, numeroDoQuadro = Infinity) {
  irAoQuadro(Infinity); // a parada que sai de cena fica pronta para o papel
  atual.classList.remove("atual");
  atual = parada;
  atual.classList.add("atual");
  montarOsDesenhos(atual);
  abrirAsDobras(false);
  irAoQuadro(numeroDoQuadro);

  const { capitulo } = atual.dataset;
  const irmas = doCapitulo(capitulo);
  const lidas = irmas.indexOf(atual) + 1;
  for (const aba of todos("nav a")) {
    aba.ariaCurrent = aba.hash === `#capitulo=${capitulo}` ? "step" : null;
    aba.style.setProperty("--lido", lidas / irmas.length);
  }
  um("#progresso").textContent = irmas.length > 1 ? `${lidas} de ${irmas.length}` : "";
  scrollTo(0, 0);
}

function apresentar(parada) {
  mostrar(parada, 0);
  tocar(0);
}

// Durante o movimento, Avançar pula para o fim dele. Num quadro parado, retoma.
function andar(sentido) {
  if (sentido > 0 && relogio) irAoQuadro(Infinity);
  else if (sentido > 0 && quadro < ultimoQuadro()) tocar(quadro + 1);
  else if (sentido > 0 && vizinha(1)) apresentar(vizinha(1));
  else if (sentido < 0 && vizinha(-1)) mostrar(vizinha(-1));
  gravarOEndereco();
}

function darUmPasso(sentido) {
  const proximo = quadro + sentido;
  if (proximo >= 0 && proximo <= ultimoQuadro()) irAoQuadro(proximo);
  else if (vizinha(sentido)) mostrar(vizinha(sentido), sentido > 0 ? 1 : Infinity);
  gravarOEndereco();
}

function escolherOCaso(id) {
  const modelo = document.getElementById(`caso-${id}`) ?? um("template");
  um("#caso").value = modelo.id.replace("caso-", "");
  um("#nome-do-caso").textContent = um("#caso :checked").text;
  um("#escolhido").replaceChildren(modelo.content.cloneNode(true));
  guardarOsDesenhos(um("#escolhido"));
}

function abrirAsDobras(abertas) {
  for (const dobra of todos("details")) dobra.open = abertas;
}

// Diz se havia uma dobra aberta que ainda tinha para onde rolar.
function rolarADobra(sentido) {
  const dobra = um("details[open] .dobra", atual);
  if (!dobra) return false;
  const antes = dobra.scrollTop;
  dobra.scrollBy(0, (sentido * dobra.clientHeight) / 2);
  return dobra.scrollTop !== antes;
}

// --- as apostas e o endereço ---

const apostas = () => todos("fieldset"); // as dos capítulos e as das situações do resumo
const marcada = (aposta) => todos("input", aposta).findIndex((opcao) => opcao.checked) + 1; // ou 0

function apostar(tecla) {
  const opcao = todos("input", atual)[tecla - 1];
  if (!opcao) return;
  focoPeloTab = false;
  opcao.click();
  if (um("input:focus", atual)) opcao.focus(); // senão, o espaço marcaria de novo a que foi clicada
}

function julgar(aposta, resposta) {
  const feita = um(":checked", aposta);
  const aviso = um("output", resposta);
  if (!feita) aviso.textContent = "";
  else if (feita.value === "certa") aviso.textContent = "Você acertou";
  else aviso.textContent = `Você apostou: ${um("span", feita.parentNode).textContent}`;
  aviso.className = feita?.value === "errada" ? "vermelho" : "verde";
}

function conferirAsApostas() {
  apostas().forEach((aposta, n) => julgar(aposta, todos(".resposta")[n]));
  const feitas = todos(".abertura :checked"); // só as dos capítulos contam
  const acertos = feitas.filter((aposta) => aposta.value === "certa").length;
  um("#acertos").textContent = feitas.length ? ` · você acertou ${acertos} de ${feitas.length}` : "";
  um("#limpar").hidden = !um("input:checked");
}

function limparAsApostas() {
  for (const opcao of todos("input")) opcao.checked = false;
  conferirAsApostas();
  gravarOEndereco();
  passarOFoco();
}

// Só uma mudança de capítulo entra no histórico. Cada aposta é um algarismo.
function gravarOEndereco() {
  const { capitulo } = atual.dataset;
  const endereco = new URLSearchParams({ capitulo, passo: doCapitulo(capitulo).indexOf(atual) });
  if (capitulo === "explore") endereco.set("caso", um("#caso").value);
  if (!relogio && quadro < ultimoQuadro()) endereco.set("quadro", quadro);
  if (um("input:checked")) endereco.set("apostas", apostas().map(marcada).join(""));
  const outroCapitulo = history.state && history.state !== capitulo;
  try {
    history[outroCapitulo ? "pushState" : "replaceState"](capitulo, "", `#${endereco}`);
  } catch {
    // Num <iframe srcdoc>, a página não tem um endereço seu, e funciona sem ele.
  }
}

// As apostas só são lidas de um endereço que vem de fora, para que Voltar não mexa nelas.
function abrir(fragmento, deFora = true) {
  const endereco = new URLSearchParams(fragmento.slice(1));
  const numero = (nome, padrao) => (/^\d+$/.test(endereco.get(nome)) ? +endereco.get(nome) : padrao);
  apostas().forEach((aposta, n) => {
    const opcao = todos("input", aposta)[endereco.get("apostas")?.[n] - 1];
    if (opcao && deFora) opcao.checked = true;
  });
  conferirAsApostas();
  escolherOCaso(endereco.get("caso") ?? um("#caso").value);
  const irmas = doCapitulo(endereco.get("capitulo"));
  mostrar(irmas[numero("passo", 0)] ?? irmas.at(-1) ?? um("section"), numero("quadro", Infinity));
  gravarOEndereco();
}

// --- o teclado e os botões ---

// As abas e os botões do rodapé não saem de cena com a parada. Se ficassem com o foco, um Enter
// acionaria o que o leitor deixou várias paradas atrás.
function soltarOFoco() {
  um("nav :focus, footer :focus")?.blur();
}

// O botão que tinha o foco sumiu. Avançar só some no fim de um caso, e aí resta escolher outro.
function passarOFoco() {
  um(um("#avancar").disabled ? "#caso" : "#avancar").focus({ preventScroll: true });
}

// Um passador de slides manda setas ou PageDown, mesmo depois de um clique numa opção. Por isso as
// setas só escolhem para quem veio pelo Tab: as quatro numa aposta, e as verticais na lista.
function aSetaEscolhe({ key, target }) {
  if (!focoPeloTab) return false;
  if (target.matches(".atual input")) return key.startsWith("Arrow");
  return target.matches("#explore:has(.atual) select") && ["ArrowUp", "ArrowDown"].includes(key);
}

addEventListener("keydown", (evento) => {
  const { key, target, shiftKey } = evento;
  if (evento.altKey || evento.ctrlKey || evento.metaKey) return;
  if (key === "Tab") focoPeloTab = true;
  if (key === " " && target.matches("button, summary, select, input:not(:checked)")) return;
  if (aSetaEscolhe(evento)) return;
  if (key === "Escape") abrirAsDobras(false);
  if (/^[1-9]$/.test(key)) apostar(key);
  const sentido = SENTIDOS.get(key);
  if (!sentido) return;
  evento.preventDefault();
  if (!["ArrowLeft", "ArrowRight"].includes(key) && rolarADobra(sentido)) return;
  soltarOFoco();
  (shiftKey ? darUmPasso : andar)(sentido);
});
addEventListener("pointerdown", () => (focoPeloTab = false));
addEventListener("change", ({ target }) => {
  if (target.id === "caso") {
    escolherOCaso(target.value);
    apresentar(doCapitulo("explore")[0]);
  }
  conferirAsApostas();
  gravarOEndereco();
});
um("nav").onclick = (evento) => {
  evento.preventDefault();
  const aba = evento.target.closest("a");
  if (aba) abrir(aba.hash);
};
um("#recuar").onclick = () => andar(-1);
um("#avancar").onclick = () => andar(1);
um("#passo-atras").onclick = () => darUmPasso(-1);
um("#passo-adiante").onclick = () => darUmPasso(1);
um("#limpar").onclick = limparAsApostas;
addEventListener("popstate", ({ state }) => {
  abrir(location.hash, !state);
  soltarOFoco();
});
addEventListener("beforeprint", () => {
  montarOsDesenhos(um("main"));
  irAoQuadro(Infinity);
  abrirAsDobras(true);
});
addEventListener("afterprint", () => abrirAsDobras(false));

guardarOsDesenhos(document);
abrir(location.hash);
