// Keeps the simulator's view of an external replica in step with the effects that the engine reports.
// Each change also yields the write and the notices that a native replica yields for it.
#pragma once

#include <cstdint>

#include "core/raft/step.hpp"
#include "sim/model/kafka_engine/node.hpp"

namespace kraftsim::external {

class ReplicaMirror {
 public:
  /// `state` must outlive the mirror.
  ReplicaMirror(ReplicaState& state, const NodeStart& start, const kraft::raft::Durable& disk);

  void write(kraft::raft::Write&& write, kraft::raft::Effects& effects);
  void set_role(kraft::raft::Role role, const kraft::raft::LeaderAndEpoch& leader, kraft::raft::Reason reason,
                kraft::raft::Effects& effects);
  void set_voters(kraft::raft::KRaftVersion version, kraft::raft::VoterSet voters, kraft::raft::Effects& effects);
  void set_high_watermark(std::optional<kraft::Offset> offset, kraft::raft::Effects& effects);
  /// Counts records that the leader has accepted, if it still leads their epoch.
  void accept(const kraft::raft::Append& append);
  /// Accepted records that are not in the log yet. An engine's controller appends before the simulator hears of it,
  /// so the count can be negative for a moment.
  [[nodiscard]] std::int64_t lingering() const { return lingering_; }

 private:
  void read_voter_history();
  void update_offsets();

  ReplicaState* state_;
  bool has_role_ = false;  // the first role is not a transition
  std::int64_t lingering_ = 0;
  kraft::Offset committed_{0};  // the largest high watermark so far
};

}  // namespace kraftsim::external
