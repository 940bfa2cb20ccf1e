// Cluster: one simulated Kafka cluster as a value. It owns the world, the data plane and the control plane of its
// metadata mode, so a copy has a future of its own.
//
// This header leaves the control planes incomplete, so that code which only passes a cluster on does not compile them.
#pragma once

#include <memory>
#include <vector>

#include "sim/model/host/control_plane.hpp"
#include "sim/model/kafka_engine/log_line.hpp"

namespace kraftsim::data {
class DataPlane;
}
namespace kraftsim::kraft_host {
class KraftCluster;
}
namespace kraftsim::zookeeper {
class ZookeeperCluster;
}
namespace kraftsim::migration {
class MigrationCluster;
}

namespace kraftsim::model {

/// Its parts refer only to its own world and data plane. One that was moved from can only be destroyed or assigned.
class Cluster {
 public:
  /// The network of `options` is taken from the specification. No node has started yet.
  Cluster(const cluster::ClusterSpec& spec, const world::WorldOptions& options);
  Cluster(const Cluster& other);
  Cluster(Cluster&& other) noexcept;
  Cluster& operator=(const Cluster&) = delete;
  Cluster& operator=(Cluster&& other) noexcept;
  ~Cluster();

  [[nodiscard]] world::World& world() { return control_->world(); }
  [[nodiscard]] const world::World& world() const { return control_->world(); }
  [[nodiscard]] data::DataPlane& data();
  [[nodiscard]] const data::DataPlane& data() const;
  /// What faults, workloads and measures address, whatever the metadata mode.
  [[nodiscard]] cluster::ControlPlane& control() { return *control_; }
  [[nodiscard]] const cluster::ControlPlane& control() const { return *control_; }

  /// Each is null unless the cluster has it. A migration has all three.
  [[nodiscard]] const kraft_host::KraftCluster* kraft() const { return kraft_; }
  [[nodiscard]] const zookeeper::ZookeeperCluster* zookeeper() const { return zookeeper_; }
  [[nodiscard]] const migration::MigrationCluster* migration() const { return migration_; }

  /// Keeps the lines of an external engine's log from now on. The cluster must run in KRaft mode.
  void keep_engine_log(external::LogLevel level);
  /// Moves the selected periodic timers of the running processes and of the clients.
  void apply_phases(cluster::TimerPhases& phases);
  /// Reseeds the streams of the nodes, the clients and the world.
  void reseed(const engine::Reseed& reseed);
  /// Appends what was observed since the last call.
  void take_observations(std::vector<cluster::Observation>& out);

 private:
  struct Parts;
  void attach();

  std::unique_ptr<Parts> parts_;
  // They point into `parts_`, and are read after every event.
  cluster::ControlPlane* control_ = nullptr;
  const kraft_host::KraftCluster* kraft_ = nullptr;
  const zookeeper::ZookeeperCluster* zookeeper_ = nullptr;
  const migration::MigrationCluster* migration_ = nullptr;
};

}  // namespace kraftsim::model
