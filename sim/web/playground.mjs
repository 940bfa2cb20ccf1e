// The playground's page. The viewer is that of reports (sim/report/html/page.html), whose `tell` and `show` are called here;
// the simulator runs in a worker. What is done by hand is kept as a list of faults: going back in time is the same run
// anew, up to that time, with those faults that had struck by then.
import {completeIn} from "./editor.mjs";

const at = (id) => document.getElementById(id);
const SECOND = 1e9;
const TELL_EVERY_MS = 250;  // of real time, while it plays
const BOTH = "both";        // beside each other, instead of a coordination

// ---- the simulator ----

/// A function that asks a worker of its own, and gets answers in order.
function simulator() {
  const worker = new Worker("worker.mjs", {type: "module"}), waiting = new Map();
  worker.addEventListener("message", ({data: {id, answer, error, problems}}) => {
    const {resolve, reject} = waiting.get(id);
    waiting.delete(id);
    if (error === undefined) resolve(answer); else reject(Object.assign(new Error(error), {problems}));
  });
  worker.addEventListener("error", (event) => say(`The simulator could not be loaded: ${event.message ?? "see the console"}`));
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
    say(error.message);
  });
  return last;
}

// ---- the run, or two of them: KRaft beside ZooKeeper ----

let source = {text: "", seed: "1", coordinations: ["kraft"]};
let duration = 60 * SECOND;
let clusters = [];  // {coordination, run: its number in the simulator, state: as the simulator last told it}
let deeds = [];     // done by hand, in all clusters: {at_ns, fault}
let left = null;    // the future that was left by going back: a result for each cluster
let other = null;   // the same, once another one has begun: seen beside it
let playing = false, plays = 0;

const say = (text) => at("happened").textContent = text;
const seconds = (ns) => `${(ns / SECOND).toFixed(1)} s`;
const spelled = (coordination) => ({kraft: "KRaft", zookeeper: "ZooKeeper"})[coordination];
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
      told.push(who + (cluster.state.did || "it struck nobody"));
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
    clusters.push({coordination, run: state.run, state});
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
  showNow();
  say(`${seconds(at_ns)}: ${did}`);
  await tellRun();
}

async function goTo(ns) {
  if (ns >= now()) {
    await go(ns);
  } else {
    if (!left || left[0].now_ns < now()) {
      left = [];
      for (const {run, coordination} of clusters) {
        const {runs: [one]} = await ask({do: "result", run});
        left.push({...one, now_ns: now(), verdict: "held", coordination});
      }
    }
    for (const one of left) {
      const whose = left.length > 1 ? ` with ${spelled(one.coordination)}` : "";
      one.title = `The other future${whose}, left at ${seconds(ns)}`;
    }
    if (deeds.some((deed) => deed.at_ns > ns)) [other, left] = [left, null];  // what was done then is undone
    await begin(source, ns, deeds);
    say(`Back at ${seconds(ns)}. What you do now makes another future.`);
  }
  await tellRun();
}

// ---- what is seen ----

async function tellRun(anew = false) {
  const runs = [];
  let result;
  for (const {run, state} of clusters) {
    result = await ask({do: "result", run});
    const [one] = result.runs;
    if (!state.over) Object.assign(one, {now_ns: state.time_ns, verdict: state.broken ? "violated" : "held"});
    runs.push(one);
  }
  const focus = focusIn(at("runs"));
  document.documentElement.classList.remove("unready");
  tell({about: {duration_ns: duration}, result: {...result, runs: [...runs, ...other ?? []]}}, !anew);
  if (anew) show(whole);
  focus();
  if (performance.getEntriesByName("first-run").length === 0) performance.mark("first-run");
  showNow();
}

/// Of each cluster, to its end. Whoever goes on afterwards, back in time, has them no more: they would be others.
async function tellEvents() {
  await go(duration);
  const runs = [];
  let result;
  for (const {run} of clusters) {
    result = await ask({do: "events", run});
    runs.push({...result.runs[0], traced: new Events(result.events)});
  }
  tell({about: {duration_ns: duration}, result: {...result, runs}}, true);
  showNow();
  say("Come closer until messages are arrows. Click one to see what led to it, and what it led to.");
}

/// What had the focus is made anew; its successor gets it.
function focusIn(place) {
  const all = () => [...place.querySelectorAll("button, canvas, summary")];
  const index = all().indexOf(document.activeElement);
  return () => { if (index >= 0) all()[index]?.focus({preventScroll: true}); };
}

function showNow() {
  const over = isOver() || now() >= duration;
  at("time").max = duration / SECOND;
  at("time").value = now() / SECOND;
  at("now").textContent = `${seconds(now())} of ${seconds(duration)}${isOver() ? ", over" : ""}`;
  at("play").textContent = playing ? "Stop" : over ? "Play again" : "Play";
  at("play").disabled = at("time").disabled = false;
  showNodes();
}

function describe(node) {
  if (node.process !== "up") return node.process;
  const parts = [];
  if (node.role) parts.push(node.role.toLowerCase());
  if (node.epoch !== null) parts.push(`epoch ${node.epoch}`);
  if (node.fenced) parts.push("fenced");
  return parts.join(", ") || "runs";
}

function showNodes() {
  const all = clusters.flatMap((cluster) => Object.keys(cluster.state.nodes).map((name) => ({cluster, name})));
  const place = at("nodes"), known = clusters.map(({run}) => run) + all.map(({name}) => name);
  if (place.dataset.known !== known) {
    place.dataset.known = known;
    place.replaceChildren(...clusters.flatMap((cluster) => [
      ...clusters.length > 1 ? [element("p", {className: "side-name"}, spelled(cluster.coordination))] : [],
      element("div", {className: "nodes"}, ...all.filter((one) => one.cluster === cluster).map(({name}) => {
        const button = element("button", {type: "button", draggable: true},
            element("b", {}, name), element("span", {}));
        button.addEventListener("click", () => then(() => clicked(cluster, name)));
        button.addEventListener("dragstart", (event) => event.dataTransfer.setData("text/plain", target(name)));
        return button;
      }))]));
    takeApart(null);
  }
  const buttons = place.querySelectorAll("button");
  all.forEach(({cluster: {state}, name}, i) => {
    const node = state.nodes[name], button = buttons[i], active = state.active_controller === name;
    button.className = active ? "active" : node.process === "up" ? "" : "absent";
    const text = (active ? "active controller, " : "") + describe(node) + (node.process === "down" ? "; click starts it" : "");
    if (button.lastChild.textContent !== text) button.lastChild.textContent = text;
    button.disabled = state.over;
  });
}

/// "ZooKeeper server 3" is "zookeeper:3" in a scenario; with both clusters "coordinator:3", which each of them has.
function target(name) {
  const node = name.toLowerCase().replace(/ (server )?(?=\d+$)/, ":");
  return clusters.length > 1 ? node.replace(/^(controller|zookeeper):/, "coordinator:") : node;
}

function clicked({state}, name) {
  // Whoever is the active controller is so in another run, too, where it may have another number.
  const node = state.active_controller === name ? "active_controller" : target(name), long = at("long").value;
  if (state.nodes[name].process === "down") return strike({start: {node}});
  const deed = document.querySelector("[name=deed]:checked").value;
  if (deed === "apart") return takeApart(target(name));
  return strike({[deed]: {crash: {node}, partition: {isolate: node, for: long}}[deed] ?? {node, for: long}});
}

// ---- a cut between two groups: nodes are dragged to its other side ----

let apart = [];

/// Takes a node there, or back; null: all of them back.
function takeApart(node) {
  apart = node === null ? [] : apart.includes(node) ? apart.filter((one) => one !== node) : [...apart, node];
  showApart();
}
function showApart() {
  const chips = apart.map((one) => {
    const button = element("button", {type: "button", title: "Take it back"}, `${one.replace(":", " ")} ×`);
    button.addEventListener("click", () => takeApart(one));
    return button;
  });
  const cut = element("button", {type: "button", className: "main"},
      `Cut the network between them and the rest for ${at("long").value.replace("s", " s")}`);
  cut.addEventListener("click", () => then(async () => {
    const groups = [apart, ["*"]];
    takeApart(null);
    await strike({partition: {groups, for: at("long").value}});
  }));
  at("apart").replaceChildren(...apart.length ? ["On the other side:", ...chips, cut]
      : ["To cut the network in two, drag nodes here, or choose “takes it to the other side” and click them."]);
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

async function choose(name) {
  const {text} = await ask({do: "scenario", name});
  at("scenario").value = name;
  await take(text, at("luck").value, at("coordination").value);
}

/// Starts it unless something is wrong with it, and says what.
async function take(text, seed, coordination) {
  playing = false;
  at("text").value = text;
  const found = await check();
  if (!found.coordination) {
    at("writing").open = true;
    return say("This scenario has mistakes; they are listed below it.");
  }
  const choices = found.coordination.length > 1 ? [...found.coordination, BOTH] : found.coordination;
  const on = choices.includes(coordination) ? coordination : choices[0];
  at("coordination").replaceChildren(...choices.map((one) =>
      element("option", {value: one, selected: one === on}, spelled(one) ?? "both, beside each other")));
  at("luck").value = seed;
  at("about-it").textContent = JSON.parse(text).description ?? "";
  duration = found.duration_ns;
  left = other = null;
  await begin({text, seed, coordinations: on === BOTH ? found.coordination : [on]});
  say("");
  await tellRun(true);
}

async function check() {
  const text = at("text").value, found = await ask({do: "check", text});
  at("problems").replaceChildren(...found.problems.map((problem) => {
    const hint = problem.suggestion ? ` Did you mean ${problem.suggestion}?` : "";
    const button = element("button", {type: "button"}, `${problem.warning ? "Warning, line" : "Line"} ${problem.line}: ` +
        `${problem.pointer ? `${problem.pointer}: ` : ""}${problem.message}.${hint}`);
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
  at("runs").scrollIntoView({block: "start"});
  say(`This is seed ${seed}, to its end. Move the time back to try otherwise.`);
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
      if (verdict !== "held") side.broken[seed] = invariant ?? verdict;
    }
    if (mine !== crowds || performance.now() - shownAt < 100 && seed < most) continue;
    shownAt = performance.now();
    spread.tell(metrics, sides);
    at("ran-many").textContent = `${seed} of ${most}`;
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
  const copy = await ask({do: "fork", run: clusters[0].run});
  const ended = await ask({do: "finish", run: copy.run});
  await ask({do: "drop", run: copy.run});
  const {text} = ended.scenario;
  at("file").value = text;
  at("digest").textContent = ended.runs[0].digest;
  URL.revokeObjectURL(at("save").href);
  at("save").href = URL.createObjectURL(new Blob([text], {type: "application/json"}));
  return text;
}
async function copy(text, what) {
  try {
    await navigator.clipboard.writeText(text);
    say(`${what} is in the clipboard.`);
  } catch {
    at("file").value = text;
    at("file").select();
    say(`${what} stands below, to be copied by hand: this page may not write to the clipboard.`);
  }
}

// ---- guided scenes ----

let scene = null, step = 0, stopAt = Infinity;  // in nanoseconds

async function openScene(next) {
  scene = next;
  step = 0;
  at("scene").hidden = !scene;
  at("scenes").hidden = at("about-it").hidden = Boolean(scene);
  stopAt = Infinity;
  if (!scene) return;
  at("question").textContent = scene.question;
  at("luck").value = scene.seed;
  const {text} = await ask({do: "scenario", name: scene.scenario});
  at("scenario").value = scene.scenario;
  await take(text, scene.seed, scene.coordination);
  await tellStep();
}

async function tellStep() {
  const now = scene.steps[step];
  at("told").textContent = now.say;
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
on("time", "change", () => {
  const ns = Math.round(Number(at("time").value) * SECOND);
  setPlaying(false);
  then(() => goTo(ns));
});
on("scenario", "change", () => then(async () => {
  await openScene(null);
  await choose(at("scenario").value);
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
      return say(`This is no JSON: ${error.message}`);
    }
    return strike(fault);
  });
});
on("every-event", "click", () => {
  setPlaying(false);
  say("The run is made once more, to note every event …");
  then(tellEvents);
});
on("kind", "change", () => at("fault").value = at("kind").value);
on("run-many", "click", () => {
  const stop = at("run-many").textContent === "Stop";
  at("run-many").textContent = stop ? "Run them" : "Stop";
  if (stop) return void ++crowds;
  const mine = ++crowds;
  runMany(mine).catch((error) => say(error.message)).finally(() => {
    if (mine === crowds) at("run-many").textContent = "Run them";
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

async function open() {
  const shared = new URLSearchParams(location.hash.slice(1)).get("run");
  if (shared) {
    const text = await fromFragment(shared);
    await take(text, JSON.parse(text).replay?.seed ?? "1", "kraft");
    const {change} = await ask({do: "replay", text});
    return say(`This is the run that somebody shared with you. ${change && `Note: ${change}. `}Press play.`);
  }
  await choose("demo");
}

then(async () => {
  const [list, scenes] = await Promise.all([ask({do: "list"}), fetch("scenes.json").then((file) => file.json())]);
  ({metrics} = list);
  at("scenario").replaceChildren(...list.scenarios.map((name) =>
      element("option", {value: name}, name.replaceAll("_", " "))));
  at("kind").replaceChildren(...list.faults.map(({name, example}) =>
      element("option", {value: example}, name.replaceAll("_", " "))));
  at("fault").value = at("kind").value;
  at("scenes").replaceChildren(...scenes.map((one) => {
    const button = element("button", {type: "button"}, one.question);
    button.addEventListener("click", () => then(() => openScene(one)));
    return element("li", {}, button);
  }));
  await open();
});
addEventListener("hashchange", () => then(open));
