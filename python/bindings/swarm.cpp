// The swarm in Python: many seeds, a scenario drawn for each.
#include <pybind11/stl.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <tuple>

#include "python/bindings/away.hpp"
#include "python/bindings/bindings.hpp"
#include "python/bindings/engine.hpp"
#include "python/bindings/property.hpp"
#include "sim/external/machine/installation.hpp"
#include "sim/external/releases.hpp"
#include "sim/report/build.hpp"
#include "sim/report/swarm.hpp"
#include "sim/support/shell_word.hpp"
#include "sim/swarm/draw.hpp"
#include "sim/swarm/fault_search.hpp"
#include "sim/swarm/saved_part.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;

using scenario::mode_named;

/// Raises ValueError unless a swarm can run with these arguments.
scenario::SwarmEngine swarm_engine(const std::string& coordination, const std::string& name,
                                   const std::string& release, const std::vector<std::string>& upgrade_from) {
  const scenario::SwarmEngine engine = scenario::swarm_engine_named(name);
  if (const auto error = swarm_usage_error(mode_named(coordination), engine, release, upgrade_from)) {
    throw py::value_error(*error);
  }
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

/// The seeds, the metadata mode, the engine, its release, the given scenario, stop_at_first, allow_known_bugs, and the
/// releases to upgrade from.
using SwarmArguments =
    std::tuple<SeedRanges, std::string, std::string, std::string, std::optional<SearchArguments>, bool, bool,
               std::vector<std::string>>;

/// One swarm and the parts that it has so far. Python stores and sends parts as text (saved_part.hpp).
class PartialSwarm {
 public:
  explicit PartialSwarm(const SwarmArguments& arguments)
      : options_(options_of(arguments)),
        parts_(scenario::SeedList::of(ranges_of(std::get<SeedRanges>(arguments))), empty_swarm_result(options_),
               options_.stop_at_first) {}
  PartialSwarm(const PartialSwarm&) = delete;
  PartialSwarm& operator=(const PartialSwarm&) = delete;

  void add(const std::vector<std::string>& parts) {
    for (const std::string& text : parts) parts_.add(scenario::parse_part(text));
  }
  [[nodiscard]] std::vector<std::string> parts() const {
    std::vector<std::string> texts;
    for (const auto& [first, part] : parts_.by_position()) texts.push_back(part_text(part));
    return texts;
  }
  [[nodiscard]] std::uint64_t end() const { return parts_.end(); }
  [[nodiscard]] SeedRanges missing(std::uint64_t first, std::uint64_t end) const {
    SeedRanges gaps;
    for (const scenario::Positions& gap : parts_.missing({first, end})) gaps.emplace_back(gap.first, gap.end);
    return gaps;
  }

  /// Returns what stopped it early, or None.
  py::object run(std::uint64_t first, std::uint64_t end, int jobs, const std::optional<double>& seconds,
                 const py::object& told, const PropertyArguments& predicate) {
    using Clock = std::chrono::steady_clock;
    const auto began = Clock::now();
    const auto has_time = [&] { return !seconds || Clock::now() - began < std::chrono::duration<double>(*seconds); };
    Progress progress(told, end - first);
    PythonProperty property(predicate, search_ ? search_->path() : "<swarm>");
    std::exception_ptr stopped;
    const scenario::SwarmResult result = away_from_python(
        [&](const std::atomic<bool>& going) {
          scenario::SwarmOptions options = options_;
          options.keep_going = [&] { return going && !property.raised() && has_time(); };
          options.property = property.get();
          return run_missing(parts_, {first, end}, jobs, options, [&](const scenario::SwarmPart&) { ++progress.done; });
        },
        [&] { progress.tell(); }, stopped);
    property.rethrow();
    if (!stopped) progress.tell();
    return exception_of(stopped, result.engine_error);
  }

  /// `settings` and `home` are the options of a reproduction command. `jars` is the release in that directory.
  [[nodiscard]] py::tuple report(std::int64_t wall_ns, bool interrupted, bool is_timed, const std::string& settings,
                                 const std::string& home, const std::optional<std::string>& jars) const {
    scenario::SwarmResult result = parts_.sum();
    report::SwarmFacts facts;
    if (interrupted) facts.rule.ending = scenario::Ending::kInterrupted;
    facts.seeds = parts_.seeds();
    if (is_timed && facts.seeds.gaps.empty()) facts.seeds.last = std::max(facts.seeds.first, result.last);
    facts.wall_ns = wall_ns;
    facts.engine_release = jars.value_or(result.release);
    facts.kafka_home_argument = home;
    facts.upgrade_from = options_.upgrade_from;
    if (!result.release.empty()) facts.engine_program = external::custom_program().value_or("");
    if (search_) {
      facts.file_arguments = " " + scenario::shell_word(search_->path()) + settings + search_->options_text();
      facts.notes = search_->notes();
    }
    std::map<std::string, std::uint64_t> runs_by_bug;
    for (const auto& [name, bug] : result.known_bugs) runs_by_bug[name] = bug.runs;
    std::vector<std::uint64_t> fatal_seeds;
    for (const auto* failure : report::unexplained_first(result)) fatal_seeds.push_back(failure->seed);
    return py::make_tuple(report::swarm_json(report::this_build(), facts, result), line(result.conclusion(facts.rule).verdict), runs_by_bug,
                          fatal_seeds);
  }

 private:
  /// Sets `search_`, to which the options refer.
  scenario::SwarmOptions options_of(const SwarmArguments& arguments) {
    const auto& [seeds, mode, engine, release, search, stop_at_first, allow_known_bugs, upgrade_from] = arguments;
    scenario::SwarmOptions options;
    options.stop_at_first = stop_at_first;
    options.allow_known_bugs = allow_known_bugs;
    if (search) {
      options.search = &search_.emplace(fault_search(*search));
    } else {
      options.coordination = mode_named(mode);
      options.engine = swarm_engine(mode, engine, release, upgrade_from);
      options.upgrade_from = upgrade_from;
      options.release = release;
    }
    return options;
  }

  std::optional<scenario::FaultSearch> search_;
  scenario::SwarmOptions options_;
  scenario::SwarmParts parts_;
};

}  // namespace

void bind_swarm(py::module_& module) {
  module.attr("PROPERTY_FAILURE") = std::string(scenario::kPropertyFailure);
  py::class_<PartialSwarm>(module, "PartialSwarm", "A swarm and the parts that it has so far.")
      .def(py::init<const SwarmArguments&>())
      .def("add", &PartialSwarm::add, "Adds parts. Raises ValueError for one that partly overlaps another.")
      .def_property_readonly("parts", &PartialSwarm::parts)
      .def_property_readonly("end", &PartialSwarm::end)
      .def("missing", &PartialSwarm::missing, "The ranges of positions without runs, from the first up to the end.")
      .def("run", &PartialSwarm::run, "Runs the missing seeds among these positions. Returns what stopped it early.")
      .def("report", &PartialSwarm::report,
           "The result as JSON, its verdict, the runs by known bug, and the seeds that fail the swarm.");
  module.def(
      "draw_faults",
      [](std::uint64_t seed, const SearchArguments& search) {
        return scenario::text_of(fault_search(search).generate(seed));
      },
      "The text of a given scenario with the faults that a seed generates.");
  module.def(
      "swarm_release",
      [](const std::string& coordination, const std::string& engine, const std::string& release,
         const std::vector<std::string>& upgrade_from) {
        const bool native = swarm_engine(coordination, engine, release, upgrade_from) == scenario::SwarmEngine::kNative;
        return native ? "" : external::full_name(release);
      },
      "Checks the arguments of a swarm, and returns the release that it needs; empty for the native engine.");
  module.def(
      "draw",
      [](std::uint64_t seed, const std::string& coordination, const std::string& engine, const std::string& release,
         const std::vector<std::string>& upgrade_from) {
        const scenario::SwarmEngine checked = swarm_engine(coordination, engine, release, upgrade_from);
        return scenario::text_of(draw_scenario(seed, mode_named(coordination), checked, release, upgrade_from));
      },
      py::arg("seed"), py::arg("coordination"), py::arg("engine") = "native", py::arg("release") = "",
      py::arg("upgrade_from") = std::vector<std::string>(),
      "The text of the scenario that a seed draws.");
}

}  // namespace kraftsim::python
