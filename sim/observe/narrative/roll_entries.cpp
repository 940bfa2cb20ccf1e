// A rolling restart has entries for its start, its waits at the gate and its outcome; a condition has one per wait.
#include "sim/observe/narrative/detail/entries.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace kraftsim::measure {
namespace {

constexpr Duration kNotableGateWait = std::chrono::seconds(1);

Entry plain_entry(Time at, Kind kind, std::vector<NodeId> nodes, std::string text) {
  return {.at = at, .kind = kind, .nodes = std::move(nodes), .text = std::move(text)};
}

void add_sorted_by_time(Narrative& narrative, std::vector<Entry> entries) {
  std::ranges::stable_sort(entries, {}, &Entry::at);
  for (Entry& entry : entries) narrative.add(std::move(entry));
}

Time end_of_fault_injection(const Narrative& narrative) {
  return narrative.seen().healed ? narrative.seen().healed->first : narrative.facts().end;
}

std::string condition_text(const ConditionResult& wait) {
  using WaitOutcome = ConditionResult::Outcome;
  const std::string waited = about(wait.to - wait.from);
  const std::string reading = wait.reading.empty() ? "" : "; " + wait.reading;
  switch (wait.outcome) {
    case WaitOutcome::kMet:
      return fmt::format("the condition of '{}' ({}) is met {}{}", wait.fault, wait.condition,
                         wait.to == wait.from ? "at once" : "after " + waited, reading);
    case WaitOutcome::kTimedOut:
      return fmt::format("the condition of '{}' ({}) is not met within {}, and the fault is injected anyway{}",
                         wait.fault, wait.condition, waited, reading);
    case WaitOutcome::kSkipped:
      return fmt::format("'{}' is skipped: its condition ({}) is not met within {}{}", wait.fault, wait.condition,
                         waited, reading);
    case WaitOutcome::kWaiting:
      return fmt::format("'{}' is never injected: its condition ({}) is still not met after {}{}", wait.fault,
                         wait.condition, waited, reading);
  }
  return {};
}

}  // namespace

void add_conditions(Narrative& narrative) {
  using WaitOutcome = ConditionResult::Outcome;
  std::vector<Entry> entries;
  for (const ConditionResult& wait : narrative.facts().watched.conditions) {
    const bool released = wait.outcome == WaitOutcome::kMet || wait.outcome == WaitOutcome::kTimedOut;
    entries.push_back(plain_entry(wait.to, released ? Kind::kCondition : Kind::kNeverStruck, {}, condition_text(wait)));
    if (!released || wait.injected) continue;
    entries.push_back(plain_entry(end_of_fault_injection(narrative), Kind::kNeverStruck, {},
                                  fmt::format("'{}' is never injected: the run ends before it is due", wait.fault)));
  }
  add_sorted_by_time(narrative, std::move(entries));
}

void add_roll_progress(Narrative& narrative) {
  std::vector<Entry> entries;
  for (const RollResult& roll : narrative.facts().watched.rolls) {
    entries.push_back(plain_entry(roll.from, Kind::kRoll, {}, "the " + roll.fault + " begins"));
    for (const cluster::GateWait& wait : roll.waits) {
      if (wait.before_restart && wait.to - wait.from < kNotableGateWait) continue;
      std::string text = wait.before_restart ? "the rolling restart proceeds to " + narrative.name(wait.node)
                                             : narrative.name(wait.node) + " passes the rolling restart's gate";
      if (wait.to - wait.from >= kNotableGateWait) {
        text += fmt::format(" after a wait of {}, mainly for {}", about(wait.to - wait.from),
                            cluster::awaited(wait.obstacle, narrative.seen().naming()));
      }
      entries.push_back(plain_entry(wait.to, Kind::kRoll, {wait.node}, std::move(text)));
    }
  }
  add_sorted_by_time(narrative, std::move(entries));
}

void add_roll_outcomes(Narrative& narrative) {
  for (const RollResult& roll : narrative.facts().watched.rolls) {
    const bool completed = roll.outcome == RollResult::Outcome::kCompleted;
    Entry entry = plain_entry(roll.to.value_or(end_of_fault_injection(narrative)),
                              completed ? Kind::kRollCompleted : Kind::kRollIncomplete, {},
                              "the " + roll.fault + " " + outcome_text(roll, narrative.seen().naming()));
    entry.count = std::ssize(roll.restarted);
    entry.total = roll.processes;
    entry.open = !roll.to;
    if (roll.node) entry.nodes = {*roll.node};
    Causes causes;
    if (!completed) causes = narrative.causes().behind_nodes(roll.obstacle.nodes, entry.at - roll.waited, entry.at);
    narrative.add(std::move(entry), std::move(causes));
  }
}

}  // namespace kraftsim::measure
