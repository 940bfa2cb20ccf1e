// The engine describes a fault as "CLASS: MESSAGE (at FRAME, FRAME, ...)". The message is not used.
#include "sim/observe/check/detail/known_bugs/fatal_faults.hpp"

#include <string>
#include <string_view>

#include "core/base/variant.hpp"

namespace kraftsim::check {
namespace fatal_faults {
namespace {

bool is_thrown(const Step& step, std::string_view exception, const std::string& frames) {
  return step.fatal_fault->starts_with(exception) && step.fatal_fault->contains("(at " + frames + ",");
}

/// The leader that a response or an EndQuorumEpoch request names.
kraft::raft::LeaderAndEpoch leader_in(const Message& message) {
  if (const auto* end = get_if<kraft::raft::EndQuorumEpochRequest>(&message.body)) {
    return {.leader_id = end->leader_id, .epoch = end->epoch};
  }
  const auto of_response = [](const auto& body) -> kraft::raft::LeaderAndEpoch {
    if constexpr (requires { body.leader.leader_id; }) return body.leader;
    return {};
  };
  return visit(of_response, message.body);
}

}  // namespace
}  // namespace fatal_faults

std::optional<KnownBugId> match_fatal_fault(const Step& step, const LeaderHistory& history) {
  using fatal_faults::is_thrown;
  const NodeView& node = *step.after;
  // QuorumState.initialize resumes the candidacy of a node that voted for itself, even if it has followed since.
  if (is_thrown(step, "java.lang.IllegalArgumentException", "CandidateState.<init>, QuorumState.initialize")) {
    const kraft::raft::QuorumStateData& state = node.disk_state;
    const bool lost_election = state.voted_key && state.voted_key->id == node.id && state.leader_id;
    if (lost_election && !node.voter_set->contains(node.id)) return KnownBugId::kRemovedVoterCannotStart;
  }
  if (step.fatal_fault->contains("would exhaust the heap")) {
    // createPartitions places any number of partitions.
    if (step.fatal_fault->contains("(at ReplicationControlManager.createPartitions,")) {
      return KnownBugId::kUnboundedPartitionCount;
    }
    // createTopics limits the sum of the partition counts, which it computes in an int.
    if (step.fatal_fault->contains("(at ReplicationControlManager.createTopic,")) {
      return KnownBugId::kPartitionCountOverflow;
    }
  }
  // TopicsDelta keeps a topic that it has created and deleted among the created ones.
  if (step.fatal_fault->contains("java.lang.NullPointerException") &&
      step.fatal_fault->contains("(at TopicDelta.replay, TopicsDelta.maybeReplayClearElrRecord,")) {
    return KnownBugId::kClearElrAfterDeletionHalts;
  }
  if (step.received == nullptr) return std::nullopt;
  const Message& message = *step.received;
  const kraft::raft::LeaderAndEpoch named = fatal_faults::leader_in(message);

  // hasConsistentLeader compares node IDs without directory IDs, and so takes the new replica for the leader.
  if (is_thrown(step, "java.lang.IllegalStateException", "KafkaRaftClient.maybeTransition")) {
    if (named.leader_id == node.id && history.has_led_on_another_disk(named.epoch, node.disk_number)) {
      return KnownBugId::kWipedLeaderHalts;
    }
  }
  // buildEndQuorumEpochRequest omits the leader's endpoints, as does a replica that knows only the leader's ID.
  if (is_thrown(step, "java.lang.IllegalArgumentException",
                "KafkaRaftClient.transitionToFollower, KafkaRaftClient.maybeTransition")) {
    const bool may_lack_endpoints = is_request(message) || message.from != named.leader_id;
    if (named.leader_id && may_lack_endpoints && !node.voter_set->contains(*named.leader_id)) {
      return KnownBugId::kUnknownLeaderEndpointHalts;
    }
  }
  // maybeHandleCommonResponse does not make a follower of a replica that started as unattached with a known leader.
  if (is_thrown(step, "java.lang.IllegalStateException",
                "QuorumState.followerStateOrThrow, KafkaRaftClient.handleFetchResponse") &&
      node.role == kraft::raft::Role::kUnattached && node.leader_id == message.from &&
      !node.voter_set->contains(message.from)) {
    return KnownBugId::kUnattachedFetchHalts;
  }
  // handleBeginQuorumEpochResponse assumes that the recipient of the request is still a voter.
  if (is_thrown(step, "java.lang.IllegalArgumentException",
                "LeaderState.ensureValidVoter, LeaderState.addAcknowledgementFrom") &&
      holds_alternative<kraft::raft::BeginQuorumEpochResponse>(message.body) &&
      history.was_asked_to_remove(node.epoch, message.from)) {
    return KnownBugId::kRemovedVoterAckHalts;
  }
  return std::nullopt;
}

}  // namespace kraftsim::check
