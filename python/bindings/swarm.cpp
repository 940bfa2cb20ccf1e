// The swarm in Python: many seeds, a scenario drawn for each.
#include "sim/swarm/swarm.hpp"

#include <pybind11/stl.h>

#include <chrono>

#include "python/bindings/away.hpp"
#include "python/bindings/bindings.hpp"
#include "sim/report/build.hpp"
#include "sim/report/swarm.hpp"
#include "sim/swarm/draw.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;

scenario::Coordination named(const std::string& coordination) {
  using enum scenario::Coordination;
  for (const auto each : {kKraft, kZookeeper}) {
    if (line(each) == coordination) return each;
  }
  throw py::value_error("coordination: expected \"kraft\" or \"zookeeper\", got '" + coordination + "'");
}

py::tuple swarm(std::uint64_t first, std::uint64_t last, int jobs, const std::optional<double>& seconds,
                bool stop_at_first, const std::string& coordination, const py::object& told) {
  using Clock = std::chrono::steady_clock;
  const auto began = Clock::now();
  const scenario::Coordination wanted = named(coordination);
  const auto passed = [began] { return std::chrono::duration<double>(Clock::now() - began).count(); };
  Progress progress(told, last - first + 1);
  std::exception_ptr stopped;
  const scenario::SwarmResult result = away_from_python(
      [&](const std::atomic<bool>& going) {
        const scenario::SwarmOptions options{.coordination = wanted, .stop_at_first = stop_at_first, .keep_going = [&] {
                                               return going && (!seconds || passed() < *seconds);
                                             }};
        return scenario::swarm({first, last}, jobs, options,
                               [&](std::uint64_t ended, const scenario::SwarmFailure*) { progress.done = ended; });
      },
      [&] { progress.tell(); }, stopped);
  if (!stopped) progress.tell();
  report::SwarmFacts facts;
  facts.seeds = {first, seconds ? std::max(first, result.last) : last};
  facts.wall_ns = static_cast<std::int64_t>(passed() * 1e9);
  return py::make_tuple(report::swarm_json(report::this_build(), facts, result), exception_of(stopped));
}

}  // namespace

void bind_swarm(py::module_& module) {
  module.def("swarm", &swarm, py::arg("first"), py::arg("last"), py::arg("jobs"), py::arg("seconds"),
             py::arg("stop_at_first"), py::arg("coordination"), py::arg("progress"),
             "The result object as JSON, and what stopped it early.");
  module.def(
      "draw",
      [](std::uint64_t seed, const std::string& coordination) {
        return scenario::text_of(scenario::draw_scenario(seed, named(coordination)));
      },
      py::arg("seed"), py::arg("coordination"),
      "The text of the scenario that a seed draws.");
}

}  // namespace kraftsim::python
