// Translates the partitions of a KRaft metadata image into cluster::PartitionStatus.
// The effective min.insync.replicas is that of the leader, which is the broker that enforces it.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "core/metadata/image.hpp"
#include "sim/model/data/config.hpp"
#include "sim/model/spec/partition_status.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::kraft_host {

/// The settings of the brokers that have been looked up in the specification.
using ReplicaConfigs = std::map<kraft::NodeId, data::ReplicaConfig>;

/// Reads the partitions of one topic after another. It refers to its arguments.
class StatusReader {
 public:
  StatusReader(const kraft::metadata::Image& image, const cluster::ClusterSpec& spec, ReplicaConfigs& configs)
      : image_(image), spec_(spec), configs_(configs) {}

  void begin_topic(const kraft::TopicId& id, const std::string& name);
  /// Of that topic; `partition` is null if it was deleted. The result is valid until the next call.
  [[nodiscard]] const cluster::PartitionStatus& read(kraft::PartitionId index,
                                                     const kraft::metadata::Partition* partition);

 private:
  const kraft::metadata::Image& image_;
  const cluster::ClusterSpec& spec_;
  ReplicaConfigs& configs_;
  std::int32_t topic_min_isr_ = 0;
  cluster::PartitionStatus status_;
};

/// Every partition, in order of topic id and index.
void visit_partition_statuses(const kraft::metadata::Image& image, const cluster::ClusterSpec& spec,
                              const cluster::PartitionVisitor& visitor);

}  // namespace kraftsim::kraft_host
