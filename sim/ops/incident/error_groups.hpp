// Summarises the errors of each template, and decides whether the incident explains them.
// It must not know how they are reported.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "sim/ops/incident/disruptions.hpp"

namespace kraftsim::incident {

struct ErrorGroup {
  /// In descending order of importance.
  enum class Status : std::uint8_t {
    kUnexplained,
    kExit,         // logged as a process failed
    kConsequence,  // of a fault, a disruption or a start
    kIsolated,     // it is not serious, and does not persist
    kHarmless,
  };
  const ErrorRun* first = nullptr;
  Millis last = 0;
  std::uint64_t count = 0;
  std::set<Node> nodes{};
  bool is_of_other_process = true;    // no server logged it
  Status status = Status::kHarmless;  // the most important of any occurrence
  const ErrorRun* last_unexplained = nullptr;

  /// The error of a tool or a client is listed, but says nothing about the state of the servers.
  [[nodiscard]] bool is_unexplained_on_server() const { return status == Status::kUnexplained && !is_of_other_process; }
};
/// The JSON name.
[[nodiscard]] std::string line(ErrorGroup::Status status);

/// By status, with serious and severe errors first.
[[nodiscard]] std::vector<ErrorGroup> group_errors(const Findings& findings,
                                                   const std::vector<Disruption>& disruptions);

}  // namespace kraftsim::incident
