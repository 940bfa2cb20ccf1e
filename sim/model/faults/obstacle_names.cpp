// Changing a name changes the format of saved results.
#include "sim/model/faults/obstacle_names.hpp"

namespace kraftsim::cluster {

std::string line(Obstacle::Kind kind) {
  using Kind = Obstacle::Kind;
  switch (kind) {
    case Kind::kNone: return "none";
    case Kind::kShutdown: return "shutdown";
    case Kind::kDowntime: return "downtime";
    case Kind::kWait: return "wait";
    case Kind::kDown: return "down";
    case Kind::kNoPower: return "no_power";
    case Kind::kPaused: return "paused";
    case Kind::kStarting: return "starting";
    case Kind::kLoadingLogs: return "loading_logs";
    case Kind::kFenced: return "fenced";
    case Kind::kNoController: return "no_controller";
    case Kind::kUnderReplicated: return "under_replicated";
    case Kind::kMinIsr: return "min_isr";
    case Kind::kNoQuorumLeader: return "no_quorum_leader";
    case Kind::kVotersBehind: return "voters_behind";
    case Kind::kMetadataVersion: return "metadata_version";
  }
  return {};
}

}  // namespace kraftsim::cluster
