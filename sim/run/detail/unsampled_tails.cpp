// The records of one write share their requests, so a write counts as one value.
#include "sim/run/detail/unsampled_tails.hpp"

#include <algorithm>
#include <numeric>
#include <utility>
#include <vector>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/recovery_costs.hpp"
#include "sim/observe/measure/catalogue/metrics.hpp"

namespace kraftsim::scenario {
namespace unsampled_tails {
namespace {

Duration longest_write_interval(const std::vector<cluster::DataClients>& all) {
  Duration longest{};
  for (const cluster::DataClients& clients : all) {
    if (!clients.reads) longest = std::max(longest, clients.every);
  }
  return longest;
}

/// In ascending order of rows.
std::vector<std::int64_t> highest_rows(const std::vector<std::int64_t>& values, std::int64_t count) {
  std::vector<std::int64_t> rows(values.size());
  std::iota(rows.begin(), rows.end(), 0);
  const auto end = rows.begin() + std::min<std::int64_t>(count, std::ssize(rows));
  std::ranges::nth_element(rows, end, std::greater(),
                           [&](std::int64_t row) { return std::pair(values[static_cast<std::size_t>(row)], row); });
  std::vector<std::int64_t> highest(rows.begin(), end);
  std::ranges::sort(highest);
  return highest;
}

/// Marks the last `rows` quantiles of each set of clients.
void mark_last(std::int32_t rows, std::vector<measure::LatencyQuantiles>& all) {
  std::vector<measure::LatencyQuantiles> marked;
  std::int32_t begin = 0;
  for (measure::LatencyQuantiles each : all) {
    const std::int32_t tail = (begin / measure::kLatencyQuantiles + 1) * measure::kLatencyQuantiles - rows;
    if (begin < tail && tail < each.end) marked.emplace_back(each).end = tail;
    each.is_unsampled = tail < each.end;
    marked.push_back(each);
    begin = each.end;
  }
  all = std::move(marked);
}

}  // namespace
}  // namespace unsampled_tails

Duration sample_for_expectations(const Scenario& scenario, const cluster::ClusterSpec& spec) {
  constexpr std::int64_t kMillion = 1'000'000;
  constexpr std::int64_t kValuesAbove = 10;
  Duration longest{};
  for (const Expectation& expected : scenario.expect) {
    const measure::Metric* const metric = measure::find_metric(expected.metric);
    if (metric == nullptr || metric->role != measure::Role::kLatency) continue;
    const std::int64_t above = kMillion - expected.quantile_millionths;
    Duration interval{};
    // Higher quantiles of records are their maximum, which no sample shows.
    if (metric->client != nullptr && above >= kMillion / measure::kLatencyQuantiles) {
      interval = unsampled_tails::longest_write_interval(spec.workload.data_clients);
    } else if (metric->per == "batch" && above > 0 && spec.coordination == Coordination::kKraft) {
      for (const cluster::NodeSpec& controller : spec.coordinators)
        interval = std::max(interval, keys::kMetadataMaxIdleInterval.duration(controller.config));
    }
    if (interval == Duration{}) continue;
    const Duration needed(cluster::scaled(interval.count(), kValuesAbove * kMillion, above));
    longest = std::max(longest, std::min(needed, scenario.duration));
  }
  return longest;
}

void mark_unsampled_commits(std::int64_t count, measure::CommitStages& commits) {
  using unsampled_tails::highest_rows;
  if (count == 0) return;
  commits.lingered_tail = highest_rows(commits.lingered_ns, count);
  commits.leader_durable_tail = highest_rows(commits.leader_durable_ns, count);
  commits.replicated_tail = highest_rows(commits.replicated_ns, count);
  commits.total_tail = highest_rows(commits.total_ns, count);
}

void mark_unsampled_writes(std::int64_t count, Duration run, measure::Data& data) {
  if (count == 0) return;
  const Duration unsampled = std::min(run, count * unsampled_tails::longest_write_interval(data.clients));
  const std::int64_t known = cluster::scaled(measure::kLatencyQuantiles, (run - unsampled).count(), run.count());
  const auto rows = static_cast<std::int32_t>(measure::kLatencyQuantiles - known);
  unsampled_tails::mark_last(rows, data.produce_latencies);
  unsampled_tails::mark_last(rows, data.end_to_end_latencies);
}

}  // namespace kraftsim::scenario
