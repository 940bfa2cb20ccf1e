// BeginQuorumEpochResent: a leader goes on telling voters that do not fetch from it that it leads (BeginQuorumEpoch;
// KIP-595, KAFKA-16926).
//
// After one period and one request timeout, the voter counts as silent and no request to it is in flight. From the
// moment at which the thread has seen that, the next request is due after the retry backoff and one more period.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <unordered_map>  // tidy: allow(unordered) because no table here is iterated.
#include <utility>

#include "core/base/variant.hpp"
#include "sim/check/latest_reading.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class BeginQuorumEpochResent {
 public:
  static constexpr Card kCard{"BeginQuorumEpochResent",
                              "The leader keeps sending BeginQuorumEpoch to a voter that does not fetch.",
                              "KIP-595; KAFKA-17030; KAFKA-16926", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kLeaderTalk | about::kTimer | about::kProcess | about::kStanding;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    const NodeView& now = *step.after;
    if (!now.up || now.role != kraft::raft::Role::kLeader) return {};
    Reign& reign = reigns_[step.index];
    if (reign.incarnation != now.incarnation || reign.epoch != now.epoch) {
      reign = {.incarnation = now.incarnation, .epoch = now.epoch, .clock = LatestReading(step)};
    }
    const Time clock = reign.clock.observe(step);
    if (step.received != nullptr && is_fetch(*step.received)) note(reign, step.received->from, clock);
    for (const Message* message : step.sent) {
      if (holds_alternative<kraft::raft::BeginQuorumEpochRequest>(message->body)) {
        note(reign, message->to, clock);
      }
    }
    if (!has_served_timers(step) || now.voter_set == nullptr) return {};
    if (const Offset since = now.voter_history->latest().offset; std::exchange(reign.voters_since, since) != since) {
      reign.voters.clear();
    }
    const kraft::Duration period = now.config->election.begin_epoch_interval + clock_resolution(now);
    const kraft::Duration until_ready = std::max(period, now.config->request_timeout + clock_resolution(now));
    for (const kraft::raft::Voter& member : now.voter_set->voters()) {
      const NodeId voter = member.id;
      if (voter == now.id) continue;
      Heard& heard = of(reign, voter, clock);
      if (step.local - heard.at <= until_ready) continue;
      if (!heard.late) heard.late = clock;
      if (step.local - *heard.late <= now.config->retry_backoff + period) continue;
      return failure("n", now.id, " leads epoch ", now.epoch, " but has not notified n", voter,
                     ", which is not fetching, since ", heard.at);
    }
    return {};
  }

 private:
  struct Heard {
    Time at{};                 // when it last fetched or was told, or was first seen to be a voter
    std::optional<Time> late;  // when it was first seen to be silent and without a request in flight
  };
  struct Reign {
    std::uint64_t incarnation = 0;
    Epoch epoch{-1};
    LatestReading clock{};
    Offset voters_since{-1};
    // tidy: allow(unordered) because it is never iterated.
    std::unordered_map<std::int32_t, Heard> voters{};  // by node ID; includes observers, which may become voters
  };
  static bool is_fetch(const Message& message) {
    return holds_alternative<kraft::raft::FetchRequest>(message.body) ||
           holds_alternative<kraft::raft::FetchSnapshotRequest>(message.body);
  }
  static Heard& of(Reign& reign, NodeId voter, Time now) {
    return reign.voters.try_emplace(voter.value(), Heard{now, {}}).first->second;
  }
  static void note(Reign& reign, NodeId voter, Time now) { of(reign, voter, now) = {now, {}}; }
  PerNode<Reign> reigns_;
};

}  // namespace kraftsim::check
