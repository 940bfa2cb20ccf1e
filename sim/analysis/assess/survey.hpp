// Survey: the baselines and the distinct failures of one subject, simulated on several threads.
// Each run's outcome has a fixed position, so the result does not depend on the number of threads.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "sim/analysis/assess/outcome.hpp"

namespace kraftsim::assess {

/// Runs batches of simulations for one mode, and reports their progress.
class Batches {
 public:
  Batches(const Options& options, cluster::Coordination mode) : options_(options), progress_{.mode = mode} {}

  /// `perform` gets a run's number and a cancellation check, and returns whether the run finished. Runs of
  /// suggestions stay in their phase.
  void run(Progress::Phase phase, std::size_t count,
           const std::function<bool(std::size_t, const std::function<bool()>&)>& perform);
  void begin_reruns();
  [[nodiscard]] bool has_begun_reruns() const { return has_begun_reruns_; }

  [[nodiscard]] const Options& options() const { return options_; }
  [[nodiscard]] bool interrupted() const { return interrupted_; }
  [[nodiscard]] std::uint64_t runs() const { return runs_; }

 private:
  const Options& options_;
  Progress progress_;
  std::uint64_t runs_ = 0;
  bool interrupted_ = false;
  bool has_begun_reruns_ = false;
};

struct Survey {
  ModeAssessment assessment{};     // with its verdict, rows, case count and baseline command
  std::optional<Layout> layout{};  // under the first seed
  Figures baseline{};              // the worst figures of the runs without failures
  bool kills_during_roll = false;  // as in Outcome

  /// The runs show no fault of the cluster. It may still have weaknesses.
  [[nodiscard]] bool rows_pass() const;
  /// The part of `scope` that has the rows which do not pass.
  [[nodiscard]] Scope failing_part(const Scope& scope) const;
};

[[nodiscard]] Survey survey(const Subject& subject, const Scope& scope, Batches& batches);

}  // namespace kraftsim::assess
