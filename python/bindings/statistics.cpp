// The functions of sim/support/stats, on plain numbers.
// Comparisons of sweeps are in sweep_search.cpp.
#include "sim/support/stats/statistics.hpp"

#include <fmt/format.h>
#include <pybind11/stl.h>

#include "python/bindings/bindings.hpp"
#include "sim/support/stats/looks.hpp"
#include "sim/support/stats/paired.hpp"
#include "sim/support/stats/quantile_interval.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;

using Looks = std::vector<std::pair<std::uint64_t, double>>;
/// A metric, the baseline's values, the design's for the same seeds, and how many of each are lower bounds.
using Pairs = std::tuple<std::string, std::vector<double>, std::vector<double>, std::uint64_t, std::uint64_t>;

std::vector<measure::Look> looks_of(const Looks& looks) {
  std::vector<measure::Look> all;
  all.reserve(looks.size());
  for (const auto& [seeds, known] : looks) all.push_back({seeds, known});
  return all;
}

Looks looks_for_python(const std::vector<measure::Look>& looks) {
  Looks all;
  for (const measure::Look& look : looks) all.emplace_back(look.seeds, look.known);
  return all;
}

std::optional<double> part_of(const std::optional<measure::Estimate>& estimate, double measure::Estimate::* part) {
  return estimate ? std::optional(*estimate.*part) : std::nullopt;
}

py::tuple judged_for_python(const measure::Judged& judged) {
  return py::make_tuple(line(judged.finding), judged.pairs, part_of(judged.difference, &measure::Estimate::mean),
                        part_of(judged.difference, &measure::Estimate::low),
                        part_of(judged.difference, &measure::Estimate::high), judged.better, judged.wanted);
}

py::tuple judge(const std::vector<Pairs>& family, const Looks& before, std::uint64_t seeds, double matters, bool last) {
  std::vector<measure::Pairs> pairs;
  pairs.reserve(family.size());
  for (const auto& [name, baseline, design, baseline_open, design_open] : family) {
    pairs.push_back({baseline, design, metric_named(name).more_is_better, baseline_open, design_open});
  }
  const measure::Judgement judgement = measure::judge(pairs, looks_of(before), seeds, matters, last);
  py::list each;
  for (const measure::Judged& judged : judgement.each) each.append(judged_for_python(judged));
  return py::make_tuple(each, looks_for_python(judgement.looks), judgement.enough);
}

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
  module.def("judge", &judge, py::arg("family"), py::arg("looks"), py::arg("seeds"), py::arg("matters"),
             py::arg("last"), "Evaluates paired numbers: findings, the interim analyses, and whether to stop.");
  module.def(
      "error_of_last", [](const Looks& looks, double error) { return measure::error_of_last(looks_of(looks), error); },
      py::arg("looks"), py::arg("error"), "The error rate of the last of these interim analyses.");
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
