// Chain: how an effect came about, as a few events of the run in the words of its timeline.
//
// It tells what happened and not what was needed for it, which only other runs can show (explain.hpp).
#pragma once

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "sim/analysis/explain/effect.hpp"

namespace kraftsim::scenario {

struct Explanation;

/// A fault as it struck: nothing about it is left to chance.
struct Settled {
  cluster::Fault fault;
  std::size_t planned = 0;                           // index into Scenario::faults
  bool is_supervised = false;                        // the run has a supervisor
  std::vector<cluster::NodeId> nodes{};              // whom it struck
  std::optional<cluster::NodeId> controller{};       // the active controller when it struck
  std::optional<cluster::NodeId> ensemble_leader{};  // that it made the ZooKeeper ensemble replace
  std::set<std::size_t> recorded{};  // its rows in Measures::faults; a rolling restart has one for each node
};
/// In order of time.
[[nodiscard]] std::vector<Settled> faults_of(const RunResult& run);
[[nodiscard]] bool is_recorded_cause(const Settled& fault, const Effect& effect);
/// "controller 2, the active controller, is killed". `brief` omits the roles if it has several nodes.
[[nodiscard]] std::string words(const Settled& fault, cluster::Naming naming, bool brief = false);

struct Step {
  Time at{};                  // since the scenario's time 0
  engine::EventId event = 0;  // of the run's trace (kraftsim run --trace); 0: it is no single event
  std::vector<cluster::NodeId> nodes{};
  std::string text{};
  bool is_kept = false;  // when a long chain is shortened
};

[[nodiscard]] bool intersect(const auto& some, const auto& others) {
  return std::ranges::find_first_of(some, others) != some.end();
}
[[nodiscard]] inline Time end_of(const measure::Entry& entry) { return entry.at + entry.duration.value_or(Duration{}); }
/// The first entry in the chain of initiating causes; the entry itself if it has none.
[[nodiscard]] const measure::Entry& origin_of(const measure::Measures& measures, const measure::Entry& entry);
/// The entries that share a recorded cause with the effect and can have led to it. An effect that is not an event of
/// the run has no recorded cause, so all earlier entries can.
[[nodiscard]] std::vector<measure::Entry> chain_entries(const measure::Measures& measures, const Effect& subject);

/// In order of time, with the effect last and without event numbers. The candidates have their verdicts.
[[nodiscard]] std::vector<Step> chain(const Explanation& explanation, const Effect& effect);

}  // namespace kraftsim::scenario
