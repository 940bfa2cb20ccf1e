// The swarm in Python: many seeds, a scenario drawn for each.
#include <pybind11/stl.h>

#include <map>
#include <tuple>

#include "python/bindings/result.hpp"
#include "python/bindings/search.hpp"
#include "sim/model/kafka_engine/releases.hpp"
#include "sim/support/build.hpp"
#include "sim/report/search/reports.hpp"
#include "sim/analysis/search/swarm_search.hpp"
#include "sim/analysis/swarm/draw.hpp"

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

/// The metadata mode, the engine, its release, and the releases to upgrade from.
using Generator = std::tuple<std::string, std::string, std::string, std::vector<std::string>>;

class DrivenSwarm final : public DrivenSearch {
 public:
  /// `arguments` are those of search::Invocation. The Kafka home directory must be selected.
  DrivenSwarm(const std::optional<SeedRanges>& seeds, bool is_open_ended, const Generator& generator,
              const std::optional<GivenScenario>& given, const OptionTexts& texts,
              const GivenInvocation& arguments, const std::string& property) {
    scenario::SwarmOptions options;
    set_options(search::options_of(options), texts);
    if (given) {
      scenario::FaultSearchSettings settings;
      set_options(options_of(settings), texts);
      options.search = &faults_.emplace(std::get<0>(*given), std::get<1>(*given), read_options_of(*given), settings);
    } else {
      const auto& [mode, engine, release, upgrade_from] = generator;
      options.coordination = mode_named(mode);
      options.engine = swarm_engine(mode, engine, release, upgrade_from);
      options.upgrade_from = upgrade_from;
      options.release = release;
    }
    search::SwarmSeeds chosen{.is_open_ended = is_open_ended};
    if (seeds) chosen.given = scenario::SeedList::of(ranges_of(*seeds));
    swarm_.emplace(chosen, options, invocation_of(arguments), property);
  }
  explicit DrivenSwarm(const std::string& header)
      : swarm_(std::in_place, search::Header::parse("this swarm", header)) {}

  search::SwarmSearch& search() override { return swarm_.value(); }
  [[nodiscard]] std::uint64_t end() const override { return swarm_.value().parts().end(); }

  py::tuple report(std::int64_t wall_ns) {
    const scenario::SwarmResult result = search().parts().sum();
    report::SwarmFacts facts = search::facts_of(search(), rule());
    facts.wall_ns = wall_ns;
    std::map<std::uint64_t, std::string> scenarios;
    for (const scenario::SwarmFailure& failure : result.failures) scenarios[failure.seed] = failure.scenario;
    std::vector<std::uint64_t> fatal_seeds;
    for (const auto* failure : report::unexplained_first(result)) fatal_seeds.push_back(failure->seed);
    SeedRanges missing;
    for (const search::Piece& gap :
         search().missing(search().is_open_ended() ? search::Pieces() : search().planned())) {
      for (const auto& [first, last] : seeds_of(gap, search().parts().seeds().ranges()))
        missing.emplace_back(first, last);
    }
    return py::make_tuple(rendered(swarm_result(facts, result), wall_ns), scenarios, fatal_seeds, missing);
  }

 private:
  std::optional<scenario::FaultSearch> faults_;
  std::optional<search::SwarmSearch> swarm_;  // is set by each constructor
};

}  // namespace

void bind_swarm(py::module_& module) {
  module.attr("PROPERTY_FAILURE") = std::string(scenario::kPropertyFailure);
  py::class_<DrivenSwarm, DrivenSearch>(module, "SwarmSearch", "A swarm, from its arguments or from a header.")
      .def(py::init<const std::optional<SeedRanges>&, bool, const Generator&, const std::optional<GivenScenario>&,
                    const OptionTexts&, const GivenInvocation&, const std::string&>())
      .def(py::init<const std::string&>())
      .def("report", &DrivenSwarm::report,
           "The rendered result, the scenarios of its failures, the seeds that fail it, and the missing seeds.");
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
