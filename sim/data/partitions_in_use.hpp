// The partitions whose replicas are simulated record by record: those that producers and consumers use, which are the
// first of the initial topics, and the partition of the offsets topic of each consumer group.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "sim/cluster/spec.hpp"

namespace kraftsim::data {

/// A partition of the initial topics, which are numbered in the scenario's order.
struct Place {
  std::int32_t topic = 0;
  std::int32_t partition = 0;
  friend auto operator<=>(const Place&, const Place&) = default;
};

/// Every partition of `offsets` is among `all`.
struct PlacesInUse {
  std::vector<Place> all;                 // in ascending order
  std::map<std::int32_t, Place> offsets;  // by the group's index among the clients
};

/// The seed selects each group's partition, as the hash of a group id would.
[[nodiscard]] PlacesInUse places_in_use(const cluster::ClusterSpec& spec, std::uint64_t seed);

}  // namespace kraftsim::data
