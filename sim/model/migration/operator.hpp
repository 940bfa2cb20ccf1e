// Operator: who moves the cluster, step by step as Kafka's documentation says ("ZooKeeper to KRaft Migration" of
// 3.9): a list of tasks, the next begun when the one before is complete, or back again.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "core/base/rng.hpp"
#include "sim/model/faults/node_restart.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/model/world/reseed.hpp"

namespace kraftsim::migration {

using kraft::Duration;
using kraft::NodeId;
using kraft::Time;

class MigrationCluster;
enum class Mode : std::uint8_t;

class Operator {
 public:
  struct Task {
    enum class What : std::uint8_t {
      kWait,              // `length`
      kStartControllers,  // with zookeeper.metadata.migration.enable; `anew`: on empty disks
      kRestartBroker,     // as `mode`; complete when it serves and all replicas are in sync
      kRestartController, // without the flag
      kStopControllers,
      kAwaitDualWrite,
      kDeleteController,  // /controller, and /migration unless that is forgotten
      kRest,              // nothing is left to be done
    } what{};
    Duration length{};
    NodeId node{-1};
    Mode mode{};
    bool anew = false;
    std::string says{};
  };

  Operator(const cluster::ClusterSpec& spec, std::uint64_t seed);

  /// Before the first step: the plan starts this much later.
  void postpone(Duration delay) { tasks_.front().length += delay; }
  /// Looks at the cluster and does what is to be done now.
  void look(MigrationCluster& cluster);
  [[nodiscard]] bool is_done() const { return tasks_.empty(); }
  /// From the rollback's removal of the KRaft controllers until a second attempt starts new ones.
  [[nodiscard]] bool has_deprovisioned() const { return has_deprovisioned_; }
  void reseed(const engine::Reseed& reseed) { reseed.apply(rng_); }

 private:
  void add_roll(const cluster::ClusterSpec& spec, Mode mode, const std::string& how);
  void add_roll_back(const cluster::ClusterSpec& spec);
  void add_second_try(const cluster::ClusterSpec& spec);
  void put_off_active(const MigrationCluster& cluster);
  /// Tells the node's process to stop, and another one if that had crashed and the node came back by itself.
  static void report_kill(MigrationCluster& cluster, NodeId node, cluster::NodeRestart::Action action);
  void stop(MigrationCluster& cluster, NodeId node);
  /// Stops the node, waits, starts it again; true once it has.
  bool restart(MigrationCluster& cluster, NodeId node);
  bool work(MigrationCluster& cluster, const Task& task);

  std::deque<Task> tasks_;
  bool has_begun_ = false;  // the first task
  bool has_deprovisioned_ = false;
  bool has_restarted_ = false;  // a process, since the last wait
  Time since_{};
  std::optional<cluster::NodeRestart> restart_;  // of the first task
  std::map<NodeId, cluster::NodeRestart> stops_;  // of the controllers, while they are deprovisioned
  kraft::Rng rng_;
};

}  // namespace kraftsim::migration
