// The description of an obstacle in reports.
#include "sim/model/faults/roll_record.hpp"

#include <fmt/format.h>

#include "sim/support/text.hpp"

namespace kraftsim::cluster {

std::string awaited(const Obstacle& obstacle, Naming naming) {
  using Kind = Obstacle::Kind;
  const std::string who = names(obstacle.nodes, naming);
  const bool one = obstacle.nodes.size() == 1;
  const auto which = [&](std::string_view state) {
    return fmt::format("{}, which {} {}", who, one ? "is" : "are", state);
  };
  const std::string out_of_sync = who.empty() ? "" : fmt::format(" ({} {} out of sync)", who, one ? "is" : "are");
  switch (obstacle.kind) {
    case Kind::kNone: return "its next check";
    case Kind::kShutdown: return who + " to shut down";
    case Kind::kDowntime: return "the end of the configured downtime";
    case Kind::kWait: return "the end of the configured wait";
    case Kind::kDown: return which("down");
    case Kind::kNoPower: return which("without power");
    case Kind::kPaused: return which("paused");
    case Kind::kStarting: return who + " to accept connections";
    case Kind::kLoadingLogs: return which("loading logs");
    case Kind::kFenced:
      return who + (naming.coordination == Coordination::kKraft ? " to be unfenced"
                                                                : " to be registered with the controller");
    case Kind::kNoController: return "an active controller";
    case Kind::kUnderReplicated:
      return support::plural(obstacle.partitions, "under-replicated or offline partition",
                             "under-replicated or offline partitions") +
             out_of_sync;
    case Kind::kMinIsr:
      return support::plural(obstacle.partitions, "partition", "partitions") +
             " that the restart would leave below min.insync.replicas" + out_of_sync;
    case Kind::kNoQuorumLeader: return "a quorum leader";
    case Kind::kVotersBehind: return who + " to catch up with the quorum leader";
    case Kind::kMetadataVersion:
      return "the metadata.version change" + (obstacle.error.empty() ? "" : ", which failed with " + obstacle.error);
  }
  return {};
}

}  // namespace kraftsim::cluster
