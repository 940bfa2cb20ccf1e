// A signature consists of the exception's class, the method that throws it, and the metadata that provoke it.
#include "sim/observe/check/detail/controller/faults.hpp"

#include <algorithm>
#include <string_view>

#include "sim/observe/check/failure.hpp"

namespace kraftsim::check {
namespace controller_faults {
namespace {

namespace api = kraft::metadata;

/// Whether the ELR or the last known leader of some partition names a broker that is not one of its replicas.
bool lists_removed_replica(const api::Image& image) {
  for (const auto& [topic_id, topic] : image.topics) {
    for (const auto& entry : topic.partitions) {
      const api::Partition& partition = entry.value;
      const auto is_removed = [&](kraft::NodeId id) {
        return id != kraft::records::kNoLeader && !api::contains(partition.replicas, id);
      };
      if (is_removed(partition.last_known_leader)) return true;
      if (std::ranges::any_of(partition.eligible_leader_replicas, is_removed)) return true;
    }
  }
  return false;
}

std::optional<KnownBugId> signature(const std::string& fault, const api::Image& before,
                                    const kraft::node::Body* request, const kraft::differential::StaleIndexes& stale) {
  const auto is_thrown = [&](std::string_view exception, std::string_view frame) {
    return fault.contains(exception) && fault.contains(frame);
  };
  if (is_thrown("java.lang.NumberFormatException", "ReplicationControlManager.getTopicEffectiveMinIsr") &&
      kraft::differential::has_padded_min_isr(before)) {
    return KnownBugId::kPaddedMinIsr;
  }
  if (is_thrown("Exception", "(at ReplicationControlManager.maybeCheckCreateTopicPolicy")) {
    return KnownBugId::kPolicyFailureDeposesController;
  }
  if (is_thrown("is not assigned to this partition", "PartitionChangeBuilder.") && lists_removed_replica(before)) {
    return KnownBugId::kRemovedReplicaInElr;
  }
  if (request == nullptr ||
      !is_thrown("java.lang.RuntimeException", "(at ReplicationControlManager.generateLeaderAndIsrUpdates")) {
    return std::nullopt;
  }
  if (const auto* heartbeat = get_if<api::BrokerHeartbeatRequest>(request)) {
    return stale.lists_failed_directory(*heartbeat) ? std::optional(KnownBugId::kStaleDirectoryIndex) : std::nullopt;
  }
  const auto* registration = get_if<api::BrokerRegistrationRequest>(request);
  const auto* removal = get_if<api::UnregisterBrokerRequest>(request);
  const bool is_listed = (registration != nullptr && stale.lists_deleted_topic(registration->broker_id, before)) ||
                         (removal != nullptr && stale.lists_deleted_topic(removal->broker_id, before));
  return is_listed ? std::optional(KnownBugId::kStaleElrIndex) : std::nullopt;
}

}  // namespace
}  // namespace controller_faults

std::optional<Finding> check_controller_fault(kraft::NodeId node, const std::string& fault,
                                              const kraft::metadata::Image* before, const kraft::node::Body* request,
                                              const kraft::differential::StaleIndexes& stale) {
  // QuorumController.appendRecords wraps the exception in a RuntimeException.
  if (fault.contains("org.apache.kafka.common.errors.RecordBatchTooLargeException")) {
    return std::nullopt;
  }
  return Finding{
      .info = &kNoControllerFault,
      .detail = *failure("the controller of n", node, " threw ", fault),
      .signature = before == nullptr ? std::nullopt : controller_faults::signature(fault, *before, request, stale)};
}

}  // namespace kraftsim::check
