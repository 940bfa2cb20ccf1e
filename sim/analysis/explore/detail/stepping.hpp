// Advancing a run of an exploration, so that Ctrl-C and the time budget can end it.
// A run that was stopped has no result, so stopping is an exception that the search catches.
#pragma once

#include <exception>
#include <optional>

#include "sim/analysis/explore/settings.hpp"
#include "sim/run/stepping.hpp"

namespace kraftsim::explore {

using scenario::KeepGoing;
using Settled = scenario::Settling;

class Stopped : public std::exception {
 public:
  [[nodiscard]] const char* what() const noexcept override { return "the exploration was stopped"; }
};

/// Belongs to one thread. Its methods throw Stopped, or external::EngineError.
class Stepper {
 public:
  explicit Stepper(const KeepGoing& keep_going) : keep_going_(&keep_going) {}

  /// Until time 0 of the scenario is known. False if the run has ended instead.
  [[nodiscard]] bool begin(scenario::Run& run) const {
    while (!run.began() && run.step()) expect((*keep_going_)());
    return !run.is_over();
  }
  /// Processes all events up to and including this time of the scenario.
  void run_to(scenario::Run& run, Duration time) const { expect(scenario::run_to(run, time, *keep_going_)); }
  void finish(scenario::Run& run) const { expect(scenario::run_before(run, kraft::kNever, *keep_going_)); }
  /// At least to `earliest` and at most to `limit`. It does not wait for a missing node.
  [[nodiscard]] Settled settle(scenario::Run& run, Duration earliest, Duration limit) const {
    const std::optional<Settled> settled =
        run_until_settled(run, {.earliest = earliest, .limit = limit, .awaits_missing_nodes = false}, *keep_going_);
    if (!settled) throw Stopped();
    return *settled;
  }

 private:
  static void expect(bool goes_on) {
    if (!goes_on) throw Stopped();
  }

  const KeepGoing* keep_going_;
};

}  // namespace kraftsim::explore
