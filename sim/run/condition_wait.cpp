// A condition is checked right after each relevant change, and periodically for what changes without an observation.
// A check that scans all partitions is limited to one per interval, and becomes rarer while the cluster is quiet.
#include "sim/run/condition_wait.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "sim/observe/measure/jmx_reading.hpp"

namespace kraftsim::scenario {
namespace condition_check {
namespace {

using cluster::NodeCondition;
using kraft::Duration;
using kraft::NodeId;

constexpr Duration kInterval = std::chrono::milliseconds(100);
constexpr Duration kIntervalPerPartition = std::chrono::microseconds(50);
constexpr Duration kPropagation = std::chrono::seconds(2);  // of a committed change to the brokers' metrics
constexpr int kQuietIntervals = 10;

bool scans_partitions(const cluster::Condition& condition) {
  if (!condition.state) return measure::find_jmx_metric(condition.metric)->counts_partitions();
  return condition.state == NodeCondition::kInSync || condition.state == NodeCondition::kOutOfSync;
}

Duration scan_interval(const cluster::ClusterSpec& spec) {
  std::int64_t partitions = 0;
  for (const cluster::TopicSpec& topics : spec.topics) partitions += std::int64_t{topics.count} * topics.partitions;
  return std::max(kInterval, partitions * kIntervalPerPartition);
}

/// In ascending order. None if a role has no holder.
std::optional<std::vector<NodeId>> resolve(const cluster::ControlPlane& plane,
                                           const std::vector<cluster::Target>& targets) {
  kraft::Rng unused(0);  // the reader refuses targets that are drawn
  std::vector<NodeId> nodes;
  for (const cluster::Target& target : targets) {
    std::vector<NodeId> holders = plane.resolve(target, unused);
    if (holders.size() > 1) std::erase_if(holders, [&](NodeId node) { return !plane.is_member(node); });
    if (holders.empty()) return std::nullopt;
    nodes.insert(nodes.end(), holders.begin(), holders.end());
  }
  std::ranges::sort(nodes);
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
  return nodes;
}

bool lacks_replica(const cluster::PartitionStatus& partition, NodeId broker) {
  return std::ranges::count(partition.replicas, broker) > 0 && std::ranges::count(partition.isr, broker) == 0;
}

}  // namespace
}  // namespace condition_check

bool affects_conditions(const cluster::Fact& fact) {
  const auto is_any = [&]<class... Facts>() { return (holds_alternative<Facts>(fact) || ...); };
  return is_any.operator()<cluster::RoleChanged, cluster::ActiveControllerChanged, cluster::BrokerFenceChanged,
                           cluster::IsrChanged, cluster::LeadersMoved, cluster::TopicsCounted, cluster::VotersChanged,
                           cluster::EnsemblePhase, cluster::MigrationEntered, cluster::ZookeeperBehind>();
}

ConditionWait::ConditionWait(cluster::Condition condition, const cluster::ClusterSpec& spec, kraft::Time now)
    : condition_(std::move(condition)),
      spec_(&spec),
      scans_partitions_(condition_check::scans_partitions(condition_)),
      interval_(scans_partitions_ ? condition_check::scan_interval(spec) : condition_check::kInterval),
      deadline_(condition_.timeout > kraft::Duration{} ? now + condition_.timeout : kraft::kNever),
      next_(now),
      checked_(now),
      changed_(now),
      quorum_(spec) {}

void ConditionWait::cluster_changed(kraft::Time now) {
  changed_ = now;
  next_ = std::min(next_, scans_partitions_ ? std::max(now, checked_ + interval_) : now);
}

ConditionWait::Status ConditionWait::check(const cluster::ControlPlane& plane, const measure::Recorder& recorder) {
  const kraft::Time now = checked_ = plane.world().now();
  const bool holds = condition_.state ? state_holds(plane, recorder) : metric_holds(plane);
  holds_since_ = holds ? std::optional(holds_since_.value_or(now)) : std::nullopt;
  if (holds && now >= *holds_since_ + condition_.holds_for) return Status::kMet;
  if (holds) reading_ = "it has held for only " + cluster::about(now - *holds_since_);
  if (now >= deadline_) return Status::kTimedOut;
  const bool is_quiet = scans_partitions_ && now >= changed_ + condition_check::kPropagation;
  next_ = std::min(deadline_, now + interval_ * (is_quiet ? condition_check::kQuietIntervals : 1));
  if (holds) next_ = std::min(next_, *holds_since_ + condition_.holds_for);
  return Status::kWaiting;
}

bool ConditionWait::metric_holds(const cluster::ControlPlane& plane) {
  const measure::JmxMetric& metric = *measure::find_jmx_metric(condition_.metric);
  const auto named = condition_check::resolve(plane, condition_.nodes);
  if (!named) {
    reading_ = "no node is " + line(condition_.nodes);
    return false;
  }
  using Counts = cluster::ControlPlane::Counts;
  const auto states = plane.node_states(scans_partitions_ ? Counts::kInclude : Counts::kSkip);
  const measure::JmxReading found = measure::read_metric(metric, states, *named);
  const auto not_reporting = [&] { return "there is no value from " + cluster::names(found.silent, spec_->naming()); };
  if (!named->empty() && !found.silent.empty()) {
    reading_ = not_reporting();
    return false;
  }
  if (!named->empty() && !metric.is_additive()) {
    const auto is_outside = [&](const auto& each) { return !condition_.accepts(each.second); };
    const auto outlier = std::ranges::find_if(found.values, is_outside);
    const auto& [node, value] = outlier == found.values.end() ? found.values.front() : *outlier;
    reading_ = fmt::format("{} reports {}", cluster::name(node, spec_->naming()), value);
    return outlier == found.values.end();
  }
  if (!found.cluster_value) {
    reading_ = metric.is_additive() ? "no node reports this metric" : "no active controller reports this metric";
    return false;
  }
  reading_ = fmt::format("the {} is {}", metric.is_additive() ? "sum" : "value", *found.cluster_value);
  if (!found.silent.empty()) reading_ += ", but " + not_reporting();
  return condition_.accepts(*found.cluster_value);
}

bool ConditionWait::state_holds(const cluster::ControlPlane& plane, const measure::Recorder& recorder) {
  using cluster::NodeCondition;
  const auto named = condition_check::resolve(plane, condition_.nodes);
  if (!named) {
    reading_ = "no node is " + line(condition_.nodes);
    return false;
  }
  const cluster::NodeHealth nodes(plane);
  std::optional<std::vector<cluster::PartitionStatus>> partitions;
  const auto is_out_of_sync = [&](kraft::NodeId broker) {
    if (!partitions) partitions = plane.partitions();
    return std::ranges::any_of(*partitions,
                               [&](const auto& each) { return condition_check::lacks_replica(each, broker); });
  };
  const auto is_unfenced = [&](kraft::NodeId broker) { return !nodes.serving(broker) && !recorder.is_fenced(broker); };
  std::vector<kraft::NodeId> others = *named;
  std::erase_if(others, [&](kraft::NodeId node) {
    const world::ProcessState process = plane.world().process(node);
    switch (*condition_.state) {
      case NodeCondition::kDown: return process == world::ProcessState::kDown;
      case NodeCondition::kRunning: return process == world::ProcessState::kUp;
      case NodeCondition::kPaused: return process == world::ProcessState::kPaused;
      case NodeCondition::kListening: return !nodes.listening(node);
      case NodeCondition::kFenced: return recorder.is_fenced(node);
      case NodeCondition::kUnfenced: return is_unfenced(node);
      case NodeCondition::kInSync: return is_unfenced(node) && !is_out_of_sync(node);
      case NodeCondition::kOutOfSync: return is_out_of_sync(node);
      case NodeCondition::kActiveController: return nodes.active_controller() == node;
      case NodeCondition::kCaughtUp: return !quorum_.caught_up(nodes, node);
    }
    return false;
  });
  reading_ =
      others.empty() || named->size() == 1 ? "" : "it does not hold for " + cluster::names(others, spec_->naming());
  return others.empty();
}

}  // namespace kraftsim::scenario
