// The connections that a process can have to one peer, in every metadata mode. Each client object of Kafka or ZooKeeper
// has its own; requests share a connection exactly if they share a channel.
#pragma once

#include "sim/model/world/happening.hpp"

namespace kraftsim::cluster::channel {

using world::Channel;

// ---- KRaft ----
inline constexpr Channel kRaft = 0;
inline constexpr Channel kRaftBootstrap = 1;  // to an entry of controller.quorum.bootstrap.servers
inline constexpr Channel kHeartbeat = 2;
inline constexpr Channel kForwarding = 3;
inline constexpr Channel kAlterPartition = 4;
inline constexpr Channel kDirectories = 5;
inline constexpr Channel kKraftAdmin = 6;

// ---- ZooKeeper mode ----
inline constexpr Channel kSession = 7;   // a client's, to a ZooKeeper server
inline constexpr Channel kElection = 8;  // between servers
inline constexpr Channel kQuorum = 9;    // a follower's, to its leader
inline constexpr Channel kControllerToBroker = 10;
inline constexpr Channel kBrokerToController = 11;  // AlterPartition
inline constexpr Channel kControlledShutdown = 12;
inline constexpr Channel kZookeeperAdmin = 13;

// ---- the data plane ----
inline constexpr Channel kReplicaFetch = 14;
inline constexpr Channel kJavaClient = 15;
inline constexpr Channel kJavaCoordinator = 16;  // a consumer has a second connection to its group coordinator
inline constexpr Channel kLibrdkafkaClient = 17;
inline constexpr Channel kLibrdkafkaCoordinator = 18;
inline constexpr Channel kKafkaFetcher = 19;  // of Kafka's own fetchers
static_assert(kKafkaFetcher + 1 == world::kChannels);

[[nodiscard]] constexpr bool is_kraft(Channel channel) { return channel < kSession; }
[[nodiscard]] constexpr bool is_data(Channel channel) { return channel >= kReplicaFetch; }
[[nodiscard]] constexpr bool is_zookeeper(Channel channel) { return !is_kraft(channel) && !is_data(channel); }

}  // namespace kraftsim::cluster::channel
