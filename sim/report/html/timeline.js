"use strict";
// The timeline of a run: a lane for the faults, for each node and for each kind of outage, drawn on a canvas.

const LANE = 24;  // pixels, as in the style sheet
const MISSED = {controller: "no active controller", metadata_writes: "no metadata writes", partitions: "partition outage",
                acks_all: "acks=all outage", produce: "produce outage", consume: "consume outage"};
// Every look has a pattern or a tone of its own: colour alone says nothing.
const LOOKS = {
  active: {fill: "--active", ink: "--on-active", says: "active controller"},
  leader: {fill: "--leader", lines: "/", says: "leader"},
  candidate: {fill: "--candidate", ink: "--on-candidate", says: "candidate or looking"},
  prospective: {fill: "--prospective", lines: ".", says: "prospective (pre-vote)"},
  waiting: {fill: "--waiting", ink: "--faint", says: "follower or running"},
  down: {fill: "--down", lines: "x", says: "down"},
  paused: {fill: "--paused", lines: "|", says: "paused"},
  unresponsive: {fill: "--paused", lines: "|", says: "paused or isolated"},
  fenced: {fill: "--fenced", lines: "\\", says: "fenced or deregistered", strip: true},
  missing: {fill: "--missing", ink: "--on-missing", says: "outage"},
};

// ---- what is drawn: lanes, each of layers that lie over one another, each of bars in the order of time ----

const [ROLES, TERMS, PROCESSES, FENCINGS] = [0, 1, 2, 3];  // the layers of a node

function lanesOf(run) {
  const tables = run.tables, end = run.ended_ns;
  const lanes = new Map();
  const add = (name, layer, bar) => {
    if (!lanes.has(name)) lanes.set(name, [[], [], [], []]);
    lanes.get(name)[layer].push({...bar, to: bar.to ?? end, open: bar.to === null});
  };
  const faults = [
    ...tables.faults.map((row) => ({from: row.at_ns, to: row.to_ns ?? end, open: row.to_ns === null, text: row.fault})),
    ...(run.planned ?? []).map((row) =>
      ({from: row.at_ns, to: row.to_ns, text: `${row.fault} (planned)`, isPlanned: true})),
  ].sort((a, b) => a.from - b.from);
  for (const row of tables.roles) {
    const role = {leading: "leader", looking: "candidate"}[row.role] ?? row.role;
    add(row.node, ROLES, {from: row.from_ns, to: row.to_ns, look: LOOKS[role] ? role : "waiting",
                          text: `${row.role}, epoch ${row.epoch}`, brief: String(row.epoch)});
  }
  const over = (name, layer, bar) => {
    if (!lanes.has(name)) add(name, ROLES, {from: 0, to: null, look: "waiting", text: "running", brief: ""});
    add(name, layer, bar);
  };
  for (const row of tables.controllers) {
    const role = lanes.get(row.controller)?.[ROLES].findLast((one) => one.from <= row.from_ns);
    const text = "active controller" + (role?.brief ? `, epoch ${role.brief}` : "");
    over(row.controller, TERMS, {from: row.from_ns, to: row.to_ns, look: "active", text, brief: "active"});
  }
  for (const row of tables.fencings) {
    const brief = {zookeeper: "deregistered", migration: "fenced or deregistered"}[run.coordination] ?? "fenced";
    const why = {silence: "session expired", "clean stop": "controlled shutdown"}[row.reason] ?? row.reason;
    over(row.broker, FENCINGS, {from: row.from_ns, to: row.to_ns, look: "fenced", text: `${brief}: ${why}`, brief});
  }
  for (const row of tables.processes) {
    over(row.node, PROCESSES, {from: row.from_ns, to: row.to_ns, look: row.state, text: row.state, brief: row.state});
  }
  for (const name of run.nodes ?? run.events?.nodes ?? []) if (!lanes.has(name)) lanes.set(name, [[], [], [], []]);
  const rank = (name) => /^(controller|ZooKeeper)/.test(name) ? 0 : name.startsWith("broker") ? 1 : 2;
  const nodes = [...lanes].sort(([a], [b]) => rank(a) - rank(b) || a.localeCompare(b, "en", {numeric: true}));
  const missed = new Map();
  for (const row of [...tables.unavailable].sort((a, b) => a.from_ns - b.from_ns)) {
    const name = MISSED[row.type] ?? row.type;
    if (!missed.has(name)) missed.set(name, [[]]);
    const [bars] = missed.get(name), last = bars.at(-1), to = row.to_ns ?? end, partitions = row.partitions ?? 0;
    if (last && row.from_ns < last.to) {  // of other clients, at the same time
      last.to = Math.max(last.to, to);
      last.open ||= row.to_ns === null;
      last.partitions = Math.max(last.partitions, partitions);
    } else {
      bars.push({from: row.from_ns, to, look: "missing", partitions, open: row.to_ns === null});
    }
  }
  for (const bar of [...missed.values()].flat(2)) {
    bar.brief = (bar.open ? ">= " : "") + duration(bar.to - bar.from);
    bar.text = bar.partitions > 1 ? `${bar.brief}, up to ${count(bar.partitions)} partitions` : bar.brief;
  }
  const order = Object.values(MISSED);
  return {faults, nodes, missed: [...missed].sort(([a], [b]) => order.indexOf(a) - order.indexOf(b))};
}

/// The first from `low` on that ends after this moment.
function firstAfter(bars, ns, low = 0) {
  for (let high = bars.length; low < high;) {
    const middle = (low + high) >> 1;
    if ((bars[middle].to ?? Infinity) > ns) high = middle; else low = middle + 1;
  }
  return low;
}

// ---- pictures ----

let ink = {};
const repaint = new Set();  // the charts to draw again when the colours change
function readInk() {
  const style = getComputedStyle(document.documentElement);
  ink = Object.fromEntries(["--paper", "--ink", "--faint", "--rule", "--marked", "--bad", "--bad-soft", "--accent",
      "--series-1", "--series-2", "--series-3", "--series-4",
      ...Object.values(LOOKS).flatMap((look) => [look.fill, look.ink])].filter(Boolean)
      .map((name) => [name, style.getPropertyValue(name).trim()]));
  for (const look of Object.values(LOOKS)) look.pattern = null;
  for (const chart of repaint) chart.draw();
}

function patternOf(context, look) {
  if (!look.lines) return ink[look.fill];
  if (look.pattern) return look.pattern;
  const tile = element("canvas", {width: 8, height: 8}), pen = tile.getContext("2d");
  pen.fillStyle = ink[look.fill];
  pen.fillRect(0, 0, 8, 8);
  pen.strokeStyle = pen.fillStyle = ink["--ink"];
  pen.globalAlpha = 0.28;
  pen.beginPath();
  const line = (...points) => { pen.moveTo(points[0], points[1]); pen.lineTo(points[2], points[3]); };
  if (look.lines === "/" || look.lines === "x") for (const x of [-8, 0, 8]) line(x, 8, x + 8, 0);
  if (look.lines === "\\" || look.lines === "x") for (const x of [-8, 0, 8]) line(x, 0, x + 8, 8);
  if (look.lines === "|") for (const x of [2, 6]) line(x, 0, x, 8);
  if (look.lines === ".") for (const [x, y] of [[1, 1], [5, 5]]) pen.fillRect(x, y, 2, 2);
  pen.stroke();
  return look.pattern = context.createPattern(tile, "repeat");
}

/// Round values between `from` and `to`, and their distance. `shift` is the value on which they are aligned.
function ticks(from, to, width, shift = 0) {
  const rough = (to - from) / Math.max(4, width / 110), power = 10 ** Math.floor(Math.log10(rough));
  const ofClock = [15, 30, 60, 120, 300, 600, 1800, 3600, 10800, 43200].map((seconds) => seconds * 1e9);
  const step = [...shift && rough > 10e9 ? ofClock : [], ...[1, 2, 5, 10].map((n) => n * power)].find((one) => one >= rough);
  const found = [];
  for (let at = Math.ceil((Math.max(0, from) + shift) / step) * step - shift; at <= to; at += step) found.push(at);
  return [found, step];
}

/// Clears a canvas and sizes it for the screen's pixel density. Returns its context, in CSS pixels.
function penOf(canvas, width, height) {
  const scale = devicePixelRatio || 1, pen = canvas.getContext("2d");
  canvas.style.height = `${height}px`;
  [canvas.width, canvas.height] = [width * scale, height * scale];
  pen.scale(scale, scale);
  pen.font = "12px system-ui, sans-serif";
  pen.textBaseline = "middle";
  return pen;
}

class Picture {
  /// `run`: as report::timeline_data writes it. One in progress also has `duration_ns`, and the `planned` faults.
  constructor(run, view) {
    const {faults, nodes, missed} = lanesOf(run);
    this.lanes = [["faults", [faults]], ...nodes, ...missed].map(([name, layers]) => ({name, layers}));
    this.firstMissed = 1 + nodes.length;
    this.looks = new Set(this.lanes.flatMap(({layers}) => layers.flat().map((bar) => LOOKS[bar.look])).filter(Boolean));
    this.view = view;
    view.pictures.push(this);
    repaint.add(this);
    this.said = element("p", {className: "said faint", "aria-live": "polite"}, "Point at a bar or select an event.");
    this.marked = null;
    this.layer = run.events ? new EventLayer(new Events(run.events), this) : null;
    this.canvas = element("canvas", {tabIndex: 0, height: 1});
    this.canvas.setAttribute("role", "img");
    this.canvas.setAttribute("aria-label", `Timeline with ${this.lanes.length - 1} lanes, described by the event list`);
    this.charts = run.series ? chartsOf(run, run.series, this) : [];
    this.cursor = element("div", {className: "cursor", hidden: true}, element("span"));
    this.element = element("div", {className: "lanes"},
        element("div", {className: "names"}, ...this.lanes.map((lane) => element("div", {}, lane.name))),
        element("div", {}, this.canvas), ...this.charts.flatMap((chart) => chart.elements), this.cursor);
    this.listen();
    for (const {canvas} of [this, ...this.charts]) if (canvas) this.navigate(canvas);
  }

  x(ns) { return (ns - this.view.from) / this.view.length * this.width; }
  time(event) { return this.view.from + event.offsetX / this.width * this.view.length; }

  /// Vertical grid lines down to `bottom`, optionally with their times below.
  drawAxis(pen, bottom, labelled) {
    const [found, step] = ticks(this.view.from, this.view.to, this.width, this.view.originMs % 86400e3 * 1e6);
    for (const at of found) {
      pen.fillStyle = ink["--rule"];
      pen.fillRect(Math.round(this.x(at)), 0, 1, bottom + (labelled ? 4 : 0));
      if (!labelled) continue;
      pen.fillStyle = ink["--faint"];
      const text = this.view.clock(at, step), long = pen.measureText(text).width;
      pen.fillText(text, Math.min(Math.max(2, this.x(at) - long / 2), this.width - long), bottom + 14);
    }
  }

  drawCursor() {
    const x = this.view.cursor === null ? -1 : this.x(this.view.cursor), isShown = x >= 0 && x <= this.width;
    this.cursor.hidden = !isShown;
    for (const chart of this.charts) chart.read(isShown ? this.view.cursor : null);
    if (!isShown) return;
    this.cursor.style.left = `${x}px`;
    this.cursor.classList.toggle("flipped", x > this.width - 80);
    this.cursor.firstChild.textContent = this.view.clock(this.view.cursor, this.view.length / 200);
  }

  draw() {
    if (!this.element.isConnected) return void repaint.delete(this);
    const height = LANE * (this.lanes.length + 1);
    this.width = this.canvas.parentElement.clientWidth;
    if (this.width === 0) return;
    const pen = penOf(this.canvas, this.width, height);
    this.drawAxis(pen, height - LANE, true);
    if (this.marked) {
      const [from, to] = this.marked.map((at) => this.x(at));
      pen.strokeStyle = ink["--ink"];
      pen.setLineDash([4, 3]);
      pen.strokeRect(from, 1, Math.max(2, to - from), height - LANE);
      pen.setLineDash([]);
    }
    this.lanes.forEach(({layers}, row) => row ? this.drawLane(pen, layers, row) : this.drawFaults(pen, layers[0]));
    this.layer?.draw(pen);
    pen.fillStyle = ink["--rule"];
    for (const row of new Set([1, this.firstMissed, this.lanes.length])) pen.fillRect(0, row * LANE, this.width, 1);
    for (const chart of this.charts) chart.draw();
    this.drawCursor();
  }

  /// Of bars that share a pixel one is drawn: a million cost no more than a thousand.
  drawLane(pen, layers, row) {
    const top = row * LANE + 4, tall = LANE - 7;
    const texts = [], drawn = [];
    for (const bars of layers) {
      for (let i = firstAfter(bars, this.view.from); i < bars.length && this.x(bars[i].from) < this.width;) {
        const bar = bars[i], look = LOOKS[bar.look];
        const from = Math.max(-2, this.x(bar.from)), to = Math.min(this.width + 2, this.x(bar.to));
        const wide = Math.max(1.5, to - from), nextPixel = this.view.from + (from + 1) / this.width * this.view.length;
        const next = to - from < 1 ? firstAfter(bars, nextPixel, i + 1) : i + 1;
        // Short bars are as dark as the part of the pixel that they fill; but each can be seen.
        const filled = bars.slice(i, Math.min(next, i + 50))
            .reduce((sum, one) => sum + this.x(one.to) - this.x(one.from), 0);
        pen.globalAlpha = to - from < 1 ? Math.min(Math.max(filled, 0.3), 1) : 1;
        i = next;
        pen.fillStyle = patternOf(pen, look);
        // A broker can be fenced while it is down or paused: both stay visible.
        const covered = look.strip && layers[PROCESSES][firstAfter(layers[PROCESSES], bar.from)];
        const isStrip = covered && covered.from < bar.to;
        pen.beginPath();
        pen.roundRect(from, isStrip ? top + tall - 4 : top, wide > 4 ? wide - 1 : wide, isStrip ? 7 : tall, 2);
        pen.fill();
        pen.globalAlpha = 1;
        if (isStrip) continue;
        if (wide > 6) drawn.push([from, to]);
        const text = wide > 12 && [bar.text, bar.brief].find((said) => said && pen.measureText(said).width < wide - 8);
        if (!text) continue;
        texts.push({text, at: Math.max(0, from) + 5, long: pen.measureText(text).width, look, after: drawn.length});
      }
    }
    for (const {text, at, long, look, after} of texts) {
      if (drawn.some(([from, to], later) => later >= after && from < at + long && to > at)) continue;  // it lies below
      if (look.lines) {
        pen.fillStyle = ink[look.fill];
        pen.fillRect(at - 2, top + 2, long + 4, tall - 4);
      }
      pen.fillStyle = ink[look.ink ?? "--ink"];
      pen.fillText(text, at, top + tall / 2 + 1);
    }
  }

  drawFaults(pen, faults) {
    faults.forEach((fault, index) => {
      const x = this.x(fault.from), to = this.x(fault.to);
      if (to < 0 || x > this.width) return;
      pen.fillStyle = pen.strokeStyle = ink[fault.isPlanned ? "--faint" : "--ink"];
      pen.beginPath();
      pen.moveTo(x - 5, 4); pen.lineTo(x + 5, 4); pen.lineTo(x, 14); pen.closePath();
      if (fault.isPlanned) pen.stroke(); else pen.fill();
      pen.fillRect(x, 17, Math.max(1, Math.min(to, this.width) - x), fault.isPlanned ? 0.5 : 2);
      const at = Math.max(x + 8, 4), next = index + 1 < faults.length ? this.x(faults[index + 1].from) - 8 : this.width;
      const text = [fault.text, fault.text.split(" ")[0]].find((said) => at + pen.measureText(said).width < next);
      if (text) pen.fillText(text, at, 8);
    });
  }

  /// The bar that is seen at this place: the last that was painted there.
  at(event) {
    const lane = this.lanes[Math.floor(event.offsetY / LANE)], time = this.time(event);
    const near = 4 * this.view.length / this.width;
    const bar = lane?.layers.map((bars) => bars[firstAfter(bars, time - near)])
        .findLast((one) => one && one.from <= time + near);
    return bar && {lane, bar};
  }
  tell(found) {
    if (!found) return;
    const {lane, bar} = found, to = bar.to ?? this.view.end;
    this.said.textContent = `${lane.name}: ${bar.text}, from ${this.view.clock(bar.from, 1e6)}` +
        (to > bar.from ? `, for ${bar.open ? "at least " : ""}${duration(to - bar.from)}` : "");
  }

  /// To the next line of the story, or the previous one.
  step(by) {
    const lines = [...this.element.closest(".run").querySelectorAll(":scope > .items > li")];
    const now = lines.findIndex((line) => line.classList.contains("now"));
    const next = lines[Math.min(Math.max(now + by, 0), lines.length - 1)];
    next?.click();
    next?.parentElement.scrollTo({top: next.offsetTop - next.parentElement.clientHeight / 2});
  }

  /// Dragging, zooming and the cursor, which the lanes and the charts share.
  navigate(canvas) {
    let grip = null;
    canvas.addEventListener("pointerdown", (event) => {
      grip = {time: this.time(event), x: event.offsetX};
      canvas.setPointerCapture(event.pointerId);
      this.view.moveCursor(grip.time);
    });
    canvas.addEventListener("pointermove", (event) => {
      if (!grip) return this.view.moveCursor(this.time(event));
      this.view.pan(grip.time - this.time(event));
    });
    canvas.addEventListener("pointerup", (event) => {
      if (canvas === this.canvas && grip && Math.abs(event.offsetX - grip.x) < 4) {
        this.tell(this.at(event));  // a finger does not hover
        this.layer?.choose(this.layer.under(event.offsetX, event.offsetY));
      }
      grip = null;
    });
    canvas.addEventListener("pointercancel", () => grip = null);
    canvas.addEventListener("pointerleave", (event) => { if (event.pointerType === "mouse") this.view.moveCursor(null); });
    canvas.addEventListener("dblclick", (event) => this.view.zoom(0.4, this.time(event)));
    canvas.addEventListener("wheel", (event) => {
      if (!event.ctrlKey && !event.metaKey) return;
      event.preventDefault();
      this.view.zoom(1.002 ** event.deltaY, this.time(event));
    }, {passive: false});
  }

  stepCursor(by) {
    const next = this.view.cursor === null ? (this.view.from + this.view.to) / 2 : this.view.cursor + by * this.view.length / 50;
    this.view.moveCursor(Math.min(Math.max(next, this.view.from, 0), this.view.to));
    const values = this.charts.filter(({canvas}) => canvas).map((chart) => `${chart.title}: ${chart.valueAt(this.view.cursor)}`);
    this.said.textContent = [this.view.clock(this.view.cursor, this.view.length / 200), ...values].join(" · ");
  }

  listen() {
    this.canvas.addEventListener("pointermove", (event) => {
      if (event.buttons) return;
      const under = this.layer?.under(event.offsetX, event.offsetY) ?? -1;
      if (under < 0) return this.tell(this.at(event));
      const {events} = this.layer;
      this.said.textContent = `${this.view.clock(events.at[under], 1e4)}: ${events.words(under).what}`;
    });
    const {view} = this;
    onKeys(this.canvas, {ArrowLeft: () => view.pan(-0.2 * view.length), ArrowRight: () => view.pan(0.2 * view.length),
                         "+": () => view.zoom(0.5), "=": () => view.zoom(0.5), "-": () => view.zoom(2),
                         Home: () => view.show([0, view.end]), n: () => this.step(1), p: () => this.step(-1),
                         ",": () => this.stepCursor(-1), ".": () => this.stepCursor(1)});
  }
}

function keyOf(looks) {
  return element("div", {className: "key"}, ...Object.values(LOOKS).filter((look) => looks.has(look)).map((look) => {
    const sample = element("canvas", {width: 56, height: 28}), pen = sample.getContext("2d");
    sample.setAttribute("aria-hidden", "true");
    pen.scale(2, 2);
    pen.fillStyle = patternOf(pen, look);
    pen.fillRect(0, 0, 28, 14);
    return element("span", {}, sample, ` ${look.says}`);
  }), "Numbers in bars are epochs.");
}
