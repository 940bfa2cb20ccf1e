// Invariants of the votes and pre-votes that a node requests and grants.
// They are checked first, so that a bad vote is reported before its consequences.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/overloaded.hpp"
#include "core/base/variant.hpp"
#include "sim/observe/check/detail/invariant_list.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

// VoteOnce: a node casts at most one vote per epoch, restarts or not, and casts none that its disk does not hold
// (Raft §5.2, §5.4.1; KIP-595). On a new disk it is another voter (KIP-853). Votes are counted where they leave for the
// network.
class VoteOnce {
 public:
  static constexpr InvariantInfo kInfo{
      "VoteOnce", "A node votes for at most one candidate per epoch, and only after persisting the vote.",
      "Raft §5.2; KIP-595", kDelta, assumes::kRememberedVotes};
  static constexpr Facets kLooksAt = about::kElections;
  /// A candidate's own vote counts when it asks for others'. On disk it may by then read "leader: self".
  [[nodiscard]] Broken check(const Step& step) {
    for (const VoteCast& vote : step.votes) {
      std::vector<Vote>& votes = cast_[{vote.voter, vote.epoch}];
      const auto known = std::ranges::find(votes, step.after->directory, &Vote::directory);
      const bool first = known == votes.end();
      if (first) votes.push_back({step.after->directory, vote.candidate});
      if (step.after->disk_forgot) {  // that it called a vote durable and lost it is not the node's fault
        if (!first) known->candidate = vote.candidate;
        continue;
      }
      if (!first && known->candidate != vote.candidate) {
        return failure("n", vote.voter, " voted for n", known->candidate, " and for n", vote.candidate, " in epoch ",
                       vote.epoch);
      }
      const kraft::raft::QuorumStateData& disk = step.after->disk_state;
      const bool on_disk =
          disk.leader_epoch == vote.epoch &&
          ((disk.voted_key && disk.voted_key->id == vote.candidate) || disk.leader_id == vote.candidate);
      // A vote repeated in a later epoch's time answers a retry of the old request; what counts then is the first.
      if (first && !on_disk) {
        return failure("n", vote.voter, " cast a vote for n", vote.candidate, " in epoch ", vote.epoch,
                       " without persisting it; its state on disk is ", disk);
      }
    }
    return {};
  }
  /// Whether this voter voted for the candidate in that epoch; one without a directory, on whichever disk.
  [[nodiscard]] bool has_voted(const kraft::raft::ReplicaKey& voter, Epoch epoch, NodeId candidate) const {
    const auto is_it = [&](const Vote& vote) {
      return matches(voter, {voter.id, vote.directory}) && vote.candidate == candidate;
    };
    const auto found = cast_.find({voter.id, epoch});
    return found != cast_.end() && std::ranges::any_of(found->second, is_it);
  }

 private:
  struct Vote {
    kraft::DirectoryId directory;
    NodeId candidate;
  };
  std::map<std::pair<NodeId, Epoch>, std::vector<Vote>> cast_;  // one per disk; nearly always one
};

// ObserverOnlyFollows: a broker counts for nothing in the quorum: it is Unattached or a Follower, and it casts no
// vote (KAFKA-17067).
class ObserverOnlyFollows {
 public:
  static constexpr InvariantInfo kInfo{"ObserverOnlyFollows",
                                       "A broker never votes, becomes a candidate or leads the quorum.",
                                       "KIP-595; KAFKA-17067", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kElections | about::kProcess | about::kStanding;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (!cluster::is_broker(now.id)) return {};
    for (const VoteCast& vote : step.votes) {
      return failure("n", vote.voter, " voted for n", vote.candidate, " in epoch ", vote.epoch);
    }
    if (!now.up || now.role == kraft::raft::Role::kUnattached || now.role == kraft::raft::Role::kFollower) return {};
    return failure("n", now.id, " is ", now.role, " of epoch ", now.epoch);
  }
};

// VoteRepeated: whom a voter has voted for hears so again when it asks again: the first answer may have been lost, or
// the candidate may have restarted, and it cannot be elected in this epoch without it (Raft §5.2; nebula#2419). Not
// if it comes back with a log that is behind (§5.4.1).
class VoteRepeated {
 public:
  static constexpr InvariantInfo kInfo{
      "VoteRepeated", "A voter grants its vote again whenever the same candidate requests it with an up-to-date log.",
      "Raft §5.2; nebula#2419", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kElections;

  [[nodiscard]] Broken check(const Step& step) const {
    const auto* ask = step.received == nullptr ? nullptr : get_if<kraft::raft::VoteRequest>(&step.received->body);
    if (ask == nullptr || ask->pre_vote || is_for_decided_epoch(*ask) || !same_process(step)) return {};
    const NodeState& before = *step.before;
    // Elsewhere the vote is its own, or the epoch has its leader.
    if (before.role != kraft::raft::Role::kUnattached && before.role != kraft::raft::Role::kProspective) return {};
    if (before.epoch != ask->epoch || before.disk_state.leader_epoch != ask->epoch) return {};
    if (before.disk_state.voted_key != ask->candidate || is_behind(*ask, *step.after->log)) return {};
    const bool said = std::ranges::any_of(step.sent, [&](const Message* message) {
      const auto* vote = get_if<kraft::raft::VoteResponse>(&message->body);
      return vote != nullptr && vote->vote_granted && message->correlation_id == step.received->correlation_id;
    });
    if (said) return {};
    return failure("n", before.id, " has voted for n", ask->candidate.id, " in epoch ", ask->epoch,
                   " but did not grant the repeated request");
  }
};

// VoteNeedsUpToDateLog: a vote, or pre-vote, goes only to a candidate whose log is at least as up to date as the
// voter's: by the epoch of the last record first, then by length (Raft §5.4.1), also when it is given again.
class VoteNeedsUpToDateLog {
 public:
  static constexpr InvariantInfo kInfo{"VoteNeedsUpToDateLog",
                                       "A node does not vote for a candidate whose log is behind its own.",
                                       "Raft §5.4.1; KIP-595", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kElections;

  [[nodiscard]] Broken check(const Step& step) {
    if (step.received != nullptr) {
      if (const auto* asked = get_if<kraft::raft::VoteRequest>(&step.received->body)) {
        asked_[step.index] = {.candidate = step.received->from,
                              .id = step.received->correlation_id,
                              .request = *asked};
      }
    }
    for (const Message* message : step.sent) {
      const auto* answer = get_if<kraft::raft::VoteResponse>(&message->body);
      if (answer == nullptr || !answer->vote_granted) continue;
      const Asked& asked = asked_[step.index];
      if (asked.candidate != message->to || asked.id != message->correlation_id || !step.after->up) continue;
      if (!is_behind(asked.request, *step.after->log)) continue;
      const auto own = step.after->log->end();
      return failure("n", message->from, ", whose log ends at ", own.offset, "@", own.epoch, ", granted its vote to n",
                     message->to, ", whose log ends at ", asked.request.last_offset, "@", asked.request.last_epoch,
                     ": ", *message);
    }
    return {};
  }

 private:
  struct Asked {  // the last VoteRequest that the node got
    NodeId candidate{-1};
    kraft::CorrelationId id;
    kraft::raft::VoteRequest request;
  };
  PerNode<Asked> asked_;
};

// LiveFollowerDeniesPreVote: a follower that has heard from its leader does not help to depose it (KIP-996), or one
// voter with a bad link could unseat a leader that a majority is content with.
class LiveFollowerDeniesPreVote {
 public:
  static constexpr InvariantInfo kInfo{
      "LiveFollowerDeniesPreVote",
      "A follower that has received a high watermark from its leader rejects pre-vote requests.",
      "KIP-996; KAFKA-17641", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kElections | about::kProcess | about::kStanding | about::kCommits;

  [[nodiscard, gnu::always_inline]] Broken check(const Step& step) {
    const NodeState& before = *step.before;
    const NodeView& now = *step.after;
    std::optional<Time>& heard = heard_[step.index];
    const bool stays = same_process(step) && before.role == kraft::raft::Role::kFollower && now.role == before.role &&
                       now.epoch == before.epoch;
    const bool goodbye = step.received != nullptr &&
                         holds_alternative<kraft::raft::EndQuorumEpochRequest>(step.received->body);
    if (!stays || goodbye) heard.reset();
    Broken broken;
    for (const Message* message : step.sent) {
      const auto* answer = get_if<kraft::raft::VoteResponse>(&message->body);
      if (answer == nullptr || !answer->pre_vote || !answer->vote_granted || !heard) continue;
      // An observer stays a follower when its time is up, and then no longer vouches for its leader.
      if (step.local - *heard >= now.config->election.follower_timeout.low - clock_resolution(now)) continue;
      broken = failure("n", now.id, " follows n", *now.leader_id, ", which is responding, but granted ", *message);
    }
    if (stays && step.received != nullptr && step.received->from == now.leader_id &&
        before.high_watermark != now.high_watermark) {
      heard = step.local;  // nothing but its answer to a Fetch says that
    }
    return broken;
  }

 private:
  PerNode<std::optional<Time>> heard_;
};

// PreVoteChangesNothing: to ask whether one could win is no candidacy: who becomes Prospective on its own account
// opens no epoch, asks for none and writes nothing, and who grants a pre-vote has not voted (KIP-996).
class PreVoteChangesNothing {
 public:
  static constexpr InvariantInfo kInfo{"PreVoteChangesNothing",
                                       "A pre-vote neither starts a new epoch nor changes the state on disk.",
                                       "KIP-996", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kElections | about::kStanding;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeState& before = *step.before;
    const NodeView& now = *step.after;
    if (!same_process(step)) return {};
    // A resigned leader that waited long enough opens an epoch, and may ask in the same breath (KAFKA-18379).
    const bool asks = now.role == kraft::raft::Role::kProspective && before.role != now.role &&
                      before.role != kraft::raft::Role::kResigned && step.timer;
    // At the same time a snapshot may be due, or a cut of the log before one, which are written too.
    const bool writes =
        now.writing && now.log_mark.start == before.log_mark.start && now.snapshot == before.snapshot;
    if (asks && (now.epoch != before.epoch || writes || now.disk_state != before.disk_state)) {
      return failure("n", now.id, " went from epoch ", before.epoch, " to ", now.epoch,
                     " to request pre-votes; its state on disk is ", now.disk_state);
    }
    for (const Message* message : step.sent) {
      if (const auto* asked = get_if<kraft::raft::VoteRequest>(&message->body);
          asked != nullptr && asked->pre_vote && asked->epoch > now.epoch) {
        return failure("n", now.id, " is in epoch ", now.epoch, " but requests pre-votes for epoch ", asked->epoch);
      }
      const auto* answer = get_if<kraft::raft::VoteResponse>(&message->body);
      if (answer == nullptr || !answer->pre_vote || !answer->vote_granted) continue;
      if (now.disk_state.voted_key && now.disk_state.voted_key != before.disk_state.voted_key) {
        return failure("n", now.id, " wrote ", now.disk_state, " for the pre-vote of n", message->to);
      }
    }
    return {};
  }
};

// CandidacyNeedsPreVotes: nobody opens a new epoch unless a majority of the voters said, in the present one, that it
// could win (KIP-996). Counted where the answers leave. A process that starts as the candidate it was asks for no
// leave again.
class CandidacyNeedsPreVotes {
 public:
  static constexpr InvariantInfo kInfo{
      "CandidacyNeedsPreVotes",
      "A node becomes a candidate only after a majority granted it pre-votes in the previous epoch, or a voter "
      "turned out not to support pre-vote.",
      "KIP-996; Raft thesis §9.6", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kElections | about::kStanding;

  [[nodiscard]] Broken check(const Step& step) {
    for (const Message* message : step.sent) {
      const auto* answer = get_if<kraft::raft::VoteResponse>(&message->body);
      if (answer != nullptr && answer->pre_vote && answer->vote_granted) {
        granted_[{message->to, message->from}] = answer->leader.epoch;
      }
    }
    const NodeView& now = *step.after;
    if (!same_process(step) || now.role != kraft::raft::Role::kCandidate || now.epoch == step.before->epoch) return {};
    if (now.voter_set == nullptr || !now.config->election.pre_vote) return {};
    const auto* const response =
        step.received == nullptr ? nullptr : get_if<kraft::raft::VoteResponse>(&step.received->body);
    if (response != nullptr && response->error == kraft::Error::kUnsupportedVersion) return {};
    std::size_t granted = 0;
    for (const auto& voter : now.voter_set->voters()) {
      const auto answer = granted_.find({now.id, voter.id});
      if (voter.id == now.id || (answer != granted_.end() && answer->second == step.before->epoch)) ++granted;
    }
    if (granted >= majority_size(*now.voter_set)) return {};
    return failure("n", now.id, " is a candidate in epoch ", now.epoch, " with ", granted, " pre-votes of ",
                   now.voter_set->size());
  }

 private:
  std::map<std::pair<NodeId, NodeId>, Epoch> granted_;  // by candidate and voter: the epoch of the last one
};

// HigherEpochAdopted: who is told of a newer epoch by a Vote, BeginQuorumEpoch or EndQuorumEpoch request gives its own
// up at once, leader or not (Raft §5.1). A Fetch of a newer epoch is only refused (UNKNOWN_LEADER_EPOCH), as Kafka
// has it.
class HigherEpochAdopted {
 public:
  static constexpr InvariantInfo kInfo{"HigherEpochAdopted",
                                       "A voter that receives a request with a higher epoch transitions to that epoch.",
                                       "Raft §5.1; KIP-595", kDelta, assumes::kNothing};
  static constexpr Facets kLooksAt = about::kElections;

  [[nodiscard]] Broken check(const Step& step) const {
    const NodeView& now = *step.after;
    if (step.received == nullptr || !now.up) return {};
    const auto* vote = get_if<kraft::raft::VoteRequest>(&step.received->body);
    if (vote != nullptr && is_for_decided_epoch(*vote)) return {};
    const auto told = visit(kraft::overloaded{
                                     [](const kraft::raft::VoteRequest& request) { return request.epoch; },
                                     [](const kraft::raft::BeginQuorumEpochRequest& request) { return request.epoch; },
                                     [](const kraft::raft::EndQuorumEpochRequest& request) { return request.epoch; },
                                     [](const auto&) { return Epoch(0); },
                                 },
                                 step.received->body);
    if (now.epoch >= told) return {};
    return failure("n", now.id, " remains in epoch ", now.epoch, " after receiving ", *step.received);
  }
};

using VoteInvariants =
    InvariantList<VoteOnce, ObserverOnlyFollows, VoteRepeated, VoteNeedsUpToDateLog, LiveFollowerDeniesPreVote,
                  PreVoteChangesNothing, CandidacyNeedsPreVotes, HigherEpochAdopted>;

}  // namespace kraftsim::check
