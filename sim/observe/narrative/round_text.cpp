// Voters that decided alike are named together.
#include "sim/observe/narrative/round_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace kraftsim::measure {
namespace {

std::string attempt_text(const ElectionRound& round) {
  const char* const outcome = round.won ? "wins" : "does not win";
  const std::string trigger = round.trigger.empty() ? "" : fmt::format(" (after {})", round.trigger);
  switch (round.type) {
    case cluster::RoundType::kPreVote: return fmt::format("{} a pre-vote{}", outcome, trigger);
    case cluster::RoundType::kVote: return fmt::format("{} the election in epoch {}{}", outcome, round.epoch, trigger);
    case cluster::RoundType::kZnode: return round.won ? "creates /controller" : "tries to create /controller";
    case cluster::RoundType::kEnsemble: return round.won ? "looks for a leader and is elected" : "looks for a leader";
  }
  return {};
}

std::string votes_text(cluster::VoteResult result, const std::string& voters) {
  using enum cluster::VoteResult;
  const auto refused = [&](const char* why) { return fmt::format("refused by {} ({})", voters, why); };
  switch (result) {
    case kNoResponse: return "no response from " + voters;
    case kGranted: return "granted by " + voters;
    case kLogBehind: return refused("the candidate's log is behind");
    case kHasLeader: return refused("has a leader");
    case kAlreadyVoted: return refused("already voted");
    case kStaleEpoch: return refused("in a later epoch");
    case kNodeExists: return refused("the znode exists");
    case kError: return refused("error");
    case kRefused: return "refused by " + voters;
    case kUnknown: return "no vote logged by " + voters;
  }
  return {};
}

}  // namespace

std::string round_text(const ElectionRound& round, cluster::Naming naming) {
  std::map<cluster::VoteResult, std::vector<NodeId>, std::greater<>> by_result;
  for (const RoundVote& vote : round.votes) {
    std::vector<NodeId>& voters = by_result[vote.result];
    if (vote.voter) voters.push_back(*vote.voter);
  }
  std::string votes;
  for (auto& [result, voters] : by_result) {
    std::ranges::sort(voters);
    votes += (votes.empty() ? ": " : "; ") +
             votes_text(result, voters.empty() ? "ZooKeeper" : cluster::names(voters, naming));
  }
  const bool has_majority = 2 * (by_result[cluster::VoteResult::kGranted].size() + 1) > round.votes.size() + 1;
  if (!round.won && has_majority && round.type <= cluster::RoundType::kVote)
    votes += "; the round ended before these votes took effect";
  return cluster::name(round.candidate, naming) + " " + attempt_text(round) + votes;
}

}  // namespace kraftsim::measure
