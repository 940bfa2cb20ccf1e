// A vote is recorded when the voter decides, so one that never reaches the candidate is listed too.
#include "sim/observe/measure/election_rounds.hpp"

#include <algorithm>

namespace kraftsim::measure {

using cluster::RoundType;

ElectionRound* ElectionRounds::latest(NodeId candidate) {
  const auto round = std::ranges::find(rounds_.rbegin(), rounds_.rend(), candidate, &ElectionRound::candidate);
  return round == rounds_.rend() ? nullptr : &*round;
}

void ElectionRounds::started(NodeId candidate, Time at, const cluster::RoundStarted& started) {
  if (ElectionRound* before = latest(candidate); before != nullptr && before->type == RoundType::kPreVote) {
    before->won = started.type == RoundType::kVote;
  }
  ElectionRound round{
      .type = started.type, .at = at, .candidate = candidate, .epoch = started.epoch, .trigger = started.trigger};
  for (const NodeId voter : started.voters) {
    if (voter != candidate) round.votes.push_back({.voter = voter});
  }
  rounds_.push_back(std::move(round));
}

void ElectionRounds::decided(NodeId voter, Time at, const cluster::VoteDecided& decided) {
  // The servers of an ensemble agree on an epoch only after the election.
  const auto round = std::find_if(rounds_.rbegin(), rounds_.rend(), [&](const ElectionRound& each) {
    return each.candidate == decided.candidate && each.type == decided.type &&
           (each.epoch == decided.epoch || each.type == RoundType::kEnsemble);
  });
  if (round == rounds_.rend()) return;
  const std::optional<NodeId> who = decided.type == RoundType::kZnode ? std::nullopt : std::optional(voter);
  auto vote = std::ranges::find(round->votes, who, &RoundVote::voter);
  if (vote == round->votes.end()) vote = round->votes.insert(vote, {.voter = who});
  if (!vote->after || (vote->result != decided.result && decided.result == cluster::VoteResult::kGranted)) {
    *vote = {.voter = who, .result = decided.result, .after = at - round->at};
  }
}

void ElectionRounds::elected(NodeId candidate) {
  if (ElectionRound* round = latest(candidate)) round->won = true;
}

void ElectionRounds::assign(std::vector<Failover>& failovers, bool of_ensemble) const {
  auto next = rounds_.begin();
  for (Failover& failover : failovers) {
    const std::optional<Duration>& length = failover.at(of_ensemble ? Phase::kEstablished : Phase::kActive);
    const Time end = length ? failover.fault_at + *length : kraft::kNever;
    for (; next != rounds_.end() && next->at <= end; ++next) {
      if ((next->type == RoundType::kEnsemble) != of_ensemble) continue;
      // The winner can have been a candidate since before the fault.
      if (next->at < failover.fault_at) {
        const auto later = std::ranges::find(next + 1, rounds_.end(), next->candidate, &ElectionRound::candidate);
        if (!next->won || next->candidate != failover.leader || (later != rounds_.end() && later->at <= end)) continue;
      }
      ElectionRound& round = failover.rounds.emplace_back(*next);
      for (RoundVote& vote : round.votes) {
        if (vote.voter && vote.after && round.at + *vote.after > end) vote = {.voter = vote.voter};
      }
      if (!of_ensemble && round.won && round.candidate == failover.leader) failover.epoch = round.epoch;
    }
  }
}

}  // namespace kraftsim::measure
