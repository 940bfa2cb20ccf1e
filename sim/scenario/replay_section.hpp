// Adding the "replay" section to a scenario. The section changes the default of "timer_phase", so every program that
// saves a run adds it through these functions.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <utility>

#include "core/base/digest.hpp"
#include "sim/external/engine_build.hpp"
#include "sim/scenario/timer_phase.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

/// Afterwards the document replays the run that `seed` gave before. Other members of the section are kept.
inline void set_replay_seed(Document& document, std::uint64_t seed) {
  const bool states_constant_warm_up = document.contains("warm_up") && document["warm_up"].is_string();
  const TimerPhase phase = default_timer_phase(states_constant_warm_up, document.contains("replay"));
  if (phase == TimerPhase::kRandom && !document.contains("timer_phase")) document["timer_phase"] = line(phase);
  document["replay"]["seed"] = std::to_string(seed);
}

/// The same, but the section then has only the seed.
inline void start_replay_section(Document& document, std::uint64_t seed) {
  if (document.contains("replay")) document["replay"] = Document::object();
  set_replay_seed(document, seed);
}

/// Records the outcome by which a replay recognises the same run.
inline void set_replay_outcome(Document& document, std::uint64_t digest,
                               std::span<const external::EngineBuild> builds) {
  Document& section = document["replay"];
  section["digest"] = kraft::hex(digest);
  section.erase("builds");
  for (const external::EngineBuild& build : builds) {
    Document saved{{"release", build.release}};
    if (!build.jars.empty()) saved["jars"] = build.jars;
    if (build.is_local) saved["local"] = true;
    if (!build.program.empty()) saved["program"] = build.program;
    section["builds"].push_back(std::move(saved));
  }
}

}  // namespace kraftsim::scenario
