// The effects of an incident on the cluster, its clients and its data, as far as the logs of the servers show them.
// A disruption needs no inferred fault. It must not know how it is reported.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/ops/incident/observed.hpp"

namespace kraftsim::incident {

struct Disruption {
  /// In descending order of importance.
  enum class Kind : std::uint8_t {
    kDataLoss,      // possible
    kNoBroker,      // none of the known brokers was running
    kNoController,  // or no leader of the quorum
    kNoEnsembleLeader,
    kNoZookeeper,  // a broker had no connection to it
    kWritesRejected,
    kUnderMinIsr,
    kPartitionsOffline,
    kWritesDelayed,
    kLogDirectoryOffline,
    kNodeDown,
    kUnreachablePeer,
    kStuckStarting,
    kFenced,
    kUnderReplicated,
  };
  Kind kind{};
  std::string text;  // without a tense: "no active controller"
  Line from{};
  Millis to = 0;
  bool is_lasting = false;  // it has not ended when the logs do
  bool may_begin_earlier = false;
  bool may_have_ended = false;  // it lasts, but the line that would show its end is not in these logs

  /// Clients or the whole control plane are affected, and not only the redundancy.
  [[nodiscard]] bool is_outage() const { return kind >= Kind::kNoBroker && kind <= Kind::kWritesDelayed; }
};
/// The JSON name.
[[nodiscard]] std::string line(Disruption::Kind kind);

/// By kind, then by time. `observed` must have its failovers.
[[nodiscard]] std::vector<Disruption> find_disruptions(const Findings& findings, const Observed& observed);

}  // namespace kraftsim::incident
