// Translates the partitions of a KRaft metadata image into cluster::PartitionStatus.
// The effective min.insync.replicas is that of the leader, which is the broker that enforces it.
#pragma once

#include <vector>

#include "core/metadata/image.hpp"
#include "sim/cluster/partition_status.hpp"
#include "sim/cluster/spec.hpp"

namespace kraftsim::kraft_host {

/// Every partition, in order of topic id and index.
[[nodiscard]] std::vector<cluster::PartitionStatus> partition_statuses(const kraft::metadata::Image& image,
                                                                       const cluster::ClusterSpec& spec);
/// The partitions whose status may differ between the two images. Deleted ones come first.
[[nodiscard]] cluster::PartitionsChanged changed_partitions(const kraft::metadata::Image& before,
                                                            const kraft::metadata::Image& after,
                                                            const cluster::ClusterSpec& spec);

}  // namespace kraftsim::kraft_host
