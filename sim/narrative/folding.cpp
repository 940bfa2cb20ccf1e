// The descriptor of each kind (sim/measure/kinds.hpp) says which of its events a crash loop replaces.
#include "sim/narrative/folding.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace kraftsim::measure {
namespace {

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

}  // namespace kraftsim::measure
