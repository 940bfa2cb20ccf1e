// A forecast as a search. A position is one episode, with a run of each configuration.
// Its header has the whole plan, so merging does not need the scenario.
#pragma once

#include "sim/analysis/forecast/estimates.hpp"
#include "sim/analysis/forecast/model.hpp"
#include "sim/analysis/forecast/sampling.hpp"
#include "sim/analysis/forecast/stopping.hpp"
#include "sim/analysis/search/search.hpp"

namespace kraftsim::search {

/// Makes the pilot runs and chooses the episodes. `command` repeats the forecast.
/// There are none if it was stopped. Throws NoForecast.
[[nodiscard]] Header plan_forecast(const forecast::Model& model, const std::string& command, const Execution& execution,
                                   const forecast::OnRoughYear& on_rough_year = {});

/// Each line of its results file has one episode.
class ForecastSearch final : public Search {
 public:
  /// To run, it needs the model that the header was planned for, which must outlive it. Throws ResultsError.
  explicit ForecastSearch(Header header, const forecast::Model* model = nullptr);

  [[nodiscard]] const forecast::Plan& plan() const { return plan_; }
  /// Null if it was saved.
  [[nodiscard]] const forecast::Model* model() const { return model_; }
  [[nodiscard]] const forecast::Outcomes& outcomes() const { return outcomes_; }
  [[nodiscard]] const forecast::RoughYear& rough_year() const { return rough_year_; }
  [[nodiscard]] const forecast::StoppingRule& stopping() const { return stopping_; }

  [[nodiscard]] Header header() const override { return header_; }
  [[nodiscard]] std::string unit() const override { return "episodes"; }
  [[nodiscard]] std::uint64_t count(const Pieces& pieces) const override;
  /// Throws OptionError for a shard of a forecast that stops early.
  [[nodiscard]] Pieces planned(report::Shard shard = {}) const override;
  [[nodiscard]] bool is_planned() const override { return !plan_.episodes.empty(); }
  bool extend() override { return add_round(plan_, stopping_, outcomes_, chosen_); }
  [[nodiscard]] Pieces missing(const Pieces& wanted) const override;
  [[nodiscard]] bool has_stopped_at_failure() const override { return false; }
  std::optional<external::EngineError> run(const Pieces& pieces, const Execution& execution) override;
  [[nodiscard]] std::vector<Document> take_unsaved() override { return std::exchange(unsaved_, {}); }
  void save(const ResultReader& add) const override;
  void restore(const SavedResults& results) override;

 private:
  [[nodiscard]] Document saved_episode(std::uint64_t episode) const;

  Header header_;
  const forecast::Model* model_;
  forecast::Plan plan_;
  forecast::RoughYear rough_year_;
  forecast::StoppingRule stopping_;
  forecast::Episodes chosen_;  // in the rounds so far
  forecast::Outcomes outcomes_;
  std::vector<Document> unsaved_;
};

}  // namespace kraftsim::search
