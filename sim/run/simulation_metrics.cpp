// The part of Simulation that reads Kafka's metrics and the partitions, and runs until a condition holds.
// None of it schedules an event, so it leaves the run's digest unchanged.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "sim/observe/measure/jmx_reading.hpp"
#include "sim/run/condition_wait.hpp"
#include "sim/run/simulation.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

std::string Simulation::metrics() const {
  const auto states = run_->plane().states();
  Document all = Document::object();
  for (const measure::JmxMetric& metric : measure::jmx_metrics()) {
    Document values = Document::object();
    for (const auto& [node, value] : measure::read_metric(metric, states, {}).values) {
      values[cluster::name(node, naming())] = value;
    }
    all[std::string(metric.short_name())] = std::move(values);
  }
  return all.dump();
}

std::optional<std::int64_t> Simulation::metric(const std::string& name, const std::optional<std::string>& node) const {
  const measure::JmxMetric* metric = measure::find_jmx_metric(name);
  if (metric == nullptr) {
    std::vector<std::string_view> names;
    for (const measure::JmxMetric& known : measure::jmx_metrics()) names.push_back(known.short_name());
    throw std::invalid_argument(fmt::format("unknown metric '{}'; expected one of {}", name, fmt::join(names, ", ")));
  }
  using Counts = cluster::ControlPlane::Counts;
  const auto states = run_->plane().node_states(metric->counts_partitions() ? Counts::kInclude : Counts::kSkip);
  if (!node) {
    if (metric->only_per_node().empty()) return read_metric(*metric, states, {}).cluster_value;
    throw std::invalid_argument(
        fmt::format("each {} has its own {}; name a node", metric->only_per_node(), metric->short_name()));
  }
  const auto target = cluster::parse_target(*node);
  const auto nodes = target ? fixed_nodes(*target, scenario_->spec(coordination_)) : std::nullopt;
  if (!nodes || nodes->size() != 1) {
    throw std::invalid_argument(fmt::format("expected one node of the cluster, such as \"broker:1\", got '{}'", *node));
  }
  const measure::JmxReading reading = read_metric(*metric, states, *nodes);
  return reading.values.empty() ? std::nullopt : std::optional(reading.values.front().second);
}

std::string Simulation::partitions() const {
  const auto names = [this](const cluster::PartitionStatus::Brokers& nodes) {
    Document list = Document::array();
    for (const cluster::NodeId node : nodes) list.push_back(cluster::name(node, naming()));
    return list;
  };
  Document all = Document::array();
  for (const cluster::PartitionStatus& partition : run_->plane().partitions()) {
    all.push_back({{"topic", partition.topic},
                   {"partition", partition.index},
                   {"leader", partition.leader ? Document(cluster::name(*partition.leader, naming())) : Document()},
                   {"replicas", names(partition.replicas)},
                   {"isr", names(partition.isr)},
                   {"min_isr", partition.min_isr}});
  }
  return all.dump();
}

/// The reader checks it as the condition of a fault.
cluster::Condition Simulation::read_condition(const std::string& text) const {
  const auto error = [](std::string pointer, std::string message) {
    return ScenarioError({{"<condition>", 0, 0, std::move(pointer), std::move(message), {}}});
  };
  const Document stated = try_parse_document(text);
  if (!stated.is_object()) throw error({}, "expected a condition as a JSON object");
  for (const std::string key : {"migration", "on_timeout"}) {
    if (stated.contains(key))
      throw error("/" + key, fmt::format("\"{}\" applies only to the \"when\" of a fault", key));
  }
  const Document fault{{"at", "0s"}, {"when", stated}, {"start", {{"node", "*"}}}};
  try {
    return *read_fault(fault.dump()).condition;
  } catch (const ScenarioError& refused) {
    std::vector<Diagnostic> diagnostics = refused.diagnostics();
    for (Diagnostic& diagnostic : diagnostics) {
      const std::string_view place = "/when";
      if (diagnostic.pointer.starts_with(place)) diagnostic.pointer.erase(0, place.size());
      diagnostic.path = "<condition>";
    }
    throw ScenarioError(std::move(diagnostics));
  }
}

bool Simulation::run_until_condition(const std::string& condition, std::int64_t latest_ns, const Stop& stop) {
  const auto now = [this] { return run_->plane().world().now(); };
  ConditionWait wait(read_condition(condition), scenario_->spec(coordination_), now());
  const Time latest = absolute(latest_ns);
  const auto is_relevant = [](const cluster::Observation& each) { return affects_conditions(each.fact); };
  ConditionWait::Status status = wait.check(run_->plane(), run_->recorder());
  bool stopped = false;
  while (status == ConditionWait::Status::kWaiting) {
    if (stopped || is_over() || next_ >= latest) return false;
    const std::uint64_t process_changes = run_->process_changes();
    const auto has_changed = [&] {
      return run_->process_changes() != process_changes || std::ranges::any_of(run_->observations(), is_relevant);
    };
    run_to(std::min(wait.next_check() + Duration(1), latest), [&] {
      stopped = stop && stop();
      return stopped || has_changed();
    });
    if (has_changed()) wait.cluster_changed(now());
    if (now() >= wait.next_check()) status = wait.check(run_->plane(), run_->recorder());
  }
  if (status == ConditionWait::Status::kTimedOut) return false;
  const Time end = next_ + wait.condition().delay;
  if (end > next_) run_to(std::min(end, latest), stop);
  return next_ >= end;
}

}  // namespace kraftsim::scenario
