// Infers the faults behind the symptoms in a cluster's logs, each with its evidence and the range of its start.
// Where the logs cannot decide between types, a fault has all of them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/ops/incident/history.hpp"
#include "sim/ops/incident/incarnations.hpp"

namespace kraftsim::incident {

enum class FaultType : std::uint8_t { kCrash, kStop, kPause, kPartition, kBadLink, kStalledDisk };
/// As in a scenario.
[[nodiscard]] std::string line(FaultType type);

struct Evidence {
  Line line;
  std::string text;
};

/// A consequence of a fault that both a log and a simulated run can show.
enum class Quantity : std::uint8_t { kDetected, kElected, kEnsembleElected, kFenced, kLeftIsr, kPeerLeftIsr };

/// One of the competing causes of a fault's symptoms, specific enough to be simulated.
struct Explanation {
  /// The other ends of the node's links, for a network fault.
  enum class Links : std::uint8_t { kAll, kBrokers, kCoordinators };
  /// A consequence that is in the logs and in no run, or in every run and not in the logs.
  struct Contradiction {
    Quantity quantity{};
    bool is_logged = false;
  };
  FaultType type{};
  Links links = Links::kAll;
  bool is_tested = false;
  std::optional<Contradiction> contradiction{};  // only if it is tested
  Millis write_stall = 0;                        // the longest of a simulated producer

  /// The logs do not show how severely links were degraded.
  [[nodiscard]] bool has_estimate() const { return is_tested && !contradiction && type != FaultType::kBadLink; }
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
  bool is_failed_start = false;        // the node had not been running
  bool is_return_unexplained = false;  // the node logs after its exit, but no start
  std::uint64_t failed_starts = 0;
  const ErrorRun* cause = nullptr;          // that the node logged before its exit
  const ErrorRun* start_failure = nullptr;  // the cause of the last of `failed_starts`
  std::vector<Evidence> evidence{};         // in order of time
  std::vector<Explanation> explanations{};  // empty if the lines allow only one; those not contradicted have `types`
  std::set<Node> broker_peers{};            // the other ends of Links::kBrokers

  /// Enough packet loss is a partition, so the two count as one type. So do the two ways to end ZooKeeper, which
  /// exits on SIGTERM as it does on SIGKILL.
  [[nodiscard]] bool is_definite() const {
    return types.size() == 1 || types == std::vector{FaultType::kPartition, FaultType::kBadLink} ||
           (node.is_zookeeper && types == std::vector{FaultType::kCrash, FaultType::kStop});
  }
  [[nodiscard]] Explanation likeliest() const;
  /// The range of its start is too wide for `at` to give a duration.
  [[nodiscard]] bool is_vague() const { return !earliest || latest - *earliest > 20 * kSecond; }
};

/// In order of `at`.
[[nodiscard]] std::vector<InferredFault> infer_faults(const Logs& logs, const History& history,
                                                      const std::map<Node, std::vector<Incarnation>>& incarnations);

}  // namespace kraftsim::incident
