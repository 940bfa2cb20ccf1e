// States with the same hash take consecutive keys.
#include "sim/model/data/partition_state.hpp"

#include "sim/model/world/fingerprint.hpp"

namespace kraftsim::data {

void PartitionUpdates::add(Place place, const PartitionState& state) {
  engine::Fingerprint print;
  for (const NodeId replica : state.replicas) print.add(replica.value());
  for (const NodeId replica : state.isr) print.add(replica.value());
  print.add(state.now.leader.value()).add(state.now.epoch.value()).add(state.version).add(state.directories);
  for (std::uint64_t hash = print.value();; ++hash) {
    const auto [known, is_new] = by_hash_.try_emplace(hash, static_cast<std::uint32_t>(states_.size()));
    if (is_new) states_.push_back(state);
    if (is_new || states_[known->second] == state) return entries.push_back({place, known->second});
  }
}

}  // namespace kraftsim::data
