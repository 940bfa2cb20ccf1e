// Scenarios made of runs, in Python: a smaller one that fails in the same way, and one with all chances written out.
#include "sim/analysis/swarm/shrink.hpp"

#include <pybind11/stl.h>

#include <chrono>
#include <mutex>

#include "python/bindings/away.hpp"
#include "python/bindings/bindings.hpp"
#include "python/bindings/engine.hpp"
#include "python/bindings/property.hpp"
#include "sim/scenario/edit.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/analysis/swarm/materialise.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;
using scenario::Document;
using Seed = std::optional<std::uint64_t>;

/// The scenario for one run alone. No seed: what its "replay" says, or 1.
Document for_one_run(const std::string& text, const std::string& path, Seed seed,
                     const std::optional<std::string>& coordination) {
  const scenario::Scenario scenario = scenario::read_text(text, path);
  Document document = scenario::parse_document(text);
  if (document.contains("coordination") || coordination) {
    scenario::select_mode(document, choose(scenario, coordination));
  }
  write_engine_of_mode(text, path, choose(scenario, coordination), document);
  if (seed || !document.contains("replay")) scenario::start_replay_section(document, seed.value_or(1));
  return document;
}

py::tuple numbers(const scenario::ScenarioSize& size) { return py::make_tuple(size.faults, size.nodes, size.load); }

py::tuple shrink(const std::string& text, const std::string& path, Seed seed,
                 const std::optional<std::string>& coordination, const std::optional<double>& seconds,
                 const PropertyArguments& predicate, const py::object& told) {
  using Clock = std::chrono::steady_clock;
  const Document document = for_one_run(text, path, seed, coordination);
  const auto began = Clock::now();
  std::exception_ptr stopped;
  PythonProperty property(predicate, path);
  std::mutex mutex;
  scenario::ScenarioSize smallest = scenario::size_of(document);
  const auto on_smaller = [&](const scenario::ScenarioSize& size) {
    const std::lock_guard lock(mutex);
    smallest = size;
  };
  const auto tell = [&] {
    std::unique_lock lock(mutex);
    const scenario::ScenarioSize size = smallest;
    lock.unlock();
    told(numbers(size));
  };
  const scenario::ShrinkResult result = away_from_python(
      [&](const std::atomic<bool>& going) {
        const auto keep_going = [&] {
          return going && !property.raised() &&
                 (!seconds || std::chrono::duration<double>(Clock::now() - began).count() < *seconds);
        };
        return scenario::shrink(document, path,
                                {.keep_going = keep_going, .on_smaller = on_smaller, .property = property.get()});
      },
      tell, stopped);
  property.rethrow();
  const std::string smaller = scenario::text_of(result.document);
  scenario::Scenario scenario = scenario::read_text(smaller, path);
  if (scenario.replay.shuffle_ties) scenario.arguments += " --shuffle-ties";
  return py::make_tuple(smaller, shown(scenario, result.run), numbers(result.before),
                        numbers(result.after), result.minimal, result.runs, result.decided,
                        exception_of(stopped, result.engine_error));
}

std::string materialise(const std::string& text, const std::string& path, Seed seed,
                        const std::optional<std::string>& coordination) {
  const Document document = for_one_run(text, path, seed, coordination);
  const scenario::Materialised result = away_from_python(
      [&](const std::atomic<bool>& going) {
        const auto keep_going = [&going](std::uint64_t, kraft::Time) { return going.load(); };
        return scenario::materialise(document, path, {.keep_going = keep_going});
      },
      [] {});
  return scenario::text_of(result.document);
}

}  // namespace

void bind_shrink(py::module_& module) {
  module.def("shrink", &shrink, py::arg("text"), py::arg("path"), py::arg("seed"), py::arg("coordination"),
             py::arg("seconds"), py::arg("property"), py::arg("progress"),
             "The smaller scenario's text; its run; sizes before and after; whether it is minimal; how many runs that "
             "took; whether the first one was decided; and what stopped it early.");
  module.def("materialise", &materialise, py::arg("text"), py::arg("path"), py::arg("seed"), py::arg("coordination"),
             "The text of the scenario in which nothing is left to chance.");
}

}  // namespace kraftsim::python
