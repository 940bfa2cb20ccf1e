"use strict";
// The tables at the end of a run's report: the election timeline, outages and latencies.

function numbersOf(runs, metrics) {
  const perRun = ({name, unit}) => (run) =>
      name in run.lower_bounds ? `at least ${amount(run.lower_bounds[name], unit)}`
      : name in run.metrics ? amount(run.metrics[name], unit) : "not measured";
  const quantile = ({name}, which) => (run) =>
      run.latencies[name].count === 0 ? "no samples" : amount(run.latencies[name][which]);
  const rows = [
    ...metrics.filter(({name}) => runs.some((run) => name in run.metrics))
        .map((metric) => [labelOf(metric), perRun(metric)]),
    ...metrics.filter(({name}) => name in runs[0].latencies).flatMap((metric) =>
        ["p50", "p99"].map((which) => [`${labelOf(metric)}, ${which}`, quantile(metric, which)])),
    ["Simulated events", (run) => count(run.events)],
    ["Digest", (run) => element("code", {}, run.digest)],
  ];
  return element("details", {className: "numbers card"}, element("summary", {}, "Metrics"),
      tableOf(runs.map(titleOf), rows.map(([name, cell]) => [name, ...runs.map(cell)])));
}

// A list with the run's section, which is empty if it had no failover.
function electionsOf(run) {
  const failovers = [...run.ensemble_failovers ?? [], ...run.failovers].sort((a, b) => a.fault_at_ns - b.fault_at_ns);
  const rowOf = ({previous_leader, leader, epoch, fault, fault_at_ns, phases, rounds = []}) => {
    const reached = Object.entries(phases).filter(([, ns]) => ns !== null).sort((a, b) => a[1] - b[1]);
    const offset = (ns) => (ns < 0 ? "−" : "+") + amount(Math.abs(ns));
    return element("details", {open: failovers.length <= 3 && rounds.length <= 12},
        element("summary", {},
            element("b", {}, `${clock(fault_at_ns)}: ${previous_leader ?? "none"} → ${leader ?? "none"}`),
            `${epoch ? `, epoch ${epoch}` : ""}; ${fault ?? "no initiating fault"}`,
            element("div", {className: "faint"},
                reached.map(([name, ns]) => `${labelOf({name})} ${amount(ns)}`).join(" · "))),
        element("dl", {}, ...rounds.flatMap(({at_ns, text}) =>
            [element("dt", {className: "faint"}, offset(at_ns - fault_at_ns)), element("dd", {}, text)])));
  };
  return failovers.length === 0 ? [] : [element("div", {className: "elections card"},
      element("h2", {}, `Elections (${SPELLED[run.coordination]})`), ...failovers.map(rowOf))];
}
