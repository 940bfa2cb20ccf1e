"use strict";
// The entry point: assembles the report, and owns the time range and the cursor that all timelines and charts share.
// The playground and the notebook panel call `tell` and `show`.

const data = (id) => JSON.parse(document.getElementById(id).textContent);
let about = {metrics: []}, result = {runs: []};  // what is shown: see `tell`

/// From the first fault until clients had back what they missed.
function troubleOf(runs) {
  const faults = runs.flatMap((run) => run.tables.faults);
  const missed = runs.flatMap((run) => run.tables.unavailable.map((row) => ({...row, to_ns: row.to_ns ?? run.end})));
  const from = Math.min(...faults.map((row) => row.at_ns), ...missed.map((row) => row.from_ns));
  const to = Math.max(...faults.map((row) => row.at_ns), ...missed.map((row) => row.to_ns));
  if (!Number.isFinite(from)) return null;
  const margin = Math.max(0.12 * (to - from), 5e8);
  return [from - margin, to + margin];
}

// ---- the view, which all runs share ----

let whole, trouble, view;
let pictures = [];
let cursor = null;  // a time

function endOf(run) {
  if (run.now_ns !== undefined) return run.now_ns;  // it goes on
  let end = Math.min(about.duration_ns ?? 0, run.ended_ns ?? Infinity);  // somebody may have ended it early
  for (const table of Object.values(run.tables)) {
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
function moveCursor(to) {
  cursor = to;
  for (const picture of pictures) picture.drawCursor();
}

// ---- a run ----

/// The duration of these events is that of the absence before them.
const ENDS_AN_ABSENCE = new Set(["brokers_unfenced", "sessions_restored"]);

function storyOf(run, picture) {
  const goesOn = run.now_ns !== undefined;
  const text = (entry) =>
      keepUnits(goesOn ? entry.text.replace(/(any more, )?until the end( of the run)?/, "so far") : entry.text);
  const rows = run.timeline.map((entry, index) => {
    const button = element("button", {type: "button"},
        element("time", {}, clock(entry.at_ns)), element("span", {}, text(entry)));
    const row = element("li", {data: {kind: entry.kind}}, button);
    button.addEventListener("click", () => {
      const long = entry.duration_ns ?? 0, from = entry.at_ns - (ENDS_AN_ABSENCE.has(entry.kind) ? long : 0);
      const to = from + long, margin = Math.max(0.3 * long, 2e8);
      rows.forEach((other, i) => {
        other.classList.toggle("marked", i === index || i === entry.cause);
        other.classList.toggle("now", i === index);
      });
      picture.marked = [from, to];
      show([from - margin, to + margin]);
      const cause = entry.cause === null ? "" : `. Cause: ${text(run.timeline[entry.cause])}`;
      picture.said.textContent = text(entry) + cause;
    });
    return row;
  });
  if (rows.length === 0) rows.push(element("li", {className: "faint"}, "No faults or state changes."));
  return element("ol", {className: "story", "aria-label": "Events"}, ...rows);
}

/// `details`: {cluster, series}. A run without them (one in progress) has no overview, and shows its verdict here.
function sectionOf(run, details) {
  const said = element("p", {className: "said faint", "aria-live": "polite"}, "Point at a bar or select an event.");
  const picture = new Picture(run, said, details?.series);
  pictures.push(picture);
  const noCharts = details && !details.series ? element("p", {className: "faint", data: {series: "unavailable"}},
      "This report has no charts for this run. They are omitted if a run was interrupted or cannot be repeated " +
      "exactly, and from sweeps of more than 12 configurations.") : null;
  return element("section", {className: "run card"}, element("h2", {}, titleOf(run)),
      ...details ? [] : [...failureOf(run), ...gapsOf(run)],
      element("div", {className: "picture"}, picture.element, noCharts, said, picture.layer?.element ?? null,
          details ? keyOf() : null),
      details ? element("h3", {className: "story-title"}, "Events") : null, storyOf(run, picture));
}

/// Shows a result of `kraftsim run --format json`, and may be called again with another; `stay`: where one has looked.
/// `next.about` has description, command, and duration_ns, which the time axis has at least; in a report also
/// details (one for each run) and metrics.
function tell(next, stay = false) {
  about = {metrics: about.metrics, ...next.about};  // a live simulation states the catalogue only once
  result = next.result;
  const text = (id, value) => {
    const place = document.getElementById(id);
    if (place) place.textContent = value ?? "";
  };
  whole = [0, Math.max(1e9, about.duration_ns ?? 0, ...result.runs.map((run) => run.end = endOf(run)))];
  trouble = troubleOf(result.runs);
  pictures = [];
  document.title = `${result.scenario?.name ?? "Run"} – kraftsim`;
  text("name", result.scenario?.name);
  text("description", about.description);
  text("command", about.command);
  text("version", result.kraftsim?.version);
  const canHaveMore = about.command?.startsWith("kraftsim run") && !result.runs[0]?.traced;
  document.getElementById("more")?.toggleAttribute("hidden", !canHaveMore);
  document.getElementById("again")?.toggleAttribute("hidden", !about.command);
  document.documentElement.classList.toggle("report", Boolean(about.details));
  const unlike = about.details ? (result.different_roles ?? []).map(({text}) => noteOf("warn", "", text)) : [];
  document.getElementById("overview")?.replaceChildren(...caveatsOf(unlike), ...(about.details ?? []).map((details, i) =>
      overviewOf(result.runs[i], result.runs[0], details.cluster, result.seeds, about.metrics,
          result.scenario?.assumptions)));
  const main = document.getElementById("runs"), wasOpen = main.querySelector(".numbers")?.open ?? false;
  main.replaceChildren(...result.runs.map((run, i) => sectionOf(run, about.details?.[i])),
      ...about.details ? [] : [keyOf()], ...result.runs.flatMap(electionsOf),
      Object.assign(numbersOf(result.runs, about.metrics), {open: wasOpen}));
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

readInk();
listen();
if (data("many")) {
  tellMany(data("about"), data("many"));
} else {
  const told = {about: data("about"), result: data("result")}, events = data("events");
  told.result.runs.forEach((run, i) => { if (events[i]) run.traced = new Events(events[i]); });
  if (told.result.runs.some((run) => "now_ns" in run)) delete told.about.details;
  tell(told);
}
