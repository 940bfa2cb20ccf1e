// A node that is down reports nothing, so it is missing from a sum rather than counted as zero.
#include "sim/observe/measure/jmx_reading.hpp"

#include <algorithm>

namespace kraftsim::measure {

const JmxMetric* find_jmx_metric(std::string_view name) {
  for (const JmxMetric& metric : jmx_metrics()) {
    if (name == metric.short_name() || name == metric.name) return &metric;
  }
  for (const JmxMetric& metric : jmx_metrics()) {
    if (name == prometheus_name(metric)) return &metric;
  }
  return nullptr;
}

JmxReading read_metric(const JmxMetric& metric, const std::vector<cluster::NodeState>& states,
                       const std::vector<NodeId>& named) {
  JmxReading reading;
  for (const cluster::NodeState& state : states) {
    if (!named.empty() && !std::ranges::binary_search(named, state.node)) continue;
    const std::optional<std::int64_t> value = metric.value(state);
    if (!value) {
      const bool is_expected = metric.source == JmxSource::kLedPartitions && cluster::is_broker(state.node);
      if (!named.empty() || is_expected) reading.silent.push_back(state.node);
      continue;
    }
    reading.values.emplace_back(state.node, *value);
    if (metric.is_additive()) {
      reading.cluster_value = reading.cluster_value.value_or(0) + *value;
    } else if (state.is_active_controller) {
      reading.cluster_value = value;
    }
  }
  return reading;
}

}  // namespace kraftsim::measure
