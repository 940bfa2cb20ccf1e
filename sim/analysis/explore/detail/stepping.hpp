// Advancing a run of an exploration, so that Ctrl-C and the time budget can end it.
// A run that was stopped has no result, so stopping is an exception that the search catches.
#pragma once

#include <cstdint>
#include <exception>
#include <functional>

#include "sim/analysis/explore/settings.hpp"
#include "sim/run/runner.hpp"

namespace kraftsim::explore {

/// May be called from several threads. False ends the work.
using KeepGoing = std::function<bool()>;

class Stopped : public std::exception {
 public:
  [[nodiscard]] const char* what() const noexcept override { return "the exploration was stopped"; }
};

/// Belongs to one thread. Its methods throw Stopped, or external::EngineError.
class Stepper {
 public:
  explicit Stepper(const KeepGoing& keep_going) : keep_going_(&keep_going) {}

  /// Until time 0 of the scenario is known. False if the run has ended instead.
  [[nodiscard]] bool begin(scenario::Run& run) {
    while (!run.began() && run.step()) count();
    return !run.is_over();
  }
  /// Processes all events up to and including this time of the scenario.
  void run_to(scenario::Run& run, Duration time) {
    const kraft::Time until = run.began().value_or(kraft::Time{}) + time;
    while (run.step_until(until)) count();
  }
  void finish(scenario::Run& run) {
    while (run.step()) count();
  }

 private:
  void count() {
    constexpr std::uint32_t kEventsPerCheck = 512;
    if (++events_ % kEventsPerCheck == 0 && !(*keep_going_)()) throw Stopped();
  }

  const KeepGoing* keep_going_;
  std::uint32_t events_ = 0;
};

}  // namespace kraftsim::explore
