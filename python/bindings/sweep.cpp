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
  std::optional<external::EngineError> engine_error;
  std::vector<report::Frame> frames = away_from_python(
      [&](const std::atomic<bool>& going) {
        const scenario::SweepOptions options{.keep_going = [&going] { return going.load(); }};
        scenario::SweepResult result =
            scenario::sweep(*subject, ranges, jobs, options, [&](const RunResult&) { ++progress.done; });
        engine_error = result.engine_error;
        std::vector<RunResult> runs = whole_seeds(std::move(result), subject->coordination.size());
        std::vector<report::Frame> tables;
        for (const measure::TableCard& table : measure::tables()) tables.push_back(report::frame(table, runs));
        std::ranges::move(detail_frames(*subject, runs), std::back_inserter(tables));
        return tables;
      },
      [&] { progress.tell(); }, stopped);
  if (!stopped) progress.tell();
  return py::make_tuple(shown(std::move(frames)), exception_of(stopped, engine_error));
}

std::vector<std::tuple<std::size_t, std::uint64_t, std::uint64_t>> shard(std::size_t points, std::uint64_t seeds,
                                                                         std::uint64_t number, std::uint64_t of) {
  std::vector<std::tuple<std::size_t, std::uint64_t, std::uint64_t>> gaps;
  for (const report::Piece& piece : report::shard_indices(points, seeds, number, of)) {
    gaps.emplace_back(piece.point, piece.seeds.first, piece.seeds.last + 1);
  }
  return gaps;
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

void bind_sweep(py::module_& module) {
  module.def("sweep", &sweep, py::arg("scenario"), py::arg("seeds"), py::arg("jobs"), py::arg("coordination"),
             py::arg("progress"), "The tables of all runs that ended, and what stopped it early.");
  module.def("grid_indices", &report::grid_indices, py::arg("sizes"), "For each grid point, an index for each axis.");
  module.def("shard", &shard, py::arg("points"), py::arg("seeds"), py::arg("number"), py::arg("of"),
             "A shard's runs: the grid point, the index of the first seed, and the index after the last.");
  module.def("digest", &digest, py::arg("sides"), "Over the digests of runs, which stand in a list per side.");
  module.def("column_names", &report::names_of, py::arg("pointers"), "What the columns of a grid's values are called.");
  module.def("metrics", &metrics, "Name, unit, per, what, kafka: of each metric.");
}

}  // namespace kraftsim::python
