// A rolling restart that did not complete, and a fault that was not injected, make every result a lower bound.
#include "sim/observe/measure/watched_faults.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/observe/measure/measures.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::measure {
namespace {

bool is_incomplete_roll(const RollResult& roll) { return roll.outcome != RollResult::Outcome::kCompleted; }

}  // namespace

void add_to_measures(const WatchedFaults& watched, Time began, Measures& measures) {
  const Duration zero = began.time_since_epoch();
  for (RollResult roll : watched.rolls) {
    roll.from -= zero;
    if (roll.to) *roll.to -= zero;
    for (cluster::RollStep& step : roll.steps) {
      step.stopped -= zero;
      if (step.started) *step.started -= zero;
      if (step.serving) *step.serving -= zero;
    }
    for (cluster::GateWait& wait : roll.waits) {
      wait.from -= zero;
      wait.to -= zero;
    }
    if (is_incomplete_roll(roll)) measures.unfinished.pending_fault = true;
    measures.rolls.push_back(std::move(roll));
  }
  const auto missed = std::ranges::find(watched.conditions, false, &ConditionResult::injected);
  if (missed == watched.conditions.end()) return;
  measures.unfinished.pending_fault = true;
  const bool skipped = missed->outcome == ConditionResult::Outcome::kSkipped;
  measures.not_modelled.push_back(
      {.mechanism = GapId::kPendingFault,
       .text = fmt::format("the effect of '{}'. {}", missed->fault,
                           skipped ? "This fault was skipped because its condition was not met in time."
                                   : "The run ended before this fault was injected.")});
}

std::string line(RollResult::Outcome outcome) {
  switch (outcome) {
    case RollResult::Outcome::kCompleted: return "completed";
    case RollResult::Outcome::kGaveUp: return "gave_up";
    case RollResult::Outcome::kUnfinished: return "unfinished";
  }
  return {};
}

std::string outcome_text(const RollResult& roll, cluster::Naming naming) {
  if (!is_incomplete_roll(roll)) {
    return fmt::format("completed in {} ({})", about(*roll.to - roll.from),
                       support::plural(roll.processes, "node", "nodes"));
  }
  const std::string place =
      roll.node ? (roll.before_restart ? "before restarting " : "at ") + cluster::name(*roll.node, naming)
                : "after the last restart";
  return fmt::format("{} {} ({} of {} done), after waiting {} for {}",
                     roll.outcome == RollResult::Outcome::kGaveUp ? "gave up" : "is unfinished", place,
                     roll.restarted.size(), roll.processes, about(roll.waited),
                     cluster::awaited(roll.obstacle, naming));
}

std::optional<std::int64_t> roll_duration(const Measures& measures, std::size_t /*run*/) {
  std::optional<std::int64_t> longest;
  for (const RollResult& roll : measures.rolls) {
    const Time end = is_incomplete_roll(roll) ? measures.end : *roll.to;
    longest = std::max<std::int64_t>(longest.value_or(0), (end - roll.from).count());
  }
  return longest;
}

std::optional<std::int64_t> roll_duration_so_far(const Measures& measures, std::size_t /*run*/) {
  if (std::ranges::none_of(measures.rolls, is_incomplete_roll)) return std::nullopt;
  return 0;
}

std::optional<std::int64_t> rolls_incomplete(const Measures& measures, std::size_t /*run*/) {
  if (measures.rolls.empty()) return std::nullopt;
  return std::ranges::count_if(measures.rolls, is_incomplete_roll);
}

}  // namespace kraftsim::measure
