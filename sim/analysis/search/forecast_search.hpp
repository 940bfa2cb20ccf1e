// A forecast as a search. A position is one episode, with a run of each configuration.
// Its header has the whole plan, so merging does not need the scenario.
#pragma once

#include "sim/analysis/forecast/estimates.hpp"
#include "sim/analysis/forecast/model.hpp"
#include "sim/analysis/search/search.hpp"

namespace kraftsim::search {

/// Makes the pilot runs and chooses the episodes. `command` repeats the forecast.
/// None if it was stopped. Throws NoForecast.
[[nodiscard]] std::optional<Header> plan_forecast(const forecast::Model& model, const std::string& command,
                                                  const Execution& execution);

/// Each line of its results file has one episode.
class ForecastSearch final : public Search {
 public:
  /// To run, it needs the model that the header was planned for, which must outlive it. Throws ResultsError.
  explicit ForecastSearch(Header header, const forecast::Model* model = nullptr);

  [[nodiscard]] const forecast::Plan& plan() const { return plan_; }
  /// Null if it was saved.
  [[nodiscard]] const forecast::Model* model() const { return model_; }
  [[nodiscard]] const forecast::Outcomes& outcomes() const { return outcomes_; }

  [[nodiscard]] Header header() const override { return header_; }
  [[nodiscard]] std::string unit() const override { return "episodes"; }
  [[nodiscard]] std::uint64_t count(const Pieces& pieces) const override;
  [[nodiscard]] Pieces planned(report::Shard shard = {}) const override {
    return shard_of(1, plan_.episodes.size(), shard);
  }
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
  forecast::Outcomes outcomes_;
  std::vector<Document> unsaved_;
};

}  // namespace kraftsim::search
