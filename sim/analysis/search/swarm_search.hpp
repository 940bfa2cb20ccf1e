// A swarm as a search. A position is one seed.
// Its header has all that the report needs, so merging needs neither the scenario nor a Kafka engine.
#pragma once

#include <optional>
#include <string>

#include "sim/analysis/search/part_search.hpp"
#include "sim/analysis/swarm/fault_search.hpp"
#include "sim/analysis/swarm/saved_part.hpp"
#include "sim/analysis/swarm/swarm.hpp"
#include "sim/support/options.hpp"

namespace kraftsim::search {

/// The options of `kraftsim swarm` and of `kraftsim.swarm` that need no scenario.
[[nodiscard]] scenario::OptionTable options_of(scenario::SwarmOptions& options);

/// The seeds that the user has chosen for a swarm.
struct SwarmSeeds {
  std::optional<scenario::SeedList> given{};  // none: the default, which is lower with a given scenario
  bool is_open_ended = false;                 // all from the first, for as long as the time budget lasts
};

class SwarmSearch final : public PartSearch<scenario::SwarmParts, &scenario::parse_part> {
 public:
  /// The engine must be selected. `options.search` must outlive this object. `property` is the name of the user's
  /// property, or empty.
  SwarmSearch(const SwarmSeeds& seeds, const scenario::SwarmOptions& options, const Invocation& invocation,
              const std::string& property = {});
  /// Throws ResultsError.
  explicit SwarmSearch(const Header& saved);

  [[nodiscard]] static scenario::SeedList seeds_of(const SwarmSeeds& seeds, bool has_scenario);
  /// Whether it was made from a saved header, and so can only be merged.
  [[nodiscard]] bool is_saved() const { return !options_; }

  [[nodiscard]] Header header() const override { return header_; }
  [[nodiscard]] std::string unit() const override { return "runs"; }
  [[nodiscard]] bool is_open_ended() const override { return is_open_ended_; }
  std::optional<external::EngineError> run(const Pieces& pieces, const Execution& execution) override;

 private:
  Header header_;
  std::optional<scenario::SwarmOptions> options_;  // none: it was made from a saved header
  bool is_open_ended_ = false;
};

}  // namespace kraftsim::search
