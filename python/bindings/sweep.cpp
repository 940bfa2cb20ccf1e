// Many runs in Python.
#include "sim/run/sweep.hpp"

#include <fmt/format.h>
#include <pybind11/stl.h>

#include <algorithm>
#include <iterator>

#include "core/base/digest.hpp"
#include "python/bindings/away.hpp"
#include "python/bindings/bindings.hpp"
#include "python/bindings/engine.hpp"
#include "sim/experiment/sweep_plan.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;
using scenario::RunResult;
using scenario::SeedRange;

/// Of an interrupted sweep, the seeds before the first one that lacks a run.
std::vector<RunResult> whole_seeds(scenario::SweepResult result, std::size_t coordinations) {
  result.runs.resize(result.whole - result.whole % coordinations);
  return std::move(result.runs);
}

using Gap = std::tuple<std::size_t, std::uint64_t, std::uint64_t>;  // a point, its first seed's index, and the end

std::vector<const scenario::Scenario*> addresses_of(const std::vector<ScenarioPtr>& scenarios) {
  std::vector<const scenario::Scenario*> addresses;
  for (const ScenarioPtr& each : scenarios) addresses.push_back(each.get());
  return addresses;
}

std::vector<Gap> gaps_of(const std::vector<report::Piece>& pieces) {
  std::vector<Gap> gaps;
  for (const report::Piece& piece : pieces) gaps.emplace_back(piece.point, piece.seeds.first, piece.seeds.last + 1);
  return gaps;
}

std::vector<report::Frame> sweep_frames(const scenario::Scenario& subject, scenario::SweepResult result) {
  const std::vector<RunResult> runs = whole_seeds(std::move(result), subject.coordination.size());
  std::vector<report::Frame> tables;
  for (const measure::TableCard& table : measure::tables()) tables.push_back(report::frame(table, runs));
  std::ranges::move(detail_frames(subject, runs), std::back_inserter(tables));
  return tables;
}

py::tuple sweep_variants(std::vector<ScenarioPtr> subjects, const SeedRanges& seeds, int jobs,
                         const std::optional<std::string>& coordination, const py::object& told) {
  for (ScenarioPtr& subject : subjects) {
    if (coordination) subject = std::make_shared<scenario::Scenario>(only(*subject, choose(*subject, coordination)));
  }
  const std::vector<SeedRange> ranges = ranges_of(seeds);
  std::uint64_t planned = 0;
  for (const SeedRange& range : ranges) {
    planned += range.count() * subjects.at(0)->coordination.size() * subjects.size();
  }

  Progress progress(told, planned);
  std::exception_ptr stopped;
  std::optional<external::EngineError> engine_error;
  std::vector<std::vector<report::Frame>> frames = away_from_python(
      [&](const std::atomic<bool>& going) {
        const scenario::SweepOptions options{.keep_going = [&going] { return going.load(); }};
        std::vector<scenario::SweepResult> results = scenario::sweep_variants(
            addresses_of(subjects), ranges, jobs, options, [&](std::size_t, const RunResult&) { ++progress.done; });
        engine_error = results.front().engine_error;
        std::vector<std::vector<report::Frame>> tables;
        for (std::size_t i = 0; i < subjects.size(); ++i) {
          tables.push_back(sweep_frames(*subjects[i], std::move(results[i])));
        }
        return tables;
      },
      [&] { progress.tell(); }, stopped);
  if (!stopped) progress.tell();
  py::list by_variant;
  for (std::vector<report::Frame>& tables : frames) by_variant.append(shown(std::move(tables)));
  return py::make_tuple(by_variant, exception_of(stopped, engine_error));
}

py::tuple sweep(const ScenarioPtr& scenario, const SeedRanges& seeds, int jobs,
                const std::optional<std::string>& coordination, const py::object& told) {
  const py::tuple result = sweep_variants({scenario}, seeds, jobs, coordination, told);
  return py::make_tuple(result[0].cast<py::list>()[0], result[1]);
}

std::vector<std::vector<Gap>> group_variants(const std::vector<Gap>& gaps, const std::vector<ScenarioPtr>& scenarios) {
  std::vector<report::Piece> pieces;
  for (const auto& [point, first, end] : gaps) pieces.push_back({point, {first, end - 1}});
  std::vector<std::vector<Gap>> groups;
  for (const auto& group : report::group_variants(pieces, addresses_of(scenarios))) groups.push_back(gaps_of(group));
  return groups;
}

std::vector<Gap> shard(std::size_t points, std::uint64_t seeds, std::uint64_t number, std::uint64_t of) {
  return gaps_of(report::shard_indices(points, seeds, number, of));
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

scenario::Scenario only(const scenario::Scenario& scenario, scenario::Coordination coordination) {
  scenario::Scenario out = scenario;
  out.clusters = {scenario.spec(coordination)};
  out.coordination = {coordination};
  return out;
}

const measure::Metric& metric_named(const std::string& name) {
  const measure::Metric* metric = measure::find_metric(name);
  if (metric == nullptr) throw py::key_error("unknown metric '" + name + "'; kraftsim.metrics() lists them");
  return *metric;
}

std::vector<scenario::SeedRange> ranges_of(const SeedRanges& seeds) {
  std::vector<scenario::SeedRange> ranges;
  for (const auto& [first, last] : seeds) ranges.push_back({first, last});
  return ranges;
}

void bind_sweep(py::module_& module) {
  module.def("sweep", &sweep, py::arg("scenario"), py::arg("seeds"), py::arg("jobs"), py::arg("coordination"),
             py::arg("progress"), "The tables of all runs that ended, and what stopped it early.");
  module.def("sweep_variants", &sweep_variants, py::arg("scenarios"), py::arg("seeds"), py::arg("jobs"),
             py::arg("coordination"), py::arg("progress"), "As sweep, with tables for each scenario of a group.");
  module.def("group_variants", &group_variants, py::arg("gaps"), py::arg("scenarios"),
             "Groups the gaps whose runs can share their warm-up. The scenarios are those of the grid points.");
  module.def("grid_indices", &report::grid_indices, py::arg("sizes"), "For each grid point, an index for each axis.");
  module.def("shard", &shard, py::arg("points"), py::arg("seeds"), py::arg("number"), py::arg("of"),
             "A shard's runs: the grid point, the index of the first seed, and the index after the last.");
  module.def("digest", &digest, py::arg("sides"), "Over the digests of runs, which stand in a list per side.");
  module.def("column_names", &report::names_of, py::arg("pointers"), "What the columns of a grid's values are called.");
  module.def("metrics", &metrics, "Name, unit, per, what, kafka: of each metric.");
}

}  // namespace kraftsim::python
