"use strict";
// The distribution of a metric over many runs: a dot for each run, on one axis for all configurations.
// sim/report/sweep/examples.cpp writes its data. The figures are in the report's tables.

const BIN = 7;  // the width of a dot, in pixels

class Spread {
  /// `pick(side, seed)` is called when a run is chosen. By default, that opens the run or shows its command.
  constructor(place, {shown, metrics, sides}, pick = (side, seed) => this.open(side, seed)) {
    Object.assign(this, {metrics, sides, chosen: null});
    this.select = element("select", {}, ...metrics.map(({name, title}) =>
        element("option", {value: name, selected: name === shown}, `${title} (${name})`)));
    this.select.addEventListener("change", () => this.load());
    this.canvas = element("canvas", {tabIndex: 0, height: 1, role: "img"});
    this.said = element("p", {className: "said faint", "aria-live": "polite"});
    this.meaning = element("p", {className: "meaning faint"});
    this.found = element("div");
    if (metrics.length === 0) return;
    place.append(element("label", {}, "Metric ", this.select), this.meaning, this.canvas, this.said, this.found);
    const choose = (dot) => { if (dot) pick(dot.side, dot.seed); };
    this.canvas.addEventListener("pointermove", (event) => this.point(this.at(event)));
    this.canvas.addEventListener("click", (event) => choose(this.at(event)));
    onKeys(this.canvas, {Enter: () => choose(this.chosen), ArrowRight: () => this.step(1), ArrowLeft: () => this.step(-1),
                         Home: () => this.step(-Infinity), End: () => this.step(Infinity)});
    this.load();
    new ResizeObserver(() => this.draw()).observe(place);
    repaint.add(this);
  }

  load() {
    this.metric = this.metrics[this.select.selectedIndex];
    this.meaning.textContent = this.metric.what;
    this.rows = this.sides.map((side) => ({side, dots: side.dots[this.metric.name].map(([run, value, open]) =>
        ({side, seed: side.seeds[run], value, open}))}));
    this.canvas.setAttribute("aria-label",
        `Distribution of ${this.metric.title}. The arrow keys select a run and Enter opens it.`);
    this.chosen = undefined;
    this.point(null);
  }

  text({value, open}) { return (open ? ">= " : "") + amount(value, this.metric.unit); }

  draw() {
    const width = this.canvas.clientWidth || 600;
    const tall = this.sides.length > 6 ? 40 : 96, height = tall * this.rows.length + 22;
    const pen = penOf(this.canvas, width, height);
    const most = Math.max(...this.rows.map(({dots}) => dots.at(-1)?.value ?? 0)) || 1;
    const x = (value) => 8 + value / most * (width - 16 - BIN);
    for (const value of ticks(0, most, width)[0]) {
      pen.fillStyle = ink["--rule"];
      pen.fillRect(Math.round(x(value)), 0, 1, height - 20);
      pen.fillStyle = ink["--faint"];
      const text = this.text({value}), long = pen.measureText(text).width;
      pen.fillText(text, Math.min(Math.max(2, x(value) - long / 2), width - long), height - 9);
    }
    this.rows.forEach((row, i) => {
      const bins = new Map();
      for (const dot of row.dots) {
        dot.bin = Math.floor(x(dot.value) / BIN);
        dot.place = bins.get(dot.bin) ?? 0;
        bins.set(dot.bin, dot.place + 1);
      }
      row.step = Math.min(BIN, (tall - 26) / Math.max(1, ...bins.values()));
      row.base = (i + 1) * tall - 4;
      const gap = row.step > 3 ? 1 : 0;
      for (const dot of row.dots) {
        const hasFailed = dot.seed in dot.side.failed;
        pen.fillStyle = ink[dot === this.chosen ? "--ink" : hasFailed ? "--bad" : "--active"];
        const size = Math.max(row.step - gap, dot.place === 0 ? 2 : 0.5);  // one alone can be seen, too
        pen.beginPath();
        pen.roundRect(dot.bin * BIN, row.base - dot.place * row.step - size, BIN - 1, size, hasFailed || !gap ? 0 : BIN);
        pen.fill();
      }
      pen.fillStyle = ink["--rule"];
      pen.fillRect(0, row.base, width, 1);
      pen.fillStyle = ink["--ink"];
      const bounds = row.dots.filter(({open}) => open).length;
      pen.fillText(`${row.side.label}: ${row.dots.length} of ${row.side.seeds.length} runs have a value` +
          (bounds ? `, ${bounds} only a lower bound` : ""), 4, row.base - tall + 12, width - 8);
    });
  }

  at(event) {
    const row = this.rows.find(({base}) => event.offsetY <= base);
    if (!row) return null;
    const bin = Math.floor(event.offsetX / BIN), place = Math.floor((row.base - event.offsetY) / row.step);
    const near = row.dots.filter((dot) => Math.abs(dot.bin - bin) <= 1);
    return near.find((dot) => dot.bin === bin && dot.place === place) ?? near[0] ?? null;
  }

  step(by) {
    const all = this.rows.flatMap((row) => row.dots);
    this.point(all[Math.min(Math.max(all.indexOf(this.chosen) + by, 0), all.length - 1)] ?? null);
  }

  point(dot) {
    if (dot === this.chosen) return;
    this.chosen = dot;
    this.draw();
    const failure = dot?.side.failed[dot.seed];
    this.said.textContent = dot ? `${dot.side.label}, seed ${dot.seed}: ${this.text(dot)}${failure ? `; ${failure}` : ""}` : "";
  }

  open(side, seed) {
    const command = element("code", {className: "command"}, side.command.replace("{seed}", seed));
    this.found.replaceChildren(`Seed ${seed}: `, command);
    addCopyButton(command);
    const embedded = document.getElementById(side.embedded[seed]);
    if (!embedded) return;
    embedded.open = true;
    embedded.querySelector("summary").focus();
    embedded.scrollIntoView();
  }
}
