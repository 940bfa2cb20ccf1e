// The partitions that producers and consumers use.
//
// They are the first partitions of the initial topics. Unless an entry states their number, they also include one
// partition per broker of each class: of each combination of replication factor and min.insync.replicas.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

/// A partition of the initial topics, which are numbered in the scenario's order.
struct PartitionPlace {
  std::int32_t topic = 0;
  std::int32_t partition = 0;
  friend auto operator<=>(const PartitionPlace&, const PartitionPlace&) = default;
};

/// In ascending order. Each clients entry uses the first DataClients::partitions of them.
[[nodiscard]] std::vector<PartitionPlace> sampled_partitions(const ClusterSpec& spec);

/// Raises DataClients::partitions of the entries that do not state it, so that they use every class.
void sample_every_class(ClusterSpec& spec);

}  // namespace kraftsim::cluster
