// The keys at the top of a scenario and of a profile, and those of the sections that become members of Scenario.
// The rules that join several values are in builder.cpp.
#pragma once

#include <optional>
#include <string>

#include "sim/scenario/detail/environment_keys.hpp"
#include "sim/scenario/detail/keys.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

/// The values of a file that need neither a cluster nor a position for an error.
struct StatedScenario {
  Scenario scenario{};
  Environment environment{};
  std::optional<TimerPhase> timer_phase{};
  bool availability = false;
  cluster::Engine engine{};
  cluster::MigrationPlan migration{};
  std::optional<cluster::RaftPaperPolicy> raft_paper{};
};

void scenario_keys(Keys& keys, StatedScenario& stated);
void profile_keys(Keys& keys, Environment& environment);
void liveness_keys(Keys& keys, LivenessDemand& liveness);
void replay_keys(Keys& keys, Replay& replay);
void build_keys(Keys& keys, external::EngineBuild& build);
void reseed_keys(Keys& keys, Reseeding& reseeding);
void expectation_keys(Keys& keys, Expectation& expected);
void bound_keys(Keys& keys, Expectation& expected);

}  // namespace kraftsim::scenario
