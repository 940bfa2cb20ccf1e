// Playback: the runs of a work at any time. It keeps the latest runs, so that playing forward repeats nothing.
// What it returns depends only on the work and the time, and at the end it is the result of `kraftsim run`.
#pragma once

#include <optional>
#include <vector>

#include "sim/run/runner.hpp"
#include "sim/web/work.hpp"

namespace kraftsim::web {

/// One metadata mode at one time, with the faults of that very instant in effect.
struct Moment {
  scenario::Run run;
  scenario::RunResult result;  // its expectations count only if the run is over
};

class Playback {
 public:
  /// One for each mode that is shown. From the scenario's duration on, the runs are over. `traced` implies that.
  /// Throws ScenarioError.
  [[nodiscard]] std::vector<Moment> at(const Work& work, kraft::Duration now, bool traced);
  /// Of the work of the last call that returned.
  [[nodiscard]] const Reading& reading() const { return reading_.value(); }

 private:
  void change_to(Reading next);

  std::optional<Reading> reading_;
  std::vector<scenario::Run> runs_;  // they have processed the events before `now_`; empty: they are to be started
  kraft::Duration now_{};
  bool has_added_faults_ = false;  // the runs' scenario lacks them, which matters to expectations
};

}  // namespace kraftsim::web
