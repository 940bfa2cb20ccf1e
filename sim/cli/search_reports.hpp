// The reports of a swarm and of an exploration, and the scenario files that they refer to.
// The commands that search share them with `merge`.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "sim/cli/command.hpp"
#include "sim/cli/outputs.hpp"
#include "sim/report/exploration/report.hpp"
#include "sim/report/forecast/report.hpp"
#include "sim/report/swarm.hpp"

namespace kraftsim::cli {

inline constexpr const char* kSwarmFolder = "build/swarm";

/// Where the scenarios of a report are written.
struct ScenarioFolder {
  std::filesystem::path path;
  std::optional<std::string> source;  // the scenario that they were derived from
};

/// Writes the failing scenarios, unexplained ones first, and adds them to `facts`. `on_first` is called for the first
/// failure of each kind. Throws OutputError.
void save_failures(
    const scenario::SwarmResult& result, const ScenarioFolder& folder, report::SwarmFacts& facts,
    const std::function<void(const scenario::SwarmFailure&, const scenario::Document&, report::Kept&)>& on_first = {});
/// Throws OutputError.
void save_scenarios(report::exploration::Report& report, const ScenarioFolder& folder);
void save_scenarios(report::year::Report& report, const ScenarioFolder& folder);
/// Returns what `save` throws, because the result is printed first.
[[nodiscard]] std::optional<OutputError> try_saving(const std::function<void()>& save);

/// Also writes annotations for GitHub Actions.
void write_swarm(const report::SwarmFacts& facts, const scenario::SwarmResult& result, const Outputs& outputs);

}  // namespace kraftsim::cli
