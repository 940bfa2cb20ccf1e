// A sweep: one scenario over many seeds, on several threads, one run per thread at a time.
//
// Runs share nothing but the scenario, which nobody writes; results stand in the order of (seed, coordination) and are
// the same for any number of jobs. A sweep that is stopped keeps the runs that had ended.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "sim/model/kafka_engine/error.hpp"
#include "sim/run/run.hpp"
#include "sim/run/seed_list.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

struct SweepOptions {
  bool shuffle_ties = false;
  /// Ends with the first violated seed: it and all before it are in the result, nothing after it.
  bool fail_fast = false;
  /// Asked now and then from every thread; false ends the sweep.
  std::function<bool()> keep_going;
};

struct SweepResult {
  std::vector<RunResult> runs;  // in the order of seeds, then in the scenario's order of coordinations
  std::uint64_t whole = 0;      // so many runs, counted from the first, have none missing among them
  std::uint64_t planned = 0;    // runs, had nothing stopped it
  bool interrupted = false;     // by keep_going, or by `engine_error`
  std::optional<external::EngineError> engine_error{};  // the first; its message names the seed. It is not thrown
};

/// `on_result` is called once per ended run, in the order of their ends, by one thread at a time.
[[nodiscard]] SweepResult sweep(const Scenario& scenario, SeedRange seeds, int jobs, const SweepOptions& options = {},
                                const std::function<void(const RunResult&)>& on_result = {});
/// The same for seeds that are not all consecutive, in their order.
[[nodiscard]] SweepResult sweep(const Scenario& scenario, const std::vector<SeedRange>& seeds, int jobs,
                                const SweepOptions& options = {},
                                const std::function<void(const RunResult&)>& on_result = {});

/// Sweeps scenarios that have the same metadata modes, and returns a result for each. One thread makes all runs of a
/// seed, so variants (variants.hpp) share their warm-up, at the cost of one stored run per thread. A violation in any
/// scenario triggers `fail_fast`. `on_result` also receives the index of the scenario.
[[nodiscard]] std::vector<SweepResult> sweep_variants(
    const std::vector<const Scenario*>& variants, const std::vector<SeedRange>& seeds, int jobs,
    const SweepOptions& options = {}, const std::function<void(std::size_t, const RunResult&)>& on_result = {});

}  // namespace kraftsim::scenario
