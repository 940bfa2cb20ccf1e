// The one definition of "settled": a cluster has settled when nothing is pending (scenario::Run::pending).
// Each item has a type, so that a caller can leave out what its own faults make impossible, and report the rest.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/model/host/reason.hpp"

namespace kraftsim::measure {

/// Something that a cluster has not finished. A list of them is in the order of the kinds.
struct Pending {
  enum class Kind : std::uint8_t {
    kFault,          // in effect, due or waiting
    kEmptyEnsemble,  // a majority of the ZooKeeper servers has none of the cluster's data
    kNoController,   // none is active and can commit
    kCommit,         // since the last fault, the controller has not committed and been followed by its voters
    kQuorumChange,   // requested and not answered
    kDown,           // the nodes have no process
    kLostVoter,      // they were configured as voters, and run as observers
    kNotServing,     // they have a process, which is starting, paused, fenced or outside its quorum
    // ---- these need the partitions, and the measures of the run so far ----
    kFailover,     // a voter or a broker has not found the new leader
    kSession,      // a broker has failed and still has its session, or the controller has yet to unfence it
    kOutdatedIsr,  // the ZooKeeper-mode controller has missed the response to its own write
    kOffline,      // partitions have no leader that serves; the nodes could lead them
    kMinIsr,       // partitions have too small an ISR; the nodes are missing from it
    kAcksAll,      // other partitions cannot acknowledge acks=all writes
    kReplicas,     // on brokers that run: loading, catching up or outside an ISR
    kProducers,
    kConsumers,
    kOffsetCommits,
    kMetadataWrites,
    kRecentFault,  // its effects may not have been detected yet
    kRequest,      // of the nodes keeps failing
    kOperation,
    kMigration,
  };

  Kind kind{};
  std::vector<kraft::NodeId> nodes{};      // as far as they are known; ascending
  std::int64_t partitions = 0;             // that it concerns
  std::vector<std::string> topics{};       // of these; at most kMostTopics + 1
  std::vector<cluster::Reason> reasons{};  // the requests that keep failing, or why a process exited
  // ---- only in a final state ----
  std::string text{};       // "broker 1 is down"
  std::string waits_for{};  // "an operator to start it"

  static constexpr std::size_t kMostTopics = 5;

  /// The cluster has fewer working nodes than it was configured with.
  [[nodiscard]] bool is_missing_node() const { return kind >= Kind::kDown && kind <= Kind::kNotServing; }
  /// The controller, partitions or clients are unavailable, as opposed to only less redundant.
  [[nodiscard]] bool is_outage() const;
  /// Clients know only brokers that are gone, and do not return to their bootstrap servers.
  [[nodiscard]] bool has_stranded_clients() const;
};

[[nodiscard]] std::string line(Pending::Kind kind);  // "node_down": the JSON name
/// "a node was down". It names no node, so it can be the subject of an InconclusiveReason.
[[nodiscard]] std::string describe(Pending::Kind kind);

}  // namespace kraftsim::measure
