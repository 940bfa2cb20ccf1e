// A placement takes the lowest rank that any kind of change gives it.
#include "sim/analysis/explore/detail/rarity.hpp"

#include <algorithm>
#include <tuple>

#include "core/base/check.hpp"

namespace kraftsim::explore {

void Rarity::observe(Duration now, std::vector<cluster::NodeState> states) {
  for (std::size_t i = 0; i < states_.size(); ++i) {
    const cluster::NodeState& before = states_[i];
    const cluster::NodeState& after = states.at(i);
    ENSURE(before.node == after.node);
    const auto note = [&](Change change, bool has_occurred) {
      if (has_occurred) changes_[change].push_back({.at = now, .node = after.node});
    };
    note(Change::kProcess, before.process != after.process);
    note(Change::kRole, before.role != after.role || before.fenced != after.fenced);
    note(Change::kLeader, before.leader != after.leader || before.epoch != after.epoch);
    note(Change::kVoters, before.led_voters != after.led_voters);
    note(Change::kLogEnd, before.log_end != after.log_end);
    note(Change::kCommitted, before.committed != after.committed);
  }
  states_ = std::move(states);
}

void Rarity::rank(std::vector<Placement>& placements, std::span<const Candidate> candidates) const {
  for (Placement& placement : placements) placement.rank = UINT64_MAX;
  for (const auto& [change, occurrences] : changes_) {
    std::map<std::tuple<Duration, std::uint32_t, NodeId, NodeId>, std::uint64_t> since;  // by change and fault
    for (Placement& placement : placements) {
      const auto next = std::ranges::lower_bound(occurrences, placement.at, {}, &Occurrence::at);
      if (next == occurrences.begin()) continue;
      const Duration latest = std::prev(next)->at;
      const auto is_hit = [&](const Occurrence& each) {
        return each.node == placement.from || each.node == placement.to ||
               std::ranges::count(candidates[placement.candidate].nodes, each.node) > 0;
      };
      const bool hits = std::ranges::any_of(std::ranges::equal_range(occurrences, latest, {}, &Occurrence::at), is_hit);
      const std::uint64_t number = ++since[{latest, placement.candidate, placement.from, placement.to}];
      placement.rank =
          std::min<std::uint64_t>(placement.rank, number * occurrences.size() * (hits ? 1 : states_.size()));
    }
  }
}

}  // namespace kraftsim::explore
