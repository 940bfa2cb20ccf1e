// Invariants of a node's timers: what it does when one expires, and what it must not do earlier.
// They are checked after those of votes and fetches, and before those of the node's state.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <unordered_map>  // tidy: allow(unordered) because no table here is iterated.
#include <utility>
#include <vector>

#include "core/base/variant.hpp"
#include "sim/observe/check/detail/invariant_list.hpp"
#include "sim/observe/check/detail/latest_reading.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

// CheckQuorum: a leader that a majority of its voters no longer talks to steps down (KAFKA-15489).
//
// Its timer restarts when a majority has been heard since the last restart. A Fetch of any kind counts here, for Kafka
// only one that fits the log, so this invariant keeps the latest time at which the timer can have restarted. The bound
// is one timeout from then, and applies as soon as the thread has served its timers.
class CheckQuorum {
 public:
  static constexpr InvariantInfo kInfo{
      "CheckQuorum", "A leader resigns one check-quorum timeout after its last contact with a majority.",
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

// MajorityKeepsLeader: the other side of CheckQuorum. A leader whose timer makes it resign, unless its removal is
// committed, does so for want of a majority; then no majority can have fetched from it within the last check-quorum
// time-out, by its own clock and since its voters last changed. Only fetches that fit its log are counted here: those
// count for Kafka, too.
class MajorityKeepsLeader {
 public:
  static constexpr InvariantInfo kInfo{"MajorityKeepsLeader",
                                       "A leader does not fail its quorum check while a majority is fetching from it.",
                                       "KIP-595; Raft thesis §6.2", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kLeaderTalk | about::kProcess | about::kStanding;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    using kraft::raft::Role;
    const NodeView& now = *step.after;
    Reign& reign = reigns_[step.index];
    if (!same_process(step) || now.voter_set == nullptr) {
      reign = {};
      return {};
    }
    if (now.role == Role::kLeader) {
      note(step, reign);
      return {};
    }
    const bool gave_up = step.timer && step.before->role == Role::kLeader && now.role == Role::kResigned &&
                         step.before->epoch == now.epoch;
    if (!gave_up) return {};
    const std::size_t own = now.voter_set->contains(now.id) ? 1 : 0;
    const bool is_removed = own == 0 && now.high_watermark > now.voter_history->latest().offset;
    if (is_removed) return {};
    const Time since = step.local - now.config->election.check_quorum_timeout + clock_resolution(now);
    const auto recent = std::ranges::count_if(reign.fetches, [&](const Fetched& fetched) {
      return fetched.at > since && now.voter_set->contains(fetched.by);
    });
    if (static_cast<std::size_t>(recent) + own < majority_size(*now.voter_set)) return {};
    return failure("n", now.id, " resigned in epoch ", now.epoch, " although ", recent, " of its ",
                   now.voter_set->size() - own, " followers have fetched since ", since);
  }

 private:
  struct Fetched {
    NodeId by;
    Time at;  // last
  };
  struct Reign {
    Epoch epoch{-1};
    Offset voters_since{-1};
    std::vector<Fetched> fetches;
  };

  static void note(const Step& step, Reign& reign) {
    const NodeView& leader = *step.after;
    const Offset voters_since = leader.voter_history->latest().offset;
    if (reign.epoch != leader.epoch || reign.voters_since != voters_since) {
      reign = {.epoch = leader.epoch, .voters_since = voters_since, .fetches = {}};
    }
    if (step.received == nullptr) return;
    const auto* request = get_if<kraft::raft::FetchRequest>(&step.received->body);
    if (request == nullptr || !fits(*request, leader)) return;
    const auto known = std::ranges::find(reign.fetches, request->replica.id, &Fetched::by);
    Fetched& fetched = known != reign.fetches.end() ? *known : reign.fetches.emplace_back();
    fetched = {.by = request->replica.id, .at = step.local};
  }
  /// Where the answer could be a snapshot it does not: below the log's start and at it, and in older epochs than one's.
  static bool fits(const kraft::raft::FetchRequest& request, const NodeView& leader) {
    if (leader.snapshot != nullptr && request.last_fetched_epoch < leader.snapshot->header.epoch) return false;
    return request.current_leader_epoch == leader.epoch && request.replica.id != leader.id &&
           leader.voter_set->contains(request.replica) && request.fetch_offset > leader.log->start_offset() &&
           leader.log->holds({request.fetch_offset, request.last_fetched_epoch});
  }

  PerNode<Reign> reigns_;
};

// BeginQuorumEpochResent: a leader goes on telling voters that do not fetch from it that it leads (BeginQuorumEpoch;
// KIP-595, KAFKA-16926).
//
// After one period and one request timeout, the voter counts as silent and no request to it is in flight. From the
// moment at which the thread has seen that, the next request is due after the retry backoff and one more period.
class BeginQuorumEpochResent {
 public:
  static constexpr InvariantInfo kInfo{"BeginQuorumEpochResent",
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

#pragma GCC diagnostic push
#ifndef __clang__
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"  // GCC 12 overlooks the test of `since` once it is inlined
#endif
// FetchTimeoutHolds: a voter stops following its leader after the fetch timeout, and not sooner.
// Any message from the leader may reset the timer, and a Fetch response that extends the log must do so.
class FetchTimeoutHolds {
 public:
  static constexpr InvariantInfo kInfo{
      .name = "FetchTimeoutHolds",
      .statement =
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
#pragma GCC diagnostic pop

// JoinsWithoutWaiting: a replica that asks to become a voter wants its answer once that is written, not once it is
// committed (KIP-1186): it may be the one whose Fetch the commit waits for, and it fetches nothing while it waits
// (KAFKA-19400).
class JoinsWithoutWaiting {
 public:
  static constexpr InvariantInfo kInfo{
      "JoinsWithoutWaiting",
      "A node that requests to join the voter set does not wait for a commit that needs its own Fetch.",
      "KIP-1186; KAFKA-19400", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kOtherTalk;

  [[nodiscard]] Broken check(const Step& step) const {
    for (const Message* message : step.sent) {
      const auto* join = get_if<kraft::raft::AddRaftVoterRequest>(&message->body);
      if (join == nullptr || join->voter.id != step.after->id || !join->ack_when_committed) continue;
      return failure("n", step.after->id, " requests to join the voter set and blocks until the change is committed");
    }
    return {};
  }
};

// NoBusyLoop: no node is woken by its own timer again and again with next to no time passing, which is what it takes to
// be woken (KAFKA-17751, KAFKA-19605: a deadline that nobody resets makes the poll time-out zero for ever).
class NoBusyLoop {
 public:
  static constexpr InvariantInfo kInfo{"NoBusyLoop",
                                       "A node's timers do not fire repeatedly while almost no time passes.",
                                       "KAFKA-17751; KAFKA-19605", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kTimer | about::kIncident;
  /// Within `kWindow`, besides one for each node: fetches that wait may all be due at once.
  static constexpr int kLimit = 16;
  static constexpr kraft::Duration kWindow = std::chrono::milliseconds(1);

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    if (step.busy_loop != nullptr) {
      return failure("n", step.after->id, " polls without waiting as ", step.after->role,
                     step.busy_loop->empty() ? "" : ", because of the expired ", *step.busy_loop);
    }
    if (!step.timer && !step.other_timer) return {};
    Run& run = runs_[step.index];
    if (step.now - run.since > kWindow) run = Run{step.now, 0};
    if (++run.fired < kLimit + static_cast<int>(step.nodes.size())) return {};
    return failure("n", step.after->id, "'s timer fired ", run.fired, " times since ", run.since);
  }

 private:
  struct Run {
    Time since{};
    int fired = 0;
  };
  PerNode<Run> runs_;
};

using TimerInvariants = InvariantList<InvariantList<CheckQuorum, MajorityKeepsLeader, BeginQuorumEpochResent>,
                                      FetchTimeoutHolds, InvariantList<JoinsWithoutWaiting, NoBusyLoop>>;

}  // namespace kraftsim::check
