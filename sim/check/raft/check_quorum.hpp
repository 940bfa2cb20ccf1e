// CheckQuorum: a leader that a majority of its voters no longer talks to steps down (KAFKA-15489).
//
// Its timer restarts when a majority has been heard since the last restart. A Fetch of any kind counts here, for Kafka
// only one that fits the log, so this invariant keeps the latest time at which the timer can have restarted. The bound
// is one timeout from then, and applies as soon as the thread has served its timers.
#pragma once

#include <algorithm>
#include <vector>

#include "core/base/variant.hpp"
#include "sim/check/latest_reading.hpp"
#include "sim/check/view.hpp"

namespace kraftsim::check {

class CheckQuorum {
 public:
  static constexpr Card kCard{"CheckQuorum",
                              "A leader resigns one check-quorum timeout after its last contact with a majority.",
                              "KIP-595; KAFKA-15489; Raft thesis §6.2", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kLeaderTalk | about::kTimer | about::kProcess | about::kStanding;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    const NodeView& now = *step.after;
    if (!now.up || now.role != kraft::raft::Role::kLeader) return {};
    Reign& reign = reigns_[step.index];
    if (now.voter_set == nullptr || !now.config->election.check_quorum) return {};
    // A node can win an epoch twice, if it crashes before the first victory is on its disk.
    const bool is_new = reign.incarnation != now.incarnation || reign.epoch != now.epoch;
    if (is_new) reign = {.incarnation = now.incarnation, .epoch = now.epoch, .clock = LatestReading(step)};
    const Time clock = reign.clock.observe(step);
    if (const Offset since = now.voter_history->latest().offset;
        is_new || reign.voters_since != since || reign.contacts.size() != now.voter_set->size()) {
      // Contacts with former voters may still count.
      reign.voters_since = since;
      reign.restarted = clock;
      reign.contacts.clear();
      for (const kraft::raft::Voter& voter : now.voter_set->voters()) {
        reign.contacts.push_back({.voter = voter.id, .at = is_new ? Time::min() : clock});
      }
    }
    if (step.received != nullptr && is_word(*step.received)) note_contact(reign, step.received->from, clock, now);
    // A Fetch that has waited at the leader counts again when it completes.
    for (const Message* sent : step.sent) {
      if (holds_alternative<kraft::raft::FetchResponse>(sent->body)) note_contact(reign, sent->to, clock, now);
    }
    if (!has_served_timers(step) || now.voter_set->size() < 2) return {};
    const kraft::Duration timeout = now.config->election.check_quorum_timeout + clock_resolution(now);
    reign.counts_since = std::max(reign.counts_since, step.local - timeout);
    if (step.local - reign.restarted <= timeout) return {};
    return failure("n", now.id, " leads epoch ", now.epoch, " although it has had no contact with a majority since ",
                   reign.restarted);
  }

 private:
  struct Contact {
    NodeId voter;
    Time at;  // the last
  };
  struct Reign {
    std::uint64_t incarnation = 0;
    Epoch epoch{-1};
    LatestReading clock{};
    Offset voters_since{-1};
    Time restarted{};                                      // at the latest
    Time counts_since = Time::min() + kraft::Duration(1);  // an earlier contact has restarted the timer already
    std::vector<Contact> contacts{};                       // one for each voter
  };
  /// One that removed itself leads without counting itself (KIP-853).
  static void note_contact(Reign& reign, NodeId from, Time clock, const NodeView& leader) {
    const auto contact = std::ranges::find(reign.contacts, from, &Contact::voter);
    if (contact == reign.contacts.end()) return;
    contact->at = clock;
    const auto counts = [&](const Contact& each) { return each.voter == leader.id || each.at >= reign.counts_since; };
    if (static_cast<std::size_t>(std::ranges::count_if(reign.contacts, counts)) >= majority_size(*leader.voter_set)) {
      reign.restarted = clock;
    }
  }
  /// What may count as a word; the papers' heartbeats are answered.
  static bool is_word(const Message& message) {
    return holds_alternative<kraft::raft::FetchRequest>(message.body) ||
           holds_alternative<kraft::raft::FetchSnapshotRequest>(message.body) ||
           holds_alternative<kraft::raft::UpdateRaftVoterRequest>(message.body) ||
           holds_alternative<kraft::raft::BeginQuorumEpochResponse>(message.body);
  }
  PerNode<Reign> reigns_;
};

}  // namespace kraftsim::check
