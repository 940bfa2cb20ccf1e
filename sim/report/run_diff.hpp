// Compares a run with another run (`diff`) or with the result that its file recorded (`replay`).
// The command line and Python both call these functions.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "sim/run/run.hpp"

namespace kraftsim::report {

struct RunDiff {
  bool same = false;
  std::optional<std::size_t> first_difference;  // the index of a trace entry; none if the traces are equal
  std::string text;
};
/// Runs each scenario with its first coordination. None if `keep_going` returned false.
[[nodiscard]] std::optional<RunDiff> diff_runs(const scenario::Scenario& first, std::uint64_t first_seed,
                                               const scenario::Scenario& second, std::uint64_t second_seed,
                                               bool shuffle_ties, const std::function<bool()>& keep_going);

/// Whether the run violates the invariant that the scenario's "replay" names.
[[nodiscard]] std::string replay_outcome_text(const scenario::Scenario& scenario, const scenario::RunResult& run);

}  // namespace kraftsim::report
