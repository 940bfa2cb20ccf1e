// From a checked file to a ClusterSpec: counts, racks, links and load as they are stated, and what stands where nothing
// is. A role's values lie over the scenario's, these over the profile's, and a node's over its role's. What joins
// several values is the builder's to check.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/model/spec/spec.hpp"
#include "sim/scenario/detail/cluster_keys.hpp"
#include "sim/scenario/object_view.hpp"
#include "sim/scenario/problems.hpp"
#include "sim/scenario/detail/scenario_keys.hpp"

namespace kraftsim::scenario {

class ClusterBuilder {
 public:
  /// `root` has the values of `scenario`. Both outlive this.
  ClusterBuilder(const ObjectView& scenario, const StatedScenario& root);

  [[nodiscard]] std::int32_t initial_brokers() const { return stated_.brokers.count; }
  /// Including those that an operator adds.
  [[nodiscard]] std::int32_t brokers() const;
  [[nodiscard]] std::int32_t voters() const { return stated_.controllers.count; }
  /// Of KRaft's those that do not vote as well.
  [[nodiscard]] std::int32_t coordinators(cluster::Coordination coordination) const {
    if (coordination == cluster::Coordination::kZookeeper) return stated_.zookeeper.count;
    return voters() + stated_.controllers.observers;
  }

  /// As "kafka" says; empty: the newest.
  [[nodiscard]] std::string_view release() const;
  /// The same for one metadata mode. A Kafka engine's release that has no ZooKeeper mode applies only to KRaft.
  [[nodiscard]] std::string_view release(cluster::Coordination coordination) const;

  /// Of the topics that this `create_topics` object creates.
  [[nodiscard]] std::int32_t created_replication(const ObjectView& load, cluster::Coordination coordination) const;

  [[nodiscard]] cluster::ClusterSpec build(cluster::Coordination coordination, Problems& problems) const;

 private:
  [[nodiscard]] cluster::NodeSpec node(const StatedRole& of, cluster::Coordination coordination, cluster::KeyRole role,
                                       std::int32_t number) const;
  void exceptions(cluster::ClusterSpec& spec) const;
  void releases(cluster::ClusterSpec& spec) const;
  void share_files(cluster::ClusterSpec& spec) const;
  void local_links(cluster::ClusterSpec& spec, Problems& problems) const;
  void links(cluster::ClusterSpec& spec, Problems& problems) const;
  /// `spec` has its release and its topics.
  [[nodiscard]] cluster::Workload workload(const cluster::ClusterSpec& spec) const;

  const ObjectView& scenario_;
  ObjectView cluster_;
  const StatedScenario& root_;
  const Environment& environment_;
  StatedCluster stated_;
};

}  // namespace kraftsim::scenario
