// The one definition of "settled": a run has settled when nothing is pending (Run::pending).
// Each item has a type, so that a caller can leave out what its own faults make impossible, and report the rest.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/measure/measures.hpp"

namespace kraftsim::scenario {

/// Something that a cluster has not finished. A list of them is in the order of the kinds.
struct Pending {
  enum class Kind : std::uint8_t {
    kFault,         // in effect, due or waiting
    kCommit,        // since the last fault, no active controller has committed and been followed by its voters
    kQuorumChange,  // requested and not answered
    kDown,          // the nodes have no process
    kLostVoter,     // they were configured as voters, and run as observers
    kNotServing,    // they have a process, which is starting, paused, fenced or outside its quorum
    // ---- only with PendingScope::kAll ----
    kFailover,  // a voter or a broker has not found the new leader
    kSession,   // a broker has failed and still has its session, or the controller has yet to unfence it
    kReplicas,  // on brokers that run: loading, catching up or outside an ISR
    kOutage,
    kOperation,
    kMigration,
  };

  Kind kind{};
  std::vector<kraft::NodeId> nodes{};             // as far as they are known
  std::optional<measure::Missed::What> outage{};  // of kOutage, unless it is one of offset commits or not yet detected

  /// The cluster has fewer working nodes than it was configured with.
  [[nodiscard]] bool is_missing_node() const { return kind >= Kind::kDown && kind <= Kind::kNotServing; }
};

enum class PendingScope : std::uint8_t {
  kNodes,  // takes time in proportion to the nodes
  kAll,    // also lists the partitions, and computes the measures of the run so far
};

/// "an outage had not ended". It names no node, so it can be the subject of an InconclusiveReason.
[[nodiscard]] std::string describe(Pending::Kind kind);
/// "a node was down (broker 1); an outage had not ended (partitions)".
[[nodiscard]] std::string describe(std::span<const Pending> pending, cluster::Naming naming);

}  // namespace kraftsim::scenario
