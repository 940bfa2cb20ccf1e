// Steps a run to a time of its scenario, so that Ctrl-C can interrupt it on every engine.
// Internal to this folder.
#pragma once

#include <functional>

#include "sim/run/runner.hpp"

namespace kraftsim::scenario {

/// False ends the work. It may be empty.
using KeepGoing = std::function<bool()>;

/// Processes every event before `at`, or until the run is over. False if it is interrupted.
[[nodiscard]] bool run_before(Run& run, Time at, const KeepGoing& keep_going);

/// Calls `work`, and returns normally if Ctrl-C arrives while that waits for the engine.
void unless_interrupted(const KeepGoing& keep_going, const std::function<void()>& work);

}  // namespace kraftsim::scenario
