"use strict";
// The charts under a timeline. They use its time axis (Picture.x); series.hpp describes their data.

const PLOT = {top: 6, bottom: 58};  // pixels

class Chart {
  /// `spec`: {name, title, colour, about, absent}. `absent` is shown instead of a plot if there are no points.
  constructor(picture, spec, points, end) {
    Object.assign(this, spec, {picture, points, end});
    this.readout = element("span", {className: "readout"});
    const state = !points ? "not_simulated" : points.length ? "drawn" : "empty";
    const head = element("div", {className: "chart-head", data: {series: spec.name, state}},
        element("b", {}, spec.title), this.readout,
        state === "drawn" ? element("span", {className: "faint"}, spec.about) : null);
    this.elements = [head];
    if (state !== "drawn") {
      this.readout.textContent = spec.absent;
      return;
    }
    head.style.setProperty("--series", `var(${spec.colour})`);
    this.fit();
    this.canvas = element("canvas", {height: 1, role: "img", "aria-label": `${spec.title}: ${this.summary}`});
    this.elements.push(element("div", {className: "scale", "aria-hidden": "true"}, ...this.levels.map(([value, text]) =>
        element("span", {style: `top: ${this.y(value)}px`}, text))), element("div", {}, this.canvas));
  }

  /// The index of the last point at or before this time, or -1.
  indexAt(ns) { return this.points.findLastIndex(([at]) => at <= ns); }
  /// Shows the value at the cursor, or the summary if there is no cursor.
  read(ns) {
    if (this.canvas) this.readout.textContent = ns === null ? this.summary : this.valueAt(ns);
  }
  draw() {
    if (!this.canvas) return;
    const {picture} = this, pen = penOf(this.canvas, picture.width, PLOT.bottom + (this.hasAxis ? LANE : 4));
    picture.drawAxis(pen, PLOT.bottom, this.hasAxis);
    pen.fillStyle = ink["--rule"];
    for (const [value] of this.levels) pen.fillRect(0, Math.round(this.y(value)), picture.width, 1);
    pen.strokeStyle = pen.fillStyle = ink[this.colour];
    pen.lineWidth = 1.5;
    this.plot(pen, (ns) => Math.min(Math.max(picture.x(ns), -1e6), 1e6));
  }
}

/// A number of partitions, as steps. A null is a gap.
class CountChart extends Chart {
  fit() {
    const peak = Math.max(0, ...this.points.map(([, value]) => value ?? 0));
    this.top = Math.max(1, peak);
    this.levels = [[0, "0"], [this.top, count(this.top)]];
    this.summary = `peak ${count(peak)}`;
    this.elements[0].dataset.peak = peak;
  }
  y(value) { return PLOT.bottom - value / this.top * (PLOT.bottom - PLOT.top); }
  valueAt(ns) {
    const value = ns > this.end ? null : this.points[this.indexAt(ns)]?.[1] ?? null;
    return value === null ? "no data" : count(value);
  }
  plot(pen, x) {
    const line = new Path2D(), area = new Path2D();
    this.points.forEach(([at, value], i) => {
      if (value === null || at > this.end) return;
      const from = x(at), to = x(Math.min(this.points[i + 1]?.[0] ?? this.end, this.end)), y = this.y(value);
      if ((this.points[i - 1]?.[1] ?? null) === null) line.moveTo(from, y); else line.lineTo(from, y);
      line.lineTo(to, y);
      area.rect(from, y, to - from, PLOT.bottom - y);
    });
    pen.stroke(line);
    pen.globalAlpha = 0.16;
    pen.fill(area);
  }
}

/// The `typical` latency of each interval as a line and its highest as a dot. The line breaks where `things` stop.
class LatencyChart extends Chart {
  fit() {
    const least = Math.max(1e3, Math.min(...this.points.map(([, median]) => median)));
    const peak = Math.max(1, ...this.points.map(([, , max]) => max));
    this.isLog = peak > 30 * least;
    this.range = this.isLog ? [10 ** Math.floor(Math.log10(least)), peak] : [0, peak];
    this.levels = this.range.map((value) => [value, amount(value)]);
    this.summary = `max ${amount(peak)}`;
    const gaps = this.points.slice(1).map(([at], i) => at - this.points[i][0]).sort((a, b) => a - b);
    this.reach = Math.min(2e9, 2.5 * (gaps[Math.floor(0.75 * gaps.length)] ?? 0)) + 2 * this.bucket;
    if (this.isLog) this.elements[0].lastChild.append("; log scale");
  }
  y(value) {
    const [low, high] = this.range;
    const part = this.isLog ? Math.log(Math.max(value, low) / low) / Math.log(high / low) : value / high;
    return PLOT.bottom - part * (PLOT.bottom - PLOT.top);
  }
  valueAt(ns) {
    const before = this.indexAt(ns), away = ([at]) => Math.abs(at - ns);
    const [near] = this.points.slice(Math.max(0, before), before + 2).sort((a, b) => away(a) - away(b));
    if (away(near) > this.reach / 2) return `no ${this.things}`;
    return near[3] === 1 ? amount(near[1]) : `${this.typical} ${amount(near[1])}, max ${amount(near[2])}`;
  }
  plot(pen, x) {
    pen.beginPath();
    this.points.forEach(([at, median], i) => {
      const before = this.points[i - 1]?.[0] ?? -Infinity;
      const isBreak = at - before > this.reach || this.outages.some(([from, to]) => from >= before && to <= at);
      if (isBreak) pen.moveTo(x(at), this.y(median)); else pen.lineTo(x(at), this.y(median));
    });
    pen.stroke();
    pen.beginPath();
    for (const [at, , max] of this.points) pen.roundRect(x(at) - 1.5, this.y(max) - 1.5, 3, 3, 2);
    pen.fill();
    pen.globalCompositeOperation = "destination-over";
    pen.fillStyle = ink["--bad-soft"];
    for (const [from, to] of this.outages) pen.fillRect(x(from), 0, x(to) - x(from), PLOT.bottom);
  }
}

function chartsOf(run, series, picture) {
  const {commit_latency: commits, offline, unwritable, under_replicated: replicas} = series;
  const end = run.ended_ns;
  const outages = run.tables.unavailable.filter(({type}) => type === "controller")
      .map((row) => [row.from_ns, row.to_ns ?? end]);
  const noTopics = "not simulated: the scenario has no topics";
  const charts = [
    new LatencyChart(picture, {
      name: "commit_latency", title: "Commit latency", colour: "--series-1", outages, bucket: commits.bucket_ns,
      about: "line: median; dots: maximum" + (outages.length ? "; shaded: no active controller" : ""),
      absent: "no metadata commits were recorded", typical: "median", things: "commits",
    }, commits.points, end),
    ...[["produce_latency", "Produce latency"], ["end_to_end_latency", "End-to-end latency"]]
        .filter(([name]) => series[name]).map(([name, title]) => new LatencyChart(picture, {
          name, title, colour: "--series-1", outages: series[name].failed, bucket: series[name].bucket_ns,
          about: "by time of writing; line: mean of the slowest clients; dots: maximum" +
              (series[name].failed.length ? "; shaded: records failed" : ""),
          absent: "no records were measured", typical: "mean", things: "records",
        }, series[name].points, end)),
    new CountChart(picture, {
      name: "offline", title: "Offline partitions", colour: "--series-2", absent: noTopics,
      about: "no available leader",
    }, offline?.points, end),
    new CountChart(picture, {
      name: "unwritable", title: "Unwritable partitions", colour: "--series-3",
      absent: "not simulated: the scenario has no producers",
      about: unwritable && `of the ${count(unwritable.of)} that producers use`,
    }, unwritable?.points, end),
    new CountChart(picture, {
      name: "under_replicated", title: "Under-replicated partitions", colour: "--series-4", absent: noTopics,
      about: replicas && `as reported by running brokers, sampled every ${amount(replicas.every_ns)}`,
    }, replicas?.points, end),
  ];
  const last = charts.findLast(({canvas}) => canvas);
  if (last) last.hasAxis = true;
  return charts;
}
