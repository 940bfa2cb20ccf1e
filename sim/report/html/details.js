"use strict";
// The tables at the end of a run's report: outages, latencies and the phases of each failover.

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
  const table = (title, note, ...content) => element("div", {}, element("h3", {}, title),
      note ? element("p", {className: "faint"}, note) : null, tableOf(...content));
  const failovers = runs.flatMap((run) => run.failovers.map(({leader, fault, fault_at_ns, phases}) => table(
      `${SPELLED[run.coordination]} failover at ${clock(fault_at_ns)}`,
      `${fault ? `Fault: ${fault}` : "No preceding fault"}. New controller: ${leader ?? "none"}.`,
      [fault ? "Time since the fault" : "Time since detection"],
      Object.entries(phases).filter(([, ns]) => ns !== null).map(([name, ns]) => [labelOf({name}), amount(ns)]))));
  return element("details", {className: "numbers card"}, element("summary", {}, "Metrics and failover phases"),
      element("div", {className: "columns"},
          table("Metrics", "", runs.map(titleOf), rows.map(([name, cell]) => [name, ...runs.map(cell)])),
          ...failovers));
}
