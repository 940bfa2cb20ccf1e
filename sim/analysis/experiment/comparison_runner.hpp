// The sides of a comparison, its limits and its verdict. sim/analysis/search/comparison_search.hpp makes its runs, and
// the statistics are in comparison.hpp.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "sim/analysis/experiment/comparison.hpp"

namespace kraftsim::report {

/// A scenario in a comparison. It has one side for each of its metadata modes. The first one is the baseline.
struct Configuration {
  const scenario::Scenario* scenario = nullptr;
  std::string name{};                   // empty for the unchanged scenario
  bool is_named = false;                // by the user, so the name needs no metadata mode to be understood
  std::vector<std::string> pointers{};  // to the values that are meant to differ from the baseline
};

/// The label of each side, in order.
[[nodiscard]] std::vector<std::string> labels_of(std::span<const Configuration> configurations);

/// Question::named.
[[nodiscard]] std::vector<std::vector<std::string>> varied_pointers(std::span<const Configuration> configurations);

/// "10%" is 0.1. None for anything but a percentage.
[[nodiscard]] std::optional<double> parse_percentage(const std::string& text);
/// "METRIC=10%", "METRIC=500ms" or "METRIC=3". Throws std::invalid_argument.
[[nodiscard]] Limit parse_limit(const std::string& text);

/// Of all runs, expectations and limits.
[[nodiscard]] scenario::Conclusion comparison_conclusion(const std::vector<Summary>& sides,
                                                         const Comparison& comparison, const scenario::PassRule& rule);

}  // namespace kraftsim::report
