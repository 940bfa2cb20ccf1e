// The playground's page. The viewer is that of reports (sim/report/html/page.html), whose `tell` and `show` are called here;
// the simulator runs in a worker. What is done by hand is kept as a list of faults: going back in time is the same run
// anew, up to that time, with those faults that had struck by then.
import {seconds} from "./cluster_state.mjs";
import {MODE_NAMES, keepScroll, showLegend, showNodes, showStatus} from "./dashboard.mjs";
import {completeIn} from "./editor.mjs";
import {partitionCounts} from "./partitions.mjs";

const at = (id) => document.getElementById(id);
const SECOND = 1e9;
const TELL_EVERY_MS = 250;  // of real time, while it plays
const BOTH = "both";        // beside each other, instead of a coordination
const CUSTOM = "";          // in the scenario list: an edited or shared scenario

// ---- the simulator ----

/// A function that asks a worker of its own, and gets answers in order.
function simulator() {
  const worker = new Worker("worker.mjs", {type: "module"}), waiting = new Map();
  worker.addEventListener("message", ({data: {id, answer, error, problems}}) => {
    const {resolve, reject} = waiting.get(id);
    waiting.delete(id);
    if (error === undefined) resolve(answer); else reject(Object.assign(new Error(error), {problems}));
  });
  worker.addEventListener("error", (event) =>
      say(`The simulator could not be loaded: ${event.message ?? "see the browser console"}`, "error"));
  let asked = 0;
  return (request) => new Promise((resolve, reject) => {
    waiting.set(++asked, {resolve, reject});
    worker.postMessage({id: asked, request});
  });
}
const ask = simulator();

// One thing after the other, in the order in which it was asked for.
let last = Promise.resolve();
function then(act) {
  last = last.then(act).catch((error) => {
    playing = false;
    say(error.message, "error");
  });
  return last;
}

// ---- the run, or two of them: KRaft beside ZooKeeper ----

let source = {text: "", seed: "1", coordinations: ["kraft"]};
let duration = 60 * SECOND;
let clusters = [];  // {coordination, run: its number in the simulator, state, racks, positions, result, partitions}
let deeds = [];     // done by hand, in all clusters: {at_ns, fault}
let left = null;    // the future that was left by going back: a result for each cluster
let other = null;   // the same, once another one has begun: seen beside it
let playing = false, plays = 0;

/// Sets the status line. `kind` identifies the message for styles and tests.
function say(text, kind = "info") {
  at("happened").textContent = keepUnits(text);
  at("happened").dataset.kind = kind;
}
const spelled = (coordination) => MODE_NAMES[coordination];
const now = () => Math.max(...clusters.map(({state}) => state.time_ns));
const isOver = () => clusters.every(({state}) => state.over);

async function go(until_ns) {
  for (const cluster of clusters) {
    if (!cluster.state.over) cluster.state = await ask({do: "go", run: cluster.run, until_ns});
  }
}

/// What it did, in words. A fault may fit only one of two clusters.
async function inject(fault) {
  const told = [];
  let error = null;
  for (const cluster of clusters.filter(({state}) => !state.over)) {
    const who = clusters.length > 1 ? `${spelled(cluster.coordination)}: ` : "";
    try {
      cluster.state = await ask({do: "inject", run: cluster.run, fault});
      told.push(who + (cluster.state.did || "the fault matched no node"));
    } catch (wrong) {
      error = wrong;
    }
  }
  if (told.length === 0 && error) throw error;
  return told.join("; ");
}

async function begin(next, until = 0, again = []) {
  source = next;
  for (const {run} of clusters.splice(0)) await ask({do: "drop", run});
  for (const coordination of source.coordinations) {
    const state = await ask({do: "start", text: source.text, seed: source.seed, coordination});
    clusters.push({coordination, run: state.run, state, racks: state.racks, positions: state.positions});
  }
  deeds = [];
  for (const deed of again.filter((one) => one.at_ns <= until)) {
    await go(deed.at_ns);
    await inject(deed.fault);
    deeds.push(deed);
  }
  if (until > now()) await go(until);
}

async function strike(fault) {
  const at_ns = now(), did = await inject(fault);
  deeds.push({at_ns, fault});
  if (left) [other, left] = [left, null];
  await tellRun();
  say(`${seconds(at_ns)}: ${did}`, "fault");
}

async function goTo(ns) {
  if (ns >= now()) {
    await go(ns);
  } else {
    if (!left || left[0].now_ns < now()) {
      left = [];
      for (const {run, coordination} of clusters) {
        const {runs: [one]} = await ask({do: "result", run});
        left.push({...one, now_ns: now(), verdict: "passed", coordination});
      }
    }
    for (const one of left) {
      const whose = left.length > 1 ? ` (${spelled(one.coordination)})` : "";
      one.title = `Previous timeline${whose}, before rewinding to ${seconds(ns)}`;
    }
    if (deeds.some((deed) => deed.at_ns > ns)) [other, left] = [left, null];  // what was done then is undone
    await begin(source, ns, deeds);
    say(`Rewound to ${seconds(ns)}. Injecting a fault now starts a new timeline.`);
  }
  await tellRun();
}

// ---- what is seen ----

/// The final result, with expectations evaluated. The run itself stays where it is.
async function finishCopy(run) {
  const copy = await ask({do: "fork", run});
  const ended = await ask({do: "finish", run: copy.run});
  await ask({do: "drop", run: copy.run});
  return ended;
}

async function tellRun(anew = false) {
  const runs = [];
  let result;
  for (const cluster of clusters) {
    const {run, state} = cluster, isComplete = state.time_ns >= duration && !state.over;
    result = await ask({do: "result", run});
    cluster.partitions = await partitionCounts(ask, cluster, result);
    if (isComplete) result = await finishCopy(run);
    const [one] = result.runs;
    if (!state.over && !isComplete) {
      Object.assign(one, {now_ns: state.time_ns, verdict: state.broken ? "failed" : "passed"});
    }
    runs.push(cluster.result = one);
  }
  const focus = focusIn(at("runs")), restoreScroll = keepScroll(at("runs"));
  document.documentElement.classList.remove("unready");
  tell({about: {duration_ns: duration, metrics}, result: {...result, runs: [...runs, ...other ?? []]}}, !anew);
  if (anew) show(whole); else restoreScroll();
  document.title = `${result.scenario.name} – kraftsim playground`;
  focus();
  if (performance.getEntriesByName("first-run").length === 0) performance.mark("first-run");
  showNow();
}

/// Of each cluster, to its end. Whoever goes on afterwards, back in time, has them no more: they would be others.
async function tellEvents() {
  await goTo(duration);
  const runs = [];
  let result;
  for (const {run} of clusters) {
    result = await ask({do: "events", run});
    runs.push({...result.runs[0], traced: new Events(result.events)});
  }
  tell({about: {duration_ns: duration, metrics}, result: {...result, runs}}, true);
  showNow();
  say("Zoom in until messages appear as arrows. Click one to see its causes and effects.");
}

/// What had the focus is made anew; its successor gets it.
function focusIn(place) {
  const all = () => [...place.querySelectorAll("button, canvas, summary")];
  const index = all().indexOf(document.activeElement);
  return () => { if (index >= 0) all()[index]?.focus({preventScroll: true}); };
}

let isScrubbing = false;  // the time slider is being dragged

function showNow() {
  if (clusters.length === 0) return;  // a run is being restarted
  const over = isOver() || now() >= duration;
  at("time").max = duration / SECOND;
  if (!isScrubbing) at("time").value = now() / SECOND;
  at("now").textContent = `${seconds(now())} / ${seconds(duration)}${isOver() ? " (ended)" : ""}`;
  at("now").dataset.seconds = (now() / SECOND).toFixed(1);
  at("play").textContent = playing ? "Pause" : over ? "Replay" : "Play";
  at("play").dataset.playing = playing;
  for (const id of ["play", "time", "rewind", "back", "forward"]) at(id).disabled = false;
  showStatus(at("cluster-status"), clusters);
  showCluster();
}

function showCluster() {
  const onClick = (mode, name) => then(() => clicked(clusters.find(({coordination}) => coordination === mode), name));
  if (showNodes(at("nodes"), clusters, {onClick, target, selected: apart})) takeApart(null);
}

/// "ZooKeeper server 3" is "zookeeper:3" in a scenario; with both clusters "coordinator:3", which each of them has.
function target(name) {
  const position = clusters.map(({positions}) => positions[name]).find(Boolean) ?? name;
  const node = position.toLowerCase().replace(/ (server )?(?=\d+$)/, ":");
  return clusters.length > 1 ? node.replace(/^(controller|zookeeper):/, "coordinator:") : node;
}

function clicked({state}, name) {
  // Whoever is the active controller is so in another run, too, where it may have another number.
  const node = state.active_controller === name ? "active_controller" : target(name), long = faultDuration();
  if (state.nodes[name].process === "down") return strike({start: {node}});
  const deed = document.querySelector("[name=deed]:checked").value;
  if (deed === "apart") return takeApart(target(name));
  const special = {crash: {node, restart_after: long}, partition: {isolate: node, for: long}};
  return strike({[deed]: special[deed] ?? {node, for: long ?? `${Math.ceil(duration / SECOND)}s`}});
}

/// Undefined for "no end", which omits the key from the fault's JSON.
const faultDuration = () => at("long").value || undefined;

// ---- a cut between two groups: nodes are dragged to its other side ----

let apart = [];

/// Takes a node there, or back; null: all of them back.
function takeApart(node) {
  apart = node === null ? [] : apart.includes(node) ? apart.filter((one) => one !== node) : [...apart, node];
  showApart();
  showCluster();
}
function showApart() {
  const chips = apart.map((one) => {
    const shown = Object.keys(clusters[0].positions).find((name) => target(name) === one && clusters[0].positions[name] !== name);
    const button = element("button", {type: "button", title: "Remove from the selection"}, `${shown ?? one.replace(":", " ")} ×`);
    button.addEventListener("click", () => takeApart(one));
    return button;
  });
  const cut = element("button", {type: "button", className: "primary"},
      `Partition from the rest${faultDuration() ? ` for ${at("long").selectedOptions[0].text}` : ""}`);
  cut.addEventListener("click", () => then(async () => {
    const groups = [apart, ["*"]];
    takeApart(null);
    await strike({partition: {groups, for: faultDuration()}});
  }));
  at("apart").replaceChildren(...apart.length ? [...chips, cut]
      : ["To split the network, drag nodes here, or select Partition and click them."]);
}
at("apart").addEventListener("dragover", (event) => {
  event.preventDefault();
  at("apart").classList.add("over");
});
at("apart").addEventListener("dragleave", () => at("apart").classList.remove("over"));
at("apart").addEventListener("drop", (event) => {
  event.preventDefault();
  at("apart").classList.remove("over");
  const node = event.dataTransfer.getData("text/plain");
  if (/^\w+:\d+$/.test(node) && !apart.includes(node)) takeApart(node);
});
at("long").addEventListener("change", showApart);

// ---- playing ----

async function play() {
  const mine = ++plays;  // another may begin before this one has noticed that it is over
  let before = performance.now(), toldAt = 0;
  const leaders = () => clusters.map(({state}) => state.active_controller);
  while (playing && mine === plays) {
    await then(async () => {
      const real = performance.now(), leader = leaders();
      const until = now() + (real - before) / 1000 * Number(at("speed").value) * SECOND;
      before = real;
      await go(Math.round(Math.min(until, duration, stopAt)));
      leaders().forEach((one, i) => {
        if (one === leader[i]) return;
        const who = clusters.length > 1 ? `${spelled(clusters[i].coordination)}: ` : "";
        say(`${seconds(now())}: ${who}${one ? `${one} is the active controller` : "no active controller"}`);
      });
      if (isOver() || now() >= duration || now() >= stopAt) playing = false;
      if (real - toldAt < TELL_EVERY_MS && playing) return showNow();
      toldAt = real;
      await tellRun();
    });
    await new Promise((resolve) => setTimeout(resolve, 30));
  }
  if (clusters.length) showNow();
}

function setPlaying(on) {
  if (on === playing) return;
  playing = on;
  if (on) play(); else showNow();
}

// ---- choosing and writing a scenario ----

let builtIn = null;  // {name, text} of the built-in scenario that was loaded last

async function choose(name) {
  const {text} = await ask({do: "scenario", name});
  builtIn = {name, text};
  await take(text, at("luck").value, at("coordination").value);
}

/// Starts it unless something is wrong with it, and says what.
async function take(text, seed, coordination) {
  playing = false;
  at("text").value = text;
  const found = await check();
  if (!found.coordination) {
    at("writing").open = true;
    return say("The scenario is invalid; the errors are listed below the editor.", "error");
  }
  const choices = found.coordination.length > 1 ? [...found.coordination, BOTH] : found.coordination;
  const on = choices.includes(coordination) ? coordination : choices[0];
  at("coordination").replaceChildren(...choices.map((one) =>
      element("option", {value: one, selected: one === on}, spelled(one) ?? "Both")));
  at("luck").value = seed;
  at("scenario").value = text === builtIn?.text ? builtIn.name : CUSTOM;
  at("about-it").textContent = parseScenario(text).description ?? "";
  duration = found.duration_ns;
  left = other = null;
  apart = [];
  showApart();
  await begin({text, seed, coordinations: on === BOTH ? found.coordination : [on]});
  await tellRun(true);
  say("Press Play, then click a node to inject a fault.", "ready");
}

async function check() {
  const text = at("text").value, found = await ask({do: "check", text});
  at("problems").replaceChildren(...found.problems.map((problem) => {
    const hint = problem.suggestion ? ` Did you mean ${problem.suggestion}?` : "";
    const button = element("button", {type: "button"}, `${problem.warning ? "Warning, line" : "Line"} ${problem.line}: ` +
        `${problem.pointer ? `${problem.pointer}: ` : ""}${problem.message}.${hint}`);
    button.dataset.line = problem.line;
    button.addEventListener("click", () => {
      const before = text.split("\n").slice(0, problem.line - 1).join("\n").length + (problem.line > 1 ? 1 : 0);
      at("text").focus();
      at("text").setSelectionRange(before + problem.column - 1, before + problem.column);
    });
    return element("li", {}, button);
  }));
  return found;
}

// ---- many seeds: a second simulator, so that the first one can be played with meanwhile ----

let askCrowd = null, crowds = 0, metrics = [];
const spread = new Spread((side, seed) => then(async () => {
  await take(side.text, seed, side.coordination);
  await goTo(duration);
  scrollTo(0, 0);
  say(`Showing seed ${seed} at the end of its run. Rewind to inject other faults.`, "seed");
}));

async function runMany(mine) {
  const most = Number(at("so-many").value);
  // What was done by hand may name a node that only this kind of cluster has.
  const isUntouched = deeds.length === 0;
  const {coordination} = isUntouched ? await ask({do: "check", text: source.text}) : {coordination: source.coordinations};
  const text = isUntouched ? source.text : JSON.stringify({...JSON.parse(await keep()), coordination}, null, 2);
  const sides = coordination.map((one) =>
      ({label: spelled(one), coordination: one, text, seeds: [], values: {}, open: {}, broken: {}}));
  if (!spread.element.isConnected) at("spread-here").append(spread.element);
  askCrowd ??= simulator();
  let shownAt = 0;
  for (let seed = 1; seed <= most && mine === crowds; ++seed) {
    for (const side of sides) {
      const run = {text, seed: String(seed), coordination: side.coordination};
      const {values, open: bounds, verdict, invariant} = await askCrowd({do: "measure", ...run});
      side.seeds.push(String(seed));
      for (const {name} of metrics) {
        (side.values[name] ??= []).push(values[name] ?? null);
        (side.open[name] ??= []).push(bounds.includes(name));
      }
      if (verdict !== "passed") side.broken[seed] = invariant ?? verdict;
    }
    if (mine !== crowds || performance.now() - shownAt < 100 && seed < most) continue;
    shownAt = performance.now();
    spread.tell(metrics, sides);
    at("ran-many").textContent = `${seed} of ${most} seeds`;
    at("ran-many").dataset.done = seed;
  }
}

// ---- links: the scenario's text, compressed, in the fragment, which no server sees ----

async function through(stream, bytes) {
  return new Uint8Array(await new Response(new Blob([bytes]).stream().pipeThrough(stream)).arrayBuffer());
}
async function toFragment(text) {
  const packed = await through(new CompressionStream("deflate-raw"), new TextEncoder().encode(text));
  return btoa(String.fromCharCode(...packed)).replaceAll("+", "-").replaceAll("/", "_").replace(/=+$/, "");
}
async function fromFragment(fragment) {
  const packed = Uint8Array.from(atob(fragment.replaceAll("-", "+").replaceAll("_", "/")), (c) => c.charCodeAt(0));
  return new TextDecoder().decode(await through(new DecompressionStream("deflate-raw"), packed));
}

async function keep() {
  const ended = await finishCopy(clusters[0].run);
  const {text} = ended.scenario;
  at("copied").textContent = "";
  at("file").value = text;
  at("digest").textContent = ended.runs[0].digest;
  URL.revokeObjectURL(at("save").href);
  at("save").href = URL.createObjectURL(new Blob([text], {type: "application/json"}));
  return text;
}
async function copy(text, what) {
  try {
    await navigator.clipboard.writeText(text);
    at("copied").textContent = `${what} was copied to the clipboard.`;
  } catch {
    at("file").value = text;
    at("file").select();
    at("copied").textContent = `${what} is selected below. Copy it manually: this page cannot write to the clipboard.`;
  }
}

// ---- guided scenes ----

let scene = null, step = 0, stopAt = Infinity;  // in nanoseconds

async function openScene(next) {
  scene = next;
  step = 0;
  at("scene").hidden = !scene;
  at("scene-list").hidden = at("about-it").hidden = Boolean(scene);
  stopAt = Infinity;
  if (!scene) return;
  at("question").textContent = scene.question;
  at("luck").value = scene.seed;
  const {text} = await ask({do: "scenario", name: scene.scenario});
  builtIn = {name: scene.scenario, text};
  await take(text, scene.seed, scene.coordination);
  await tellStep();
}

async function tellStep() {
  const now = scene.steps[step];
  at("told").textContent = now.say;
  at("scene-step").textContent = `Step ${step + 1} of ${scene.steps.length}`;
  at("next").hidden = step + 1 >= scene.steps.length;
  at(at("next").hidden ? "leave" : "next").focus({preventScroll: true});  // what had it may be hidden now
  if (now.fault) await strike(now.fault);
  if (now.speed) at("speed").value = String(now.speed);
  stopAt = now.until_s === undefined ? Infinity : now.until_s * SECOND;
  if (stopAt < Infinity) setPlaying(true);
  if (now.look_s) show(now.look_s.map((s) => s * SECOND));
}

// ---- the page ----

const on = (id, event, act) => at(id).addEventListener(event, act);
on("play", "click", () => {
  stopAt = Infinity;
  if (playing) return setPlaying(false);
  if (now() >= duration || isOver()) return then(() => goTo(0)).then(() => setPlaying(true));
  setPlaying(true);
});
/// `position`: returns the time to go to, once earlier requests have finished.
function seek(position) {
  setPlaying(false);
  then(() => goTo(Math.min(Math.max(position(), 0), duration)));
}
on("time", "input", () => isScrubbing = true);
for (const event of ["pointerup", "blur"]) on("time", event, () => isScrubbing = false);
on("time", "change", () => {
  const ns = Math.round(Number(at("time").value) * SECOND);
  isScrubbing = false;
  seek(() => ns);
});
on("rewind", "click", () => seek(() => 0));
on("back", "click", () => seek(() => now() - SECOND));
on("forward", "click", () => seek(() => now() + SECOND));
on("scenario", "change", () => {
  const name = at("scenario").value;
  then(async () => {
    await openScene(null);
    await choose(name);
  });
});
for (const button of document.querySelectorAll("[data-opens]")) {
  button.addEventListener("click", () => {
    const panel = at(button.dataset.opens);
    if (panel.open && panel.id === "share") then(keep);  // the run may have changed since it was opened
    panel.open = true;
    panel.scrollIntoView({block: "start"});
    panel.querySelector("summary").focus({preventScroll: true});
  });
}
on("apply", "click", () => then(async () => {
  await openScene(null);
  await take(at("text").value, at("luck").value.trim(), at("coordination").value);
  if (source.text === at("text").value) scrollTo(0, 0);
}));
for (const id of ["coordination", "luck"]) {
  on(id, "change", () => then(() => take(at("text").value, at("luck").value.trim(), at("coordination").value)));
}
on("start", "click", () => then(() => take(at("text").value, at("luck").value.trim(), at("coordination").value)));
let typed;
on("text", "input", () => {
  clearTimeout(typed);
  typed = setTimeout(() => then(check), 300);
});
on("writing", "toggle", () => { if (at("writing").open) completeIn(at("text"), at("fits"), at("fits-says")); });
on("other", "submit", (event) => {
  event.preventDefault();
  then(() => {
    let fault;
    try {
      fault = JSON.parse(at("fault").value);
    } catch (error) {
      return say(`The fault is not valid JSON: ${error.message}`, "error");
    }
    return strike(fault);
  });
});
on("every-event", "click", () => {
  setPlaying(false);
  say("Rerunning the scenario to record every event…");
  then(tellEvents);
});
on("kind", "change", () => at("fault").value = at("kind").value);
on("run-many", "click", () => {
  const stop = at("run-many").textContent === "Stop";
  at("run-many").textContent = stop ? "Run sweep" : "Stop";
  if (stop) return void ++crowds;
  const mine = ++crowds;
  runMany(mine).catch((error) => at("ran-many").textContent = error.message).finally(() => {
    if (mine === crowds) at("run-many").textContent = "Run sweep";
  });
});
on("share", "toggle", () => { if (at("share").open) then(keep); });
on("copy-file", "click", () => then(async () => copy(await keep(), "The scenario")));
on("copy-link", "click", () => then(async () => {
  const link = new URL(location);
  link.hash = `run=${await toFragment(await keep())}`;
  await copy(link.href, "The link");
}));
on("next", "click", () => {
  setPlaying(false);
  then(async () => {
    if (stopAt < Infinity && now() < stopAt) await goTo(stopAt);
    ++step;
    await tellStep();
  });
});
on("leave", "click", () => then(() => openScene(null)));

/// A scenario may have comments, which JSON.parse rejects.
function parseScenario(text) {
  return JSON.parse(text.replace(/("(?:[^"\\]|\\.)*")|\/\/.*|\/\*[^]*?\*\//g, (_, string) => string ?? " "));
}

async function open() {
  const shared = new URLSearchParams(location.hash.slice(1)).get("run");
  if (shared) {
    const text = await fromFragment(shared);
    await take(text, parseScenario(text).replay?.seed ?? "1", "kraft");
    const {change} = await ask({do: "replay", text});
    return say(`Loaded a shared run. ${change && `Note: ${change}. `}Press Play.`, change ? "shared-changed" : "shared");
  }
  await choose("demo_like_for_like");
}

at("timeline").querySelector(".card-title").after(document.querySelector(".tools"));
at("timeline").append(at("runs"));
showLegend(at("state-legend"));

then(async () => {
  const [list, scenes] = await Promise.all([ask({do: "list"}), fetch("scenes.json").then((file) => file.json())]);
  ({metrics} = list);
  at("scenario").replaceChildren(element("option", {value: CUSTOM, disabled: true}, "(custom scenario)"),
      ...list.scenarios.map((name) => element("option", {value: name}, name)));
  at("kind").replaceChildren(...list.faults.map(({name, example}) =>
      element("option", {value: example}, name)));
  at("fault").value = at("kind").value;
  at("scenes").replaceChildren(...scenes.map((one) => {
    const button = element("button", {type: "button"}, one.question);
    button.addEventListener("click", () => then(() => openScene(one)));
    return element("li", {}, button);
  }));
  await open();
});
addEventListener("hashchange", () => then(open));
