// Explainer: the state of one root-cause analysis, from the original run through the counterfactual runs to the
// conclusions. Internal to this folder.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/explain/explain.hpp"
#include "sim/explain/reruns.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::scenario {

class Explainer {
 public:
  /// `result` has the original run and its effect. All arguments must outlive the explainer.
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
  void number_steps();

  // counterfactuals.cpp
  [[nodiscard]] Series& unchanged(Time fork_at);
  [[nodiscard]] Series& baseline(Time fork_at);
  [[nodiscard]] std::optional<Scenario> variant(const Tried& candidate) const;
  [[nodiscard]] bool is_rare();
  void test(const std::vector<Tried*>& candidates);
  void name_tickets(Tried& release, std::vector<Tried> tickets);
  void find_what_is_enough();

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
  double error_per_test_ = 0;
  bool is_rare_ = false;  // too few other seeds have the effect for a comparison
};

}  // namespace kraftsim::scenario
