"use strict";
// The overview of a two-parameter grid: a table for each metadata mode, shaded by the median of one metric.

const UNIT_NS = {ns: 1, us: 1e3, ms: 1e6, s: 1e9, m: 60e9, h: 3600e9, d: 86400e9};

/// Grid values in ascending order if all are numbers or durations, otherwise in the order of the grid.
function sortedValues(values) {
  const size = (text) => {
    const [, number, unit] = /^"?(-?\d+(?:\.\d+)?)(ns|us|ms|s|m|h|d)?"?$/.exec(text) ?? [];
    return Number(number) * (UNIT_NS[unit] ?? 1);
  };
  const distinct = [...new Set(values)];
  return distinct.every((text) => Number.isFinite(size(text))) ? distinct.sort((a, b) => size(a) - size(b)) : distinct;
}

/// `rows`: those of Spread, each with its side, dots and median. `text(value, isOpen)` formats a value, and
/// `pick(side, seed)` opens a run. All modes share one scale, which starts at zero.
function heatMapsOf(rows, text, pick) {
  const most = Math.max(0, ...rows.filter(({dots}) => dots.length).map(({median}) => median));
  const [down, across] = [0, 1].map((axis) => ({
    name: rows[0].side.point[axis].name,
    values: sortedValues(rows.map(({side}) => side.point[axis].value)),
  }));
  const cellOf = (row) => {
    if (!row?.dots.length) return element("td", {className: "faint"}, row?.side.seeds.length ? "no sample" : "not run");
    const {side, dots, median, isOpen} = row, failed = Object.keys(side.broken).length;
    const button = element("button", {type: "button", title: "Open the median run"}, text(median, isOpen),
        failed ? element("small", {}, `${count(failed)} of ${count(side.seeds.length)} did not pass`) : null);
    button.addEventListener("click", () => pick(side, dots[(dots.length - 1) >> 1].seed));
    const cell = element("td", {}, button);
    cell.style.setProperty("--heat", most > 0 ? median / most : 0);
    return cell;
  };
  const modes = [...new Set(rows.map(({side}) => side.coordination))];
  return element("div", {className: "heat-maps"}, ...modes.map((mode) => {
    const at = (y, x) => rows.find(({side: {coordination, point}}) =>
        coordination === mode && point[0].value === y && point[1].value === x);
    const head = element("thead", {},
        element("tr", {}, element("td"),
            element("th", {scope: "colgroup", colSpan: across.values.length}, across.name)),
        element("tr", {}, element("th", {scope: "col"}, down.name),
            ...across.values.map((value) => element("th", {scope: "col"}, value))));
    const body = down.values.map((y) =>
        element("tr", {}, element("th", {scope: "row"}, y), ...across.values.map((x) => cellOf(at(y, x)))));
    return element("div", {className: "wide", tabIndex: 0},
        element("table", {className: "heat-map", data: {coordination: mode}},
            element("caption", {}, `${SPELLED[mode]}: median over seeds`), head, element("tbody", {}, ...body)));
  }));
}
