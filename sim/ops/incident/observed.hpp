// An incident in the terms of a simulated run: its failovers with their rounds, its fencings and its timeline.
// The reports of a run, and the comparison with a replay, can then read both alike.
#pragma once

#include <map>
#include <vector>

#include "sim/observe/measure/measures.hpp"
#include "sim/ops/incident/faults.hpp"

namespace kraftsim::incident {

/// The simulator's identities for the nodes of the real cluster.
class NodeMap {
 public:
  /// Throws tools::FileError if the quorum is larger than the simulator's limit.
  explicit NodeMap(const Logs& logs);

  [[nodiscard]] cluster::Coordination mode() const { return mode_; }
  /// Brokers that are also controllers come first, in the same order.
  [[nodiscard]] const cluster::NodeIds& ids() const { return ids_; }
  /// As a voter or a ZooKeeper server if it is one, and otherwise as a broker.
  [[nodiscard]] cluster::NodeId of(Node node) const;
  /// None if it is not a broker.
  [[nodiscard]] std::optional<cluster::NodeId> broker(Node node) const;

 private:
  cluster::Coordination mode_;
  cluster::NodeIds ids_;
  std::map<Node, cluster::NodeId> coordinators_;
  std::map<Node, cluster::NodeId> brokers_;
};

/// Time 0 of the measures is `origin`, and Measures::faults is parallel to the inferred faults.
struct Observed {
  Millis origin = 0;
  measure::Measures measures{};
  std::vector<Citation> sources{};                                              // of each entry of the story
  std::map<std::pair<kraft::Time, cluster::NodeId>, Citation> round_sources{};  // by time and candidate

  [[nodiscard]] kraft::Time time(Millis at) const { return kraft::Time(std::chrono::milliseconds(at - origin)); }
  [[nodiscard]] Millis wall(kraft::Time at) const { return origin + kraft::nanos(at) / 1'000'000; }
};

struct Findings {
  const Logs& logs;
  const History& history;
  const std::map<Node, std::vector<Incarnation>>& incarnations;
  const std::vector<InferredFault>& faults;
  const NodeMap& nodes;
};

/// "crash of controller 2", "pause or partition of broker 101".
[[nodiscard]] std::string fault_title(const Logs& logs, const InferredFault& fault);
/// "partition of broker 102 from broker 101", "degraded links of controller 2 to all other nodes".
[[nodiscard]] std::string explanation_title(const Logs& logs, const InferredFault& fault, const Explanation& each);
[[nodiscard]] Observed observe(const Findings& findings);
/// The steps of `observe`.
void add_failovers(const Findings& findings, Observed& observed);
void add_timeline(const Findings& findings, Observed& observed);

}  // namespace kraftsim::incident
