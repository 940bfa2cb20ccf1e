// TimerPhase: whether the seed determines the phases of a run's periodic timers (the scenario key "timer_phase").
// sim/run/detail/warm_up.hpp applies it.
#pragma once

#include <cstdint>
#include <string>

namespace kraftsim::scenario {

enum class TimerPhase : std::uint8_t { kRandom, kFixed };

[[nodiscard]] inline std::string line(TimerPhase phase) { return phase == TimerPhase::kRandom ? "random" : "fixed"; }

/// For a scenario without the key. Replay files of releases up to 0.4.0 lack it, and were recorded with a fixed phase.
[[nodiscard]] constexpr TimerPhase default_timer_phase(bool states_constant_warm_up, bool has_replay) {
  return states_constant_warm_up || has_replay ? TimerPhase::kFixed : TimerPhase::kRandom;
}

}  // namespace kraftsim::scenario
