// Infers why an external Raft client changed its role.
// The engine reports only the new role, while narratives and metrics need the cause that a native replica states.
#pragma once

#include <optional>

#include "core/raft/step.hpp"
#include "sim/model/kafka_engine/node.hpp"

namespace kraftsim::external {

class TransitionReasons {
 public:
  /// Called at the start of every step.
  void note(const kraft::raft::Input& input);
  /// `before`: the state up to the transition.
  [[nodiscard]] kraft::raft::Reason of(const ReplicaState& before, kraft::raft::Role to,
                                       const kraft::raft::LeaderAndEpoch& leader) const;

 private:
  [[nodiscard]] kraft::raft::Reason of_expiry(const ReplicaState& before) const;
  [[nodiscard]] kraft::raft::Reason of_resignation(const ReplicaState& before) const;

  bool has_message_ = false;  // in this step
  bool has_vote_response_ = false;
  bool shuts_down_ = false;
  std::optional<kraft::Epoch> ended_epoch_;     // by an EndQuorumEpoch request
  std::optional<kraft::Epoch> resigned_epoch_;  // by the controller
};

}  // namespace kraftsim::external
