// Many runs in Python.
#include <pybind11/stl.h>

#include <algorithm>
#include <iterator>

#include "python/bindings/away.hpp"
#include "python/bindings/bindings.hpp"
#include "python/bindings/engine.hpp"
#include "python/bindings/sides.hpp"
#include "sim/experiment/sweep_runner.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;
using scenario::RunResult;

using Gap = std::tuple<std::size_t, std::uint64_t, std::uint64_t>;  // a report::Piece

std::vector<report::Piece> pieces_of(const std::vector<Gap>& gaps) {
  std::vector<report::Piece> pieces;
  for (const auto& [point, first, end] : gaps) pieces.push_back({point, first, end});
  return pieces;
}

std::vector<Gap> gaps_of(const std::vector<report::Piece>& pieces) {
  std::vector<Gap> gaps;
  for (const report::Piece& piece : pieces) gaps.emplace_back(piece.point, piece.first, piece.end);
  return gaps;
}

std::vector<report::Frame> sweep_frames(const scenario::Scenario& subject, const std::vector<RunResult>& runs) {
  std::vector<report::Frame> tables;
  for (const measure::TableCard& table : measure::tables()) tables.push_back(report::frame(table, runs));
  std::ranges::move(private_frames(subject, runs), std::back_inserter(tables));
  return tables;
}

py::tuple sweep(std::vector<ScenarioPtr> subjects, const SeedRanges& seeds, const std::vector<Gap>& gaps, int jobs,
                const std::optional<std::string>& coordination, const py::object& told) {
  std::vector<const scenario::Scenario*> scenarios;
  for (ScenarioPtr& subject : subjects) {
    if (coordination) subject = std::make_shared<scenario::Scenario>(only(*subject, choose(*subject, coordination)));
    scenarios.push_back(subject.get());
  }
  const std::vector<report::Piece> pieces = pieces_of(gaps);
  std::uint64_t planned = 0;
  for (const report::Piece& piece : pieces) planned += piece.count() * scenarios.at(piece.point)->coordination.size();

  Progress progress(told, planned);
  std::vector<std::pair<Gap, std::vector<report::Frame>>> parts;
  report::SweepRunner runner{.jobs = jobs, .on_run = [&](std::size_t, const RunResult&) { ++progress.done; }};
  runner.on_batch = [&](const report::Piece& batch, scenario::SweepResult result) {
    const scenario::Scenario& subject = *scenarios[batch.point];
    const std::uint64_t whole_seeds = result.whole / subject.coordination.size();  // before the first that lacks a run
    if (whole_seeds == 0) return;
    result.runs.resize(whole_seeds * subject.coordination.size());
    parts.emplace_back(Gap(batch.point, batch.first, batch.first + whole_seeds), sweep_frames(subject, result.runs));
  };
  std::exception_ptr stopped;
  const report::Stop stop = away_from_python(
      [&](const std::atomic<bool>& going) {
        runner.options.keep_going = [&going] { return going.load(); };
        return run_pieces(scenarios, ranges_of(seeds), pieces, runner);
      },
      [&] { progress.tell(); }, stopped);
  if (!stopped) progress.tell();
  py::list completed;
  for (auto& [gap, tables] : parts) completed.append(py::make_tuple(gap, shown(std::move(tables))));
  return py::make_tuple(completed, exception_of(stopped, stop.engine_error));
}

SeedRanges seeds_of_gap(const Gap& gap, const SeedRanges& seeds) {
  SeedRanges some;
  for (const auto& [first, last] : seeds_of(pieces_of({gap}).front(), ranges_of(seeds))) some.emplace_back(first, last);
  return some;
}

py::list metrics() {
  py::list out;
  for (const measure::Metric& metric : measure::metrics()) {
    out.append(py::make_tuple(metric.name, line(metric.unit), metric.per, metric.what, metric.kafka));
  }
  return out;
}

py::tuple metric_meaning(const std::string& name) {
  const measure::Metric& metric = metric_named(name);
  return py::make_tuple(metric.title, line(metric.role), line(metric.subject),
                        metric.event ? std::optional(line(*metric.event)) : std::nullopt);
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
  module.def("sweep", &sweep, py::arg("scenarios"), py::arg("seeds"), py::arg("gaps"), py::arg("jobs"),
             py::arg("coordination"), py::arg("progress"),
             "Runs the gaps. Returns those that were completed, each with its tables, and what stopped it early.");
  module.def(
      "empty_tables", [](const ScenarioPtr& scenario) { return shown(sweep_frames(*scenario, {})); },
      "The tables of a sweep without runs.");
  module.def("expect_none_replaced", &report::expect_none_replaced, py::arg("settings"), py::arg("axes"),
             "Raises ValueError if an axis of a grid would replace a setting or an earlier axis.");
  module.def("grid_indices", &report::grid_indices, py::arg("sizes"), "For each grid point, an index for each axis.");
  module.def(
      "shard",
      [](std::size_t points, std::uint64_t seeds, std::uint64_t number, std::uint64_t of) {
        return gaps_of(report::shard_of(points, seeds, {number, of}));
      },
      "A shard's gaps: the grid point, the position of the first seed, and the position after the last.");
  module.def(
      "missing",
      [](const std::vector<Gap>& wanted, const std::vector<Gap>& completed) {
        return gaps_of(missing_of(pieces_of(wanted), pieces_of(completed)));
      },
      "The parts of the wanted gaps that are not among the completed ones, which are sorted.");
  module.def("seeds_of", &seeds_of_gap, py::arg("gap"), py::arg("seeds"), "The ranges of seeds in a gap.");
  module.def("column_names", &report::names_of, py::arg("pointers"), "What the columns of a grid's values are called.");
  module.def("metrics", &metrics, "Name, unit, per, what, kafka: of each metric.");
  module.def("metric_meaning", &metric_meaning, py::arg("name"), "The title, role, subject and event of a metric.");
}

}  // namespace kraftsim::python
