// Makes the runs of a sweep or a comparison on this machine's threads.
// Variants of a scenario share their warm-up.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "sim/analysis/experiment/sweep_plan.hpp"

namespace kraftsim::report {

/// How pieces are run, and who receives the runs.
struct SweepRunner {
  int jobs = 1;
  scenario::SweepOptions options{};
  /// Called when a run has ended, by one thread at a time. May be empty.
  std::function<void(std::size_t point, const scenario::RunResult& run)> on_run{};
  /// Takes the runs of consecutive seeds of one point. They lack some only in the last batch of a stopped sweep.
  std::function<void(const Piece& batch, scenario::SweepResult result)> on_batch{};
};

/// Whether the runs were stopped. `engine_error` implies `interrupted`; SweepOptions::fail_fast is neither.
struct Stop {
  bool interrupted = false;
  std::optional<external::EngineError> engine_error{};
};

/// `scenarios` are those of the points, and `seeds` is the list that the pieces refer to.
[[nodiscard]] Stop run_pieces(const std::vector<const scenario::Scenario*>& scenarios,
                              std::span<const scenario::SeedRange> seeds, const std::vector<Piece>& pieces,
                              const SweepRunner& runner);

}  // namespace kraftsim::report
