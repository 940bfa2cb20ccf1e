// The partitions on which producers and consumers are simulated record by record, and the number of partitions that
// each of them stands for.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/model/data/partition_classes.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::data {

/// The part of the sample that one set of producers or consumers uses. The weights add up to DataClients::partitions.
struct ClientPartitions {
  std::vector<PartitionIndex> used{};   // in ascending order
  std::vector<std::int64_t> weights{};  // by index; 0 for those that it does not use
  std::vector<std::int32_t> pools{};    // by index; a record without a key can go to any partition of its pool

  [[nodiscard]] std::size_t indexes() const { return weights.size(); }
  [[nodiscard]] std::int64_t weight(PartitionIndex index) const {
    return weights[static_cast<std::size_t>(index.value())];
  }
};

struct ClientSample {
  std::vector<Place> places{};              // in ascending order; a PartitionIndex is a position here
  std::vector<ClientPartitions> clients{};  // by index in Workload::data_clients
};

/// The partition of the offsets topic of the group with this index. The seed selects it, as the hash of its id would.
[[nodiscard]] Place offsets_place(const cluster::ClusterSpec& spec, std::int32_t client, std::uint64_t seed);

/// The partitions of the initial topics that the scenario does not delete, in ascending order.
[[nodiscard]] std::vector<Place> lasting_places(const cluster::ClusterSpec& spec);

/// `classes` must have the initial topics. `others` get an index even if no client uses them.
[[nodiscard]] ClientSample draw_sample(const cluster::ClusterSpec& spec, const PartitionClasses& classes,
                                       const std::vector<Place>& others);

}  // namespace kraftsim::data
