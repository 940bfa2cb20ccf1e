// The analysis of a real cluster's logs: its clocks, leaders, faults and timeline.
// It must not know how they are reported.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/ops/incident/clock_skew.hpp"
#include "sim/ops/incident/error_groups.hpp"

namespace kraftsim::incident {

enum class Verdict : std::uint8_t {
  kAllClear,      // the logs are complete, and have no fault, no disruption and no unexplained error
  kIncident,      // they show a fault or a disruption
  kInconclusive,  // they show neither, but have a gap or an unexplained error
  kInconsistent,  // they contradict each other
};
/// The JSON name.
[[nodiscard]] std::string line(Verdict verdict);

/// Of the cluster, where the logs end.
enum class FinalState : std::uint8_t { kWorking, kUnknown, kStopped, kDegraded, kBroken };
/// The JSON name.
[[nodiscard]] std::string line(FinalState state);

/// Its parts refer to the events of `logs`, so it is neither copied nor moved.
struct Incident {
  /// Throws tools::FileError.
  explicit Incident(Logs read);
  Incident(const Incident&) = delete;
  Incident& operator=(const Incident&) = delete;
  ~Incident() = default;

  Logs logs;
  std::vector<ClockOffset> clock_offsets;
  History history;
  NodeMap nodes;
  std::vector<InferredFault> faults;  // none if the history has a conflict
  Observed observed;
  std::vector<Disruption> disruptions;
  std::vector<ErrorGroup> errors;
  const ErrorGroup* open_error = nullptr;  // the most important unexplained one that may still matter at the end
  Verdict verdict{};
  FinalState final_state{};
};

}  // namespace kraftsim::incident
