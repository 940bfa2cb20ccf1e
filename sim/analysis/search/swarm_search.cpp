// A new swarm is made from its own header, so it reports exactly as a merge of its file does.
// The plan's "generator" is equal for swarms whose seeds give the same scenarios.
#include "sim/analysis/search/swarm_search.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <set>

#include "core/base/check.hpp"
#include "core/base/digest.hpp"
#include "sim/model/kafka_engine/machine/installation.hpp"
#include "sim/run/sweep_expect.hpp"

namespace kraftsim::search {
namespace {

std::string generator_of(const scenario::FaultSearch& faults) {
  std::string text = kraft::hex(faults.scenario().value_hash);
  for (const scenario::Coordination mode : faults.scenario().coordination) text += " " + line(mode);
  return text + scenario::options_text(faults.settings());
}

Header swarm_header(const scenario::SeedList& seeds, const scenario::SwarmOptions& options,
                    const Invocation& invocation, const std::string& property) {
  const scenario::SwarmResult empty = empty_swarm_result(options);
  const scenario::FaultSearch* const faults = options.search;
  const std::string release = empty.release.empty() ? "" : external::kafka_home_release().value_or(empty.release);
  Document plan{{"seeds", saved_seeds(seeds)},
                {"stop_at_first", options.stop_at_first},
                {"coordination", line(empty.coordination)},
                {"engine", line(empty.engine)},
                {"release", empty.release},
                {"engine_release", release},
                {"allow_known_bugs", empty.allow_known_bugs},
                {"of_file", empty.of_file},
                {"generator", (faults == nullptr ? "" : generator_of(*faults)) + invocation.build_changes}};
  plan["engine_program"] = release.empty() ? "" : external::custom_program().value_or("");
  plan["upgrade_from"] = options.upgrade_from;
  plan["property"] = property;
  using Texts = std::vector<std::string>;
  const bool has_file = faults != nullptr;
  return Header::of_this_build(
      Kind::kSwarm, invocation.command,
      {{"plan", plan},
       {"kafka_home_argument", invocation.kafka_home_argument},
       {"file_arguments", has_file ? invocation.scenario_arguments + faults->options_text() : ""},
       {"notes", has_file ? faults->notes() : Texts()},
       {"path", has_file ? Document(faults->path()) : Document()},
       {"untested_limits", has_file ? faults->untested_limits() : Texts()},
       {"limits_left_to_sweep", has_file && property.empty() ? limits_left_to_sweep(faults->scenario()) : Texts()}});
}

scenario::SwarmParts empty_parts(const Header& header) {
  std::optional<scenario::SwarmParts> parts;
  header.with_json([&](const Document& json) {
    const Document& plan = json.at("plan");
    scenario::SwarmResult empty;
    empty.coordination = scenario::mode_named(plan.at("coordination").get<std::string>());
    empty.engine = scenario::swarm_engine_named(plan.at("engine").get<std::string>());
    plan.at("release").get_to(empty.release);
    plan.at("allow_known_bugs").get_to(empty.allow_known_bugs);
    plan.at("of_file").get_to(empty.of_file);
    json.at("untested_limits").get_to(empty.untested_limits);
    json.at("limits_left_to_sweep").get_to(empty.limits_left_to_sweep);
    parts.emplace(parse_saved_seeds(plan.at("seeds")), empty, plan.at("stop_at_first").get<bool>());
  });
  return parts.value();
}

}  // namespace

scenario::OptionTable options_of(scenario::SwarmOptions& options) {
  return {scenario::stop_at_first_option(options.stop_at_first),
          scenario::allow_known_bugs_option(options.allow_known_bugs)};
}

scenario::SeedList SwarmSearch::seeds_of(const SwarmSeeds& seeds, bool has_scenario) {
  constexpr std::uint64_t kGenerated = 10'000;
  constexpr std::uint64_t kOfScenario = 200;  // these runs are far longer
  constexpr std::uint64_t kOpenEnded = 100'000'000;
  scenario::SeedList list = seeds.given.value_or(scenario::SeedList{1, has_scenario ? kOfScenario : kGenerated});
  if (!seeds.is_open_ended) return list;
  return {list.first, list.first + std::min(kOpenEnded - 1, std::numeric_limits<std::uint64_t>::max() - list.first)};
}

SwarmSearch::SwarmSearch(const SwarmSeeds& seeds, const scenario::SwarmOptions& options, const Invocation& invocation,
                         const std::string& property)
    : SwarmSearch(swarm_header(seeds_of(seeds, options.search != nullptr), options, invocation, property)) {
  options_ = options;
  if (options.search != nullptr) header_.files = options.search->scenario().files;
  is_open_ended_ = seeds.is_open_ended;
}

SwarmSearch::SwarmSearch(const Header& saved) : PartSearch(empty_parts(saved)), header_(saved) {}

std::optional<external::EngineError> SwarmSearch::run(const Pieces& pieces, const Execution& execution) {
  ENSURE(options_.has_value(), "a saved swarm cannot run");
  scenario::SwarmOptions options = options_.value();
  options.keep_going = execution.keep_going;
  options.property = execution.property;
  std::set<std::string> violated;
  const auto on_run = [&](const scenario::SwarmPart& run) {
    keep_unsaved(run, execution);
    Step step{.count = 1, .failed = run.result.fatal(), .is_saved_at_once = run.result.violated > 0};
    if (step.failed > 0 && violated.insert(run.result.failures.front().invariant).second) {
      step.findings = {fmt::format("{}: seed {}", run.result.failures.front().invariant, run.result.last)};
    }
    execution.on_step(step);
  };
  return run_missing(mutable_parts(), span_of(pieces), execution.jobs, options, on_run).engine_error;
}

}  // namespace kraftsim::search
