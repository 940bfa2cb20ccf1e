// FaultSearch: generates, from each seed, a copy of a given scenario with random faults (`kraftsim swarm FILE`).
// The cluster, workload and expectations stay as they are.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/analysis/swarm/fault_episodes.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/document.hpp"
#include "sim/support/options.hpp"

namespace kraftsim::scenario {

/// The values of FaultSearchSettings::types.
[[nodiscard]] std::vector<std::string_view> searched_fault_types();

/// The options of `kraftsim swarm` and of `kraftsim.swarm` that need a scenario.
[[nodiscard]] OptionTable options_of(FaultSearchSettings& settings);

/// The scenario of one seed.
struct ScenarioWithFaults {
  Document document;
  std::vector<GeneratedFault> faults;  // the last ones of the document
};

class FaultSearch {
 public:
  /// Throws ScenarioError for an invalid scenario, and OptionError for invalid settings.
  FaultSearch(std::string_view text, std::string path, const ReadOptions& options, FaultSearchSettings settings);

  /// Consecutive seeds take turns among the scenario's metadata modes.
  [[nodiscard]] Coordination mode_of(std::uint64_t seed) const;
  /// Side files are relative to `path()`.
  [[nodiscard]] ScenarioWithFaults generate(std::uint64_t seed, std::optional<Extension> extension = {}) const;

  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] const Scenario& scenario() const { return scenario_; }
  [[nodiscard]] const FaultSearchSettings& settings() const { return settings_; }
  /// The options of `kraftsim swarm` that select the mode and the settings, as far as they are not the defaults.
  [[nodiscard]] std::string options_text() const;
  /// Sentences for a report: the faults that are generated, the checks that apply, and the sizes that are assumed.
  [[nodiscard]] std::vector<std::string> notes() const;
  /// The limits that a requested fault type cannot test (reach.hpp).
  [[nodiscard]] std::vector<std::string> untested_limits() const;

 private:
  struct Mode {
    cluster::Coordination coordination{};
    Document base{};
    FaultChoices choices{};
  };

  [[nodiscard]] Mode prepare(const Document& document, cluster::Coordination coordination) const;
  [[nodiscard]] bool accepts(const Mode& mode, std::string_view type, const Document& fields) const;

  std::string path_;
  std::optional<Coordination> only_;
  FaultSearchSettings settings_;
  Scenario scenario_;
  std::vector<Mode> modes_;
};

}  // namespace kraftsim::scenario
