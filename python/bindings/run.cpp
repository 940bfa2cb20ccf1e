// One run in Python.
#include <pybind11/stl.h>

#include "python/bindings/away.hpp"
#include "python/bindings/bindings.hpp"
#include "python/bindings/engine.hpp"
#include "python/bindings/result.hpp"
#include "sim/analysis/experiment/summary.hpp"
#include "sim/report/data/run_result.hpp"
#include "sim/report/html/events.hpp"
#include "sim/report/run/page.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;
using scenario::RunResult;

py::tuple run(const ScenarioPtr& scenario, std::uint64_t seed, const std::optional<std::string>& coordination,
              bool trace, const std::optional<std::string>& engine_log, bool shuffle_ties) {
  const external::LogLevel level = log_level_named(engine_log);
  const scenario::Coordination chosen = choose(*scenario, coordination);
  const RunResult result = away_from_python(
      [&](const std::atomic<bool>& going) {
        const auto keep_going = [&going](std::uint64_t, kraft::Time) { return going.load(); };
        return scenario::run(*scenario, chosen, seed,
                             {.shuffle_ties = shuffle_ties, .trace = trace, .keep_going = keep_going,
                              .engine_log = level});
      },
      [] {});
  if (!shuffle_ties) return shown(*scenario, result);
  scenario::Scenario shuffled = *scenario;
  shuffled.arguments += " --shuffle-ties";
  return shown(shuffled, result);
}

}  // namespace

py::tuple shown(const scenario::Scenario& scenario, const RunResult& result) {
  std::vector<report::Frame> frames;
  for (const measure::TableCard& table : measure::tables()) frames.push_back(report::frame(table, result));
  if (result.trace.enabled()) frames.push_back(report::trace_frame(result));
  const std::vector runs{result};
  return py::make_tuple(rendered(report::run_result(scenario, runs), result.wall.count(), false),
                        shown(std::move(frames)), result.trace.enabled() ? report::packed_events(result) : "",
                        engine_facts(result));
}

void bind_run(py::module_& module) {
  module.def("run", &run, py::arg("scenario"), py::arg("seed"), py::arg("coordination"), py::arg("trace"),
             py::arg("engine_log"), py::arg("shuffle_ties"),
             "Returns the rendered result, its tables, "
             "its events for the HTML report if it was traced, and what the engine reported.");
  module.def(
      "chart_data",
      [](const ScenarioPtr& scenario, std::uint64_t seed, const std::string& run, const std::string& events) {
        const scenario::Document parsed = scenario::parse_document(run);
        return '[' + report::timeline_data(*scenario, seed, parsed, /*with_series=*/true, events).dump() + ']';
      },
      py::arg("scenario"), py::arg("seed"), py::arg("run"), py::arg("events"), "For Pages.html of a run.");
}

}  // namespace kraftsim::python
