// Most entries are reported at their start.
#include "sim/observe/measure/entry.hpp"

namespace kraftsim::measure {

std::string line(Visibility::State state) {
  switch (state) {
    case Visibility::State::kShown: return "shown";
    case Visibility::State::kAnnounced: return "announced";
    case Visibility::State::kHidden: return "hidden";
    case Visibility::State::kFolded: return "folded";
  }
  return {};
}

Time start_of(const Entry& entry) {
  const bool at_its_end = entry.kind == Kind::kStopped || entry.kind == Kind::kReassignment ||
                          entry.kind == Kind::kEnsembleLeader || entry.kind == Kind::kBrokersBack;
  return at_its_end ? entry.at - entry.duration.value_or(Duration{}) : entry.at;
}

Tally tally(const std::vector<Entry>& entries, Kind kind, std::optional<bool> open,
            std::optional<std::int32_t> client) {
  Tally sum;
  std::set<NodeId> nodes;
  for (const Entry& entry : entries) {
    if (entry.kind != kind || !entry.visibility.has_occurred()) continue;
    if ((open && entry.open != open) || (client && entry.client != client)) continue;
    ++sum.entries;
    sum.count += entry.count.value_or(0);
    nodes.insert(entry.nodes.begin(), entry.nodes.end());
    for (const cluster::Reason& reason : entry.reasons)
      sum.settings.insert(reason.key.empty() ? reason.error : reason.key);
    if (sum.longest == nullptr || entry.duration > sum.longest->duration) sum.longest = &entry;
    if (sum.largest == nullptr || entry.count > sum.largest->count) sum.largest = &entry;
  }
  sum.nodes.assign(nodes.begin(), nodes.end());
  if (sum) sum.settings.erase("");
  return sum;
}

}  // namespace kraftsim::measure
