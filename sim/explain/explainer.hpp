// Explainer: the state of one root-cause analysis, from the original run through the counterfactual runs to the
// conclusions. Internal to this folder.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/explain/explain.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::scenario {

class Explainer {
 public:
  Explainer(const Document& document, const std::string& path, const ExplainOptions& options)
      : document_(document), path_(path), options_(options), scenario_(read_text(text_of(document), path)) {}

  Explanation explain(const Question& question);

 private:
  static constexpr std::uint64_t kFewest = 4;  // runs, to conclude anything from

  /// What one luck gave; none: the run did not end.
  using Sizes = std::vector<std::optional<std::int64_t>>;
  struct Experiment {
    Sizes as_it_was;
    std::vector<bool> splits;
    std::vector<Sizes> changed;  // by what was tried
  };
  struct Count {
    std::uint64_t runs = 0;
    std::vector<std::uint64_t> still;  // had the effect, by what was left out
  };

  // explain.cpp
  bool keep_going();
  void shorten();
  void choose_seeds();
  [[nodiscard]] Scenario calm(const Scenario& scenario) const;
  [[nodiscard]] Scenario calm_with(const Tried& setting) const;
  std::optional<RunResult> look_closer();
  [[nodiscard]] AgainOptions again() const {
    return {.shuffle_ties = options_.shuffle_ties, .always_replay = options_.always_replay};
  }

  // counterfactuals.cpp
  static bool split(const RunResult& run, const Effect& effect);
  void try_all();
  void try_setting(Tried& setting);
  void try_defaults();
  void name_tickets(Tried& release);
  Count count_without(const std::vector<std::set<std::size_t>>& left_out);
  void find_what_is_enough();

  // conclusions.cpp
  [[nodiscard]] static bool matters(const Tried& tried) { return tried.verdict <= Tried::Verdict::kAdds; }
  [[nodiscard]] bool is_there(std::int64_t size) const;
  void judge_luck();
  void judge(Tried& tried, const Sizes& sizes) const;
  [[nodiscard]] std::string amount(std::int64_t size) const;
  void answer();
  [[nodiscard]] std::string last_move() const;
  void tell(RunResult traced);

  const Document& document_;
  const std::string& path_;
  const ExplainOptions& options_;
  Scenario scenario_;
  Duration duration_ = Duration::max();
  Explanation result_;
  std::size_t faults_tried_ = 0;  // come first in result_.tried until it is sorted
  bool whenever_ = false;         // with no fault to come after, it may happen at any time
  Experiment outcome_;
};

}  // namespace kraftsim::scenario
