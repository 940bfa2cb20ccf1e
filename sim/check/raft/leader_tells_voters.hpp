// LeaderTellsVoters: a leader goes on telling voters that do not fetch from it that it leads (BeginQuorumEpoch;
// KIP-595, KAFKA-16926), at least as often as its period and a request that nobody answers allow. As CheckQuorum's, a
// gap that is too long is given once more the same from when the node, awake, could have seen it.
#pragma once

#include <cstdint>
#include <optional>
#include <unordered_map>  // tidy: allow(unordered) because no table here is iterated.

#include "core/base/variant.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class LeaderTellsVoters {
 public:
  static constexpr Card kCard{"LeaderTellsVoters",
                              "The leader keeps sending BeginQuorumEpoch to a voter that does not fetch.",
                              "KIP-595; KAFKA-17030; KAFKA-16926", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kLeaderTalk | about::kTimer | about::kProcess | about::kStanding;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    const NodeView& now = *step.after;
    if (!now.up || now.role != kraft::raft::Role::kLeader) return {};
    Reign& reign = reigns_[step.index];
    if (!same_process(step) || reign.epoch != now.epoch) reign = {.epoch = now.epoch, .voters = {}};
    if (step.received != nullptr && is_fetch(*step.received)) note(reign, step.received->from, step.local);
    for (const Message* message : step.sent) {
      if (holds_alternative<kraft::raft::BeginQuorumEpochRequest>(message->body)) {
        note(reign, message->to, step.local);
      }
    }
    if (!step.timer || now.voter_set == nullptr) return {};
    const kraft::Duration most = 3 * now.config->election.begin_epoch_interval + 2 * now.config->request_timeout;
    for (const kraft::raft::Voter& member : now.voter_set->voters()) {
      const NodeId voter = member.id;
      if (voter == now.id) continue;
      Heard& heard = of(reign, voter, step.local);
      if (step.local - heard.at <= most) continue;
      if (!heard.late) heard.late = step.local;
      if (step.local - *heard.late <= most) continue;
      return failure("n", now.id, " leads epoch ", now.epoch, " but has not notified n", voter,
                     ", which is not fetching, since ", heard.at);
    }
    return {};
  }

 private:
  struct Heard {
    Time at{};                 // when it last fetched or was told, or was first seen to be a voter
    std::optional<Time> late;  // when that was first seen to be too long ago
  };
  struct Reign {
    Epoch epoch{-1};
    // tidy: allow(unordered) because it is never iterated.
    std::unordered_map<std::int32_t, Heard> voters;  // by node ID; includes observers, which may become voters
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
