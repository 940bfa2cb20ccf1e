// FetchTimeoutHolds: a voter stops following its leader after the fetch timeout, and not sooner.
// Any message from the leader may reset the timer, and a Fetch response that extends the log must do so.
#pragma once

#include <algorithm>
#include <optional>

#include "core/base/variant.hpp"
#include "sim/check/latest_reading.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class FetchTimeoutHolds {
 public:
  static constexpr Card kCard{
      .name = "FetchTimeoutHolds",
      .promise =
          "A voter starts an election when its leader has not responded for the fetch timeout, and no sooner "
          "unless the leader has resigned.",
      .source = "KIP-595",
      .kind = kDelta,
      .assumptions = assumes::kKnownVoters};
  static constexpr Facets kLooksAt =
      about::kTimer | about::kResponseReceived | about::kElections | about::kProcess | about::kStanding;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    return step.after->voter && step.after->up ? check_controller(step) : Broken();
  }

 private:
  struct Timer {
    LatestReading clock{};
    Time last_message{};
    std::optional<Time> last_records{};
    bool leader_resigned = false;
  };

  [[nodiscard]] Broken check_controller(const Step& step) {
    using kraft::raft::Role;
    const NodeView& node = *step.after;
    Timer& timer = timers_[step.index];
    const kraft::raft::TimeoutRange timeout = node.config->election.follower_timeout;
    const bool from_leader = step.received != nullptr && step.received->from == step.before->leader_id;
    if (step.received != nullptr && holds_alternative<kraft::raft::EndQuorumEpochRequest>(step.received->body)) {
      timer.leader_resigned = true;
    }
    if (step.is_about(about::kProcess | about::kStanding)) {
      const bool has_timed_out = same_process(step) && step.before->role == Role::kFollower &&
                                 (node.role == Role::kProspective || node.role == Role::kCandidate);
      const std::optional<Time> since = has_timed_out && !timer.leader_resigned ? timer.last_records : std::nullopt;
      const Time clock = timer.clock.observe(step);
      timer = {.clock = LatestReading(step), .last_message = step.local};
      if (!since || clock - *since >= timeout.low - clock_resolution(node)) return {};
      return failure("n", node.id, " stopped following only ", kraft::line(clock - *since),
                     " after a successful Fetch");
    }
    if (node.role != Role::kFollower) return {};
    const Time clock = timer.clock.observe(step);
    const auto* fetched = from_leader ? get_if<kraft::raft::FetchResponse>(&step.received->body) : nullptr;
    // Retention can move the log's start in the same step as a response that is stale or has an error.
    if (fetched != nullptr && node.log_mark.end != step.before->log_mark.end) timer.last_records = step.local;
    if (from_leader || !node.voter_set->contains(kraft::raft::ReplicaKey{node.id, node.directory})) {
      timer.last_message = clock;
    }
    const kraft::Duration silence = step.local - timer.last_message;
    const kraft::Duration bound =
        timer.leader_resigned ? std::max(timeout.high, node.config->election_backoff_max) : timeout.high;
    if (!has_served_timers(step) || silence <= bound + clock_resolution(node)) return {};
    return failure("n", node.id, " still follows its leader after ", kraft::line(silence), " without a response");
  }

  PerNode<Timer> timers_;
};

}  // namespace kraftsim::check
