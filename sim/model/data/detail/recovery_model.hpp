// RecoveryModel: the time that brokers need to load their logs and to catch up, for every partition of the initial
// topics. Bytes are quantities: one timer advances all backlogs by the state of processes, disks and links.
//
// It learns leaders and ISRs from the committed metadata, and knows nothing of the protocol that changes them.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/model/data/detail/backlogs.hpp"
#include "sim/model/data/message.hpp"
#include "sim/model/data/partitions_in_use.hpp"
#include "sim/model/data/recovery_step.hpp"
#include "sim/model/faults/fault_process.hpp"
#include "sim/model/host/timer_phases.hpp"
#include "sim/model/spec/recovery_costs.hpp"

namespace kraftsim::data {

class RecoveryModel {
 public:
  /// The `sampled` partitions have real replicas, which request their own ISR changes. The model leaves out an implicit
  /// offsets topic, which has no size.
  RecoveryModel(const cluster::ClusterSpec& spec, const std::vector<Place>& sampled);

  /// Their numbers in the model, in ascending order.
  [[nodiscard]] const std::vector<std::int32_t>& sampled() const { return sampled_; }
  /// Limits the rate at which the replicas that the reassignment adds are copied.
  void throttle(const cluster::Operation& reassignment);

  /// Makes the model advance at the present time.
  void wake(world::World& world);
  /// While the cluster is suspended, the steps grow with the time since then. kNever ends that.
  void suspend_from(kraft::Time time) { suspended_at_ = time; }
  /// A broker loads its logs or catches up.
  [[nodiscard]] bool is_recovering() const;
  void apply_phases(kraft::Time now, const cluster::TimerPhases& phases);
  [[nodiscard]] RecoveryStep advance(cluster::ControlPlane& plane);

  // ---- the life of a broker's process ----
  /// False for the cluster's initial start, at which there is nothing to load.
  [[nodiscard]] bool starts(NodeId id, const cluster::ConfigValues& config);
  /// `fetches_unregistered`: as in KRaft mode, the broker learns its leaders without a registration.
  void load_logs(world::World& world, NodeId id, bool fetches_unregistered);
  [[nodiscard]] bool is_loading(NodeId broker) const { return at(broker).logs == Logs::kLoading; }
  /// The broker shuts down in order. True if that leaves a clean shutdown marker.
  bool close_logs(NodeId id);
  void before_crash(NodeId broker, const cluster::CrashFault& how) { at(broker).next_crash = how; }
  void ended(world::World& world, NodeId id);

  // ---- metadata ----
  void observe(const cluster::Observation& observation);
  [[nodiscard]] bool covers(const std::string& topic, std::int32_t index) const {
    return find(topic, index).has_value();
  }
  /// The followers that must not fetch the partition yet.
  [[nodiscard]] std::vector<NodeId> behind_in(std::int32_t partition) const;

 private:
  struct Topic {
    std::string name{};
    std::int32_t first = 0;  // the number of its first partition
    std::int32_t partitions = 0;
    cluster::PartitionSize size{};
  };
  struct Layout {
    std::vector<Topic> topics{};
    std::map<std::string, std::size_t> by_name{};
  };
  enum class Logs : std::uint8_t { kClosed, kLoading, kLoaded };
  struct Broker {
    NodeId id{};
    std::int64_t log_dirs = 1;
    std::int64_t disk_bandwidth = 0;  // of all log directories, without faults
    cluster::RecoveryConfig config{};
    kraft::Duration lag_time_max{};
    std::int64_t replicas = 0;
    // ---- its disk ----
    bool has_run = false;
    bool is_clean = false;                        // it has a clean shutdown marker
    bool is_wiped = false;                        // it has not caught up since it was emptied
    std::optional<kraft::Time> unsynced_until{};  // the end of a process that left appends in the page cache
    cluster::CrashFault next_crash{};
    // ---- its process ----
    Logs logs = Logs::kClosed;
    cluster::LogLoading loading{};
    kraft::Duration loading_left{};
    kraft::Time loading_since{};
    bool fetches_unregistered = false;
    bool has_listened = false;
    kraft::Time listens_since{};
    bool is_fenced = false;
    kraft::Time next_isr_check{};
    std::optional<cluster::CatchUp> catch_up{};
    kraft::Time next_report{};
    bool is_overloaded = false;
    // ---- as last sampled ----
    bool is_starting = false;
    bool serves = false;                                      // as a leader
    std::optional<cluster::Bottleneck::Kind> cannot_fetch{};  // as a follower
  };
  class Replication;  // one step of all backlogs (replication_step.cpp)

  [[nodiscard]] const Broker& at(NodeId broker) const {
    return brokers_.at(static_cast<std::size_t>(broker.value() - cluster::kFirstBroker));
  }
  [[nodiscard]] Broker& at(NodeId broker) { return const_cast<Broker&>(std::as_const(*this).at(broker)); }
  [[nodiscard]] std::optional<std::int32_t> find(const std::string& topic, std::int32_t index) const;
  [[nodiscard]] std::size_t topic_of(std::int32_t partition) const;
  /// The millibytes that are produced to one partition in this time.
  [[nodiscard]] std::int64_t produced_in(kraft::Duration time) const;
  [[nodiscard]] static std::int64_t disk_bandwidth(const world::World& world, const Broker& broker);

  void sample(const cluster::ControlPlane& plane, Broker& broker);
  [[nodiscard]] cluster::LogLoading plan_loading(const world::World& world, const Broker& broker) const;
  void advance_loading(const world::World& world, Broker& broker);
  void update(kraft::Time now, std::int32_t partition, const cluster::PartitionStatus& status);
  void note_departure(kraft::Time now, const ReplicaCohorts& before, const cluster::PartitionStatus& after);
  void advance_replication(const world::World& world);

  std::shared_ptr<const cluster::RecoverySpec> spec_;
  std::shared_ptr<const Layout> layout_;
  std::vector<std::int32_t> sampled_;
  std::map<std::int32_t, std::int64_t> throttles_;  // of the latest reassignment of each partition
  std::vector<Broker> brokers_;
  Backlogs backlogs_;
  std::map<NodeId, cluster::LeftDuringRecovery> departures_;  // since the last step
  RecoveryStep step_;
  kraft::Time advanced_to_{};
  kraft::Time suspended_at_ = kraft::kNever;
  kraft::Time next_overload_check_{};
  engine::Handle timer_;
};

}  // namespace kraftsim::data
