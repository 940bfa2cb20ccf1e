// Puts the page together, and has the controls that choose the work: scenario, mode, seed, undo and links.
// Each other part listens to the history of the work, or to the player that shows it.
import {showTiles} from "./dashboard.mjs";
import {at, on, rebuild, setText} from "./dom.mjs";
import {addEditor} from "./editor.mjs";
import {addFaultControls} from "./faults.mjs";
import {fromFragment} from "./link.mjs";
import {Player} from "./player.mjs";
import {addScenes} from "./scenes.mjs";
import {addShare} from "./share.mjs";
import {addSweep} from "./sweep.mjs";
import {addTimelines} from "./timelines.mjs";
import {addTransport} from "./transport.mjs";
import {History, isSeed, workOf} from "./work.mjs";

const FIRST_SCENARIO = "demo_like_for_like";

// A tab reloads its own work, and a new tab starts with the latest work of any tab.
const works = new History([() => sessionStorage, () => localStorage]);
const player = new Player(works);

/// `kind` identifies the message for tests.
function notify(text, kind = "") {
  at("notice").textContent = text;
  at("notice").dataset.kind = kind;
}

function open(work, ns = 0) {
  player.play(false);
  player.dispatchEvent(new Event("open"));
  works.change(() => work);
  player.seek(ns);
}

function addWorkControls(texts, closeScene) {
  const names = new Map(Object.entries(texts).map(([name, text]) => [text, name]));
  at("scenario").append(...Object.keys(texts).map((name) => element("option", {}, name)));
  const showWork = () => {
    const {text, seed, faults} = works.work;
    at("scenario").value = names.get(text) ?? "";
    at("seed").value = seed;
    at("seed-error").textContent = "";
    at("undo").disabled = !works.canUndo;
    at("redo").disabled = !works.canRedo;
    at("clear").disabled = faults.length === 0;
    notify(works.isSaved ? "" : "This browser does not let the page save your work, so a reload will lose it.");
  };
  works.addEventListener("change", showWork);
  showWork();
  player.addEventListener("change", () => {
    const {view} = player;
    if (!view || player.shown.work !== works.work) return;
    rebuild(at("mode"), view.modes, () => view.modes.map(({name, title}) => element("option", {value: name}, title)));
    if (at("mode").value !== view.mode) at("mode").value = view.mode;
    setText(Object.assign(at("about-it"), {title: view.description}), view.description);
    document.title = `${view.name} – kraftsim playground`;
    showTiles(view.clusters);
  });

  on("scenario", "change", () => {
    const text = texts[at("scenario").value];
    closeScene();
    open({...works.work, text, faults: []});
  });
  on("mode", "change", () => works.change((work) => ({...work, mode: at("mode").value})));
  on("seed", "change", () => {
    const seed = at("seed").value.trim();
    at("seed-error").textContent = isSeed(seed) ? ""
        : `Expected a seed from 0 to 18446744073709551615. The run still has seed ${works.work.seed}.`;
    if (isSeed(seed)) works.change((work) => ({...work, seed}));
  });
  on("clear", "click", () => works.change((work) => ({...work, faults: []})));
  on("undo", "click", () => works.undo());
  on("redo", "click", () => works.redo());
  addEventListener("keydown", (event) => {
    if (!(event.ctrlKey || event.metaKey) || event.key.toLowerCase() !== "z") return;
    if (event.target.matches("textarea, input:not([type=range], [type=radio])")) return;  // it has its own history
    event.preventDefault();
    if (event.shiftKey) works.redo(); else works.undo();
  });
}

/// The run of the address, or null. The fragment is removed, so that a reload keeps what the user does afterwards.
async function takeLink() {
  const {hash} = location;
  if (hash) history.replaceState(null, "", location.pathname + location.search);
  return fromFragment(hash).then((work) => ({work}), () => ({isDamaged: true}));
}

async function reportLink({work, isDamaged}, exported) {
  if (isDamaged) notify("The link is incomplete or corrupt, so it was not opened. Check that all of it was copied.", "damaged");
  if (!work) return;
  const opened = works.work, response = await exported(opened);
  if (!response || opened !== works.work) return;
  notify(response.change ? `This is a shared run, but ${response.change}.` : "", response.change ? "changed" : "shared");
}

async function start() {
  const [{scenarios: texts, faults}, scenes, link] = await Promise.all(
      [player.simulator.ask({do: "list"}), fetch("scenes.json").then((file) => file.json()), takeLink()]);
  works.change((work) => link.work ?? work ?? workOf(texts[FIRST_SCENARIO]));
  const closeScene = addScenes(player, works, scenes, texts, open), exported = addShare(works);
  addWorkControls(texts, closeScene);
  addTransport(player, works);
  addFaultControls(player, faults);
  addTimelines(player);
  addEditor(player, works);
  addSweep(works, (work) => {
    open(work, Number.MAX_SAFE_INTEGER);
    scrollTo(0, 0);
    at("play").focus();
  });
  addEventListener("hashchange", async () => {
    const next = await takeLink();
    if (next.work) {
      closeScene();
      open(next.work);
    }
    reportLink(next, exported);
  });
  document.documentElement.classList.remove("unready");
  await player.update();
  performance.mark("first-run");
  reportLink(link, exported);
}

for (const button of document.querySelectorAll("[data-opens]")) {
  button.addEventListener("click", () => {
    const panel = at(button.dataset.opens);
    panel.open = true;
    panel.scrollIntoView({block: "start"});
    panel.querySelector("summary").focus({preventScroll: true});
  });
}
on("to-run", "click", () => {
  scrollTo(0, 0);
  at("play").focus();
});
start().catch((error) => notify(`The playground could not be loaded. ${error.message}`, "failed"));
