"use strict";
// Many runs at a glance: a dot for each, on one axis for all sides, with the median and how sure it is. It may be told
// more while one watches. Uses the words and colours of page.html.

/// Of sorted numbers: the median, which is one of them as in everything else that kraftsim prints, and the two between
/// which it lies in 95 of 100 such samples (by their places: no assumption about the distribution). null: too few.
function medianOf(sorted) {
  const n = sorted.length, reach = 0.98 * Math.sqrt(n);
  const low = Math.floor(n / 2 - reach), high = Math.ceil(n / 2 + reach), isEnough = n >= 6 && low >= 0 && high < n;
  const median = sorted[Math.ceil(n / 2) - 1];
  return isEnough ? {median, low: sorted[low], high: sorted[high]} : {median, low: null, high: null};
}

/// The same of dots, some of which may be lower bounds (`open`). The median is exact only if it stays the same when
/// these never end, and only then is its interval known.
function medianOfDots(dots) {
  const least = medianOf(dots.map(({value}) => value));
  const most = medianOf([...dots.filter(({open}) => !open).map(({value}) => value),
                         ...dots.filter(({open}) => open).map(() => Infinity)]);
  const isOpen = most.median !== least.median;
  return isOpen || most.high === Infinity ? {...least, isOpen, low: null, high: null} : {...least, isOpen, high: most.high};
}

class Spread {
  /// `pick(side, seed)` is called when somebody chooses a run.
  constructor(pick) {
    this.pick = pick;
    this.sides = [];
    this.rows = [];
    this.chosen = null;
    this.preferred = [];  // names of the metrics to open with
    this.fallback = null;  // the name of the metric to open with if no outage is unfinished
    this.overviewOf = null;  // makes an element from the rows, which is shown above the dots
    this.overview = element("div", {});
    this.select = element("select", {className: "metric"});
    this.select.addEventListener("change", () => {
      this.point(null);
      this.draw();
    });
    this.canvas = element("canvas", {tabIndex: 0, height: 1});
    this.canvas.setAttribute("role", "img");
    this.said = element("p", {className: "said faint"});
    this.said.setAttribute("aria-live", "polite");
    this.meaning = element("p", {className: "meaning faint"});
    this.found = element("div", {});
    this.element = element("div", {className: "spread"},
        element("label", {className: "faint"}, "Metric ", this.select), this.meaning, this.overview, this.canvas,
        this.said, this.found);
    this.canvas.addEventListener("pointermove", (event) => this.point(this.at(event)));
    this.canvas.addEventListener("pointerleave", () => this.point(null));
    this.canvas.addEventListener("click", (event) => {
      const dot = this.at(event);
      if (dot) this.pick(dot.side, dot.seed);
    });
    this.canvas.addEventListener("keydown", (event) => {
      const all = this.rows.flatMap((row) => row.dots), now = all.findIndex((dot) => this.isChosen(dot));
      if (event.key === "Enter" && this.chosen) return this.pick(this.chosen.side, this.chosen.seed);
      const next = {ArrowRight: now + 1, ArrowLeft: now < 0 ? 0 : now - 1, Home: 0, End: all.length - 1}[event.key];
      if (next === undefined) return;
      event.preventDefault();
      this.point(all[Math.min(Math.max(next, 0), all.length - 1)] ?? null);
    });
    new ResizeObserver(() => this.draw()).observe(this.canvas.parentElement);
  }

  /// `metrics`: [{name, unit}]. `sides`: [{label, seeds, values: {metric: a number or null per seed},
  /// open: {metric: per seed, whether the value is a lower bound}, broken: {seed: what}}].
  tell(metrics, sides) {
    this.metrics = metrics.filter(({name}) => sides.some((side) => side.values[name]?.some((value) => value !== null)));
    this.sides = sides;
    const names = this.metrics.map(({name}) => name).join();
    if (this.select.dataset.names !== names) {
      const before = this.select.value;
      this.select.replaceChildren(...this.metrics.map((one) => element("option", {value: one.name}, labelOf(one))));
      this.select.dataset.names = names;
      this.select.value = this.metrics.some(({name}) => name === before) ? before : this.first();
    }
    this.draw();
  }
  first() {
    // An outage that had not ended comes first.
    const outages = this.metrics.filter(isOutage).map(({name}) => name);
    const isUnfinished = (name) => this.sides.some(({open}) => open[name]?.includes(true));
    const liked = [...this.preferred, ...outages.filter(isUnfinished), this.fallback, ...outages];
    return liked.find((name) => this.metrics.some((one) => one.name === name)) ?? this.metrics[0]?.name;
  }
  text(value, isOpen = false) {
    if (isOpen) return `> ${this.text(value)}`;
    const {unit} = this.metrics.find(({name}) => name === this.select.value);
    if (isTime(unit)) return value === 0 ? "0 s" : duration(value);
    return value.toLocaleString("en", {maximumFractionDigits: 1});
  }

  draw() {
    const name = this.select.value;
    this.rows = this.sides.map((side) => {
      const dots = side.seeds
          .map((seed, i) => ({side, seed, value: side.values[name]?.[i] ?? null, open: side.open[name]?.[i] ?? false}))
          .filter(({value}) => value !== null).sort((a, b) => a.value - b.value || a.open - b.open);
      return {side, dots, missing: side.seeds.length - dots.length, ...medianOfDots(dots)};
    });
    const metric = this.metrics?.find((one) => one.name === name);
    this.meaning.replaceChildren(...metric ? [element("code", {}, name), `: ${metric.what}`] : []);
    if (this.overviewOf && metric && this.overview.dataset.metric !== name) {
      this.overview.dataset.metric = name;
      this.overview.replaceChildren(this.overviewOf(this.rows));
    }
    const width = this.width = this.canvas.clientWidth || 600;
    const tall = this.sides.length > 6 ? 34 : 96, height = tall * this.rows.length + 22;
    const pen = penOf(this.canvas, width, height);
    const most = Math.max(...this.rows.map(({dots}) => dots.at(-1)?.value ?? 0));
    const runs = this.rows.reduce((sum, {dots}) => sum + dots.length, 0);
    this.canvas.setAttribute("aria-label", `Distribution of ${metric ? labelOf(metric) : "the metric"} over ${runs} ` +
        "runs. The arrow keys select a run and Enter opens it.");
    this.found.replaceChildren();
    if (most <= 0 && this.rows.every(({dots}) => dots.length === 0)) return;
    // What happens more than once in a run has one value for each: the mean.
    const isOnce = metric?.per === "run";
    const medianWord = isOnce ? "median" : "median of run means";
    const BIN = 7, left = 8, x = (value) => left + value / (most || 1) * (width - 2 * left - BIN);
    const [found] = ticks(0, most || 1, width);
    for (const at of found) {
      pen.fillStyle = ink["--rule"];
      pen.fillRect(Math.round(x(at)), 0, 1, height - 20);
      pen.fillStyle = ink["--faint"];
      const text = this.text(at), long = pen.measureText(text).width;
      pen.fillText(text, Math.min(Math.max(2, x(at) - long / 2), width - long), height - 9);
    }
    this.rows.forEach((row, i) => {
      const base = (i + 1) * tall - 4, bins = new Map();
      for (const dot of row.dots) {
        dot.bin = Math.floor(x(dot.value) / BIN);
        dot.place = bins.get(dot.bin) ?? 0;
        bins.set(dot.bin, dot.place + 1);
      }
      row.step = Math.min(BIN, (tall - 26) / Math.max(1, ...bins.values()));
      row.base = base;
      if (row.low !== null) {
        pen.fillStyle = ink["--marked"];
        pen.fillRect(x(row.low), base - tall + 20, Math.max(2, x(row.high) - x(row.low)), tall - 20);
      }
      const gap = row.step > 3 ? 1 : 0;
      for (const dot of row.dots) {
        const broken = dot.side.broken?.[dot.seed];
        pen.fillStyle = ink[this.isChosen(dot) ? "--ink" : broken ? "--bad" : "--active"];
        const tall = Math.max(row.step - gap, dot.place === 0 ? 2 : 0.5);  // one alone can be seen, too
        pen.beginPath();
        pen.roundRect(dot.bin * BIN, base - dot.place * row.step - tall, BIN - 1, tall, broken || !gap ? 0 : BIN);
        pen.fill();
      }
      pen.fillStyle = ink["--rule"];
      pen.fillRect(0, base, width, 1);
      pen.fillStyle = ink["--ink"];
      if (row.dots.length) pen.fillRect(x(row.median) - 1, base - tall + 20, 2, tall - 20);
      const median = row.dots.length ? `${medianWord} ${this.text(row.median, row.isOpen)}` : "no samples";
      const bounds = row.dots.filter(({open}) => open).length;
      const caveat = bounds ? `; lower bound in ${bounds} of ${row.dots.length} runs` : "";
      pen.fillText(`${row.side.label}: ${median}${caveat}`, 4, base - tall + 12, width - 8);
    });
    const sure = ({low, high}) => low === null ? "–" : `${this.text(low)} to ${this.text(high)}`;
    const open = (dot) => {
      const button = element("button", {type: "button", title: "Open this run"},
          `${this.text(dot.value, dot.open)}, seed ${dot.seed}`);
      button.addEventListener("click", () => this.pick(dot.side, dot.seed));
      return button;
    };
    this.found.append(tableOf(["Runs", "Median", "95 % CI", "Median run", "Maximum", "No sample"],
        this.rows.map((row) => {
          const {dots, side, missing} = row, middle = dots[(dots.length - 1) >> 1];
          const told = middle ? [this.text(row.median, row.isOpen), sure(row), open(middle), open(dots.at(-1))]
                              : Array(4).fill("–");
          return [side.label, String(side.seeds.length), ...told, missing ? String(missing) : "–"];
        })));
  }

  at(event) {
    const row = this.rows.find(({base}) => event.offsetY <= base);
    if (!row) return null;
    const bin = Math.floor(event.offsetX / 7), place = Math.floor((row.base - event.offsetY) / row.step);
    const near = row.dots.filter((dot) => Math.abs(dot.bin - bin) <= 1);
    return near.find((dot) => dot.bin === bin && dot.place === place) ?? near[0] ?? null;
  }
  /// Dots are made anew with every drawing.
  isChosen(dot) { return dot.side === this.chosen?.side && dot.seed === this.chosen?.seed; }
  point(dot) {
    if (dot === this.chosen) return;
    this.chosen = dot;
    this.draw();
    const broken = dot?.side.broken?.[dot.seed], more = broken ? `; ${broken}` : "";
    this.said.textContent = dot ? `${dot.side.label}, seed ${dot.seed}: ${this.text(dot.value, dot.open)}${more}` : "";
  }
}
