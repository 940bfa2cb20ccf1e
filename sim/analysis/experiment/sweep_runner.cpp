// Pieces that can share their warm-up run together. Their results are held until a batch ends, so a group is divided
// into batches that each have about as many runs as one piece.
#include "sim/analysis/experiment/sweep_runner.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"

namespace kraftsim::report {
namespace {

/// Each batch has pieces with the same seeds. With `fail_fast` the sweep ends at a point, so each piece runs alone.
std::vector<std::vector<Piece>> batches_of(const std::vector<const scenario::Scenario*>& scenarios,
                                           const std::vector<Piece>& pieces, const SweepRunner& runner) {
  std::vector<std::vector<Piece>> batches;
  if (runner.options.fail_fast) {
    for (const Piece& piece : pieces) batches.push_back({piece});
    return batches;
  }
  constexpr std::uint64_t kLeastSeedsPerJob = 8;  // so that threads are rarely idle
  for (const std::vector<Piece>& group : group_variants(pieces, scenarios)) {
    const Piece& whole = group.front();
    const std::uint64_t size = std::max<std::uint64_t>((whole.count() + group.size() - 1) / group.size(),
                                                       kLeastSeedsPerJob * static_cast<std::uint64_t>(runner.jobs));
    for (std::uint64_t first = whole.first; first < whole.end; first += size) {
      std::vector<Piece>& batch = batches.emplace_back();
      for (const Piece& piece : group) batch.push_back({piece.point, first, std::min(first + size, whole.end)});
    }
  }
  return batches;
}

}  // namespace

Stop run_pieces(const std::vector<const scenario::Scenario*>& scenarios, std::span<const scenario::SeedRange> seeds,
                const std::vector<Piece>& pieces, const SweepRunner& runner) {
  ENSURE_GE(runner.jobs, 1);
  for (const std::vector<Piece>& batch : batches_of(scenarios, pieces, runner)) {
    std::vector<const scenario::Scenario*> variants;
    variants.reserve(batch.size());
    for (const Piece& piece : batch) variants.push_back(scenarios.at(piece.point));
    bool has_violation = false;
    const auto on_run = [&](std::size_t variant, const scenario::RunResult& run) {
      has_violation = has_violation || run.verdict == scenario::Verdict::kViolated;
      if (runner.on_run) runner.on_run(batch[variant].point, run);
    };
    std::vector<scenario::SweepResult> results =
        scenario::sweep_variants(variants, seeds_of(batch.front(), seeds), runner.jobs, runner.options, on_run);
    Stop stop{.interrupted = results.front().interrupted, .engine_error = results.front().engine_error};
    for (std::size_t i = 0; i < batch.size(); ++i) runner.on_batch(batch[i], std::move(results[i]));
    if (stop.interrupted || (runner.options.fail_fast && has_violation)) return stop;
  }
  return {};
}

}  // namespace kraftsim::report
