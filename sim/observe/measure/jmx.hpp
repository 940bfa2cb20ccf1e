// Kafka's own metrics, as each node would report them over JMX at a moment: what dashboards and alerts are made of.
//
// Adding one: a row in jmx.cpp. What it reads is in cluster::NodeState.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/model/host/node_state.hpp"
#include "sim/observe/measure/measures.hpp"

namespace kraftsim::measure {

/// The component that reports a metric.
enum class JmxSource : std::uint8_t {
  kRaft,
  kKraftBroker,
  kLedPartitions,       // a broker's replica manager
  kControllerRole,      // every node that can become the active controller
  kControllerMetadata,  // KRaft controllers, or the active controller under ZooKeeper
  kKraftController,
  kVoter,
  kMigration,
  kMetadataDisk,
};

/// The values that a metric can have; of a summed metric, its sum. All but kFromMinusOne begin at 0.
enum class JmxRange : std::uint8_t { kUnbounded, kFromMinusOne, kToOne, kToBrokers, kToControllers, kToPartitions };

struct JmxMetric {
  std::string_view name;  // "kafka.controller:type=KafkaController,name=ActiveControllerCount"
  std::string_view what;
  /// None where the node has no such metric, or does not run.
  std::optional<std::int64_t> (*value)(const cluster::NodeState& node);
  JmxSource source = JmxSource::kRaft;
  JmxRange range = JmxRange::kUnbounded;
  bool is_summed = false;  // alert rules look at the sum over all nodes

  /// The sum over the nodes describes the cluster.
  [[nodiscard]] constexpr bool is_additive() const { return is_summed || source == JmxSource::kLedPartitions; }
  /// "broker" or "voter" if neither a sum nor the active controller's value describes the cluster; otherwise empty.
  [[nodiscard]] constexpr std::string_view only_per_node() const {
    if (source == JmxSource::kKraftBroker) return "broker";
    return source == JmxSource::kVoter && !is_summed ? "voter" : "";
  }
  /// Its value needs ControlPlane::Counts::kInclude.
  [[nodiscard]] constexpr bool counts_partitions() const {
    return source == JmxSource::kLedPartitions || source == JmxSource::kControllerMetadata ||
           source == JmxSource::kKraftController || source == JmxSource::kMigration;
  }
  /// "ActiveControllerCount", "current-leader": what people call it.
  [[nodiscard]] constexpr std::string_view short_name() const { return name.substr(name.find_last_of("= ") + 1); }
};
[[nodiscard]] std::span<const JmxMetric> jmx_metrics();

/// As the rules of Strimzi and of the JMX exporter's examples name it for Prometheus:
/// "kafka_controller_kafkacontroller_activecontrollercount".
[[nodiscard]] std::string prometheus_name(const JmxMetric& metric);

/// Every metric of every node, as of now.
void sample(std::span<const cluster::NodeState> nodes, Time at, std::vector<JmxSample>& samples);

}  // namespace kraftsim::measure
