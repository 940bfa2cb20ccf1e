// Exploration: places each fault of a catalog at every instant of a given scenario's runs (`kraftsim explore`).
// The result does not depend on the number of threads, or on how the positions are divided.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/analysis/explore/plan.hpp"
#include "sim/analysis/explore/settings.hpp"
#include "sim/model/kafka_engine/error.hpp"
#include "sim/run/seed_list.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::explore {

class Variant;

struct SearchOptions {
  int jobs = 1;
  std::function<bool()> keep_going = [] { return true; };  // is called from every thread
  const scenario::UserProperty* property = nullptr;
  /// Receives each part when it is complete, from one thread at a time.
  std::function<void(const Part&)> on_part = [](const Part&) {};
};

struct SearchOutcome {
  Result unfinished{};  // second placements of positions that were not completed, and so are in no part
  std::optional<external::EngineError> engine_error{};  // the first; it ended the search
};

/// "1-5", or "7" for one seed.
[[nodiscard]] std::string seeds_text(const scenario::SeedList& seeds);

class Exploration {
 public:
  /// Throws ScenarioError for an invalid scenario, and OptionError for invalid settings.
  Exploration(std::string_view text, std::string path, const scenario::ReadOptions& options, Settings settings);
  Exploration(const Exploration&) = delete;
  Exploration& operator=(const Exploration&) = delete;
  ~Exploration();

  [[nodiscard]] const scenario::Scenario& scenario() const { return scenario_; }
  [[nodiscard]] const std::string& path() const { return path_; }
  /// The options of `kraftsim explore` that select the mode and the settings, as far as they are not the defaults.
  [[nodiscard]] std::string options_text() const;

  /// Runs each seed without a placed fault, and counts its placements. None if it was stopped. Throws EngineError, or
  /// OptionError for too many seeds.
  [[nodiscard]] std::optional<Plan> plan(const scenario::SeedList& seeds, const SearchOptions& options) const;
  /// It has no placements.
  [[nodiscard]] Plan empty_plan(const scenario::SeedList& seeds, const SearchOptions& options) const;
  /// Runs the positions of `wanted` that are missing, and adds them to `parts`.
  SearchOutcome run_missing(const Plan& plan, Parts& parts, scenario::Positions wanted,
                            const SearchOptions& options) const;

 private:
  std::string path_;
  std::optional<cluster::Coordination> only_;
  Settings settings_;
  scenario::Scenario scenario_;
  std::vector<std::unique_ptr<const Variant>> variants_;  // one for each mode
};

}  // namespace kraftsim::explore
