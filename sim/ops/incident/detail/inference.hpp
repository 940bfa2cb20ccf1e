// The state that the steps of infer_faults share.
// Each step adds faults, and marks the symptoms that they explain.
#pragma once

#include <deque>
#include <vector>

#include "sim/ops/incident/detail/symptoms.hpp"
#include "sim/ops/incident/faults.hpp"

namespace kraftsim::incident {

inline constexpr Millis kShortestPause = 1500;
inline constexpr Millis kSameFault = 5 * kSecond;  // the longest gap between its symptoms

/// For each node, the lines that show it as a working member of the cluster, in order of time.
[[nodiscard]] std::map<Node, std::vector<const Event*>> find_recoveries(const Logs& logs, const Timeouts& timeouts);

struct Inference {
  using Symptoms = std::vector<const Symptom*>;

  const Logs& logs;
  const History& history;
  Timeouts timeouts;
  std::deque<Symptom> symptoms;
  std::map<Node, std::vector<const Event*>> recoveries = find_recoveries(logs, timeouts);
  std::vector<InferredFault> faults{};

  /// By the time at which they were seen.
  [[nodiscard]] auto symptoms_between(Millis from, Millis to) {
    const auto first = std::ranges::lower_bound(symptoms, from, {}, &Symptom::seen);
    return std::ranges::subrange(first, std::ranges::upper_bound(first, symptoms.end(), to, {}, &Symptom::seen));
  }
  /// Marks the symptoms that follow if `node` was unreachable in that period.
  void explain(Node node, Millis from, Millis to);
  /// Sets the start of the fault from its symptoms, and cites the most informative ones. The node was working at
  /// `working`, if that is given, and was not at `fault.latest`.
  void set_start(InferredFault& fault, const Symptoms& found, const std::optional<Line>& working) const;
  /// The first of its recoveries in the period; null if there is none.
  [[nodiscard]] const Event* recovery_of(Node node, Millis from, Millis to) const;
  /// A node is the more suspect the more peers it lost contact with. The one that lost its role breaks a tie.
  [[nodiscard]] std::map<Node, int> scores_of(const Symptoms& group) const;
  /// Whether the observer was paused, or is the more suspect while no other node had trouble with the subject.
  [[nodiscard]] bool blames_observer(const Symptom& symptom);
};

/// Crashes and clean stops.
void infer_exits(Inference& inference, const std::map<Node, std::vector<Incarnation>>& incarnations);
/// Pauses, partitions, and the faults that could be either.
void infer_stalls(Inference& inference);

}  // namespace kraftsim::incident
