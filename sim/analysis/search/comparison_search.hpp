// A comparison as a search: a sweep whose points are its configurations, and which adds seeds after each interim
// analysis until it has the power to detect the effect size.
#pragma once

#include <string>
#include <vector>

#include "sim/analysis/search/sweep_search.hpp"

namespace kraftsim::search {

/// The question of a comparison, as the user states it.
struct ComparisonSettings {
  double effect_size = 0.1;
  std::vector<std::string> metrics{};
  std::vector<std::string> limits{};
};
[[nodiscard]] scenario::OptionTable options_of(ComparisonSettings& settings);

/// What the user calls a configuration, and what is meant to differ in it. See report::Configuration.
struct Variant {
  std::string name{};
  bool is_named = false;
  std::vector<std::string> pointers{};
};

/// It has at least two sides, with different labels.
class ComparisonSearch final : public SweepSearch {
 public:
  /// The plan has no grid, and one point for each variant. Without `stops_early`, all its seeds are run.
  /// Throws OptionError.
  ComparisonSearch(report::Plan plan, std::vector<report::Point> points, const std::vector<Variant>& variants,
                   const ComparisonSettings& settings, bool stops_early, const std::string& command);
  /// Throws ResultsError or ScenarioError.
  explicit ComparisonSearch(const Header& saved);

  [[nodiscard]] std::uint64_t seed_count() const override { return seeds_; }
  [[nodiscard]] std::vector<report::Side> sides() const override;
  [[nodiscard]] std::optional<report::Comparison> comparison(const std::vector<report::Summary>& sides) const override;
  [[nodiscard]] std::vector<const measure::Metric*> named_metrics() const override { return question_.metrics; }
  [[nodiscard]] Pieces planned(report::Shard shard = {}) const override;
  bool extend() override;
  std::optional<external::EngineError> run(const Pieces& pieces, const Execution& execution) override;

 private:
  /// Takes the question from the header.
  void read_question(const Document& json);

  report::Question question_;
  std::vector<std::string> labels_;  // of the sides
  bool stops_early_ = false;
  std::uint64_t seeds_ = 0;           // of the next analysis
  std::vector<measure::Look> looks_;  // the analyses before it
};

}  // namespace kraftsim::search
