// Two attempts fail in the same way if they have the same type, the same candidates and the same votes.
#include "sim/analysis/explain/detail/election_steps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "sim/observe/narrative/round_text.hpp"

namespace kraftsim::scenario {
namespace elections {
namespace {

using cluster::NodeId;
using cluster::RoundType;
using measure::ElectionRound;

/// Split votes are few in a healthy quorum, and each adds an election timeout, so this many alike get their own steps.
constexpr std::size_t kMostSplitVotes = 8;

/// One failed pre-vote, or all candidacies of one epoch. It has at least one round.
using Attempt = std::vector<const ElectionRound*>;
using Ballot = std::tuple<RoundType, NodeId, std::optional<NodeId>, cluster::VoteResult>;

std::vector<Attempt> attempts_of(const measure::Failover& failover, Time until) {
  std::vector<Attempt> attempts;
  std::map<std::int64_t, std::size_t> by_epoch;
  for (const ElectionRound& round : failover.rounds) {
    if (round.at > until) continue;
    if (round.type == RoundType::kPreVote && !round.won) attempts.push_back({&round});
    if (round.type != RoundType::kVote) continue;
    const auto [epoch, is_new] = by_epoch.try_emplace(round.epoch, attempts.size());
    if (is_new) attempts.emplace_back();
    attempts[epoch->second].push_back(&round);
  }
  return attempts;
}

std::vector<Ballot> ballots_of(const Attempt& attempt) {
  std::vector<Ballot> ballots;
  for (const ElectionRound* round : attempt) {
    for (const measure::RoundVote& vote : round->votes) {
      ballots.emplace_back(round->type, round->candidate, vote.voter, vote.result);
    }
  }
  std::ranges::sort(ballots);
  return ballots;
}

/// The candidates have refused each other because each had voted for itself.
bool is_split_vote(const Attempt& attempt) {
  const auto was_refused = [](const ElectionRound* round) {
    return std::ranges::count(round->votes, cluster::VoteResult::kAlreadyVoted, &measure::RoundVote::result) > 0;
  };
  return attempt.size() > 1 && std::ranges::any_of(attempt, was_refused);
}

Step failure_step(const Attempt& attempt, cluster::Naming naming) {
  Step step{.at = attempt.front()->at};
  for (const ElectionRound* round : attempt) step.nodes.push_back(round->candidate);
  std::ranges::sort(step.nodes);
  if (is_split_vote(attempt)) {
    step.text = fmt::format("split vote in epoch {}: {} become candidates within {}, and none gets a majority",
                            attempt.front()->epoch, cluster::names(step.nodes, naming),
                            measure::about(attempt.back()->at - step.at));
    return step;
  }
  for (const ElectionRound* round : attempt) step.text += (step.text.empty() ? "" : "; ") + round_text(*round, naming);
  return step;
}

}  // namespace
}  // namespace elections

std::vector<Step> election_steps(const measure::Failover& failover, Time until, cluster::Naming naming) {
  using namespace elections;
  struct Repetition {
    std::size_t step = 0;
    std::size_t times = 0;
    Time last{};
  };
  std::vector<Step> steps;
  std::map<std::vector<Ballot>, Repetition> repetitions;
  std::size_t split_votes = 0;
  for (const Attempt& attempt : attempts_of(failover, until)) {
    if (const auto winner = std::ranges::find_if(attempt, &ElectionRound::won); winner != attempt.end()) {
      steps.push_back({.at = (*winner)->at, .nodes = {(*winner)->candidate}, .text = round_text(**winner, naming)});
      continue;
    }
    const auto [known, is_new] = repetitions.try_emplace(ballots_of(attempt));
    const bool has_own_step = is_split_vote(attempt) && ++split_votes <= kMostSplitVotes;
    if (is_new || has_own_step) {
      known->second = {.step = steps.size()};
      steps.push_back(failure_step(attempt, naming));
    } else {
      ++known->second.times;
      known->second.last = attempt.front()->at;
    }
  }
  for (const auto& [ballots, repetition] : repetitions) {
    if (repetition.times == 0) continue;
    steps[repetition.step].text += fmt::format(
        "; this recurs {} in the next {}", repetition.times == 1 ? "once" : fmt::format("{} times", repetition.times),
        measure::about(repetition.last - steps[repetition.step].at));
  }
  return steps;
}

}  // namespace kraftsim::scenario
