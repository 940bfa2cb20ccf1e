// A sweep as a search. A position is one seed of one grid point, with a run in each metadata mode.
// Each line of its results file has one run.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/search/precision.hpp"
#include "sim/search/search.hpp"
#include "sim/support/options.hpp"

namespace kraftsim::search {

struct SweepSettings {
  std::vector<std::string> until{};  // each as Goal::parse takes it
  bool stop_at_first = false;
};
[[nodiscard]] scenario::OptionTable options_of(SweepSettings& settings);
/// The seeds that a sweep with a target precision may use, unless the user gives others.
inline constexpr scenario::SeedRange kSeedsUntilPrecise{1, 100'000};

/// It keeps the runs in its points. A subclass can keep them in another form.
class SweepSearch : public Search {
 public:
  /// `points` are those of the plan. `order` has its seeds by position, if they are not ascending; such a sweep cannot
  /// be saved. Throws OptionError.
  SweepSearch(report::Plan plan, std::vector<report::Point> points, const SweepSettings& settings,
              std::vector<scenario::SeedRange> order = {});
  /// Needs neither the profile nor the checkpoint of the scenario. Throws ResultsError or ScenarioError.
  explicit SweepSearch(const Header& saved);

  [[nodiscard]] const report::Plan& plan() const { return plan_; }
  [[nodiscard]] std::vector<report::Point>& points() { return points_; }
  [[nodiscard]] const std::vector<report::Point>& points() const { return points_; }
  /// How many seeds each point has: all of the plan's, or as many as the target precision has needed so far.
  [[nodiscard]] std::uint64_t seed_count() const;
  [[nodiscard]] const std::optional<Precision>& precision() const { return precision_; }

  [[nodiscard]] Header header() const final { return header_; }
  [[nodiscard]] std::string unit() const final { return "runs"; }
  [[nodiscard]] std::uint64_t count(const Pieces& pieces) const final;
  [[nodiscard]] Pieces planned(report::Shard shard = {}) const final;
  [[nodiscard]] Pieces missing(const Pieces& wanted) const final;
  [[nodiscard]] bool has_stopped_at_failure() const final { return has_stopped_; }
  bool extend() final;
  std::optional<external::EngineError> run(const Pieces& pieces, const Execution& execution) final;
  [[nodiscard]] std::vector<std::string> take_unsaved() final;
  void restore(const Header& header, const SavedLines& lines) override;

 protected:
  /// Takes the runs of consecutive seeds of one point. They lack some only if the sweep was stopped.
  virtual void keep(const Piece& batch, scenario::SweepResult result);
  /// The positions that have all their runs, in order.
  [[nodiscard]] virtual Pieces completed() const { return completed_of(points_, plan_.seeds); }
  /// As Precision::Lookup.
  [[nodiscard]] virtual std::vector<measure::SamplesByRun> samples(const measure::Metric& metric,
                                                                   std::uint64_t seeds) const;

 private:
  [[nodiscard]] std::uint64_t most_seeds() const;
  void set_goals(const std::vector<std::string>& until);

  report::Plan plan_;
  std::vector<report::Point> points_;
  std::vector<scenario::SeedRange> order_;
  Header header_;
  std::optional<Precision> precision_;
  bool stop_at_first_ = false;
  bool has_stopped_ = false;
  std::vector<std::string> unsaved_;
};

}  // namespace kraftsim::search
