// A sweep as a search. A position is one seed of one grid point, with a run in each metadata mode.
// Each line of its results file has one run.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/analysis/experiment/comparison.hpp"
#include "sim/analysis/search/precision.hpp"
#include "sim/analysis/search/search.hpp"
#include "sim/support/options.hpp"

namespace kraftsim::search {

struct SweepSettings {
  std::vector<std::string> until{};  // each as Goal::parse takes it
  bool stop_at_first = false;
};
[[nodiscard]] scenario::OptionTable options_of(SweepSettings& settings);

/// The seeds that a sweep with a target precision may use, unless the user gives others.
inline constexpr scenario::SeedRange kSeedsUntilPrecise{1, 100'000};

/// It keeps the runs in its points. It is the only store of them, in both front ends.
class SweepSearch : public Search {
 public:
  /// `points` are those of the plan. Throws OptionError.
  SweepSearch(report::Plan plan, std::vector<report::Point> points, const SweepSettings& settings,
              const std::string& command);
  /// Needs neither the profile nor the checkpoint of the scenario. Throws ResultsError or ScenarioError.
  explicit SweepSearch(const Header& saved);

  [[nodiscard]] const report::Plan& plan() const { return plan_; }
  [[nodiscard]] std::vector<report::Point>& points() { return points_; }
  [[nodiscard]] const std::vector<report::Point>& points() const { return points_; }
  /// How many seeds each point has: all of the plan's, or as many as the interim analyses have needed so far.
  [[nodiscard]] virtual std::uint64_t seed_count() const;
  [[nodiscard]] const std::optional<Precision>& precision() const { return precision_; }
  /// One for each metadata mode of each point, with the runs of those seeds. They refer to this object's runs.
  [[nodiscard]] virtual std::vector<report::Side> sides() const { return sides_upto(seed_count()); }
  /// The analysis of the summaries of `sides`, if this is a comparison.
  [[nodiscard]] virtual std::optional<report::Comparison> comparison(const std::vector<report::Summary>&) const {
    return std::nullopt;
  }

  /// Those that its question names, which a report shows unless it is asked for others.
  [[nodiscard]] virtual std::vector<const measure::Metric*> named_metrics() const { return {}; }

  [[nodiscard]] Header header() const final { return header_; }
  [[nodiscard]] std::string unit() const final { return "runs"; }
  [[nodiscard]] std::uint64_t count(const Pieces& pieces) const final;
  [[nodiscard]] Pieces planned(report::Shard shard = {}) const override;
  [[nodiscard]] Pieces missing(const Pieces& wanted) const final;
  [[nodiscard]] bool has_stopped_at_failure() const final { return has_stopped_; }
  bool extend() override;
  std::optional<external::EngineError> run(const Pieces& pieces, const Execution& execution) override;
  [[nodiscard]] std::vector<Document> take_unsaved() final;
  void save(const ResultReader& add) const final;
  void restore(const SavedResults& results) final;

 protected:
  void replace_header(Header header) { header_ = std::move(header); }

 private:
  [[nodiscard]] std::vector<report::Side> sides_upto(std::uint64_t seeds) const;
  /// As Precision::Lookup.
  [[nodiscard]] std::vector<measure::SamplesByRun> samples(const measure::Metric& metric, std::uint64_t seeds) const;
  void set_goals(const std::vector<std::string>& until);

  report::Plan plan_;
  std::vector<report::Point> points_;
  Header header_;
  std::optional<Precision> precision_;
  bool stop_at_first_ = false;
  bool has_stopped_ = false;
  std::vector<Document> unsaved_;
};

}  // namespace kraftsim::search
