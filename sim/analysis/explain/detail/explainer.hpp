// Explainer: the state of one root-cause analysis, from the original run through the counterfactual runs to the
// conclusions. Internal to this folder.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/analysis/explain/explain.hpp"
#include "sim/analysis/explain/reruns.hpp"
#include "sim/observe/measure/catalogue/queries.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::scenario {

/// In the units of Rerun::work. Probing the keys, testing the candidates and searching for a fix each have this budget.
inline constexpr std::uint64_t kRerunBudget = 40'000'000;

class Explainer {
 public:
  /// `result` has the original run, its effect and the faults to try. All arguments must outlive the explainer.
  Explainer(const Document& document, const Scenario& scenario, const ExplainOptions& options, Explanation& result,
            Effect& effect)
      : document_(document),
        scenario_(scenario),
        options_(options),
        result_(result),
        effect_(effect),
        reruns_(effect, options) {}

  void explain();

 private:
  // explain.cpp
  [[nodiscard]] bool can_reseed() const;
  [[nodiscard]] bool has_enough_seeds() const { return !options_.lucks || *options_.lucks >= kFewestRecurrences; }
  void number_steps();

  // counterfactuals.cpp
  [[nodiscard]] Series& unchanged(Time fork_at);
  [[nodiscard]] Series& baseline(Time fork_at);
  [[nodiscard]] std::optional<Scenario> variant(const Tried& candidate, bool with_pins = true) const;
  [[nodiscard]] std::uint64_t work_of_tests() const { return reruns_.work() - work_before_tests_; }
  [[nodiscard]] bool is_rare();
  void test(const std::vector<Tried*>& candidates, double error);
  void name_tickets(Tried& release, std::vector<Tried> tickets);
  void find_what_is_enough();

  // side_effects.cpp
  /// The first that the unchanged scenario does not have; empty if there is none.
  [[nodiscard]] std::string new_warning(const Scenario& changed) const;
  [[nodiscard]] bool breaks_healthy_cluster(const Scenario& changed);
  void note_risks();

  // unrecorded_settings.cpp
  void add_unrecorded_settings(const Limit& limit);

  // fix_search.cpp
  class SettingSearch;
  void search_fixes(const Limit& limit);

  // conclusions.cpp
  void judge_luck();
  [[nodiscard]] std::string amount(double size) const;
  [[nodiscard]] std::string timing_text() const;
  void answer();

  const Document& document_;
  const Scenario& scenario_;
  const ExplainOptions& options_;
  Explanation& result_;
  Effect& effect_;
  Reruns reruns_;
  std::map<Time, Series> unchanged_;         // by the time of the fork; 0: other seeds
  std::optional<Scenario> pinned_scenario_;  // if there are pins
  Series pinned_seeds_;
  std::optional<measure::Metrics> usual_harm_;  // of the unchanged scenario without its faults, once it is needed
  std::uint64_t work_before_tests_ = 0;
  double error_per_test_ = 0;
  bool is_rare_ = false;  // too few other seeds have the effect for a comparison
};

}  // namespace kraftsim::scenario
