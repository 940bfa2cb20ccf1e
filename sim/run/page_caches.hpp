// PageCaches: the dirty pages of brokers whose disk is stalled, or slower than the data that they receive.
//
// Kafka does not fsync topic logs, so appends succeed until the page cache is full, or until ext4 commits its journal
// to a stalled disk. Then they block, and with them the request handlers and replica fetchers. Heartbeats and the
// ZooKeeper session need no disk, so the broker stays leader. Dirty pages are counted only with the recovery model.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "sim/model/data/partition_classes.hpp"
#include "sim/model/host/control_plane.hpp"

namespace kraftsim::scenario {

class PageCaches {
 public:
  /// Finds each broker's inbound rate. To be called while only the initial topics exist.
  void begin(const cluster::ClusterSpec& spec, const data::PartitionClasses& classes);
  /// To be called when the node's disk stalls. `seed` decides the times of its journal commits.
  void stalled(const cluster::ClusterSpec& spec, kraft::NodeId node, std::uint64_t seed);
  /// To be called whenever a fault may have changed a disk, and when Due::kPageCache expires.
  void update(cluster::ControlPlane& plane, std::vector<cluster::Observation>& observations);

 private:
  /// Rates are in bytes per second.
  struct Cache {
    std::int64_t inbound_rate = 0;  // as leader and as follower
    std::int64_t disk_rate = 0;     // without faults
    kraft::Time since{};            // the last change of `growth`
    std::int64_t dirty_bytes = 0;   // at that time
    std::int64_t growth = 0;        // negative while dirty pages are written back
    bool overloaded = false;
    std::optional<kraft::Duration> journal_phase{};  // on ext4, once the disk has stalled
    kraft::Time commit_at = kraft::kNever;           // the first commit since the present stall began
  };

  [[nodiscard]] kraft::Time update(cluster::ControlPlane& plane, kraft::NodeId broker, Cache& cache,
                                   std::vector<cluster::Observation>& observations) const;

  std::map<kraft::NodeId, Cache> caches_;
  std::int64_t capacity_ = 0;
  kraft::Time next_update_at_ = kraft::kNever;
  engine::Handle next_update_;
};

}  // namespace kraftsim::scenario
