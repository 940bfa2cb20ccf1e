// A replay file or a playground link stores the digest of its run. The command line and the playground both report a
// different digest with this text.
#pragma once

#include <algorithm>
#include <string>

#include "core/base/digest.hpp"
#include "sim/run/run.hpp"

namespace kraftsim::report {

/// Whether the scenario was saved from a run on other Kafka code than this one's.
[[nodiscard]] inline bool has_other_builds(const scenario::Scenario& scenario, const scenario::RunResult& run) {
  const auto has_run = [&](const external::EngineBuild& saved) {
    return std::ranges::any_of(run.engine_builds, [&](const external::EngineBuild& build) {
      return build.jars == saved.jars && build.program == saved.program && build.release == saved.release;
    });
  };
  return !std::ranges::all_of(scenario.replay.builds, has_run);
}

/// Empty if the scenario stores no digest, or the same one.
[[nodiscard]] inline std::string digest_change_text(const scenario::Scenario& scenario,
                                                    const scenario::RunResult& run) {
  if (scenario.replay.digest.empty() || scenario.replay.digest == kraft::hex(run.digest)) return {};
  if (has_other_builds(scenario, run)) return "the digest differs from the saved " + scenario.replay.digest;
  return "the digest differs from the saved " + scenario.replay.digest +
         ": the simulator has changed since this run was saved, unless the scenario was edited";
}

}  // namespace kraftsim::report
