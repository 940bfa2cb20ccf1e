"use strict";
// Number formats and small DOM builders. Text is always inserted as text nodes, never parsed as HTML.

/// As support::about writes it.
function duration(ns) {
  const round = (unit) => Math.round(ns / unit);
  const sixties = (all, large, small) => `${Math.floor(all / 60)} ${large}` + (all % 60 ? ` ${all % 60} ${small}` : "");
  if (ns < 1e3) return ns === 0 ? "0 s" : `${round(1)} ns`;
  if (round(1e3) < 1000) return `${round(1e3)} us`;
  if (round(1e5) < 1000) return `${round(1e5) / 10} ms`;
  if (round(1e8) < 10) return `${round(1e6)} ms`;
  if (round(1e8) < 1200) return `${round(1e8) / 10} s`;
  if (round(1e9) < 7200) return sixties(round(1e9), "min", "s");
  return ns < 48 * 3600e9 ? sixties(round(60e9), "h", "min") : `${round(8640e9) / 10} days`;
}

const count = (value) => value.toLocaleString("en", {maximumFractionDigits: 1});
/// A value in the unit of a metric.
const amount = (value, unit = "ns") =>
    unit === "ns" ? duration(value) : unit.endsWith("ns") ? `${count(value / 1e9)} partition-s` : count(value);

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

function buttonOf(text, act) {
  const button = element("button", {type: "button"}, text);
  button.addEventListener("click", act);
  return button;
}

/// `acts`: a function for each key. Combinations with a modifier are left to the browser.
function onKeys(target, acts) {
  target.addEventListener("keydown", (event) => {
    const act = acts[event.key] ?? acts[event.key.toLowerCase()];
    if (!act || event.ctrlKey || event.altKey || event.metaKey) return;
    event.preventDefault();
    act();
  });
}
