// The partitions whose replicas are simulated record by record: those that producers and consumers use, and the
// partition of the offsets topic of each consumer group.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "sim/model/spec/sampled_partitions.hpp"

namespace kraftsim::data {

using Place = cluster::PartitionPlace;

/// Every partition of `offsets` is among `all`.
struct PlacesInUse {
  std::vector<Place> all;                 // in ascending order
  std::map<std::int32_t, Place> offsets;  // by the group's index among the clients
};

/// The seed selects each group's partition, as the hash of a group id would.
[[nodiscard]] PlacesInUse places_in_use(const cluster::ClusterSpec& spec, std::uint64_t seed);

}  // namespace kraftsim::data
