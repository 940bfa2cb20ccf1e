// Many runs in Python.
#include "sim/run/sweep.hpp"

#include <fmt/format.h>
#include <pybind11/stl.h>

#include <algorithm>
#include <iterator>

#include "core/base/digest.hpp"
#include "python/bindings/away.hpp"
#include "python/bindings/bindings.hpp"
#include "sim/experiment/comparison.hpp"
#include "sim/stats/paired.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;
using scenario::RunResult;
using scenario::SeedRange;

/// The scenario for one coordination alone.
scenario::Scenario only(const scenario::Scenario& scenario, scenario::Coordination coordination) {
  scenario::Scenario out = scenario;
  out.clusters = {scenario.spec(coordination)};
  out.coordination = {coordination};
  return out;
}

/// Of an interrupted sweep, the seeds before the first one that lacks a run.
std::vector<RunResult> whole_seeds(scenario::SweepResult result, std::size_t coordinations) {
  result.runs.resize(result.whole - result.whole % coordinations);
  return std::move(result.runs);
}

using Stretches = std::vector<std::pair<std::uint64_t, std::uint64_t>>;  // of seeds, both ends included

py::tuple sweep(const ScenarioPtr& scenario, const Stretches& seeds, int jobs,
                const std::optional<std::string>& coordination, const py::object& told) {
  const ScenarioPtr subject =
      coordination
          ? std::make_shared<scenario::Scenario>(only(*scenario, choose(*scenario, coordination)))
          : scenario;
  std::vector<SeedRange> ranges;
  std::uint64_t planned = 0;
  for (const auto& [first, last] : seeds) {
    ranges.push_back({first, last});
    planned += ranges.back().count() * subject->coordination.size();
  }

  Progress progress(told, planned);
  std::exception_ptr stopped;
  std::vector<report::Frame> frames = away_from_python(
      [&](const std::atomic<bool>& going) {
        const scenario::SweepOptions options{.keep_going = [&going] { return going.load(); }};
        std::vector<RunResult> runs =
            whole_seeds(scenario::sweep(*subject, ranges, jobs, options, [&](const RunResult&) { ++progress.done; }),
                        subject->coordination.size());
        std::vector<report::Frame> tables;
        for (const measure::TableCard& table : measure::tables()) tables.push_back(report::frame(table, runs));
        std::ranges::move(detail_frames(*subject, runs), std::back_inserter(tables));
        return tables;
      },
      [&] { progress.tell(); }, stopped);
  if (!stopped) progress.tell();
  return py::make_tuple(shown(std::move(frames)), exception_of(stopped));
}

using Looks = std::vector<std::pair<std::uint64_t, double>>;

std::vector<measure::Look> looks_of(const Looks& looks) {
  std::vector<measure::Look> all;
  for (const auto& [seeds, known] : looks) all.push_back({seeds, known});
  return all;
}

/// A metric, the baseline's values, the design's for the same seeds, and how many of each are lower bounds.
using Pairs = std::tuple<std::string, std::vector<double>, std::vector<double>, std::uint64_t, std::uint64_t>;

const measure::Metric& metric_named(const std::string& name) {
  const measure::Metric* metric = measure::find_metric(name);
  if (metric == nullptr) throw py::key_error(name);
  return *metric;
}

measure::Pairs pairs_from(const Pairs& pairs) {
  const auto& [name, baseline, design, baseline_open, design_open] = pairs;
  return {baseline, design, metric_named(name).more_is_better, baseline_open, design_open};
}

py::tuple judge(const std::vector<Pairs>& family, const Looks& before, std::uint64_t seeds, double matters, bool last) {
  std::vector<measure::Pairs> pairs;
  for (const Pairs& one : family) pairs.push_back(pairs_from(one));
  const measure::Judgement judgement = measure::judge(pairs, looks_of(before), seeds, matters, last);
  py::list each;
  for (const measure::Judged& judged : judgement.each) {
    const auto of = [&](double measure::Estimate::*what) {
      return judged.difference ? std::optional(*judged.difference.*what) : std::nullopt;
    };
    const auto low = of(&measure::Estimate::low);
    const auto high = of(&measure::Estimate::high);
    each.append(py::make_tuple(line(judged.finding), judged.pairs, of(&measure::Estimate::mean), low, high,
                               judged.better, judged.wanted));
  }
  Looks looks;
  for (const measure::Look& look : judgement.looks) looks.emplace_back(look.seeds, look.known);
  return py::make_tuple(each, looks, judgement.enough);
}

/// As `compare --limit` judges it.
std::optional<bool> held(const Pairs& of, double share, double error) {
  return report::held({.metric = &metric_named(std::get<0>(of)), .share = share, .amount = 0, .text = {}},
                      pairs_from(of), error);
}

/// The mean and its interval, as `compare` has them; none below two numbers.
py::object estimate(const std::vector<double>& numbers, double error) {
  const auto mean = measure::estimate(numbers, error);
  return mean ? py::object(py::make_tuple(mean->mean, mean->low, mean->high)) : py::none();
}

std::vector<std::string> felt() {
  std::vector<std::string> names;
  for (const measure::Metric* metric : report::felt()) names.emplace_back(metric->name);
  return names;
}

/// Over the digests of runs, in their order; each list is a side.
std::string digest(const std::vector<std::vector<std::string>>& sides) {
  std::vector<std::uint64_t> all;
  for (const auto& side : sides) {
    std::vector<std::uint64_t> digests;
    for (const std::string& hex : side) digests.push_back(std::stoull(hex, nullptr, 16));
    all.push_back(report::digest_of(digests));
  }
  return kraft::hex(report::digest_of(all));
}

py::list metrics() {
  py::list out;
  for (const measure::Metric& metric : measure::metrics()) {
    out.append(py::make_tuple(metric.name, line(metric.unit), metric.per, metric.what, metric.kafka));
  }
  return out;
}

}  // namespace

void bind_sweep(py::module_& module) {
  module.def("sweep", &sweep, py::arg("scenario"), py::arg("seeds"), py::arg("jobs"), py::arg("coordination"),
             py::arg("progress"), "The tables of all runs that ended, and what stopped it early.");
  module.def("estimate", &estimate, py::arg("numbers"), py::arg("error") = 0.05,
             "Their mean and an interval that misses the true mean so often, or None below two numbers.");
  module.def("judge", &judge, py::arg("family"), py::arg("looks"), py::arg("seeds"), py::arg("matters"),
             py::arg("last"), "What may be concluded of designs: findings, the looks with this one, whether to stop.");
  module.def("held", &held, py::arg("pairs"), py::arg("share"), py::arg("error"),
             "Whether a design is worse by at most this share of the baseline; None if that is open.");
  module.def(
      "error_of_last",
      [](const Looks& looks, double error) { return measure::error_of_last(looks_of(looks), error); },
      py::arg("looks"), py::arg("error"), "The error that the last of these looks may make by itself.");
  module.def("felt", &felt, "The metrics that clients feel, which designs are judged by.");
  module.def("digest", &digest, py::arg("sides"), "Over the digests of runs, which stand in a list per side.");
  module.def("column_names", &report::names_of, py::arg("pointers"), "What the columns of a grid's values are called.");
  module.def(
      "current_name", [](const std::string& name) { return metric_named(name).name; }, py::arg("metric"),
      "The metric's name, or that of its replacement if it is deprecated.");
  module.def("metrics", &metrics, "Name, unit, per, what, kafka: of each metric.");
}

}  // namespace kraftsim::python
