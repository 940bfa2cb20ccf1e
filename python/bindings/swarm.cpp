// The swarm in Python: many seeds, a scenario drawn for each.
#include "sim/swarm/swarm.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <pybind11/stl.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <tuple>

#include "python/bindings/away.hpp"
#include "python/bindings/bindings.hpp"
#include "python/bindings/engine.hpp"
#include "python/bindings/property.hpp"
#include "sim/external/releases.hpp"
#include "sim/report/build.hpp"
#include "sim/report/swarm.hpp"
#include "sim/support/shell_word.hpp"
#include "sim/swarm/draw.hpp"
#include "sim/swarm/fault_search.hpp"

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

/// Raises ValueError unless a swarm can run with these arguments.
scenario::SwarmEngine swarm_engine(const std::string& coordination, const std::string& name,
                                   const std::string& release) {
  const auto found = std::ranges::find(scenario::kSwarmEngineNames, name);
  if (found == scenario::kSwarmEngineNames.end()) {
    throw py::value_error(
        fmt::format("engine: expected one of {}, got '{}'", fmt::join(scenario::kSwarmEngineNames, ", "), name));
  }
  const auto engine = static_cast<scenario::SwarmEngine>(found - scenario::kSwarmEngineNames.begin());
  if (const auto error = swarm_usage_error(named(coordination), engine, release)) throw py::value_error(*error);
  return engine;
}

/// A scenario's text and path, a metadata mode, and the members of FaultSearchSettings.
using SearchArguments = std::tuple<std::string, std::string, std::optional<std::string>, std::int64_t, std::int64_t,
                                   std::vector<std::string>, bool>;

scenario::FaultSearch fault_search(const SearchArguments& arguments) {
  const auto& [text, path, mode, overlap, settle_ns, types, keep_faults] = arguments;
  scenario::ReadOptions options;
  if (mode) options.only = scenario::choose(scenario::read_text(text, path), mode);
  const scenario::FaultSearchSettings settings{
      .overlap = overlap, .settle = kraft::Duration(settle_ns), .types = types, .keep_faults = keep_faults};
  return {text, path, options, settings};
}

py::tuple swarm(const SeedRanges& stretches, int jobs, const std::optional<double>& seconds,
                bool stop_at_first, const std::string& coordination, const py::object& told,
                const std::string& engine_name, const std::string& release,
                const std::optional<SearchArguments>& given, const PropertyArguments& predicate) {
  const auto seeds = scenario::SeedList::of(ranges_of(stretches));
  const auto search = given ? std::optional(fault_search(*given)) : std::nullopt;
  using Clock = std::chrono::steady_clock;
  const auto began = Clock::now();
  const scenario::Coordination wanted = named(coordination);
  const scenario::SwarmEngine engine = swarm_engine(coordination, engine_name, release);
  const auto passed = [began] { return std::chrono::duration<double>(Clock::now() - began).count(); };
  Progress progress(told, seeds.count());
  PythonProperty property(predicate, search ? search->path() : "<swarm>");
  std::exception_ptr stopped;
  const scenario::SwarmResult result = away_from_python(
      [&](const std::atomic<bool>& going) {
        const auto keep_going = [&] { return going && !property.raised() && (!seconds || passed() < *seconds); };
        const scenario::SwarmOptions options{.coordination = wanted,
                                             .stop_at_first = stop_at_first,
                                             .keep_going = keep_going,
                                             .engine = engine,
                                             .release = release,
                                             .search = search ? &*search : nullptr,
                                             .property = property.get()};
        return scenario::swarm(seeds, jobs, options,
                               [&](std::uint64_t ended, const scenario::SwarmFailure*) { progress.done = ended; });
      },
      [&] { progress.tell(); }, stopped);
  property.rethrow();
  if (!stopped) progress.tell();
  report::SwarmFacts facts;
  facts.seeds = seeds;
  if (seconds && seeds.gaps.empty()) facts.seeds.last = std::max(seeds.first, result.last);
  facts.wall_ns = static_cast<std::int64_t>(passed() * 1e9);
  if (search) {
    facts.file_arguments = " " + scenario::shell_word(search->path()) + search->options_text();
    facts.notes = search->notes();
    facts.engine_release = result.release;
  }
  std::map<std::string, std::uint64_t> runs_by_bug;
  for (const auto& [name, bug] : result.known_bugs) runs_by_bug[name] = bug.runs;
  std::map<std::uint64_t, std::string> bug_by_seed;
  for (const scenario::SwarmFailure& failure : result.failures) {
    if (!failure.known_bug.empty()) bug_by_seed[failure.seed] = failure.known_bug;
  }
  return py::make_tuple(report::swarm_json(report::this_build(), facts, result), runs_by_bug, bug_by_seed,
                        exception_of(stopped, result.engine_error));
}

}  // namespace

void bind_swarm(py::module_& module) {
  module.attr("PROPERTY_FAILURE") = std::string(scenario::kPropertyFailure);
  module.def("swarm", &swarm, py::arg("seeds"), py::arg("jobs"), py::arg("seconds"),
             py::arg("stop_at_first"), py::arg("coordination"), py::arg("progress"), py::arg("engine"),
             py::arg("release"), py::arg("search") = py::none(), py::arg("property") = py::none(),
             "The result object as JSON, the runs by known bug, the known bug by failing seed, and what stopped it "
             "early.");
  module.def(
      "draw_faults",
      [](std::uint64_t seed, const SearchArguments& search) {
        return scenario::text_of(fault_search(search).generate(seed));
      },
      "The text of a given scenario with the faults that a seed generates.");
  module.def(
      "swarm_release",
      [](const std::string& coordination, const std::string& engine, const std::string& release) {
        const bool native = swarm_engine(coordination, engine, release) == scenario::SwarmEngine::kNative;
        return native ? "" : external::full_release(release);
      },
      "Checks the arguments of a swarm, and returns the release that it needs; empty for the native engine.");
  module.def(
      "draw",
      [](std::uint64_t seed, const std::string& coordination, const std::string& engine, const std::string& release) {
        return scenario::text_of(
            scenario::draw_scenario(seed, named(coordination), swarm_engine(coordination, engine, release), release));
      },
      py::arg("seed"), py::arg("coordination"), py::arg("engine") = "native", py::arg("release") = "",
      "The text of the scenario that a seed draws.");
}

}  // namespace kraftsim::python
