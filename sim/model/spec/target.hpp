// Target: whom a fault is for, by name or by role, resolved when the fault fires.
//
//   "controller:2" "broker:3" "zookeeper:1" "coordinator:1"   one node
//   "controller:id=100" "broker:id=0" "zookeeper:id=11"       one node, by its id in a real cluster
//   "coordinator:leader" "active_controller"                  whoever holds the role then
//   "zookeeper:leader"                                        of ZooKeeper's servers, in a cluster that moves to KRaft
//   "partition_leader:orders-0"                               the broker that leads this partition then
//   "follower:any"                                            one coordinator that does not lead (stream "faults")
//   "controller:any" "coordinator:any" "broker:any"           one that runs, drawn
//   "majority" "minority"                                     so many of the coordinators, drawn
//   "group_coordinator:1"                                     the broker that coordinates that clients entry's group
//   "brokers" "coordinators" "rack:a" "*"
//   "clients" "clients:1" "clients:checkout"                  only as an end of a link
//   "follower:any as a"                                       the same process in every fault with that label
//
// `coordinator` is a controller under KRaft and a ZooKeeper server under ZooKeeper, so that one file runs on both. A
// role that nobody holds resolves to nothing, and the fault does nothing (and says so in the trace).
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/rng.hpp"

namespace kraftsim::cluster {

using kraft::NodeId;

struct ClusterSpec;
struct DataClients;
struct NodeIds;
struct PartitionStatus;
enum class Coordination : std::uint8_t;

struct Target {
  enum class Kind : std::uint8_t {
    kController,     // by number; nothing under ZooKeeper
    kZookeeper,      // by number; nothing under KRaft
    kCoordinator,    // by number
    kBroker,         // by number
    kLeader,         // of the coordinators; in a cluster that moves, of the controllers
    kEnsembleLeader,  // of ZooKeeper's servers; nothing under KRaft
    kActiveController,
    kPartitionLeader,
    kAnyFollower,
    kAnyBroker,
    kAnyController,   // nothing under ZooKeeper
    kAnyCoordinator,
    kMajority,        // of the voters: as many as a quorum
    kMinority,        // of the voters: as many as can be missing
    kRack,            // every node in the rack of that name
    kAllBrokers,
    kAllCoordinators,
    kEverything,
    kGroupCoordinator,
    kClients,         // of one entry
    kAllClients,      // including the admin client
  };
  Kind kind = Kind::kEverything;
  std::int32_t number = 0;
  std::string name{};  // of a rack or a clients entry, or of a partition as "TOPIC-INDEX"
  bool is_id = false;  // `number` is the node's id in NodeIds, not its position
  std::string label{};  // see target_labels.hpp
  friend bool operator==(const Target&, const Target&) = default;
};
[[nodiscard]] std::string line(const Target& target);
/// "controller:1,broker:2".
[[nodiscard]] std::string line(const std::vector<Target>& targets);
/// A broker, controller or ZooKeeper server by its position.
[[nodiscard]] Target target_of(NodeId node, Coordination coordination);
/// The same node by its position, which is 0 if no node has that id. Any other target is unchanged.
[[nodiscard]] Target by_position(Target target, const NodeIds& ids);
/// The same node by its id, if its role has ids. Any other target is unchanged.
[[nodiscard]] Target by_id(Target target, const NodeIds& ids);
/// It means the same nodes whenever it is resolved.
[[nodiscard]] bool is_fixed(const Target& target);
/// These, in ascending order, as far as there are such nodes; none for a role, which only a cluster that runs can tell.
[[nodiscard]] std::optional<std::vector<NodeId>> fixed_nodes(const Target& target, const ClusterSpec& spec);
[[nodiscard]] bool names_clients(const Target& target);
/// The hosts of the clients that a target means, in ascending order. "*" means those that have a rack.
[[nodiscard]] std::vector<NodeId> client_hosts(const Target& target, std::span<const DataClients> clients);
/// Clients connect only to brokers, as far as links and faults are concerned.
[[nodiscard]] bool can_be_linked(NodeId a, NodeId b);
/// Whether the target is a role, or a random choice, that only a broker can fill.
[[nodiscard]] bool selects_one_broker(const Target& target);
/// The broker that a kPartitionLeader target means; none while the partition has no leader.
[[nodiscard]] std::vector<NodeId> partition_leader(const Target& target,
                                                   const std::vector<PartitionStatus>& partitions);
/// The list is "*" and nothing else.
[[nodiscard]] bool names_everything(const std::vector<Target>& targets);
/// `count` of the nodes, in their order.
[[nodiscard]] std::vector<NodeId> draw(std::vector<NodeId> nodes, std::size_t count, kraft::Rng& rng);
/// None if the text is no target; `target_names()` lists the forms for error messages.
[[nodiscard]] std::optional<Target> parse_target(std::string_view text);
[[nodiscard]] std::vector<std::string> target_names();

}  // namespace kraftsim::cluster
