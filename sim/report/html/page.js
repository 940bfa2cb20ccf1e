"use strict";
const data = (id) => JSON.parse(document.getElementById(id).textContent);
let about = {}, result = {runs: []};  // what is shown: see `tell`
const LANE = 24;  // pixels, as in the style sheet
const SPELLED = {kraft: "KRaft", zookeeper: "ZooKeeper", migration: "From ZooKeeper to KRaft"};
const MISSED = {controller: "no controller acts", changes: "no metadata changes", partitions: "no leader",
                writing: "no writing", reading: "no reading"};
// Every look has a pattern or a tone of its own: colour alone says nothing.
const LOOKS = {
  active: {fill: "--active", ink: "--on-active", says: "active controller"},
  leader: {fill: "--leader", lines: "/", says: "leader"},
  candidate: {fill: "--candidate", ink: "--on-candidate", says: "candidate, or looking for a leader"},
  prospective: {fill: "--prospective", lines: ".", says: "asks whether it would be elected"},
  waiting: {fill: "--waiting", ink: "--faint", says: "follows, or runs"},
  down: {fill: "--paper", lines: "x", says: "down"},
  paused: {fill: "--paper", lines: "|", says: "paused"},
  fenced: {fill: "--fenced", lines: "\\", says: "fenced, or taken for dead"},
  missing: {fill: "--missing", ink: "--on-missing", says: "clients could not have it"},
};

// ---- words ----

const digits = (value) => value >= 99.95 ? value.toFixed(0) : String(+value.toPrecision(3));
function duration(ns) {
  const seconds = Math.round(ns / 1e9);
  if (ns >= 120e9) return `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
  if (ns >= 1e9) return `${digits(ns / 1e9)} s`;
  return ns >= 1e6 ? `${digits(ns / 1e6)} ms` : `${digits(ns / 1e3)} µs`;
}
/// "12.5 s", from an hour on "1:02:03.5"; as exact as steps of so many ns need.
function clock(ns, step = 1e8) {
  const decimals = Math.max(0, Math.min(9, 9 - Math.floor(Math.log10(step))));
  const seconds = Number((ns / 1e9).toFixed(decimals));
  if (seconds < 3600) return `${seconds.toFixed(decimals)} s`;
  const two = (value, more = 0) => value.toFixed(more).padStart(more ? more + 3 : 2, "0");
  return `${Math.floor(seconds / 3600)}:${two(Math.floor(seconds / 60) % 60)}:${two(seconds % 60, decimals)}`;
}

function element(tag, attributes = {}, ...children) {
  const made = Object.assign(document.createElement(tag), attributes);
  made.append(...children);
  return made;
}

// ---- what is drawn: lanes, each of layers that lie over one another, each of bars in the order of time ----

const [ROLES, TERMS, FENCINGS, PROCESSES] = [0, 1, 2, 3];  // the layers of a node

function lanesOf(run) {
  const tables = run.timeline, end = run.end ?? 0;
  const lanes = new Map();
  const add = (name, layer, bar) => {
    if (!lanes.has(name)) lanes.set(name, [[], [], [], []]);
    lanes.get(name)[layer].push({...bar, to: bar.to ?? end});
  };
  const faults = tables.faults.map((row) => ({from: row.at_ns, to: row.to_ns, text: row.fault}));
  for (const row of tables.roles) {
    const role = {leading: "leader", looking: "candidate"}[row.role] ?? row.role;
    add(row.node, ROLES, {from: row.from_ns, to: row.to_ns, look: LOOKS[role] ? role : "waiting",
                          text: `${row.role}, epoch ${row.epoch}`, brief: String(row.epoch)});
  }
  const over = (name, layer, bar) => {
    if (!lanes.has(name)) add(name, ROLES, {from: 0, to: null, look: "waiting", text: "runs", brief: ""});
    add(name, layer, bar);
  };
  for (const row of tables.controllers) {
    const role = lanes.get(row.controller)?.[ROLES].findLast((one) => one.from <= row.from_ns);
    const text = "active controller" + (role?.brief ? `, epoch ${role.brief}` : "");
    over(row.controller, TERMS, {from: row.from_ns, to: row.to_ns, look: "active", text, brief: "active"});
  }
  for (const row of tables.fencings) {
    over(row.broker, FENCINGS, {from: row.from_ns, to: row.to_ns, look: "fenced", text: `fenced: ${row.why}`,
                                brief: "fenced"});
  }
  for (const row of tables.processes) {
    over(row.node, PROCESSES, {from: row.from_ns, to: row.to_ns, look: row.state, text: row.state, brief: row.state});
  }
  for (const name of run.traced?.nodes ?? []) if (!lanes.has(name)) lanes.set(name, [[], [], [], []]);
  const rank = (name) => /^(controller|ZooKeeper)/.test(name) ? 0 : name.startsWith("broker") ? 1 : 2;
  const nodes = [...lanes].sort(([a], [b]) => rank(a) - rank(b) || a.localeCompare(b, "en", {numeric: true}));
  const missed = new Map();
  for (const row of [...tables.unavailable].sort((a, b) => a.from_ns - b.from_ns)) {
    const name = MISSED[row.what] ?? row.what;
    if (!missed.has(name)) missed.set(name, [[]]);
    const [bars] = missed.get(name), last = bars.at(-1), to = row.to_ns ?? end, partitions = row.partitions ?? 0;
    if (last && row.from_ns < last.to) {  // of other clients, at the same time
      last.to = Math.max(last.to, to);
      last.partitions = Math.max(last.partitions, partitions);
    } else {
      bars.push({from: row.from_ns, to, look: "missing", partitions});
    }
  }
  for (const bar of [...missed.values()].flat(2)) {
    bar.brief = duration(bar.to - bar.from);
    bar.text = bar.partitions > 1 ? `up to ${bar.partitions.toLocaleString("en")} partitions, ${bar.brief} in all` : bar.brief;
  }
  return {faults, nodes, missed: [...missed]};
}

/// The first from `low` on that ends after this moment.
function firstAfter(bars, ns, low = 0) {
  for (let high = bars.length; low < high;) {
    const middle = (low + high) >> 1;
    if ((bars[middle].to ?? Infinity) > ns) high = middle; else low = middle + 1;
  }
  return low;
}

/// From the first fault until clients had back what they missed.
function troubleOf(runs) {
  const faults = runs.flatMap((run) => run.timeline.faults);
  const missed = runs.flatMap((run) => run.timeline.unavailable.map((row) => ({...row, to_ns: row.to_ns ?? run.end})));
  const from = Math.min(...faults.map((row) => row.at_ns), ...missed.map((row) => row.from_ns));
  const to = Math.max(...faults.map((row) => row.at_ns), ...missed.map((row) => row.to_ns));
  if (!Number.isFinite(from)) return null;
  const margin = Math.max(0.12 * (to - from), 5e8);
  return [from - margin, to + margin];
}

// ---- the view, which all runs share ----

let whole, trouble, view;
let pictures = [];

function endOf(run) {
  if (run.now_ns !== undefined) return run.now_ns;  // it goes on
  let end = Math.min(about.duration_ns ?? 0, run.ended_ns ?? Infinity);  // somebody may have ended it early
  for (const table of Object.values(run.timeline)) {
    for (const row of table) end = Math.max(end, row.at_ns ?? 0, row.from_ns ?? 0, row.to_ns ?? 0);
  }
  return run.violated_at_ns ?? end;
}

function show([from, to]) {
  const length = Math.min(Math.max(to - from, 1e4), whole[1] * 1.04);
  const start = Math.min(Math.max(from, -0.02 * whole[1]), whole[1] * 1.02 - length);
  view = [start, start + length];
  document.getElementById("shown").textContent =
      `${clock(Math.max(0, view[0]), length / 100)} to ${clock(Math.min(whole[1], view[1]), length / 100)}`;
  drawSoon();
}
let drawing = 0;
function drawSoon() {  // once a frame, however often somebody moves
  drawing ||= requestAnimationFrame(() => {
    drawing = 0;
    for (const picture of pictures) picture.draw();
  });
}
function zoom(factor, at = (view[0] + view[1]) / 2) {
  show([at - (at - view[0]) * factor, at + (view[1] - at) * factor]);
}

// ---- pictures ----

let ink = {};
function readInk() {
  const style = getComputedStyle(document.documentElement);
  ink = Object.fromEntries(["--paper", "--ink", "--faint", "--rule", "--marked",
      ...Object.values(LOOKS).flatMap((look) => [look.fill, look.ink])].filter(Boolean)
      .map((name) => [name, style.getPropertyValue(name).trim()]));
  for (const look of Object.values(LOOKS)) look.pattern = null;
}

function patternOf(context, look) {
  if (!look.lines) return ink[look.fill];
  if (look.pattern) return look.pattern;
  const tile = element("canvas", {width: 8, height: 8}), pen = tile.getContext("2d");
  pen.fillStyle = ink[look.fill];
  pen.fillRect(0, 0, 8, 8);
  pen.strokeStyle = pen.fillStyle = ink["--ink"];
  pen.globalAlpha = 0.45;
  pen.beginPath();
  const line = (...points) => { pen.moveTo(points[0], points[1]); pen.lineTo(points[2], points[3]); };
  if (look.lines === "/" || look.lines === "x") for (const x of [-8, 0, 8]) line(x, 8, x + 8, 0);
  if (look.lines === "\\" || look.lines === "x") for (const x of [-8, 0, 8]) line(x, 0, x + 8, 8);
  if (look.lines === "|") for (const x of [2, 6]) line(x, 0, x, 8);
  if (look.lines === ".") for (const [x, y] of [[1, 1], [5, 5]]) pen.fillRect(x, y, 2, 2);
  pen.stroke();
  return look.pattern = context.createPattern(tile, "repeat");
}

function ticks(from, to, width) {
  const rough = (to - from) / Math.max(2, width / 110), power = 10 ** Math.floor(Math.log10(rough));
  const step = [1, 2, 5, 10].map((n) => n * power).find((candidate) => candidate >= rough);
  const found = [];
  for (let at = Math.ceil(Math.max(0, from) / step) * step; at <= to; at += step) found.push(at);
  return [found, step];
}

class Picture {
  constructor(run, said) {
    const {faults, nodes, missed} = lanesOf(run);
    this.lanes = [{name: "faults", layers: [faults]}, ...[...nodes, ...missed].map(([name, layers]) => ({name, layers}))];
    this.firstMissed = 1 + nodes.length;
    this.said = said;
    this.marked = null;
    this.layer = run.traced ? new EventLayer(run.traced, this) : null;
    this.canvas = element("canvas", {tabIndex: 0, height: 1});
    this.canvas.setAttribute("role", "img");
    this.canvas.setAttribute("aria-label", `Timeline of ${this.lanes.length - 1} lanes; the story tells the same`);
    this.element = element("div", {className: "lanes"},
        element("div", {className: "names"}, ...this.lanes.map((lane) => element("div", {}, lane.name))),
        element("div", {}, this.canvas));
    this.listen();
  }

  x(ns) { return (ns - view[0]) / (view[1] - view[0]) * this.width; }
  time(event) { return view[0] + event.offsetX / this.width * (view[1] - view[0]); }

  draw() {
    const scale = devicePixelRatio || 1, height = LANE * (this.lanes.length + 1);
    this.width = this.canvas.parentElement.clientWidth;
    this.canvas.style.height = `${height}px`;
    [this.canvas.width, this.canvas.height] = [this.width * scale, height * scale];
    const pen = this.canvas.getContext("2d");
    pen.scale(scale, scale);
    pen.font = "12px system-ui, sans-serif";
    pen.textBaseline = "middle";
    const [found, step] = ticks(...view, this.width);
    for (const at of found) {
      pen.fillStyle = ink["--rule"];
      pen.fillRect(Math.round(this.x(at)), 0, 1, height - LANE + 4);
      pen.fillStyle = ink["--faint"];
      const text = clock(at, step);
      pen.fillText(text, Math.min(Math.max(2, this.x(at) - pen.measureText(text).width / 2), this.width - 40), height - 10);
    }
    if (this.marked) {
      const [from, to] = this.marked.map((at) => this.x(at));
      pen.strokeStyle = ink["--ink"];
      pen.setLineDash([4, 3]);
      pen.strokeRect(from, 1, Math.max(2, to - from), height - LANE);
      pen.setLineDash([]);
    }
    this.lanes.forEach((lane, row) => row === 0 ? this.drawFaults(pen, lane.layers[0]) : this.drawLane(pen, lane.layers, row));
    this.layer?.draw(pen);
    pen.fillStyle = ink["--ink"];
    for (const row of new Set([1, this.firstMissed])) if (row < this.lanes.length) pen.fillRect(0, row * LANE, this.width, 1);
  }

  /// Of bars that share a pixel one is drawn: a million cost no more than a thousand.
  drawLane(pen, layers, row) {
    const top = row * LANE + 4, tall = LANE - 7;
    const texts = [], drawn = [];
    for (const bars of layers) {
      for (let i = firstAfter(bars, view[0]); i < bars.length && this.x(bars[i].from) < this.width;) {
        const bar = bars[i], look = LOOKS[bar.look];
        const from = Math.max(-2, this.x(bar.from)), to = Math.min(this.width + 2, this.x(bar.to));
        const wide = Math.max(1.5, to - from), nextPixel = view[0] + (from + 1) / this.width * (view[1] - view[0]);
        const next = to - from < 1 ? firstAfter(bars, nextPixel, i + 1) : i + 1;
        // Short bars are as dark as the part of the pixel that they fill; but each can be seen.
        const filled = bars.slice(i, Math.min(next, i + 50)).reduce((sum, one) => sum + this.x(one.to) - this.x(one.from), 0);
        pen.globalAlpha = to - from < 1 ? Math.min(Math.max(filled, 0.3), 1) : 1;
        i = next;
        pen.fillStyle = patternOf(pen, look);
        pen.fillRect(from, top, wide, tall);
        pen.globalAlpha = 1;
        pen.strokeStyle = ink["--faint"];
        pen.lineWidth = 0.6;
        if (wide > 3) pen.strokeRect(from, top, wide, tall);
        if (wide > 6) drawn.push([from, to]);
        const text = wide > 12 && [bar.text, bar.brief].find((said) => said && pen.measureText(said).width < wide - 8);
        if (text) texts.push({text, at: Math.max(0, from) + 4, long: pen.measureText(text).width, look, after: drawn.length});
      }
    }
    for (const {text, at, long, look, after} of texts) {
      if (drawn.some(([from, to], later) => later >= after && from < at + long && to > at)) continue;  // it lies below
      if (look.lines) {
        pen.fillStyle = ink[look.fill];
        pen.fillRect(at - 2, top + 1, long + 4, tall - 2);
      }
      pen.fillStyle = ink[look.ink ?? "--ink"];
      pen.fillText(text, at, top + tall / 2 + 1);
    }
  }

  drawFaults(pen, faults) {
    faults.forEach((fault, index) => {
      const x = this.x(fault.from), to = this.x(fault.to ?? whole[1]);
      if (to < 0 || x > this.width) return;
      pen.fillStyle = ink["--ink"];
      pen.beginPath();
      pen.moveTo(x - 5, 4); pen.lineTo(x + 5, 4); pen.lineTo(x, 14);
      pen.fill();
      pen.fillRect(x, 16, Math.max(1, Math.min(to, this.width) - x), 3);
      const at = Math.max(x + 8, 4), next = index + 1 < faults.length ? this.x(faults[index + 1].from) - 8 : this.width;
      const text = [fault.text, fault.text.split(" ")[0]].find((said) => at + pen.measureText(said).width < next);
      if (text) pen.fillText(text, at, 8);
    });
  }

  /// The bar that is seen at this place: the last that was painted there.
  at(event) {
    const lane = this.lanes[Math.floor(event.offsetY / LANE)], time = this.time(event);
    const near = 4 * (view[1] - view[0]) / this.width;
    const bar = lane?.layers.map((bars) => bars[firstAfter(bars, time - near)])
        .findLast((one) => one && one.from <= time + near);
    return bar && {lane, bar};
  }
  tell(found) {
    if (!found) return;
    const {lane, bar} = found, to = bar.to ?? whole[1];
    this.said.textContent = `${lane.name}: ${bar.text}, from ${clock(bar.from, 1e6)}` +
        (to > bar.from ? `, for ${duration(to - bar.from)}` : "");
  }

  /// To the next line of the story, or the previous one.
  step(by) {
    const lines = [...this.element.closest(".run").querySelectorAll(":scope > .story button")];
    const now = lines.findIndex((line) => line.parentElement.classList.contains("now"));
    lines[Math.min(Math.max(now + by, 0), lines.length - 1)]?.click();
  }

  listen() {
    let grip = null;
    this.canvas.addEventListener("pointerdown", (event) => {
      grip = {time: this.time(event), x: event.offsetX};
      this.canvas.setPointerCapture(event.pointerId);
    });
    this.canvas.addEventListener("pointermove", (event) => {
      if (!grip) {
        const under = this.layer?.under(event.offsetX, event.offsetY) ?? -1;
        if (under < 0) return this.tell(this.at(event));
        const {events} = this.layer;
        this.said.textContent = `${clock(events.at[under], 1e4)}: ${events.words(under).what}`;
        return;
      }
      const shift = grip.time - this.time(event);
      show([view[0] + shift, view[1] + shift]);
    });
    this.canvas.addEventListener("pointerup", (event) => {
      if (grip && Math.abs(event.offsetX - grip.x) < 4) {
        this.tell(this.at(event));  // a finger does not hover
        this.layer?.choose(this.layer.under(event.offsetX, event.offsetY));
      }
      grip = null;
    });
    this.canvas.addEventListener("pointercancel", () => grip = null);
    this.canvas.addEventListener("dblclick", (event) => zoom(0.4, this.time(event)));
    this.canvas.addEventListener("wheel", (event) => {
      if (!event.ctrlKey && !event.metaKey) return;
      event.preventDefault();
      zoom(1.002 ** event.deltaY, this.time(event));
    }, {passive: false});
    this.canvas.addEventListener("keydown", (event) => {
      const step = 0.2 * (view[1] - view[0]);
      const act = {ArrowLeft: () => show([view[0] - step, view[1] - step]), "+": () => zoom(0.5), "=": () => zoom(0.5),
                   ArrowRight: () => show([view[0] + step, view[1] + step]), "-": () => zoom(2),
                   Home: () => show(whole), n: () => this.step(1), p: () => this.step(-1)}[event.key];
      if (!act) return;
      event.preventDefault();
      act();
    });
  }
}

// ---- a run ----

function storyOf(run, picture) {
  const goesOn = run.now_ns !== undefined;
  const text = (entry) => goesOn ? entry.text.replace(/(any more, )?until the end/, "up to now") : entry.text;
  const rows = run.story.map((entry, index) => {
    const button = element("button", {type: "button"},
        element("time", {}, clock(entry.at_ns)), element("span", {}, text(entry)));
    const row = element("li", {}, button);
    button.addEventListener("click", () => {
      // Who is back was away before.
      const long = entry.duration_ns ?? 0, from = entry.at_ns - (entry.kind.endsWith("_back") ? long : 0);
      const to = from + long, margin = Math.max(0.3 * long, 2e8);
      rows.forEach((other, i) => {
        other.classList.toggle("marked", i === index || i === entry.cause);
        other.classList.toggle("now", i === index);
      });
      picture.marked = [from, to];
      show([from - margin, to + margin]);
      const cause = entry.cause === null ? "" : `. Cause: ${text(run.story[entry.cause])}`;
      picture.said.textContent = text(entry) + cause;
    });
    return row;
  });
  return element("ol", {className: "story"}, ...rows);
}

function tableOf(columns, rows) {
  return element("div", {className: "wide", tabIndex: 0}, element("table", {},
      element("thead", {}, element("tr", {}, ...["", ...columns].map((name) => element("th", {scope: "col"}, name)))),
      element("tbody", {}, ...rows.map(([name, ...cells]) => element("tr", {}, element("th", {scope: "row"}, name),
          ...cells.map((cell) => element("td", {}, cell)))))));
}

function numbersOf(runs) {
  const time = (pick) => (run) => { const value = pick(run); return value ? duration(value) : "–"; };
  const outage = (name) => (run) => {
    const bound = run.lower_bounds?.[`unavailable_${name}`];
    return bound === undefined ? time((each) => each.unavailable_ns?.[name])(run) : `> ${duration(bound)}`;
  };
  const rows = [
    ["no active controller, longest", outage("controller_longest")],
    ["no metadata change succeeded, longest", outage("changes_longest")],
    ["a partition without a working leader, longest", outage("partitions_longest")],
    ["partitions without a working leader, at once", (run) => (run.partitions_unserved_most || "–").toLocaleString("en")],
    ["commit latency, median", time((run) => run.commit_latency_ns?.p50)],
    ["commit latency, 99 of 100", time((run) => run.commit_latency_ns?.p99)],
    ["client operations that succeeded", (run) => (run.operations?.ok ?? 0).toLocaleString("en")],
    ["client operations that failed", (run) => (run.operations?.failed ?? 0).toLocaleString("en")],
  ];
  const parts = [element("summary", {}, "Numbers"), tableOf(runs.map((run) => SPELLED[run.coordination]),
      rows.map(([name, of]) => [name, ...runs.map(of)]))];
  for (const run of runs) {
    for (const failover of run.failovers) {
      parts.push(element("p", {}, `${SPELLED[run.coordination]}: ${failover.leader ?? "nobody"} took over after ` +
          `${failover.fault || "no fault"}. Counted from the fault:`),
          tableOf(["after"], Object.entries(failover.phases).filter(([, ns]) => ns !== null)
              .map(([phase, ns]) => [phase.replaceAll("_", " "), duration(ns)])));
    }
  }
  return element("details", {}, ...parts);
}

function keyOf() {
  return element("div", {className: "key"}, ...Object.values(LOOKS).map((look) => {
    const sample = element("canvas", {width: 56, height: 28}), pen = sample.getContext("2d");
    sample.setAttribute("aria-hidden", "true");
    pen.scale(2, 2);
    pen.fillStyle = patternOf(pen, look);
    pen.fillRect(0.5, 0.5, 27, 13);
    pen.strokeStyle = ink["--faint"];
    pen.strokeRect(0.5, 0.5, 27, 13);
    return element("span", {}, sample, ` ${look.says}`);
  }), "A number in a bar is an epoch.");
}

/// Shows a result of `kraftsim run --format json`, and may be called again with another; `stay`: where one has looked.
/// `next.about` has description, command, and duration_ns, which the time axis has at least.
function tell(next, stay = false) {
  ({about, result} = next);
  const text = (id, value) => {
    const place = document.getElementById(id);
    if (place) place.textContent = value ?? "";
  };
  whole = [0, Math.max(1e9, about.duration_ns ?? 0, ...result.runs.map((run) => run.end = endOf(run)))];
  trouble = troubleOf(result.runs);
  pictures = [];
  document.title = `${result.scenario?.name ?? "A run"} – kraftsim`;
  text("name", result.scenario?.name);
  text("description", about.description);
  text("seed", result.seed && `Seed ${result.seed}. `);
  text("command", about.command);
  text("version", result.kraftsim?.version);
  const canHaveMore = about.command?.startsWith("kraftsim run") && !result.runs[0]?.traced;
  document.getElementById("more").hidden = !canHaveMore;
  document.getElementById("again")?.toggleAttribute("hidden", !about.command);
  const main = document.getElementById("runs"), told = main.querySelector("details")?.open;
  main.replaceChildren();
  for (const run of result.runs) {
    const said = element("p", {className: "said faint"}, "Point at a bar, or choose a line of the story.");
    said.setAttribute("aria-live", "polite");
    const picture = new Picture(run, said);
    pictures.push(picture);
    const summary = run.summary ? run.summary[0].toUpperCase() + run.summary.slice(1) + "." : "";
    const verdict = run.verdict === "inconclusive" ? "Not decided"
        : run.invariant === "Expectation" ? "Expectation missed" : `Promise broken: ${run.invariant}`;
    const broken = run.verdict === "held" ? []
        : [element("p", {}, element("span", {className: "verdict"}, verdict), `: ${run.detail}`)];
    main.append(element("section", {className: "run"}, element("h2", {}, run.title ?? SPELLED[run.coordination]), ...broken,
        element("p", {}, summary), ...(run.not_modelled ?? []).map((gap) => element("p", {}, `Not modelled: ${gap.text}`)),
        storyOf(run, picture),
        element("div", {className: "picture"}, picture.element, said, ...picture.layer ? [picture.layer.element] : [])));
  }
  main.append(keyOf(), Object.assign(numbersOf(result.runs), {open: told ?? false}));
  show(stay && view ? view : trouble ?? whole);
}

function listen() {
  const on = (id, act) => document.getElementById(id)?.addEventListener("click", act);
  on("in", () => zoom(0.5));
  on("out", () => zoom(2));
  on("all", () => show(whole));
  on("what", () => show(trouble ?? whole));
  on("copy", () => navigator.clipboard?.writeText(about.command));
  addEventListener("resize", () => show(view));
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => { readInk(); show(view); });
}

// ---- many runs ----

/// What `compare` has found: the result's "comparison".
function tellComparison({baseline, findings, to_be_weighed, outcomes, also_different, limits}, metrics) {
  const text = (metric, value) => {
    if (value === null) return "–";
    if (!metrics.find(({name}) => name === metric).unit.endsWith("ns")) return value.toLocaleString("en");
    return value < 0 ? `−${duration(-value)}` : duration(value);
  };
  const rows = findings.map(({design, metric, finding, mean, low, high, wins, baseline_open, design_open}) => {
    const name = `${metric.replaceAll("_", " ")}, ${design}`, difference = (mean > 0 ? "+" : "") + text(metric, mean);
    if (baseline_open && design_open) return [name, finding, "unknown: both are lower bounds", "–", "–"];
    if (baseline_open || design_open) return [name, finding, `at ${design_open ? "least" : "most"} ${difference}`, "–", "–"];
    return [name, finding, difference, `${text(metric, low)} to ${text(metric, high)}`, wins === null ? "–" : `${Math.round(100 * wins)} %`];
  });
  const notes = [
    ...to_be_weighed,
    ...outcomes.filter(({none, unfinished}) => none + unfinished > 0).map(({design, failover, none, unfinished}) =>
        `${design}: a failover in ${failover + unfinished} of ${failover + none + unfinished} runs, ${unfinished} not over at the end.`),
    ...also_different.map(({design, what, baseline: there, here}) => `${design} also differs: ${what} ${here} instead of ${there}.`),
    ...limits.map(({design, limit, kept}) => `Limit ${limit} for ${design}: ${kept === null ? "not decided" : kept ? "kept" : "broken"}.`),
  ];
  return element("div", {className: "wide", tabIndex: 0, id: "comparison"},
      tableOf([`against ${baseline}`, "difference of the means", "95 % interval", "does better in"], rows),
      ...notes.map((note) => element("p", {}, note)));
}

/// `many`: {metrics, sides, examples}, as Spread has them; examples are whole runs, and can be looked into.
function tellMany(about, {metrics, sides, examples, notes, comparison}) {
  const open = ({side, seed, why, duration_ns, result}) => {
    for (const run of result.runs) run.title = `${side}, seed ${seed}: ${why}`;
    tell({about: {...about, duration_ns}, result: {...result, seed: null}});
    missing.replaceChildren(`Below is ${side}, seed ${seed}. To see it alone: `, toSee(sides.find(({label}) => label === side), seed));
  };
  const toSee = ({see, command}, seed) =>
      element("code", {}, see?.replace("{seed}", seed) ?? `${command} --seed ${seed} --html seed_${seed}.html`);
  const missing = element("p", {});
  missing.setAttribute("role", "status");
  const spread = new Spread((side, seed) => {
    const here = examples.find((one) => one.side === side.label && one.seed === seed);
    missing.replaceChildren(...here ? [] : [`Seed ${seed} is not in this file. To see it: `, toSee(side, seed)]);
    if (here) open(here);
  });
  document.getElementById("spread").append(...notes.map((note) => element("p", {className: "note"}, element("b", {}, note))));
  if (comparison) document.getElementById("spread").append(tellComparison(comparison, metrics));
  document.getElementById("spread").append(spread.element, missing, element("p", {className: "faint"},
      "Each dot is a run; where it has several values, their mean. Dark ones did not hold. The line is the median, and the " +
      "band is where it lies with 95 % certainty. In this file, to look into: "), element("div", {className: "finder"}, ...examples.map((one) => {
        const button = element("button", {type: "button"}, `${one.side}, seed ${one.seed}: ${one.why}`);
        button.addEventListener("click", () => open(one));
        return button;
      })));
  open(examples[0]);
  spread.tell(metrics, sides);
}

readInk();
listen();
if (data("many")) {
  tellMany(data("about"), data("many"));
} else {
  const told = {about: data("about"), result: data("result")}, events = data("events");
  told.result.runs.forEach((run, i) => { if (events[i]) run.traced = new Events(events[i]); });
  tell(told);
}
