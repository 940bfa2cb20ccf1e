// NodeState: what a node reports about itself at one instant, in any metadata mode.
// JMX metrics and health checks are derived from it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/ids.hpp"
#include "sim/model/spec/partition_status.hpp"
#include "sim/model/world/process_state.hpp"

namespace kraftsim::cluster {

using kraft::NodeId;

/// Of the metadata that a controller has applied.
struct MetadataCounts {
  std::optional<std::int64_t> last_applied{};  // KRaft: an offset
  std::int64_t topics = 0;
  std::int64_t partitions = 0;
  std::int64_t offline_partitions = 0;     // without a leader
  std::int64_t imbalanced_partitions = 0;  // without their preferred leader
  std::int64_t active_brokers = 0;
  std::int64_t fenced_brokers = 0;
};

/// What a controller reports of the move (ControllerMetadataMetrics, QuorumControllerMetrics).
struct MoveCounts {
  std::int64_t state = 0;  // as in the log: 2 before the metadata are copied, 1 while it is on, 3 afterwards
  std::int64_t brokers = 0;  // that run with ZooKeeper and have registered
  std::int64_t write_lag = 0;
};

/// How a node stands. What it has not, or does not know, is none.
struct NodeState {
  NodeId node{};
  world::ProcessState process{};
  bool can_control = false;           // it runs, and could be the active controller
  bool is_active_controller = false;  // none that is newer is known of anywhere
  std::string role{};                 // in the words of its protocol; empty while it is down
  std::optional<std::int64_t> epoch{};
  std::optional<std::int64_t> log_end{};    // KRaft: an offset; ZooKeeper: a zxid
  std::optional<std::int64_t> committed{};  // up to there, as the node knows: the high watermark
  std::optional<NodeId> leader{};           // KRaft: of the quorum, as the node knows
  std::optional<MetadataCounts> counts{};   // of a controller; ZooKeeper: of the active one
  std::optional<MoveCounts> move{};         // KRaft: of a controller whose cluster comes from ZooKeeper
  bool has_raft = false;                    // KRaft: it votes or listens
  std::optional<std::int64_t> disk_bytes{};  // used on its metadata disk, if that has a capacity
  // ---- of a controller or ZooKeeper server ----
  bool in_quorum = false;            // it leads or follows a leader, and knows what is committed
  bool is_observer = false;          // by its own copy of the voter set
  std::vector<NodeId> led_voters{};  // the voter set, if it considers itself the leader
  bool is_available_voter = false;          // KRaft: it runs, and is the newest leader or connected to it
  std::optional<std::int64_t> voter_lag{};  // KRaft voters only: committed records that its log lacks
  // ---- of a broker ----
  std::optional<NodeId> controller{};      // whom it takes for the active one
  std::optional<std::int64_t> metadata{};  // the offset up to which it has applied them
  std::optional<bool> fenced{};            // as it was last told
  std::optional<LedCounts> led{};
};

}  // namespace kraftsim::cluster
