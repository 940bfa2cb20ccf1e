// Infers the faults behind the symptoms in a cluster's logs, each with its evidence and the range of its start.
// Where the logs cannot decide between types, a fault has all of them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/incident/history.hpp"
#include "sim/incident/incarnations.hpp"

namespace kraftsim::incident {

enum class FaultType : std::uint8_t { kCrash, kStop, kPause, kPartition };
/// As in a scenario.
[[nodiscard]] std::string line(FaultType type);

struct Evidence {
  Line line;
  std::string text;
};

struct InferredFault {
  Node node;
  std::vector<FaultType> types;      // that fit the logs; several if they cannot decide, the likeliest first
  Millis at = 0;                     // the best estimate of its start
  std::optional<Millis> earliest{};  // none: the logs give no lower bound
  Millis latest = 0;
  std::optional<Millis> until{};      // the next start, or the first sign of recovery; none: not within the logs
  std::optional<Millis> listening{};  // after a restart, when it could serve its peers again
  bool is_machine = false;            // its peers timed out, and saw no closed connection
  bool is_wiped = false;
  bool is_failed_start = false;  // the node had not been running
  std::uint64_t failed_starts = 0;
  const ErrorRun* cause = nullptr;          // that the node logged before its exit
  const ErrorRun* start_failure = nullptr;  // the cause of the last of `failed_starts`
  std::vector<Evidence> evidence{};         // in order of time

  /// The range of its start is too wide for `at` to give a duration.
  [[nodiscard]] bool is_vague() const { return !earliest || latest - *earliest > 20 * kSecond; }
};

/// In order of `at`.
[[nodiscard]] std::vector<InferredFault> infer_faults(const Logs& logs, const History& history,
                                                      const std::map<Node, std::vector<Incarnation>>& incarnations);

}  // namespace kraftsim::incident
