// Reads one of Kafka's metrics from the nodes of a cluster, and combines their values as a dashboard does.
// The conditions of faults and Simulation use it.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/observe/measure/jmx.hpp"

namespace kraftsim::measure {

/// By its short name, its JMX name or its Prometheus name; nullptr if there is none.
[[nodiscard]] const JmxMetric* find_jmx_metric(std::string_view name);

struct JmxReading {
  std::vector<std::pair<NodeId, std::int64_t>> values{};
  /// The sum of an additive metric, otherwise the value of the active controller. None if there is no such report.
  std::optional<std::int64_t> cluster_value{};
  /// The named nodes without a value. If none is named: the brokers that are missing from a sum over brokers.
  std::vector<NodeId> silent{};
};

/// `named`, in ascending order, limits the reading to these nodes; empty: all nodes.
[[nodiscard]] JmxReading read_metric(const JmxMetric& metric, const std::vector<cluster::NodeState>& states,
                                     const std::vector<NodeId>& named);

}  // namespace kraftsim::measure
