// The functions of sim/stats, on plain numbers.
// Comparisons of sweeps are in comparison.cpp.
#include "sim/stats/statistics.hpp"

#include <fmt/format.h>
#include <pybind11/stl.h>

#include "python/bindings/bindings.hpp"
#include "sim/stats/quantile_interval.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;

double checked_quantile(double quantile) {
  if (quantile > 0 && quantile < 1) return quantile;
  throw py::value_error(fmt::format("quantile: expected a value between 0 and 1, such as 0.5, got {}", quantile));
}

}  // namespace

measure::SamplesByRun samples_by_run(const ObservedByRun& runs) {
  measure::SamplesByRun samples;
  for (const auto& run : runs) {
    samples.emplace_back();
    for (const auto& [value, open] : run) samples.back().push_back({value, open});
  }
  return samples;
}

void bind_statistics(py::module_& module) {
  module.def(
      "ks_distance",
      [](std::vector<std::int64_t> a, std::vector<std::int64_t> b) {
        return measure::ks_distance(measure::Sorted(std::move(a)), measure::Sorted(std::move(b)));
      },
      py::arg("a"), py::arg("b"), "The Kolmogorov-Smirnov distance; None if a list is empty.");
  module.def(
      "quantile_interval",
      [](const ObservedByRun& runs, double quantile, double error) {
        const auto found = measure::quantile_interval(samples_by_run(runs), checked_quantile(quantile), error);
        return py::make_tuple(found.value, found.low, found.high, found.open);
      },
      py::arg("runs"), py::arg("quantile"), py::arg("error"),
      "The quantile, the bounds of its confidence interval, and whether it is only a lower bound.");
  module.def(
      "interval_within",
      [](std::optional<std::int64_t> value, std::optional<std::int64_t> low, std::optional<std::int64_t> high,
         double fraction) { return measure::QuantileInterval{value, low, high, false}.within(fraction); },
      py::arg("value"), py::arg("low"), py::arg("high"), py::arg("fraction"));
  module.def(
      "runs_for_precision",
      [](const ObservedByRun& runs, double quantile, double fraction, double error) {
        return measure::runs_for_precision(samples_by_run(runs), checked_quantile(quantile), fraction, error);
      },
      py::arg("runs"), py::arg("quantile"), py::arg("fraction"), py::arg("error"),
      "The estimated number of runs after which the interval is within this fraction of the quantile.");
}

}  // namespace kraftsim::python
