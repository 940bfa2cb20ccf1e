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

struct Host;

/// Builds the cluster::LeadershipsChanged that leads to an image.
class LeadershipWriter {
 public:
  using Partition = kraft::metadata::Partition;
  using Topic = kraft::metadata::Topic;

  LeadershipWriter(const kraft::metadata::Image& image, const cluster::ClusterSpec& spec,
                   const std::vector<Host>& hosts, ReplicaConfigs& configs)
      : image_(image), hosts_(hosts), reader_(image, spec, configs) {}

  /// `before` is null for a created topic or partition, and `after` for a deleted one.
  void begin_topic(const kraft::TopicId& id, const Topic* before, const Topic* after);
  void add(kraft::PartitionId index, const Partition* before, const Partition* after);
  /// Adds the topics whose min.insync.replicas differs from that in `before`, and those that were recreated.
  void add_reconfigured(const kraft::metadata::Image& before);
  void add_all();
  [[nodiscard]] bool empty() const { return changed_.partitions.empty(); }
  [[nodiscard]] cluster::LeadershipsChanged take() { return std::move(changed_); }

 private:
  void add_topic(const kraft::TopicId& id);

  const kraft::metadata::Image& image_;
  const std::vector<Host>& hosts_;
  StatusReader reader_;
  std::vector<const Host*> with_failed_dirs_;
  std::vector<kraft::TopicId> recreated_;  // topics that have the name of a deleted one
  kraft::TopicId topic_{};
  cluster::LeadershipsChanged changed_;
};

}  // namespace kraftsim::kraft_host
