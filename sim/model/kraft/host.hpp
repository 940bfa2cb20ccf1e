// Host: one node's place in the cluster: its disk, and the threads of the process that runs on it, if one does.
//
// The threads are values of core/node. What one has for another waits here until that one's turn comes. Records do not
// wait for Raft's: the controller's thread puts them into the accumulator itself, as in Kafka, and they linger while
// Raft's thread waits for its disk.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/boxed.hpp"
#include "core/base/variant.hpp"
#include "core/node/broker.hpp"
#include "core/node/metadata_loader.hpp"
#include "sim/model/host/channels.hpp"
#include "sim/model/host/observation.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/model/kraft/hosted_controller.hpp"
#include "sim/model/kraft/hosted_replica.hpp"
#include "sim/model/kraft/installation.hpp"
#include "sim/model/kraft/requests_in_flight.hpp"
#include "sim/model/kraft/service.hpp"
#include "sim/model/kraft/stored_replica.hpp"
#include "sim/model/world/happening.hpp"

namespace kraftsim::kraft_host {

using kraft::NodeId;
using kraft::Time;

inline constexpr world::ThreadNumber kRaftThread = 0;
inline constexpr world::ThreadNumber kMainThread = 1;    // the controller's queue, or the broker's talk with it
inline constexpr world::ThreadNumber kLoaderThread = 2;  // a broker's metadata loader
inline constexpr world::ThreadNumber kAccumulator = 2;   // a controller's: like a thread that is never at work

/// A broker's to the controller, by `kraft::node::Channel`.
inline constexpr std::array<world::Channel, 4> kNodeChannels{
    cluster::channel::kHeartbeat, cluster::channel::kForwarding, cluster::channel::kAlterPartition,
    cluster::channel::kDirectories};
[[nodiscard]] constexpr world::Channel on(kraft::node::Channel channel) {
  return kNodeChannels[static_cast<std::size_t>(channel)];
}

/// The threads of a broker beside Raft's.
struct BrokerThreads {
  kraft::node::MetadataLoader loader;
  kraft::node::Broker broker;
};

/// Log directories are named after their node and disk: identities must be the same in every run. (Configured voters of
/// kraft.version 0 are known by their node alone: one whose disk was wiped votes again, KAFKA-14077.)
[[nodiscard]] inline kraft::raft::ReplicaKey key_of(NodeId id, std::uint64_t disk) {
  return {id, kraft::DirectoryId{0x6b72616674736964U, (disk << 32U) | static_cast<std::uint64_t>(id.value())}};
}

class KafkaReplicas;
class MetadataDisk;

struct Host {
  NodeId id;
  const cluster::NodeSpec* spec = nullptr;  // within the cluster's shared, immutable ClusterSpec
  StoredReplica disk;
  kraft::Boxed<MetadataDisk> space;  // empty without `disk.size`, and before the first start
  bool space_is_replaced = false;    // the disk was emptied since the last start
  cluster::CrashFault next_crash;  // what the next end of a process does to the disk
  ServiceTimer service;
  kraft::Rng start_rng{0};         // seeds of what starts here
  std::uint64_t incarnation = 0;   // processes started here so far
  std::optional<kraft::BrokerEpoch> clean_shutdown{};  // of the last process, on disk until the next start
  std::set<std::int32_t> failed_log_dirs{};            // of a broker, by number; the first holds the metadata log
  /// Of a broker in a cluster that moves from ZooKeeper: it only keeps registered here, and is told of its partitions
  /// by ZooKeeper's side.
  bool beside_zookeeper = false;
  bool names_log_dir = false;  // also if it has one only
  Installation installation{};
  std::shared_ptr<KafkaReplicas> replicas{};  // of a broker that replicates with Kafka's code

  /// The topic logs of a broker. At the first start of a cluster they are in use at once.
  enum class Logs : std::uint8_t { kUnloaded, kLoading, kLoaded, kInUse };

  /// What goes with the process.
  struct Process {
    std::optional<HostedReplica> raft;
    kraft::Variant<std::monostate, HostedController, BrokerThreads> above;
    std::optional<kraft::raft::Persist> writing;       // the Raft thread is blocked on it
    std::vector<cluster::PhaseReached> when_durable;   // true once `writing` is done
    std::deque<kraft::raft::Input> for_raft;           // what waits for each thread's turn
    std::deque<kraft::node::Input> for_main;
    std::deque<kraft::node::RaftNews> for_loader;
    std::deque<kraft::raft::Input> for_accumulator;
    InboundRequests asked;                             // of it, and not answered yet
    std::vector<NodeId> asked_as_bootstrap;            // whom its replica last asked as a bootstrap server
    OutboundRequests awaited;
    std::optional<NodeId> known_leader;                // before the Raft step in progress
    std::set<std::int32_t> lost_log_dirs;              // that have failed, as far as it knows
    std::uint8_t roles_entered = 0;                    // one bit for each raft::Role
    Logs logs = Logs::kInUse;
    bool follows_unregistered = false;                 // it has restarted within its session
    bool obeys_kraft = false;                          // beside ZooKeeper: it was told by KRaft's controller
    bool stopping = false;                             // its Raft thread was asked to leave
    bool partner_follows = false;                      // when it has ended, so does the controller in its process
    kraft::Epoch served_epoch{-1};                     // broker: the last controller epoch that served it
  };
  Process process;

  /// Leaves nothing of what earlier processes have stored.
  void replace_disk();
  /// The one that carried the replica's last request to `peer`: a bootstrap server has a connection of its own, though
  /// it may be a voter as well.
  [[nodiscard]] world::Channel raft_channel(NodeId peer) const {
    const auto& servers = process.asked_as_bootstrap;
    return std::ranges::find(servers, peer) != servers.end() ? cluster::channel::kRaftBootstrap
                                                             : cluster::channel::kRaft;
  }
  /// The Raft replica of the live process; nullptr while it is down.
  [[nodiscard]] const HostedReplica* replica() const {
    return process.raft ? &*process.raft : nullptr;
  }
  [[nodiscard]] const HostedController* controller() const {
    return get_if<HostedController>(&process.above);
  }
  [[nodiscard]] const kraft::node::Broker* broker() const {
    const auto* threads = get_if<BrokerThreads>(&process.above);
    return threads == nullptr ? nullptr : &threads->broker;
  }
  /// The metadata that the live process has applied; nullptr while it is down.
  [[nodiscard]] const kraft::metadata::Image* image() const {
    if (const auto* c = controller()) return c->committed_image().get();
    if (const auto* threads = get_if<BrokerThreads>(&process.above)) return threads->loader.image().get();
    return nullptr;
  }
  /// When a timer of the live process is due, of whichever thread.
  [[nodiscard]] Time wake_at() const {
    return std::min(replica()->wake_at(), controller() != nullptr ? controller()->wake_at() : broker()->wake_at());
  }
  /// The ids of its log directories that work, if there are several. Of one alone nobody needs to know, but in a
  /// cluster that moves from ZooKeeper: there each broker says of every replica that it lies in it.
  [[nodiscard]] std::vector<kraft::DirectoryId> log_dirs() const;
  [[nodiscard]] kraft::DirectoryId log_dir(std::int32_t number) const;
  /// Nothing waits to go from one of its threads to another.
  [[nodiscard]] bool is_settled() const {
    return process.for_raft.empty() && process.for_main.empty() && process.for_loader.empty() &&
           process.for_accumulator.empty();
  }

  /// Of the process that runs here, or of the next one: with each disk comes a new directory id.
  [[nodiscard]] kraft::raft::ReplicaKey key() const { return key_of(id, disk.generation()); }
  /// Its disk, or one before it that it was known by, has lost what it had called durable. Where the voters are in the
  /// log, each is known with its directory: a new disk is a stranger that has promised nothing.
  [[nodiscard]] bool forgot(const cluster::ClusterSpec& cluster) const {
    return cluster.kraft_version > 0 ? disk.forgot_itself() : disk.forgot();
  }
};

/// Of the replicas that lead, the one in the largest epoch; nullptr if none does.
[[nodiscard]] const HostedReplica* leader_of(const std::vector<Host>& hosts);
/// A broker that serves clients.
[[nodiscard]] bool runs(const Host& host);

}  // namespace kraftsim::kraft_host
