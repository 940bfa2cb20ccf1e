// Observations of the rounds of an election: who asked for votes, and how each voter responded.
// They cover KRaft, the election of a ZooKeeper-mode controller, and that of the ensemble's leader.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/ids.hpp"

namespace kraftsim::cluster {

enum class RoundType : std::uint8_t {
  kPreVote,
  kVote,
  kZnode,     // a broker tries to create /controller
  kEnsemble,  // a ZooKeeper server proposes itself
};
[[nodiscard]] std::string line(RoundType type);  // "pre_vote": the JSON name

enum class VoteResult : std::uint8_t {
  kNoResponse,
  kGranted,
  kLogBehind,
  kHasLeader,
  kAlreadyVoted,
  kStaleEpoch,
  kNodeExists,
  kError,
  kRefused,  // in a real cluster's log, which does not give the reason
  kUnknown,  // a real cluster's logs have no decision of this voter
};
[[nodiscard]] std::string line(VoteResult result);  // "log_behind": the JSON name

/// The observed node begins a round.
struct RoundStarted {
  RoundType type{};
  std::int64_t epoch = 0;
  std::string trigger{};                // the event that the node had waited for: "election timeout"
  std::vector<kraft::NodeId> voters{};  // from which it needs a response; may include itself
};

/// The observed node has decided on the candidate's request. In a kZnode round, the candidate reports the result.
struct VoteDecided {
  RoundType type{};
  std::int64_t epoch = 0;
  kraft::NodeId candidate{};
  VoteResult result{};
};

}  // namespace kraftsim::cluster
