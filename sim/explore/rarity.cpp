// A placement takes the lowest rank that any kind of change gives it.
#include "sim/explore/rarity.hpp"

#include <algorithm>
#include <tuple>

namespace kraftsim::explore {

void Rarity::observe(Duration now, std::vector<cluster::NodeState> states) {
  const auto note = [&](Change change, bool has_occurred) {
    if (has_occurred) changes_[change].push_back(now);
  };
  for (std::size_t i = 0; i < states_.size(); ++i) {
    const cluster::NodeState& before = states_[i];
    const cluster::NodeState& after = states.at(i);
    note(Change::kProcess, before.process != after.process);
    note(Change::kRole, before.role != after.role || before.fenced != after.fenced);
    note(Change::kLeader, before.leader != after.leader || before.epoch != after.epoch);
    note(Change::kVoters, before.led_voters != after.led_voters);
    note(Change::kLogEnd, before.log_end != after.log_end);
    note(Change::kCommitted, before.committed != after.committed);
  }
  states_ = std::move(states);
}

void Rarity::rank(std::vector<Placement>& placements) const {
  for (Placement& placement : placements) placement.rank = UINT64_MAX;
  for (const auto& [change, times] : changes_) {
    std::map<std::tuple<Duration, std::uint32_t, NodeId, NodeId>, std::uint64_t> since;  // by change and fault
    for (Placement& placement : placements) {
      const auto next = std::ranges::lower_bound(times, placement.at);
      if (next == times.begin()) continue;
      const std::uint64_t number = ++since[{*std::prev(next), placement.candidate, placement.from, placement.to}];
      placement.rank = std::min<std::uint64_t>(placement.rank, number * times.size());
    }
  }
}

}  // namespace kraftsim::explore
