"use strict";
// Number formats and small DOM builders. Text is always inserted as text nodes, never parsed as HTML.

const SPELLED = {kraft: "KRaft", zookeeper: "ZooKeeper", migration: "ZooKeeper to KRaft migration"};

const digits = (value) => value >= 99.95 ? value.toFixed(0) : String(+value.toPrecision(3));
function duration(ns) {
  const seconds = Math.round(ns / 1e9);
  if (ns >= 120e9) return `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
  if (ns >= 999.5e6) return `${digits(ns / 1e9)} s`;
  return ns >= 999.5e3 ? `${digits(ns / 1e6)} ms` : `${digits(ns / 1e3)} µs`;
}
/// "12.5 s", from an hour on "1:02:03.5"; as exact as steps of so many ns need.
function clock(ns, step = 1e8) {
  const decimals = Math.max(0, Math.min(9, 9 - Math.floor(Math.log10(step))));
  const seconds = Number((ns / 1e9).toFixed(decimals));
  if (seconds < 3600) return `${seconds.toFixed(decimals)} s`;
  const two = (value, more = 0) => value.toFixed(more).padStart(more ? more + 3 : 2, "0");
  return `${Math.floor(seconds / 3600)}:${two(Math.floor(seconds / 60) % 60)}:${two(seconds % 60, decimals)}`;
}

const count = (value) => value.toLocaleString("en", {maximumFractionDigits: 1});
const counted = (value, noun) => `${count(value)} ${noun}${value === 1 ? "" : "s"}`;
const capitalised = (text) => text.charAt(0).toUpperCase() + text.slice(1);

const isTime = (unit) => unit.endsWith("ns");
/// A value in the unit of a metric. A line never breaks between the number and its unit.
function amount(value, unit = "ns") {
  const size = Math.abs(value), text = !isTime(unit) ? count(size) : size === 0 ? "0 s" : duration(size);
  return (value < 0 ? "−" : "") + text.replaceAll(" ", "\u00a0");
}
const keepUnits = (text) => text.replace(/(\d) (?=(s|ms|µs|min|%)(?!\w))/g, "$1\u00a0");
/// `metric`: an entry of metrics_for_page (page.hpp).
const labelOf = (metric) => capitalised((metric.label ?? metric.name).replaceAll("_", " "));
/// These select what harm_metrics and outage_metrics do (sim/observe/measure/catalogue/queries.hpp).
const isHarm = ({role, parent}) => ["loss", "outage", "recovery"].includes(role) && !parent;
const isOutage = (metric) => isHarm(metric) && metric.role === "outage" && isTime(metric.unit);

/// `attributes` are DOM properties, except for `data` (data-* attributes), `role` and names with a hyphen.
function element(tag, {data = {}, ...attributes} = {}, ...children) {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name === "role" || name.includes("-")) made.setAttribute(name, value);
    else made[name] = value;
  }
  for (const [name, value] of Object.entries(data)) if (value !== undefined) made.dataset[name] = value;
  made.append(...children.filter((child) => child !== null));
  return made;
}

/// `look`: {tone, sign, text}. The sign repeats the meaning of the colour.
function badgeOf({tone, sign, text}, data = {}) {
  return element("span", {className: "badge", data: {tone, ...data}},
      element("span", {"aria-hidden": "true"}, `${sign} `), text);
}

function statOf(label, value, hint, data = {}) {
  return element("div", {className: "stat", data}, element("dt", {}, label), element("dd", {}, value),
      hint ? element("dd", {className: "hint"}, hint) : null);
}

function noteOf(tone, title, text, data = {}) {
  return element("p", {className: "note", data: {tone, ...data}},
      title ? element("b", {}, `${title}: `) : null, keepUnits(text));
}

/// A card with these notes, as a list of at most one element.
function caveatsOf(notes) {
  if (notes.length === 0) return [];
  return [element("section", {className: "caveats card"}, element("h2", {className: "card-title"}, "Notes and caveats"),
      ...notes)];
}

function tableOf(columns, rows) {
  const head = element("tr", {}, element("td"), ...columns.map((name) => element("th", {scope: "col"}, name)));
  const body = rows.map(([name, ...cells]) =>
      element("tr", {}, element("th", {scope: "row"}, name), ...cells.map((cell) => element("td", {}, cell))));
  return element("div", {className: "wide", tabIndex: 0},
      element("table", {}, element("thead", {}, head), element("tbody", {}, ...body)));
}
