// ElectionTimeoutsRandomised: time-outs of elections are random (Raft §5.2), or voters that stood together once would
// stand together for ever. Three waits in a row that are equal to the nanosecond, anywhere in the cluster, were not
// drawn. Judged by how long a role lasted that a timer ended; a wait that a pause, a busy process or a clock that
// jumped drew out proves nothing, and is equal to no other.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "sim/check/view.hpp"

namespace kraftsim::check {

class ElectionTimeoutsRandomised {
 public:
  static constexpr Card kCard{"ElectionTimeoutsRandomised",
                              "Election timeouts are randomised: no three consecutive waits have the same duration.",
                              "Raft §5.2; KAFKA-18345", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kProcess | about::kStanding;

  [[nodiscard]] Broken check(const Step& step) {
    const NodeState& before = *step.before;
    const NodeView& now = *step.after;
    std::optional<Time>& since = since_[step.index];
    if (!same_process(step)) {
      since.reset();
      return {};
    }
    if (before.role == now.role && before.epoch == now.epoch) return {};
    const std::optional<Time> began = std::exchange(since, step.local);
    const auto range = range_of(before.role, now.config->election);
    if (!step.timer || !began || !range || range->high <= range->low) return {};
    Waits& waits = waits_[static_cast<std::size_t>(before.role)];
    const kraft::Duration wait = step.local - *began;
    if (wait > range->high || step.local > before.wake_at) {
      waits = {};
      return {};
    }
    waits.equal = waits.last == wait ? waits.equal + 1 : 1;
    waits.last = wait;
    if (waits.equal < 3 || (now.is_external() && could_be_chance(waits.equal, before.role, *range, *now.config))) {
      return {};
    }
    const std::string nth = waits.equal == 3 ? "the third" : "another";
    return failure("n", now.id, " ended ", nth, " consecutive ", before.role, " wait that lasted exactly ",
                   kraft::line(wait));
  }

 private:
  using Role = kraft::raft::Role;
  struct Waits {
    std::optional<kraft::Duration> last;
    int equal = 0;
  };
  /// From which a role that waits for an election draws its time; none for others. (Unattached may wait for the rest of
  /// an older wait.)
  static std::optional<kraft::raft::TimeoutRange> range_of(Role role, const kraft::raft::ElectionPolicy& policy) {
    if (role == Role::kProspective || role == Role::kResigned) return policy.election_timeout;
    if (role == Role::kCandidate) return policy.candidate_timeout;
    return {};
  }
  /// Kafka draws whole milliseconds (QuorumState.randomElectionTimeoutMs), and only 50 different ones for a candidate
  /// that backs off (RaftUtil.binaryExponentialElectionBackoffMs). Equal waits are accepted until they are as unlikely
  /// as three that are drawn in nanoseconds from a range of one millisecond.
  static bool could_be_chance(int equal, Role role, kraft::raft::TimeoutRange range,
                              const kraft::raft::Config& config) {
    constexpr std::int64_t kBackoffChoices = 50;
    constexpr std::int64_t kOdds = 1'000'000'000'000;
    std::int64_t choices = (range.high - range.low) / std::chrono::milliseconds(1);
    if (role == Role::kCandidate && config.election.loser_backoff_max > kraft::Duration{}) {
      choices = std::min(choices, kBackoffChoices);
    }
    if (choices < 2) return true;
    std::int64_t remaining = kOdds - 1;
    for (int repeat = 1; repeat < equal && remaining > 0; ++repeat) remaining /= choices;
    return remaining > 0;
  }
  PerNode<std::optional<Time>> since_;
  std::array<Waits, 6> waits_;  // by role
};

}  // namespace kraftsim::check
