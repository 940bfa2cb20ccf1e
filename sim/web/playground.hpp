// The simulator behind the playground's page: runs that are driven by hand, asked for and told of in JSON.
//
// It knows no browser: web/module hands over what the page says, and tests ask the same things without one.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "sim/run/simulation.hpp"

namespace kraftsim::web {

class Playground {
 public:
  /// `request` is an object. Its "do" says what is asked for:
  ///   list                             {"scenarios": [name], "faults": [{"name", "example"}],
  ///                                    "metrics": [{"name", "what", "unit", "per"}]}: all there are,
  ///                                    except scenarios for the Kafka engine, which every request to run refuses
  ///   scenario name                    {"text"}: one that comes with kraftsim
  ///   check    text                    {"problems", "coordination", "duration_ns"}; null: it cannot be read
  ///   whole    text seed               as `kraftsim run --format json` prints it
  ///   measure  text seed coordination  {"verdict", "invariant", "values": {metric: number or null}} of one whole run,
  ///                                    and "open": the metrics whose values are lower bounds
  ///   replay   text                    {"change"}: why its run no longer has the saved digest; empty if it has
  ///   start    text seed coordination  {"run"}, a number that names it from now on, and its state, at time 0,
  ///                                    with "racks": {node: rack} for the nodes that have one
  ///   go       run until_ns            its state
  ///   inject   run fault               its state and "did": what the fault did, which is one of a scenario's "faults"
  ///   fork     run                     {"run"}: a copy that goes on by itself
  ///   result   run                     what came of it so far, as "whole" has it, and "under_replicated":
  ///                                    {"count", "at_ns"} from the latest JMX sample, or null if no broker reported
  ///   finish   run                     the same of its end; in "scenario" also "text", a file for `kraftsim replay`
  ///   events   run                     the same of its end, and in "events" every event (report::packed_events)
  ///   drop     run                     {}: it is forgotten
  ///
  /// A run's state is what Simulation::state says. A seed is text, because a page's numbers are too small for some.
  /// What went wrong is an answer, too: {"error": text, "problems": [{"line", "column", "pointer", "message",
  /// "suggestion", "warning"}]}, where a problem has a place in the scenario.
  [[nodiscard]] std::string answer(std::string_view request);

 private:
  std::map<std::int64_t, scenario::Simulation> runs_;
  std::int64_t last_ = 0;  // number given to a run
};

}  // namespace kraftsim::web
