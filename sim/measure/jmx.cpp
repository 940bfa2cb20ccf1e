// One row per metric. Names and meanings: Kafka 4.1, docs/ops (Monitoring), ControllerMetadataMetrics,
// KafkaRaftMetrics.
#include "sim/measure/jmx.hpp"

#include <array>

namespace kraftsim::measure {
namespace {

using State = cluster::ControlPlane::NodeState;
using Metadata = cluster::ControlPlane::MetadataCounts;
using Led = cluster::ControlPlane::LedCounts;
using Move = cluster::ControlPlane::MoveCounts;
using Value = std::optional<std::int64_t>;

/// Of Raft's own metrics, which no node has that runs with ZooKeeper alone.
template <Value State::* kField> Value raft(const State& node) { return node.has_raft ? node.*kField : Value(); }
Value metadata(const State& node) { return node.metadata; }

/// Of what a controller knows of the cluster.
template <auto kCount> Value count(const State& node) {
  return node.counts ? Value((*node.counts).*kCount) : Value();
}

/// Of a cluster that moves from ZooKeeper.
template <std::int64_t Move::* kCount> Value move(const State& node) {
  return node.move ? Value((*node.move).*kCount) : Value();
}

/// Of the partitions that a broker leads.
template <std::int64_t Led::* kCount> Value led(const State& node) {
  return node.led ? Value((*node.led).*kCount) : Value();
}

Value active(const State& node) {
  if (!node.can_control) return {};
  return node.is_active_controller ? 1 : 0;
}

Value leader(const State& node) {
  if (!node.has_raft) return {};
  return node.leader ? node.leader->value() : -1;
}

constexpr std::array kJmxMetrics{
    JmxMetric{"kafka.controller:type=KafkaController,name=ActiveControllerCount",
              "1 on the active controller; summed over all nodes it should be 1", active, true},
    JmxMetric{"kafka.controller:type=KafkaController,name=ActiveBrokerCount", "registered brokers that are not fenced",
              count<&Metadata::active_brokers>},
    JmxMetric{"kafka.controller:type=KafkaController,name=FencedBrokerCount", "registered brokers that are fenced",
              count<&Metadata::fenced_brokers>},
    JmxMetric{"kafka.controller:type=KafkaController,name=GlobalTopicCount", "topics", count<&Metadata::topics>},
    JmxMetric{"kafka.controller:type=KafkaController,name=GlobalPartitionCount", "partitions",
              count<&Metadata::partitions>},
    JmxMetric{"kafka.controller:type=KafkaController,name=OfflinePartitionsCount", "partitions without a leader",
              count<&Metadata::offline_partitions>},
    JmxMetric{"kafka.controller:type=KafkaController,name=LastAppliedRecordOffset",
              "up to where the controller has applied the metadata log", count<&Metadata::last_applied>},
    JmxMetric{"kafka.controller:type=KafkaController,name=ZkMigrationState",
              "of a move from ZooKeeper: 2 before the metadata are copied, 1 while both are written to, 3 afterwards",
              move<&Move::state>},
    JmxMetric{"kafka.controller:type=KafkaController,name=MigratingZkBrokerCount",
              "registered brokers that still run with ZooKeeper", move<&Move::brokers>},
    JmxMetric{"kafka.controller:type=KafkaController,name=ZkWriteBehindLag",
              "records that are not in ZooKeeper yet; 0 also when the controller has stopped writing there for good",
              move<&Move::write_lag>},
    JmxMetric{"kafka.server:type=ReplicaManager,name=UnderReplicatedPartitions",
              "partitions that the broker leads and of which a replica is not in sync", led<&Led::under_replicated>},
    JmxMetric{"kafka.server:type=ReplicaManager,name=UnderMinIsrPartitionCount",
              "those of them that have fewer replicas in sync than min.insync.replicas asks for",
              led<&Led::under_min_isr>},
    JmxMetric{"kafka.server:type=raft-metrics current-leader", "the quorum's leader, as the node knows; -1: none",
              leader},
    JmxMetric{"kafka.server:type=raft-metrics current-epoch", "the quorum's epoch, as the node knows",
              raft<&State::epoch>},
    JmxMetric{"kafka.server:type=raft-metrics high-watermark", "up to where the metadata log is committed",
              raft<&State::committed>},
    JmxMetric{"kafka.server:type=raft-metrics log-end-offset", "the end of the node's metadata log",
              raft<&State::log_end>},
    JmxMetric{"kafka.server:type=broker-metadata-metrics last-applied-record-offset",
              "up to where the broker has applied the metadata log", metadata},
};

}  // namespace

std::span<const JmxMetric> jmx_metrics() { return kJmxMetrics; }

std::string prometheus_name(const JmxMetric& metric) {
  std::string name;
  std::string_view rest = metric.name;
  const auto add = [&](std::size_t length, char for_dash) {
    for (const char c : rest.substr(0, length)) {
      const char changed = c == '.' ? '_' : c == '-' ? for_dash : c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
      if (changed != '\0') name += changed;
    }
  };
  const auto skip_past = [&](std::string_view what) { rest.remove_prefix(rest.find(what) + what.size()); };
  add(rest.find(':'), '_');
  skip_past("type=");
  name += '_';
  const bool has_name = rest.find(",name=") != std::string_view::npos;
  add(rest.find(has_name ? ',' : ' '), '\0');  // raft-metrics -> raftmetrics
  skip_past(has_name ? ",name=" : " ");
  name += '_';
  add(rest.size(), '_');
  return name;
}

void sample(const cluster::ControlPlane& plane, Time at, std::vector<JmxSample>& samples) {
  for (const State& node : plane.states()) {
    for (std::size_t metric = 0; metric < kJmxMetrics.size(); ++metric) {
      if (const Value value = kJmxMetrics[metric].value(node)) samples.push_back({at, node.node, metric, *value});
    }
  }
}

}  // namespace kraftsim::measure
