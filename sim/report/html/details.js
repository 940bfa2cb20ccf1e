"use strict";
// The tables at the end of a run's report: the election timeline, outages and latencies.

function numbersOf(runs) {
  const time = (pick) => (run) => (pick(run) ?? null) === null ? "no samples" : amount(pick(run));
  const within = (area, cell) => (run) =>
      (area === "metadata_operations" ? hasOperations(run) : isMeasured(run, area)) ? cell(run) : "not measured";
  const outage = (name) => (run) => {
    const bound = run.lower_bounds?.[`unavailable_${name}`];
    return bound === undefined ? time((each) => each.unavailable_ns?.[name])(run) : `at least ${amount(bound)}`;
  };
  const operations = (key) => within("metadata_operations", (run) => count(run.operations?.[key] ?? 0));
  const rows = [
    ["Longest controller outage", outage("controller_longest")],
    ["Longest metadata write outage", within("metadata_operations", outage("changes_longest"))],
    ["Longest partition outage", within("partitions", outage("partitions_longest"))],
    ["Offline partitions, peak", within("partitions", (run) => count(run.partitions_unserved_most ?? 0))],
    ["Commit latency, p50", time((run) => run.commit_latency_ns?.p50)],
    ["Commit latency, p99", time((run) => run.commit_latency_ns?.p99)],
    ["Metadata propagation, p50", time((run) => run.metadata_propagation_ns?.p50)],
    ["Metadata propagation, p99", time((run) => run.metadata_propagation_ns?.p99)],
    ["Successful metadata operations", operations("ok")],
    ["Failed metadata operations", operations("failed")],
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
