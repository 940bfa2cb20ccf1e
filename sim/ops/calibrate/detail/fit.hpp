// Fitting: from samples to the quantiles that a profile states, and how far these are from other samples. It must not
// know what was measured. Floats are used here: a profile is written once, and runs read what it says.
#pragma once

#include <vector>

#include "core/base/time.hpp"
#include "sim/model/world/quantiles.hpp"

namespace kraftsim::tools {

/// As few points as describe the samples as well as these describe others like them, and each of the longest few.
/// `samples` is not empty.
[[nodiscard]] std::vector<engine::Quantiles::Point> fit(std::vector<kraft::Duration> samples);

/// The Kolmogorov-Smirnov distance: by how much the share of times up to some length differs at most. 0: none; 1: the
/// two have nothing in common.
[[nodiscard]] double distance(const std::vector<engine::Quantiles::Point>& points,
                              std::vector<kraft::Duration> samples);

/// Samples in order, cut into twenty blocks, of which every other one is held back: neighbours are alike, so single
/// samples held back would say little.
struct Halves {
  std::vector<kraft::Duration> kept;
  std::vector<kraft::Duration> held;
};
[[nodiscard]] Halves halves(const std::vector<kraft::Duration>& samples);

/// What `distance` stays below in 95 of 100 cases if the samples of both halves were drawn by themselves from one
/// distribution (Smirnov 1948).
[[nodiscard]] double by_chance(const Halves& halves);

/// How unevenly events come: the variance of their number in windows of ten on average, divided by what it would be if
/// the same gaps came in a random order. About 1: one gap says nothing of the next. `gaps`: from each to the next.
[[nodiscard]] double clustering(const std::vector<kraft::Duration>& gaps);

}  // namespace kraftsim::tools
