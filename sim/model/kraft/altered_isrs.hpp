// What a leader learns from the response to its AlterPartition request (Partition.handleAlterPartitionUpdate).
// It applies the new ISR at once, before the metadata log delivers the same change.
#pragma once

#include "core/node/message.hpp"
#include "sim/model/data/data_plane.hpp"
#include "sim/model/kraft/partition_feed.hpp"

namespace kraftsim::kraft_host {

/// The new ISRs of the simulated partitions that `leader` still leads in the same leader epoch.
[[nodiscard]] data::News altered_isrs(const data::DataPlane& data, const PartitionFeed& feed, kraft::NodeId leader,
                                      const kraft::node::AlterPartitionResponse& response);

}  // namespace kraftsim::kraft_host
