"use strict";
// The top of a run's report: verdict, cluster summary, key figures, impact and caveats.

const VERDICTS = {
  passed: {tone: "ok", sign: "✓", text: "Passed"},
  failed: {tone: "bad", sign: "✕", text: "Failed"},
  inconclusive: {tone: "warn", sign: "?", text: "Inconclusive"},
};
const IMPACTS = {
  ok: {tone: "ok", sign: "✓", text: "OK"},
  affected: {tone: "warn", sign: "!", text: "Affected"},
  not_simulated: {tone: "neutral", sign: "–", text: "Not measured"},  // also if the run ended too early to tell
};

/// A run that passed but lost data must not look like one without loss.
function verdictOf({verdict, data_loss: loss}) {
  if (verdict !== "passed" || !loss) return VERDICTS[verdict];
  return {tone: "warn", sign: "!", text: `Passed with ${loss === "possible" ? "possible " : ""}data loss`};
}

const titleOf = (run) => run.title ?? SPELLED[run.coordination];
const NOTICED_NS = 2e8;  // kNoticed in sim/observe/measure/waves.hpp

/// Why the run did not pass, as a list of at most one note.
function failureOf(run) {
  if (run.verdict === "passed") return [];
  const title = run.verdict === "inconclusive" ? "Inconclusive"
      : run.invariant === "Expectation" ? "Expectation not met" : `Invariant ${run.invariant} violated`;
  return [noteOf(VERDICTS[run.verdict].tone, title, run.detail ?? "", {failure: run.invariant ?? run.verdict})];
}

/// A gap that the report's first run has too is named, but not repeated.
function gapsOf(run, first = run) {
  const isRepeated = (text) => run !== first && first.not_modelled?.some((gap) => gap.text === text);
  return (run.not_modelled ?? []).map(({mechanism, text}) => noteOf("warn", "Not modelled",
      isRepeated(text) ? `${mechanism}, as stated for ${titleOf(first)}.` : text, {gap: mechanism}));
}

/// What each degraded item of the final state waits for.
function waitsOf(run) {
  const waits = (run.tables?.degraded ?? []).map(({text, waits_for}) => `${text}: waits for ${waits_for}.`);
  return waits.map((text, index) => noteOf("warn", "Degraded at the end", text, {degraded: index}));
}

function assumptionsOf(assumptions) {
  return assumptions?.length ? [noteOf("", "Assumed", assumptions.join(" "))] : [];
}

function lowerBoundsOf(run, metrics) {
  const open = metrics.filter(({name}) => name in run.lower_bounds);
  if (open.length === 0) return [];
  const bounds = open.filter(({name, per}) => per === "run" && run.lower_bounds[name] > 0)
      .map((metric) => `${labelOf(metric)}: at least ${amount(run.lower_bounds[metric.name], metric.unit)}.`);
  const others = open.length - bounds.length;
  if (others > 0) bounds.push(`The JSON result lists ${count(others)}${bounds.length ? " more" : ""} in lower_bounds.`);
  return [noteOf("warn", "Lower bounds", `some values were not final when the run ended. ${bounds.join(" ")}`,
      {lowerBounds: open.length})];
}

/// Undefined for a native run. A mixed quorum lists the engine of each controller.
function engineOf({engine, controller_engines: engines}) {
  if (engine === "native") return undefined;
  return engine === "mixed" ? Object.entries(engines).map((entry) => entry.join(": ")).join(", ") : engine;
}

function knownBugsOf(run) {
  return (run.known_bugs ?? []).map(({name, summary, first_at_ns, affects_safety}) =>
      noteOf(affects_safety ? "bad" : "warn", `Known Kafka bug ${name}`,
          `${summary} It first occurred at ${amount(first_at_ns)}` +
          `${affects_safety ? " and ended the run" : ", and the run continued"}.`, {knownBug: name}));
}

function factsOf(run, cluster, seed) {
  const facts = [
    ["mode", "Metadata mode", SPELLED[run.coordination] + (cluster.combined ? " (combined)" : "")],
    ["release", "Kafka", run.engine_release ?? cluster.release],
    ["engine", "Engine", engineOf(run)],
    ["controllers", "Controllers", cluster.controllers],
    ["zookeeper_servers", "ZooKeeper servers", cluster.zookeeper_servers],
    ["brokers", "Brokers", count(cluster.brokers)],
    ["racks", "Racks", cluster.racks.length > 4 ? cluster.racks.length : cluster.racks.join(", ")],
    ["partitions", "Partitions", count(cluster.partitions)],
    ["profile", "Profile", cluster.profile],
    ["seed", "Seed", seed],
    ["duration", "Duration", keepUnits(`${count(Math.max(0, run.ended_ns) / 1e9)} s`)],
  ];
  return element("dl", {className: "facts"}, ...facts.filter(([, , value]) => value).map(([fact, label, value]) =>
      element("div", {data: {fact}}, element("dt", {}, label), element("dd", {}, String(value)))));
}

/// Every outage that the run measured, each other loss or recovery that it had, and the latencies.
function figuresOf(run, metrics) {
  const harm = (metric) => {
    const {name, unit} = metric, value = run.metrics[name], bound = run.lower_bounds[name];
    const total = metrics.find((other) => other.parent === name && other.unit === unit);
    if (bound === 0) return statOf(labelOf(metric), "unknown", "", {metric: name, state: "absent"});
    if (bound) {
      return statOf(labelOf(metric), `≥\u00a0${amount(bound, unit)}`, "lower bound",
          {metric: name, tone: "bad", state: "lower_bound"});
    }
    const hint = value === 0 ? "no outage" : total ? `${amount(run.metrics[total.name])} in total` : "";
    const isNoticed = value >= (isTime(unit) ? NOTICED_NS : 1);
    return statOf(labelOf(metric), amount(value, unit), hint, {metric: name, tone: isNoticed ? "warn" : undefined});
  };
  const latency = (metric) => {
    const {count: samples, p50, p99} = run.latencies[metric.name];
    const more = metric.name in run.lower_bounds ? "; includes lower bounds" : "";
    if (samples === 0) return [];
    return [statOf(labelOf(metric), amount(p50), `median; p99 ${amount(p99)}${more}`, {metric: metric.name})];
  };
  const isShown = (metric) =>
      isOutage(metric) ? metric.name in run.metrics : isHarm(metric) && run.metrics[metric.name] > 0;
  return element("dl", {className: "stats"}, ...metrics.filter(isShown).map(harm),
      ...metrics.filter(({name}) => name in run.latencies).flatMap(latency));
}

function statusRowOf(data, label, look, text) {
  return element("tr", {data}, element("th", {scope: "row"}, label), element("td", {}, badgeOf(look)),
      element("td", {}, keepUnits(text)));
}

function impactOf(run) {
  const rows = (run.impact ?? []).map(({area, label, status, text}) => {
    const look = area === "data_loss" && status === "affected" ? {...IMPACTS.affected, tone: "bad"} : IMPACTS[status];
    return statusRowOf({area, status}, label, look, text);
  });
  for (const {text, passed, observed, observed_ns, lower_bound} of run.expect) {
    const verdict = passed === null ? "inconclusive" : passed ? "passed" : "failed";
    const value = observed ?? (observed_ns === null ? null : (lower_bound ? "at least " : "") + amount(observed_ns));
    rows.push(statusRowOf({expectation: verdict}, "Expectation", VERDICTS[verdict],
        `${text} (${value === null ? "no samples" : `observed: ${value}`})`));
  }
  return element("table", {className: "impact", "aria-label": "Impact and expectations"},
      element("tbody", {}, ...rows));
}

function overviewOf(run, first, cluster, seed, metrics, assumptions) {
  const verdict = verdictOf(run);
  return element("section", {className: "overview card", data: {verdict: run.verdict}},
      element("div", {className: "overview-head", data: {tone: verdict.tone}},
          element("div", {className: "headline"}, badgeOf(verdict), element("h2", {}, titleOf(run)),
              run.verdict === "passed" && !run.known_bugs?.length
                  ? element("span", {className: "faint"}, "No invariant was violated.") : null),
          factsOf(run, cluster, seed)),
      element("div", {className: "notes"}, ...failureOf(run), ...knownBugsOf(run)),
      figuresOf(run, metrics), impactOf(run),
      element("div", {className: "notes"}, ...run === first ? assumptionsOf(assumptions) : [], ...gapsOf(run, first),
          ...waitsOf(run),
          ...lowerBoundsOf(run, metrics)));
}
