// Current partition counts for the status tiles.

const PROBE_NS = 2;  // long enough to include a JMX sample that is due now

/// Returns {offline, underReplicated}; null is unknown. `result` is the simulator's response to "result" for `cluster`.
///
/// A result has the peak of an outage and the partition-nanoseconds lost so far, but not the current count. That count
/// is the rate at which the loss grows, which is measured by advancing a copy of the run by an instant.
export async function partitionCounts(ask, {run, state}, result) {
  const [now] = result.runs;
  const hasOutage = now.tables.unavailable.some((row) => row.type === "partitions" && row.to_ns === null);
  const counts = {offline: hasOutage ? null : 0, underReplicated: result.under_replicated ?? null};
  if (state.over || (!hasOutage && state.time_ns > 0)) return counts;
  const copy = await ask({do: "fork", run});
  try {
    await ask({do: "go", run: copy.run, until_ns: state.time_ns + PROBE_NS});
    const probe = await ask({do: "result", run: copy.run}), [later] = probe.runs;
    const lost = later.metrics.unavailable_partitions, elapsed = later.ended_ns - now.ended_ns;
    if (hasOutage && elapsed > 0 && Number.isSafeInteger(lost)) {
      counts.offline = Math.round((lost - now.metrics.unavailable_partitions) / elapsed);
    }
    counts.underReplicated = probe.under_replicated ?? null;
    return counts;
  } finally {
    await ask({do: "drop", run: copy.run});
  }
}
