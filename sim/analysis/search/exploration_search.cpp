// Headers are of the same exploration if their plans are equal, including the number of placements of each run.
#include "sim/analysis/search/exploration_search.hpp"

#include <fmt/format.h>

#include <set>
#include <utility>

#include "core/base/check.hpp"

namespace kraftsim::search {
namespace {

explore::Plan saved_exploration_plan(const Header& header) {
  explore::Plan plan;
  header.with_json([&](const Document& json) { plan = explore::parse_plan(json.at("plan")); });
  return plan;
}

}  // namespace

std::optional<Header> plan_exploration(const explore::Exploration& exploration, const scenario::SeedList& seeds,
                                       const Invocation& invocation, const Execution& execution,
                                       const scenario::Deadline& deadline) {
  const explore::SearchOptions options{.jobs = execution.jobs,
                                       .keep_going = [&] { return execution.keep_going() && !deadline.has_passed(); },
                                       .property = execution.property};
  std::optional<explore::Plan> plan = exploration.plan(seeds, options);
  const bool is_planned = plan.has_value();
  if (!is_planned && !deadline.has_passed()) return std::nullopt;
  if (!is_planned) plan = exploration.empty_plan(seeds, options);
  plan->identity += invocation.build_changes;
  return Header::of_this_build(Kind::kExploration, invocation.command,
                               {{"plan", saved_plan(*plan)},
                                {"is_planned", is_planned},
                                {"path", exploration.path()},
                                {"kafka_home_argument", invocation.kafka_home_argument}});
}

ExplorationSearch::ExplorationSearch(const Header& header, const explore::Exploration* exploration)
    : ExplorationSearch(header, saved_exploration_plan(header), exploration) {}

ExplorationSearch::ExplorationSearch(Header header, explore::Plan plan, const explore::Exploration* exploration)
    : PartSearch(explore::Parts(plan)), header_(std::move(header)), plan_(std::move(plan)), exploration_(exploration) {
  if (exploration != nullptr) header_.files = exploration->scenario().files;
}

std::string ExplorationSearch::unit() const { return plan_.depth > 1 ? "placements and recoveries" : "placements"; }

std::optional<kraft::Duration> ExplorationSearch::default_budget() const {
  if (plan_.depth > 1) return std::chrono::minutes(1);
  return std::nullopt;
}

std::optional<external::EngineError> ExplorationSearch::run(const Pieces& pieces, const Execution& execution) {
  ENSURE(exploration_ != nullptr, "a saved exploration cannot run");
  std::set<std::string> causes;
  const auto on_part = [&](const explore::Part& part) {
    keep_unsaved(part, execution);
    Step step{.count = part.positions.count(), .failed = part.result.failed()};
    for (const auto& [cause, group] : part.result.failures) {
      if (!causes.insert(cause).second) continue;
      step.findings.push_back(explore::cause_text(plan_, group) + ": " +
                              explore::run_text(group.first.seed, group.first_faults));
    }
    execution.on_step(step);
  };
  const explore::SearchOutcome outcome = exploration_->run_missing(
      plan_, mutable_parts(), span_of(pieces),
      {.jobs = execution.jobs, .keep_going = execution.keep_going, .property = execution.property, .on_part = on_part});
  unfinished_.append(outcome.unfinished);
  return outcome.engine_error;
}

}  // namespace kraftsim::search
