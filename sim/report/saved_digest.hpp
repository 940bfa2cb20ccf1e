// A replay file or a playground link stores the digest of its run. The command line and the playground both report a
// different digest with this text.
#pragma once

#include <string>

#include "core/base/digest.hpp"
#include "sim/run/run.hpp"

namespace kraftsim::report {

/// Empty if the scenario stores no digest, or the same one.
[[nodiscard]] inline std::string digest_change_text(const scenario::Scenario& scenario,
                                                    const scenario::RunResult& run) {
  if (scenario.replay.digest.empty() || scenario.replay.digest == kraft::hex(run.digest)) return {};
  return "the digest differs from the saved " + scenario.replay.digest +
         ": the simulator has changed since this run was saved, unless the scenario was edited";
}

}  // namespace kraftsim::report
