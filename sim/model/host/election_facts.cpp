// These names appear in JSON and in saved results, and must not change.
#include "sim/model/host/election_facts.hpp"

namespace kraftsim::cluster {

std::string line(RoundType type) {
  switch (type) {
    case RoundType::kPreVote: return "pre_vote";
    case RoundType::kVote: return "vote";
    case RoundType::kZnode: return "znode";
    case RoundType::kEnsemble: return "ensemble";
  }
  return {};
}

std::string line(VoteResult result) {
  switch (result) {
    case VoteResult::kNoResponse: return "no_response";
    case VoteResult::kGranted: return "granted";
    case VoteResult::kLogBehind: return "log_behind";
    case VoteResult::kHasLeader: return "has_leader";
    case VoteResult::kAlreadyVoted: return "already_voted";
    case VoteResult::kStaleEpoch: return "stale_epoch";
    case VoteResult::kNodeExists: return "node_exists";
    case VoteResult::kError: return "error";
    case VoteResult::kRefused: return "refused";
    case VoteResult::kUnknown: return "unknown";
  }
  return {};
}

}  // namespace kraftsim::cluster
