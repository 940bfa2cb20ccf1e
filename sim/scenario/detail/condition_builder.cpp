// A condition that can never be evaluated, such as a KRaft metric under ZooKeeper, is refused here.
#include "sim/scenario/detail/condition_builder.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <utility>

#include "sim/observe/measure/jmx_reading.hpp"
#include "sim/scenario/detail/keys.hpp"

namespace kraftsim::scenario {
namespace condition_rules {
namespace {

using cluster::ClusterSpec;
using cluster::Condition;
using cluster::Coordination;
using cluster::NodeCondition;
using cluster::Target;
using kraft::NodeId;
using measure::JmxSource;

constexpr auto kComparisons = std::to_array<std::string_view>({"below", "above", "equals"});

bool is_role(const Target& target) {
  return target.kind == Target::Kind::kActiveController || target.kind == Target::Kind::kLeader ||
         target.kind == Target::Kind::kEnsembleLeader || target.kind == Target::Kind::kPartitionLeader;
}

/// The nodes that a target can stand for.
std::vector<NodeId> candidates(const Target& target, const ClusterSpec& spec) {
  if (auto nodes = fixed_nodes(target, spec)) return *std::move(nodes);
  if (selects_one_broker(target)) return {cluster::broker_id(1)};
  const bool is_broker = target.kind == Target::Kind::kActiveController && spec.coordination != Coordination::kKraft;
  const bool is_server = target.kind == Target::Kind::kEnsembleLeader && spec.coordination == Coordination::kMigration;
  std::vector<NodeId> nodes;
  if (is_broker) nodes.push_back(cluster::broker_id(1));
  if (!is_broker || spec.coordination == Coordination::kMigration) {
    nodes.push_back(is_server ? cluster::ensemble_id(1) : cluster::coordinator_id(1));
  }
  return nodes;
}

bool can_report(const measure::JmxMetric& metric, NodeId node, Coordination coordination) {
  const bool is_broker = cluster::is_broker(node);
  const bool has_kraft = coordination != Coordination::kZookeeper && !cluster::is_of_ensemble(node);
  switch (metric.source) {
    case JmxSource::kRaft:
    case JmxSource::kMetadataDisk: return has_kraft;
    case JmxSource::kKraftBroker: return has_kraft && is_broker;
    case JmxSource::kLedPartitions: return is_broker;
    case JmxSource::kControllerRole:
    case JmxSource::kControllerMetadata: return is_broker ? coordination != Coordination::kKraft : has_kraft;
    case JmxSource::kVoter:
    case JmxSource::kKraftController: return has_kraft && !is_broker;
    case JmxSource::kMigration: return coordination == Coordination::kMigration && has_kraft && !is_broker;
  }
  return false;
}

bool can_be_in(NodeCondition state, NodeId node, Coordination coordination) {
  switch (state) {
    case NodeCondition::kFenced:
    case NodeCondition::kUnfenced:
    case NodeCondition::kInSync:
    case NodeCondition::kOutOfSync: return cluster::is_broker(node);
    case NodeCondition::kCaughtUp: return cluster::is_coordinator(node);
    case NodeCondition::kActiveController:
      return can_report(*measure::find_jmx_metric("ActiveControllerCount"), node, coordination);
    case NodeCondition::kDown:
    case NodeCondition::kRunning:
    case NodeCondition::kPaused:
    case NodeCondition::kListening: break;
  }
  return true;
}

/// Empty if the condition can be evaluated in this cluster.
std::string mismatch(const Condition& condition, const ClusterSpec& spec) {
  const measure::JmxMetric* metric = measure::find_jmx_metric(condition.metric);
  const auto fits = [&](NodeId node) {
    return condition.state ? can_be_in(*condition.state, node, spec.coordination)
                           : can_report(*metric, node, spec.coordination);
  };
  const std::string mode = fmt::format("with coordination \"{}\"", line(spec.coordination));
  if (!condition.state && !is_reported(*metric, spec.coordination)) {
    return fmt::format("no node reports {} {}", condition.metric, mode);
  }
  for (const Target& target : condition.nodes) {
    const std::vector<NodeId> nodes = candidates(target, spec);
    if (nodes.empty()) return fmt::format("'{}' matches no node {}", line(target), mode);
    const auto misfit = std::ranges::find_if_not(nodes, fits);
    if (misfit == nodes.end() || (is_role(target) && std::ranges::any_of(nodes, fits))) continue;
    const std::string who = is_role(target) ? "'" + line(target) + "'" : cluster::name(*misfit, spec.naming());
    if (!condition.state) return fmt::format("{} does not report {} {}", who, condition.metric, mode);
    return fmt::format("the state \"{}\" does not apply to {} {}",
                       cluster::kNodeConditions.at(static_cast<std::size_t>(*condition.state)), who, mode);
  }
  return {};
}

void check_comparison(const ObjectView& when, const Condition& condition, Problems& problems) {
  if (problems.any_within(when.pointer())) return;
  if (!condition.below && !condition.above && !condition.equals) {
    when.wrong(problems, "metric", R"("metric" requires a comparison; add "below", "above" or "equals")");
  } else if (condition.equals && (condition.below || condition.above)) {
    when.wrong(problems, "equals", R"(expected either "equals" or "below" and "above", got both)");
  } else if (condition.below && condition.above && *condition.below - 1 <= *condition.above) {
    when.wrong(problems, "below",
               fmt::format("no integer is above {} and below {}", *condition.above, *condition.below));
  } else if (const auto owner = measure::find_jmx_metric(condition.metric)->only_per_node();
             condition.nodes.empty() && !owner.empty()) {
    when.wrong(problems, "metric", fmt::format("each {} has its own {}; add \"node\"", owner, condition.metric));
  }
}

void check_state(const ObjectView& when, const Condition& condition, Problems& problems) {
  if (!condition.state) return;
  if (!when.has("node")) when.wrong(problems, "state", R"("state" requires the nodes to watch; add "node")");
  for (const std::string_view key : kComparisons) {
    if (when.has(key)) when.wrong(problems, key, fmt::format(R"("{}" requires "metric", not "state")", key));
  }
  if (condition.state != NodeCondition::kActiveController) return;
  const auto is_one = [](const Target& target) { return target.number > 0 || target.is_id || is_role(target); };
  if (condition.nodes.size() > 1 || !std::ranges::all_of(condition.nodes, is_one)) {
    when.wrong(problems, "node", "expected one node, because only one can be the active controller");
  }
}

void moment_keys(Keys& keys, Condition& condition) {
  constexpr std::int64_t kLowest = -1;  // current-leader, if there is none
  keys.type("moment", "The event or condition that a fault waits for.");
  keys.unbound({.name = "migration", .kind = Kind::kChoice, .choices = cluster::migration_states()},
               "A controller's migration driver enters this state (coordination \"migration\"). It takes none of the "
               "other keys.");
  keys.text(
      {.name = "metric", .choices = jmx_names()}, condition.metric,
      "One of Kafka's metrics. ActiveControllerCount, AvailableVoterCount and the ReplicaManager metrics are summed "
      "over the nodes that report them. The others are read from the active controller, or from each node in `node`.");
  keys.integer({.name = "below"}, condition.below, "The metric is less than this.");
  keys.integer({.name = "above", .min = kLowest}, condition.above, "The metric is greater than this.");
  keys.integer({.name = "equals", .min = kLowest}, condition.equals, "The metric has this value.");
  keys.enumeration({.name = "state", .choices = {cluster::kNodeConditions.begin(), cluster::kNodeConditions.end()}},
                   condition.state, "All nodes in `node` are in this state.");
  keys.unbound({.name = "node", .kind = Kind::kTarget, .shape = Shape::kOneOrList},
               "The nodes to watch. A condition on a metric is not met while one of them reports no value.");
  keys.duration({.name = "for"}, condition.holds_for, "How long the condition must hold without a break.");
  keys.duration({.name = "delay"}, condition.delay, "Time from the end of the wait to the fault.");
  keys.duration({.name = "timeout", .min = 1}, condition.timeout,
                "The longest wait. By default the fault waits until the end of the run.");
  keys.choice({.name = "on_timeout", .fallback = "skip"}, condition.inject_on_timeout,
              {{"skip", false}, {"inject", true}}, "Whether the fault is skipped or injected when the wait times out.");
  keys.one_of({"migration", "metric", "state"});
}

}  // namespace
}  // namespace condition_rules

bool is_reported(const measure::JmxMetric& metric, cluster::Coordination mode) {
  return condition_rules::can_report(metric, cluster::broker_id(1), mode) ||
         condition_rules::can_report(metric, cluster::coordinator_id(1), mode);
}

std::vector<std::string_view> jmx_names() {
  std::vector<std::string_view> names;
  names.reserve(measure::jmx_metrics().size());
  for (const measure::JmxMetric& metric : measure::jmx_metrics()) names.push_back(metric.short_name());
  return names;
}

ObjectType when_object() { return describe(condition_rules::moment_keys); }

cluster::Condition build_condition(const ObjectView& when, std::vector<cluster::Target> nodes,
                                   const FaultSurroundings& surroundings, Problems& problems) {
  cluster::Condition condition = read(when, condition_rules::moment_keys, {.nodes = std::move(nodes)});
  for (const cluster::Target& target : condition.nodes) {
    if (!target.label.empty()) {
      when.wrong(problems, "node", fmt::format("expected a target without a label, got '{}'", line(target)));
      continue;
    }
    if (is_fixed(target) || condition_rules::is_role(target)) continue;
    when.wrong(problems, "node",
               fmt::format("expected a node, a group or a role, got '{}', which is chosen at random", line(target)));
  }
  if (when.has("state")) {
    condition_rules::check_state(when, condition, problems);
  } else {
    condition_rules::check_comparison(when, condition, problems);
  }
  if (when.has("on_timeout") && !when.has("timeout")) {
    when.wrong(problems, "on_timeout", R"("on_timeout" requires "timeout")");
  }
  if (condition.timeout > kraft::Duration{} && condition.timeout < condition.holds_for) {
    when.wrong(problems, "timeout",
               fmt::format("expected at least the duration of \"for\" ({}), got {}", kraft::line(condition.holds_for),
                           kraft::line(condition.timeout)));
  }
  for (const cluster::ClusterSpec& spec : surroundings.clusters) {
    if (problems.any_within(when.pointer())) break;
    std::string mismatch = condition_rules::mismatch(condition, spec);
    if (!mismatch.empty()) when.wrong(problems, when.has("node") ? "node" : "metric", std::move(mismatch));
  }
  return condition;
}

void check_migration_event(const ObjectView& when, Problems& problems) {
  for (const std::string_view key : {"below", "above", "equals", "node", "for", "delay", "timeout", "on_timeout"}) {
    if (when.has(key)) when.wrong(problems, key, fmt::format(R"("{}" requires "metric" or "state")", key));
  }
}

}  // namespace kraftsim::scenario
