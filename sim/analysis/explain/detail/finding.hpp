// Decides the verdict of one candidate from its reruns and the paired reruns of the unchanged scenario.
// The tests are those of `compare` (sim/support/stats/paired.hpp). Internal to this folder.
#pragma once

#include <cstdint>
#include <span>

#include "sim/analysis/explain/explain.hpp"
#include "sim/analysis/explain/reruns.hpp"
#include "sim/support/stats/looks.hpp"

namespace kraftsim::scenario {

/// Pairs of reruns, at the last of the interim analyses so far. Both lists have the same size.
struct PairedEvidence {
  std::span<const Rerun> unchanged;
  std::span<const Rerun> changed;
  std::span<const measure::Look> looks;
  double error = 0;  // of a false finding in all analyses of this candidate
};

/// The number of reruns that have the effect. For a limit, those in which it fails.
[[nodiscard]] std::uint64_t recurrences(const Effect& effect, std::span<const Rerun> reruns);
/// The same, but a rerun that just meets a limit counts too: it shows as well whether a change moves the metric.
[[nodiscard]] std::uint64_t comparable_reruns(const Effect& effect, std::span<const Rerun> reruns);
/// The median and the mean of the values, or 0 without any.
[[nodiscard]] std::int64_t median_value(std::span<const Rerun> reruns);
[[nodiscard]] double mean_value(std::span<const Rerun> reruns);

/// Sets the verdict and the figures of `tried`. Returns whether more reruns could change the verdict.
[[nodiscard]] bool find_verdict(const Effect& effect, PairedEvidence evidence, Tried& tried);

}  // namespace kraftsim::scenario
