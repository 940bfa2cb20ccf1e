// The course of a comparison: its sides, its limits, the interim analyses at which it may stop, and its verdict.
// The caller makes the runs, so that Python can use an executor. The statistics are in comparison.hpp.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "sim/experiment/comparison.hpp"

namespace kraftsim::report {

/// A scenario in a comparison. It has one side for each of its metadata modes. The first one is the baseline.
struct Configuration {
  const scenario::Scenario* scenario = nullptr;
  std::string name{};                   // empty for the unchanged scenario
  bool is_named = false;                // by the user, so the name needs no metadata mode to be understood
  std::vector<std::string> pointers{};  // to the values that are meant to differ from the baseline
};

/// The labelled sides, in order. `results` has the runs of each configuration, and must outlive the sides.
[[nodiscard]] std::vector<Side> sides_of(std::span<const Configuration> configurations,
                                         std::span<const scenario::SweepResult> results);
/// Question::named.
[[nodiscard]] std::vector<std::vector<std::string>> varied_pointers(std::span<const Configuration> configurations);

/// "10%" is 0.1. None for anything but a percentage.
[[nodiscard]] std::optional<double> parse_percentage(const std::string& text);
/// "METRIC=10%", "METRIC=500ms" or "METRIC=3". Throws std::invalid_argument.
[[nodiscard]] Limit parse_limit(const std::string& text);

/// Makes the runs that the first `seeds` seeds still lack, and returns the summaries of all sides. If the runs were
/// stopped, the sides are not `complete`.
using RunSeeds = std::function<const std::vector<Summary>&(std::uint64_t seeds)>;
/// Compares with `most` seeds, at least 1. With `stops_early`, it adds seeds only until Comparison::enough.
[[nodiscard]] Comparison run_comparison(const Question& question, std::uint64_t most, bool stops_early,
                                        const RunSeeds& run_seeds, const SampleLookup& samples = {});

/// Of all runs, expectations and limits.
[[nodiscard]] scenario::Conclusion comparison_conclusion(const std::vector<Summary>& sides,
                                                         const Comparison& comparison, const scenario::PassRule& rule);

}  // namespace kraftsim::report
