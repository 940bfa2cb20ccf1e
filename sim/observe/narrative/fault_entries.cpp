// Events about the scenario's faults: each occurrence, its end, and the faults that were never injected.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "sim/observe/narrative/detail/entries.hpp"
#include "sim/observe/narrative/fault_words.hpp"

namespace kraftsim::measure {
namespace {

/// The fault is a pause whose processes all exited before it was over, so that none of them resumes.
bool is_ended_by_exit(const Episodes& episodes, const FaultSeen& fault) {
  if (!fault.ended || !fault.sets(world::Mechanism::kPause)) return false;
  return std::ranges::none_of(fault.nodes, [&](NodeId node) {
    return episodes.between(Kind::kProcessDown, {node}, fault.at, *fault.ended - Duration(1)).empty();
  });
}

}  // namespace

void add_faults(Narrative& narrative) {
  const RunInputs& seen = narrative.seen();
  for (std::size_t i = 0; i < seen.faults.size(); ++i) {
    const FaultSeen& fault = seen.faults[i];
    const Causes itself{narrative.causes().of_fault(i)};
    std::optional<Duration> lasted;
    if (fault.ended) lasted = *fault.ended - fault.at;
    const std::string prefix = fault.nodes.empty() ? "" : "fault: ";
    Entry& entry = narrative.add({.at = fault.at,
                                  .kind = Kind::kFault,
                                  .nodes = fault.nodes,
                                  .text = prefix + words(fault, seen.naming(), seen.is_supervised),
                                  .duration = lasted,
                                  .planned = fault.planned},
                                 itself);
    if (fault.is_of_roll()) {
      const auto& roll = *cluster::roll_plan(*fault.action);
      entry.count = roll.step;
      entry.total = roll.steps;
    }
    if (!fault.ended || *lasted < std::chrono::seconds(1) || is_ended_by_exit(narrative.episodes(), fault)) continue;
    if (std::string text = words_of_end(fault, seen.naming()); !text.empty()) {
      if (!fault.started.empty()) text += start_delay_text(seen);
      narrative.add({.at = *fault.ended, .kind = Kind::kFaultOver, .nodes = fault.nodes, .text = std::move(text)},
                    itself);
    }
  }
}

void add_healing(Narrative& narrative) {
  if (!narrative.seen().healed) return;
  const auto& [at, nodes] = *narrative.seen().healed;
  narrative.add(
      {.at = at,
       .kind = Kind::kFaultOver,
       .nodes = nodes,
       .text = fmt::format("fault injection ends: {} {} healed; any other failed or isolated node stays so",
                           cluster::names(nodes, narrative.seen().naming()), nodes.size() == 1 ? "is" : "are")});
}

void add_pending_faults(Narrative& narrative) {
  for (const FaultWaiting& fault : narrative.seen().waiting) {
    if (!fault.is_pending(narrative.facts().end)) continue;
    narrative.add({.at = narrative.facts().end,
                   .kind = Kind::kNeverStruck,
                   .text = fmt::format(
                       "'{}' is never injected: {}", fault.fault,
                       fault.since ? "the run ends before it is due" : "the migration does not reach " + fault.state)});
  }
}

}  // namespace kraftsim::measure
