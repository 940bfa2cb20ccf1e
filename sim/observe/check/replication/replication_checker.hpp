// Compares the topic logs of brokers that replicate with Kafka's code with each other and with the metadata log.
// It covers every partition, whether or not clients use it.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "sim/model/spec/spec.hpp"
#include "sim/observe/check/committed_history.hpp"
#include "sim/observe/check/replication/partition_history.hpp"

namespace kraftsim::check {

[[nodiscard]] std::vector<InvariantInfo> replication_invariants();

/// The time in which replicas catch up once the control plane has recovered; 0 for native replication.
[[nodiscard]] kraft::Duration isr_recovery_allowance(const cluster::ClusterSpec& spec);

/// Has a history for each partition of the committed metadata. Replicas of deleted topics are ignored.
class ReplicationChecker {
 public:
  [[nodiscard]] std::optional<Finding> after_event(std::span<const kraft_host::ReplicaUpdate> updates,
                                                   const CommittedHistory& committed);

  /// The violation of IsrRecovers if time were up. Each partition that exists at the first call must recover once.
  [[nodiscard]] std::optional<Finding> pending_recovery(const std::vector<kraft::NodeId>& healed);

  [[nodiscard]] bool has_returned_records() const;

 private:
  using Id = kraft::metadata::TopicPartition;

  void replay(const kraft::records::MetadataRecord& record, std::set<Id>& changed);
  [[nodiscard]] std::optional<Finding> apply(const kraft_host::ReplicaUpdate& update, std::set<Id>& changed);
  [[nodiscard]] std::optional<Finding> apply_to_replica(const kraft_host::ReplicaUpdate& update);

  std::map<Id, PartitionHistory> partitions_;
  std::map<std::string, kraft::TopicId> topics_;
  /// By broker, partition name and log start offset: the first topic whose replica has had that offset.
  std::map<std::tuple<kraft::NodeId, std::string, kraft::Offset>, kraft::TopicId> start_offsets_;
  BrokerConditions brokers_;
  kraft::Offset replayed_{0};
  std::optional<std::set<Id>> unrecovered_;
};

}  // namespace kraftsim::check
