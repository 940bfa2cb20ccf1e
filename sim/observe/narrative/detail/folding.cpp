// The descriptor of each kind (sim/observe/measure/kinds.hpp) says which of its events a crash loop replaces.
#include "sim/observe/narrative/detail/folding.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace kraftsim::measure {
namespace {

constexpr std::int64_t kManyFaults = 20;

bool is_in_first_run(const std::vector<CrashLoop>& loops, const Entry& entry) {
  return std::ranges::any_of(loops, [&](const CrashLoop& loop) {
    return entry.at >= loop.runs.front().exit->launched && entry.at < loop.from() &&
           share_a_node(entry.nodes, loop.nodes());
  });
}

/// The last crash loop of the event's nodes that had begun by then.
std::optional<std::size_t> loop_of(const std::vector<Entry>& events, const std::vector<std::size_t>& loop_events,
                                   const Entry& event) {
  std::optional<std::size_t> found;
  for (const std::size_t index : loop_events) {
    if (events[index].at <= event.at && share_a_node(events[index].nodes, event.nodes)) found = index;
  }
  return found;
}

}  // namespace

void fold_crash_loops(std::vector<Entry>& events, const std::vector<CrashLoop>& loops) {
  if (loops.empty()) return;
  std::vector<std::size_t> loop_events;
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (events[i].kind == Kind::kCrashLoop) loop_events.push_back(i);
  }
  std::set<std::pair<Kind, std::vector<NodeId>>> shown;
  for (Entry& event : events) {
    const auto is_looping = [&](NodeId node) { return is_in_loop(loops, node, event.at); };
    const Folding folding = descriptor(event.kind).folding;
    if (folding != Folding::kUnfolded && !event.nodes.empty() && std::ranges::all_of(event.nodes, is_looping) &&
        (folding == Folding::kAlways || !shown.emplace(event.kind, event.nodes).second)) {
      const std::optional<std::size_t> loop = loop_of(events, loop_events, event);
      event.visibility = {loop ? Visibility::State::kFolded : Visibility::State::kHidden, loop};
    } else if (folding == Folding::kLaterStarts && is_in_first_run(loops, event)) {
      shown.emplace(event.kind, event.nodes);
    }
  }
}

void fold_brief_faults(std::vector<Entry>& events) {
  if (std::ranges::count(events, Kind::kFault, &Entry::kind) <= kManyFaults) return;
  std::set<std::size_t> with_effect;  // indexes into Measures::faults
  for (const Entry& event : events) {
    if (event.kind != Kind::kFault) with_effect.insert(event.faults.begin(), event.faults.end());
  }
  const auto has_effect = [&](std::size_t fault) { return with_effect.contains(fault); };
  std::map<std::size_t, std::size_t> first;  // the event, by the scenario's fault
  for (std::size_t i = 0; i < events.size(); ++i) {
    Entry& event = events[i];
    const bool is_brief = event.kind == Kind::kFault && event.duration && *event.duration < kNoticed;
    if (!is_brief || is_roll_step(event) || !event.planned || std::ranges::any_of(event.faults, has_effect)) continue;
    const auto [shown, is_first] = first.try_emplace(*event.planned, i);
    if (!is_first) event.visibility = {Visibility::State::kFolded, shown->second};
  }
}

void fold_slow_periods(std::vector<Entry>& events) {
  for (std::size_t i = 0; i < events.size(); ++i) {
    const Entry& period = events[i];
    if (period.kind != Kind::kClientsSlow) continue;
    const Time end = period.at + period.duration.value_or(Duration{});
    for (Entry& stall : events) {
      const bool is_stall = stall.kind == Kind::kWritingStood || stall.kind == Kind::kReadingStood;
      if (!is_stall || stall.client != period.client) continue;
      const Duration length = stall.duration.value_or(Duration{});
      const bool is_part = stall.at + length > period.at && stall.at < end && 2 * length <= period.duration;
      if (is_part) stall.visibility = {Visibility::State::kFolded, i};
    }
  }
}

}  // namespace kraftsim::measure
