// ServiceCosts: the CPU time that each kind of work takes at one node, drawn from that node's own stream. Protocol
// objects name the work; only here is it known what it costs.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "core/base/rng.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/model/world/reseed.hpp"

namespace kraftsim::zookeeper {

enum class Service : std::uint8_t {
  kRead,                 // a ZooKeeper server answers a read
  kWrite,                // a ZooKeeper server prepares, logs and applies one transaction
  kPing,                 // a ZooKeeper server answers a client's ping
  kConnect,              // a ZooKeeper server accepts or re-attaches a client
  kLeaderStart,          // an elected ZooKeeper server prepares before it listens for followers
  kSnapshotWrite,        // a ZooKeeper server writes its tree to disk, per znode
  kSnapshotRead,         // a ZooKeeper server loads a tree, per znode
  kControllerAnswer,     // the Kafka controller decodes a znode's data
  kControllerReplica,    // the Kafka controller's state machines, per replica
  kControllerLog,        // up to Kafka 1.0 it logs the state of every partition for each leader that it elects
  kControllerTell,       // up to Kafka 1.0 it makes a request to one broker
  kBrokerPartition,      // a broker applies UpdateMetadata, per partition
  kBrokerReplica,        // a broker goes through LeaderAndIsr, per replica
  kBrokerFollow,         // a broker begins to follow a leader or a new epoch of it, per replica
  kBrokerLead,           // a broker begins to lead, or a new epoch of its own, per replica
  kBrokerStop,           // a broker between SIGTERM and its controlled shutdown
  kBrokerCloseLog,       // a broker that stops closes its logs, per replica
  kBrokerExit,           // a broker between the end of its session and that of its process
  kBrokerCreateLog,      // a broker creates the log of a new replica
  kBrokerCreateLogs,     // what it does once for a LeaderAndIsr that creates logs
  kBrokerPublish,        // it begins to change the roles of replicas that clients use
  kBrokerZookeeperCall,  // the threads of a broker hand over a synchronous ZooKeeper request and its response
  kBrokerAdminRequest,   // a broker receives and validates an administrative request, and responds
  kDriverState,          // a KRaft controller does the work of a state of the migration for the first time
  kDriverTopic,          // it makes records of a topic that it has read in ZooKeeper
  kStopRole,             // a ZooKeeper server stops its request processors before an election
  kBrokerClose,          // a broker stops its other components before it closes its logs
  kBrokerFirstUse,       // a broker loads and links the JVM classes for its first LeaderAndIsr
};
inline constexpr int kServices = 28;

/// The names that this room charges for, in the order of Service.
[[nodiscard]] const std::vector<cluster::ServiceName>& service_names();
/// What they take unless a profile says otherwise. The sources stand with the numbers.
[[nodiscard]] cluster::ServiceTimes default_service_times();

class ServiceCosts {
 public:
  /// What `times` does not name takes no time.
  ServiceCosts(const cluster::ServiceTimes& times, kraft::Rng rng);
  [[nodiscard]] kraft::Duration take(Service service, std::int64_t count = 1);
  void reseed(const engine::Reseed& reseed) { reseed.apply(rng_); }

 private:
  std::array<engine::Quantiles, kServices> times_;
  kraft::Rng rng_;
};

}  // namespace kraftsim::zookeeper
