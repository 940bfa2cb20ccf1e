// Repeats a run step by step, samples its brokers, and converts the recorded outages to counts over time.
#include "sim/report/detail/html/series.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/base/digest.hpp"
#include "sim/run/runner.hpp"

namespace kraftsim::report {
namespace {

using measure::PartitionWait;
using scenario::Document;

constexpr std::int64_t kSeriesBuckets = 600;

Document steps_json(std::span<const PartitionWait> waits, kraft::Time zero) {
  Document points = Document::array();
  for (const Step& step : downsample(waiting_partitions(waits, zero), kSeriesBuckets)) {
    points.push_back(Document::array({step.at_ns, step.value}));
  }
  return points;
}

Document commit_series(const measure::Measures& measures) {
  const measure::CommitStages& commits = measures.commit;
  const std::int64_t width = kraft::nanos(measures.end) / kSeriesBuckets + 1;
  Document points = Document::array();
  for (std::size_t first = 0; first < commits.at.size();) {
    const std::int64_t bucket = kraft::nanos(commits.at[first]) / width;
    std::vector<std::int64_t> latencies;
    std::size_t slowest = first;
    for (; first < commits.at.size() && kraft::nanos(commits.at[first]) / width == bucket; ++first) {
      latencies.push_back(commits.total_ns[first]);
      if (commits.total_ns[first] > commits.total_ns[slowest]) slowest = first;
    }
    std::ranges::sort(latencies);
    points.push_back(Document::array({kraft::nanos(commits.at[slowest]), latencies[(latencies.size() - 1) / 2],
                                      latencies.back(), latencies.size()}));
  }
  return {{"bucket_ns", width}, {"points", std::move(points)}};
}

/// Of each interval, the entry with the highest mean. Pending records count at their age.
Document record_series(const measure::Data& data, bool readers) {
  if (!data.has(readers)) return nullptr;
  struct Point {
    kraft::Duration mean{};
    kraft::Duration longest{};
    std::int64_t records = 0;
  };
  kraft::Duration width(1);
  for (const measure::LatencyInterval& each : data.intervals) width = std::max(width, each.to - each.from);
  std::map<std::int64_t, Point> buckets;
  Document failed = Document::array();
  for (const measure::LatencyInterval& each : data.intervals) {
    if (data.clients[static_cast<std::size_t>(each.client)].reads != readers) continue;
    if (each.failed > 0) failed.push_back(Document::array({kraft::nanos(each.from), kraft::nanos(each.to)}));
    if (each.completed + each.pending == 0) continue;
    Point& point = buckets[each.from.time_since_epoch() / width];
    point.mean = std::max(point.mean, each.completed > 0 ? each.mean : each.longest);
    point.longest = std::max(point.longest, each.longest);
    point.records += each.completed + each.pending;
  }
  Document points = Document::array();
  for (const auto& [bucket, point] : buckets) {
    const kraft::Duration middle = width * bucket + width / 2;
    points.push_back(Document::array({middle.count(), point.mean.count(), point.longest.count(), point.records}));
  }
  return {{"bucket_ns", width.count()}, {"points", std::move(points)}, {"failed", std::move(failed)}};
}

Document offline_series(const std::vector<measure::UnservedStretch>& stretches, kraft::Time zero) {
  std::vector<PartitionWait> waits;
  for (const measure::UnservedStretch& stretch : stretches) {
    waits.insert(waits.end(), stretch.waits.begin(), stretch.waits.end());
  }
  return {{"points", steps_json(waits, zero)}};
}

/// A partition counts once, however many groups of producers wait for it.
Document unwritable_series(const measure::DataFlow& flow, const std::vector<cluster::DataClients>& clients,
                           kraft::Time zero, kraft::Time end) {
  std::int32_t used = 0;
  for (const cluster::DataClients& group : clients) {
    if (!group.reads) used = std::max(used, group.partitions);
  }
  if (used == 0) return nullptr;
  std::vector<PartitionWait> waits;
  for (const measure::DataStandstill& outage : flow.standstills(zero, end)) {
    if (clients[static_cast<std::size_t>(outage.client)].reads) continue;
    waits.insert(waits.end(), outage.waits.begin(), outage.waits.end());
  }
  std::ranges::sort(waits, {}, [](const PartitionWait& wait) { return std::pair(wait.partition, wait.from); });
  std::vector<PartitionWait> merged;
  for (const PartitionWait& wait : waits) {
    if (merged.empty() || merged.back().partition != wait.partition || merged.back().to < wait.from) {
      merged.push_back(wait);
    } else {
      merged.back().to = std::max(merged.back().to, wait.to);
      merged.back().over = merged.back().over && wait.over;
    }
  }
  return {{"points", steps_json(merged, zero)}, {"of", used}};
}

/// UnderReplicatedPartitions, summed over the brokers that would respond to a JMX request.
Document under_replicated_now(const cluster::ControlPlane& plane) {
  std::optional<std::int64_t> sum;
  for (const cluster::ControlPlane::NodeState& node : plane.states()) {
    if (node.led && node.process == world::ProcessState::kUp) sum = sum.value_or(0) + node.led->under_replicated;
  }
  return sum ? Document(*sum) : Document();
}

/// A sample visits every partition, so large clusters get fewer samples.
kraft::Duration sampling_interval(const cluster::ClusterSpec& spec, kraft::Duration length) {
  constexpr std::int64_t kPartitionVisits = 3'000'000;
  constexpr std::int64_t kFewestSamples = 60;
  std::int64_t partitions = 1;
  for (const cluster::TopicSpec& topics : spec.topics) partitions += std::int64_t{topics.count} * topics.partitions;
  const std::int64_t samples = std::clamp(kPartitionVisits / partitions, kFewestSamples, kSeriesBuckets);
  return std::max<kraft::Duration>(length / samples, std::chrono::milliseconds(10));
}

Document repeat_for_series(const scenario::Scenario& scenario, std::uint64_t seed, bool shuffle_ties,
                           const Document& recorded) {
  const scenario::Coordination mode = scenario::choose(scenario, recorded.at("coordination").get<std::string>());
  const cluster::ClusterSpec& spec = scenario.spec(mode);
  const kraft::Duration length(recorded.at("ended_ns").get<std::int64_t>());
  const kraft::Duration interval = sampling_interval(spec, length);
  scenario::RunOptions options;
  options.shuffle_ties = shuffle_ties;
  scenario::Run run(scenario, mode, seed, options);
  while (!run.began() && run.step()) {
  }
  if (!run.began()) return nullptr;
  const kraft::Time zero = *run.began();

  Document samples = Document::array();
  for (kraft::Duration at{}; !run.is_over(); at += interval) {
    if (at > length + 2 * interval) return nullptr;  // the recorded run ended earlier
    while (run.step_until(zero + at)) {
    }
    if (run.is_over()) break;
    Document count = under_replicated_now(run.plane());
    if (samples.empty() || samples.back()[1] != count) {
      samples.push_back(Document::array({at.count(), std::move(count)}));
    }
  }
  const scenario::RunResult result = run.result();
  if (kraft::hex(result.digest) != recorded.at("digest").get<std::string>()) return nullptr;

  const kraft::Time end(result.simulated);
  const bool has_partitions = !spec.brokers.empty() && (!spec.topics.empty() || !spec.workload.create_topics.empty() ||
                                                        !spec.workload.administration.empty());
  Document series{
      {"commit_latency", commit_series(result.measures)},
      {"produce_latency", record_series(result.measures.data, /*readers=*/false)},
      {"end_to_end_latency", record_series(result.measures.data, /*readers=*/true)},
      {"offline", nullptr},
      {"unwritable", unwritable_series(run.recorder().data_flow(), result.measures.data.clients, zero, end)},
      {"under_replicated", nullptr}};
  if (has_partitions) {
    series["offline"] = offline_series(run.recorder().unserved(end), zero);
    series["under_replicated"] = {{"points", std::move(samples)}, {"every_ns", interval.count()}};
  }
  return series;
}

}  // namespace

std::vector<Step> waiting_partitions(std::span<const PartitionWait> waits, kraft::Time zero) {
  std::map<std::int64_t, std::int64_t> changes{{0, 0}};
  for (const PartitionWait& wait : waits) {
    changes[(std::max(wait.from, zero) - zero).count()] += wait.partitions;
    if (wait.over) changes[(std::max(wait.to, zero) - zero).count()] -= wait.partitions;
  }
  std::vector<Step> steps;
  std::int64_t count = 0;
  for (const auto& [at_ns, change] : changes) {
    count += change;
    if (steps.empty() || change != 0) steps.push_back({at_ns, count});
  }
  return steps;
}

std::vector<Step> downsample(std::vector<Step> steps, std::int64_t buckets) {
  if (std::ssize(steps) <= 2 * buckets + 1) return steps;
  const std::int64_t width = steps.back().at_ns / buckets + 1;
  std::vector<Step> kept{steps.front()};
  for (auto first = steps.begin() + 1; first != steps.end();) {
    const auto next =
        std::find_if(first, steps.end(), [&](const Step& step) { return step.at_ns / width != first->at_ns / width; });
    const auto peak = std::ranges::max_element(first, next, {}, &Step::value);
    kept.push_back(*peak);
    if (peak + 1 != next) kept.push_back(*(next - 1));
    first = next;
  }
  return kept;
}

Document time_series(const scenario::Scenario& scenario, std::uint64_t seed, const Document& run) {
  // After Ctrl-C the user is waiting for the command to exit.
  const bool cut_short = run.at("verdict") == line(scenario::Verdict::kInconclusive) &&
                         run.at("ended_ns").get<std::int64_t>() < scenario.duration.count();
  if (cut_short) return nullptr;
  // A result does not record whether ties were shuffled; its digest decides.
  for (const bool shuffle_ties : {scenario.replay.shuffle_ties, !scenario.replay.shuffle_ties}) {
    if (Document series = repeat_for_series(scenario, seed, shuffle_ties, run); !series.is_null()) return series;
  }
  return nullptr;
}

}  // namespace kraftsim::report
