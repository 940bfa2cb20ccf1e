"use strict";
// The time range and the cursor of a timeline, which its lanes and charts share, and the buttons that change them.

class View {
  /// `origin`: the local time at 0 ns, as "2026-12-27 00:09:01.247", if the axis has times of day.
  constructor(origin = null) {
    this.originMs = origin && Date.parse(`${origin.replace(" ", "T")}Z`);
    this.pictures = [];
    this.cursor = null;
    this.shown = element("span", {className: "faint", "aria-live": "polite"});
    this.element = element("div", {className: "tools", role: "group", "aria-label": "Time range"},
        buttonOf("Zoom in", () => this.zoom(0.5)), buttonOf("Zoom out", () => this.zoom(2)),
        buttonOf("Incident", () => this.show(this.incident)), buttonOf("All", () => this.show([0, this.end])), this.shown);
  }

  get length() { return this.to - this.from; }

  /// Covers these times of faults, outages and recoveries, in a run that ends at `end`.
  fit(end, times) {
    this.end = Math.max(end, 1e9);
    const from = times.reduce((a, b) => Math.min(a, b), Infinity), to = times.reduce((a, b) => Math.max(a, b), 0);
    const margin = Math.max(0.06 * (to - from), 5e8);
    this.incident = times.length ? [from - margin, to + margin] : [0, this.end];
  }

  /// "12.5 s", from an hour on "1:02:03.5", or a time of day; as exact as steps of so many ns need.
  clock(ns, step = 1e8) {
    const decimals = Math.max(0, Math.min(9, 9 - Math.floor(Math.log10(step))));
    if (this.originMs) {
      const text = new Date(this.originMs + Math.round(ns / 1e6)).toISOString().replace("T", " ");
      return step >= 3600e9 ? text.slice(5, 16) : text.slice(11, decimals ? 20 + Math.min(decimals, 3) : 19);
    }
    const seconds = Number((ns / 1e9).toFixed(decimals));
    if (seconds < 3600) return `${seconds.toFixed(decimals)} s`;
    const two = (value, more = 0) => value.toFixed(more).padStart(more ? more + 3 : 2, "0");
    return `${Math.floor(seconds / 3600)}:${two(Math.floor(seconds / 60) % 60)}:${two(seconds % 60, decimals)}`;
  }

  show([from, to]) {
    const length = Math.min(Math.max(to - from, 1e4), this.end * 1.04);
    this.from = Math.min(Math.max(from, -0.02 * this.end), this.end * 1.02 - length);
    this.to = this.from + length;
    this.shown.textContent =
        `${this.clock(Math.max(0, this.from), length / 100)} to ${this.clock(Math.min(this.end, this.to), length / 100)}`;
    this.drawSoon();
  }

  /// By default around the selected event, if that is in sight.
  zoom(factor, at = undefined) {
    const marked = this.pictures.find((picture) => picture.marked)?.marked, middle = marked && (marked[0] + marked[1]) / 2;
    at ??= middle > this.from && middle < this.to ? middle : (this.from + this.to) / 2;
    this.show([at - (at - this.from) * factor, at + (this.to - at) * factor]);
  }

  pan(by) { this.show([this.from + by, this.to + by]); }

  /// Once a frame, however often it is called.
  drawSoon() {
    this.drawing ||= requestAnimationFrame(() => {
      this.drawing = 0;
      for (const picture of this.pictures) picture.draw();
    });
  }

  moveCursor(to) {
    this.cursor = to;
    for (const picture of this.pictures) picture.drawCursor();
  }
}
