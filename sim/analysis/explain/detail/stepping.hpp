// Lets Ctrl-C interrupt a rerun while it waits for its engine.
// Internal to this folder.
#pragma once

#include <functional>

#include "sim/run/stepping.hpp"

namespace kraftsim::scenario {

/// Calls `work`, and returns normally if Ctrl-C arrives while that waits for the engine.
void unless_interrupted(const KeepGoing& keep_going, const std::function<void()>& work);

}  // namespace kraftsim::scenario
