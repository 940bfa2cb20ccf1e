// Chain: how something came about, in five to ten lines from the root to the effect. Each is an event of the run, with
// its number in the trace; what did not come is one, too: the moment at which somebody gave up waiting for it.
//
// It tells what happened and not what was needed for it, which only other runs can show (explain.hpp).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/explain/again.hpp"

namespace kraftsim::scenario {

struct Step {
  Time at{};                  // since the scenario's time 0
  engine::EventId event = 0;  // of the run's trace (kraftsim run --trace); 0: it is no single event
  std::vector<cluster::NodeId> nodes{};
  std::string text{};
};

/// Of the entry of the story at `effect`, from a run with a trace. `roots`: the faults to begin with, by their places.
[[nodiscard]] std::vector<Step> chain(const RunResult& run, const std::vector<Settled>& faults,
                                      const std::vector<std::size_t>& roots, const measure::Entry& effect);

/// The same of a broken invariant, with which the trace ends: its last event and those that led to it, each the cause
/// of the next, in the trace's notation.
[[nodiscard]] std::vector<Step> causes(const RunResult& run, const std::vector<Settled>& faults,
                                       const std::vector<std::size_t>& roots, const measure::Entry& broken);

/// "controller 2, the active controller, is killed; it starts again after 30 s".
[[nodiscard]] std::string words(const Settled& fault, Coordination coordination);

}  // namespace kraftsim::scenario
