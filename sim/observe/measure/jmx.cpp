// One row per metric. Names and meanings: Kafka 4.1, docs/ops (Monitoring), ControllerMetadataMetrics,
// KafkaRaftMetrics.
#include "sim/observe/measure/jmx.hpp"

#include <array>

namespace kraftsim::measure {
namespace {

using State = cluster::NodeState;
using Metadata = cluster::MetadataCounts;
using Led = cluster::LedCounts;
using Move = cluster::MoveCounts;
using Value = std::optional<std::int64_t>;

/// Of Raft's own metrics, which no node has that runs with ZooKeeper alone.
template <Value State::* kField> Value raft(const State& node) { return node.has_raft ? node.*kField : Value(); }
Value disk_bytes(const State& node) { return node.disk_bytes; }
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

Value available_voter(const State& node) {
  if (!node.has_raft || cluster::is_broker(node.node)) return {};
  return node.is_available_voter ? 1 : 0;
}

constexpr std::array kJmxMetrics{
    JmxMetric{"kafka.controller:type=KafkaController,name=ActiveControllerCount",
              "1 on the active controller; the sum over all nodes should be 1",
              active, JmxSource::kControllerRole, JmxRange::kToOne, true},
    JmxMetric{"kafka.controller:type=KafkaController,name=ActiveBrokerCount", "registered brokers that are not fenced",
              count<&Metadata::active_brokers>, JmxSource::kControllerMetadata, JmxRange::kToBrokers},
    JmxMetric{"kafka.controller:type=KafkaController,name=FencedBrokerCount", "registered brokers that are fenced",
              count<&Metadata::fenced_brokers>, JmxSource::kControllerMetadata, JmxRange::kToBrokers},
    JmxMetric{"kafka.controller:type=KafkaController,name=GlobalTopicCount", "topics",
              count<&Metadata::topics>, JmxSource::kControllerMetadata},
    JmxMetric{"kafka.controller:type=KafkaController,name=GlobalPartitionCount", "partitions",
              count<&Metadata::partitions>, JmxSource::kControllerMetadata, JmxRange::kToPartitions},
    JmxMetric{"kafka.controller:type=KafkaController,name=OfflinePartitionsCount", "partitions without a leader",
              count<&Metadata::offline_partitions>, JmxSource::kControllerMetadata, JmxRange::kToPartitions},
    JmxMetric{"kafka.controller:type=KafkaController,name=PreferredReplicaImbalanceCount",
              "partitions that their preferred leader does not lead",
              count<&Metadata::imbalanced_partitions>, JmxSource::kControllerMetadata, JmxRange::kToPartitions},
    JmxMetric{"kafka.controller:type=KafkaController,name=LastAppliedRecordOffset",
              "the last metadata log offset that the controller has applied",
              count<&Metadata::last_applied>, JmxSource::kKraftController, JmxRange::kFromMinusOne},
    JmxMetric{"kafka.controller:type=KafkaController,name=ZkMigrationState",
              "migration state: 2 before the metadata are copied, 1 in dual-write mode, 3 after finalisation",
              move<&Move::state>, JmxSource::kMigration},
    JmxMetric{"kafka.controller:type=KafkaController,name=MigratingZkBrokerCount",
              "registered brokers that are still in ZooKeeper mode", move<&Move::brokers>, JmxSource::kMigration},
    JmxMetric{"kafka.controller:type=KafkaController,name=ZkWriteBehindLag",
              "records not yet written to ZooKeeper; also 0 if the controller has permanently stopped writing",
              move<&Move::write_lag>, JmxSource::kMigration},
    JmxMetric{"kafka.server:type=ReplicaManager,name=UnderReplicatedPartitions",
              "partitions led by the broker that have a replica outside the ISR",
              led<&Led::under_replicated>, JmxSource::kLedPartitions, JmxRange::kToPartitions},
    JmxMetric{"kafka.server:type=ReplicaManager,name=UnderMinIsrPartitionCount",
              "partitions led by the broker whose ISR is smaller than min.insync.replicas",
              led<&Led::under_min_isr>, JmxSource::kLedPartitions, JmxRange::kToPartitions},
    JmxMetric{"kafka.server:type=raft-metrics current-leader", "the quorum leader known to the node; -1 if none",
              leader, JmxSource::kRaft, JmxRange::kFromMinusOne},
    JmxMetric{"kafka.server:type=raft-metrics current-epoch", "the quorum epoch known to the node",
              raft<&State::epoch>},
    JmxMetric{"kafka.server:type=raft-metrics high-watermark", "the high watermark of the metadata log",
              raft<&State::committed>},
    JmxMetric{"kafka.server:type=raft-metrics log-end-offset", "the end offset of the node's metadata log",
              raft<&State::log_end>},
    JmxMetric{"kafka.server:type=broker-metadata-metrics last-applied-record-offset",
              "the last metadata log offset that the broker has applied", metadata, JmxSource::kKraftBroker},
    JmxMetric{"kraftsim:type=MetadataDisk,name=MetadataDiskUsedBytes",
              "bytes of metadata log and snapshots on a disk that has a disk.size; not a Kafka metric",
              disk_bytes, JmxSource::kMetadataDisk},
    JmxMetric{"kraftsim:type=Quorum,name=AvailableVoterCount",
              "1 on a running KRaft voter that is the leader or is connected to it; the sum over all nodes is the "
              "number of available voters, and 0 without a leader; not a Kafka metric",
              available_voter, JmxSource::kVoter, JmxRange::kToControllers, true},
    JmxMetric{"kraftsim:type=Quorum,name=VoterLag",
              "committed records that the log of a running KRaft voter lacks; not a Kafka metric",
              raft<&State::voter_lag>, JmxSource::kVoter},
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

void sample(std::span<const cluster::NodeState> nodes, Time at, std::vector<JmxSample>& samples) {
  for (const State& node : nodes) {
    for (std::size_t metric = 0; metric < kJmxMetrics.size(); ++metric) {
      if (const Value value = kJmxMetrics[metric].value(node)) samples.push_back({at, node.node, metric, *value});
    }
  }
}

}  // namespace kraftsim::measure
