// Follows the Fetch requests that a replica sends and the responses that reset its fetch timer.
#include "sim/observe/check/known_bugs/leader_search.hpp"

#include <algorithm>
#include <chrono>

#include "core/base/variant.hpp"

namespace kraftsim::check {
namespace leader_search {
namespace {

bool is_fetch(const Message& message) {
  return holds_alternative<kraft::raft::FetchRequest>(message.body) ||
         holds_alternative<kraft::raft::FetchSnapshotRequest>(message.body);
}

bool is_voter_change(const Message& message) {
  return holds_alternative<kraft::raft::AddRaftVoterRequest>(message.body) ||
         holds_alternative<kraft::raft::RemoveRaftVoterRequest>(message.body);
}

bool is_successful_fetch(const Message& message) {
  if (const auto* fetch = get_if<kraft::raft::FetchResponse>(&message.body)) return fetch->error == kraft::Error::kNone;
  const auto* chunk = get_if<kraft::raft::FetchSnapshotResponse>(&message.body);
  return chunk != nullptr && chunk->error == kraft::Error::kNone;
}

}  // namespace
}  // namespace leader_search

/// Kafka's clock counts whole milliseconds.
bool LeaderSearch::has_elapsed(Time since, kraft::Duration timeout) const {
  return clock_ - since > timeout - std::chrono::milliseconds(1);
}

void LeaderSearch::observe(const Step& step) {
  using kraft::raft::Role;
  const NodeView& node = *step.after;
  if (!same_process(step)) *this = {};
  clock_ = std::max(clock_, step.local);
  if (same_process(step) && step.is_about(about::kStanding)) {
    const bool timed_out = node.role == Role::kProspective || node.role == Role::kCandidate;
    if (in_initial_state_ && step.before->role == Role::kUnattached && timed_out) had_opportunity_ = true;
    in_initial_state_ = false;
  }
  if (step.is_about(about::kProcess | about::kStanding)) {
    clock_ = role_since_ = fetch_timer_since_ = step.local;
    awaits_leader_ = leader_resigned_ = false;
    fetches_past_leader_ = failed_snapshot_fetches_ = voter_changes_since_fetch_ = 0;
  }
  const bool from_leader = step.received != nullptr && step.received->from == node.leader_id;
  if (from_leader && leader_search::is_successful_fetch(*step.received)) {
    had_opportunity_ = asked_bootstrap_server_ = awaits_leader_ = false;
    failed_snapshot_fetches_ = 0;
    // A response that comes too late is ignored. Any other leads to a write or to the next request.
    const bool is_awaited =
        step.received->correlation_id == last_fetch_ && !has_elapsed(last_fetch_at_, node.config->request_timeout);
    if (is_awaited && (node.writing || !step.sent.empty())) {
      fetch_timer_since_ = clock_;
      leader_resigned_ = false;
      fetches_past_leader_ = 0;
    }
  }
  if (const auto* chunk = from_leader ? get_if<kraft::raft::FetchSnapshotResponse>(&step.received->body) : nullptr) {
    if (chunk->error == kraft::Error::kUnknownServerError && !retries_failed_snapshot()) ++failed_snapshot_fetches_;
  }
  if (from_leader && holds_alternative<kraft::raft::EndQuorumEpochRequest>(step.received->body)) {
    leader_resigned_ = true;
  }
  fetch_timer_expired_ =
      node.role == Role::kFollower && (leader_resigned_ || has_elapsed(fetch_timer_since_, node.config->fetch_timeout));
  for (const Message* message : step.sent) {
    if (leader_search::is_fetch(*message)) note_fetch(*message, node);
    if (leader_search::is_voter_change(*message) && !retries_voter_change()) ++voter_changes_since_fetch_;
  }
}

void LeaderSearch::note_fetch(const Message& fetch, const NodeView& node) {
  // Without bootstrap servers, the configured voters take their place and share their connections.
  const bool to_leader = !fetch.as_bootstrap && fetch.to == node.leader_id;
  had_opportunity_ = had_opportunity_ || (to_leader && awaits_leader_);
  asked_bootstrap_server_ = asked_bootstrap_server_ || !to_leader;
  fetched_on_update_timer_ = to_leader && asked_other_last_ && has_waited(node.config->fetch_timeout);
  asked_other_last_ = !to_leader;
  awaits_leader_ = to_leader;
  last_fetch_ = fetch.correlation_id;
  last_fetch_at_ = clock_;
  voter_changes_since_fetch_ = 0;
  const bool past_leader = fetch_timer_expired_ && fetch.to != node.leader_id;
  fetches_past_leader_ = past_leader ? std::min(fetches_past_leader_ + 1, kRepeatedly) : 0;
}

}  // namespace kraftsim::check
