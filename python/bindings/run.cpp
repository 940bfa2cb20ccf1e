// One run in Python.
#include <pybind11/stl.h>

#include "python/bindings/away.hpp"
#include "python/bindings/bindings.hpp"
#include "python/bindings/engine.hpp"
#include "python/bindings/result.hpp"
#include "sim/analysis/experiment/summary.hpp"
#include "sim/scenario/assumptions.hpp"
#include "sim/support/build.hpp"
#include "sim/report/data/run_result.hpp"
#include "sim/report/html/events.hpp"
#include "sim/report/html/page.hpp"
#include "sim/report/text/elections_text.hpp"
#include "sim/report/text/story_text.hpp"
#include "sim/report/text/text.hpp"
#include "sim/support/layout.hpp"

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
  const py::tuple sections = py::make_tuple(
      report::paragraph(assumptions_of(scenario).text) + report::not_modelled_text(result.measures.not_modelled),
      report::story_text(result.measures.story), report::elections_text(result.measures, {}),
      report::expectations_text(result, report::Paint(false)));
  const std::vector runs{result};
  return py::make_tuple(rendered(report::run_result(scenario, runs), result.wall.count(), false),
                        shown(std::move(frames)), sections, result.trace.enabled() ? report::packed_events(result) : "",
                        engine_facts(result));
}

void bind_run(py::module_& module) {
  module.def("run", &run, py::arg("scenario"), py::arg("seed"), py::arg("coordination"), py::arg("trace"),
             py::arg("engine_log"), py::arg("shuffle_ties"),
             "Returns the rendered result, its tables, its timeline as text, "
             "its events for the HTML report if it was traced, and what the engine reported.");
  module.def(
      "page",
      [](const ScenarioPtr& scenario, const std::string& result, const std::string& events) {
        std::vector<std::string> traced;
        if (!events.empty()) traced.push_back(events);
        return report::page(*scenario, scenario::parse_document(result), traced);
      },
      py::arg("scenario"), py::arg("result"), py::arg("events"), "The HTML report of a run.");
}

}  // namespace kraftsim::python
