// What goes into the threads of a node and what comes out, as plain values.
//
// A controller has two threads that matter, a broker three, as in Kafka: Raft's (RaftClient), the one that decides or
// keeps the broker registered (Controller, Broker), and on a broker one that applies metadata (MetadataLoader). Each is
// a value with one `step` and no lock: a thread is a queue in front of one. So a long replay of records holds up no
// vote.
//
// The duties of the host, beside those of raft/step.hpp towards the replica:
//  1. It takes `RaftNews` from the Raft thread to the thread above, and `Effects::to_raft` back, each in order. A
//     `raft::Append` does not wait for the Raft thread's turn. `placed` goes from a broker's loader to its Broker.
//  2. It sends `requests` on the node's own connection of that channel, and each answer by the connection that brought
//     its request.
//  3. It closes the connections in `hang_ups`, but none that is younger than `waited`.
//  4. It steps `Tick` as soon as the clock reaches `wake_at`.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "core/base/variant.hpp"
#include "core/metadata/image.hpp"
#include "core/metadata/supported_levels.hpp"
#include "core/node/message.hpp"
#include "core/node/raft_news.hpp"
#include "core/raft/step.hpp"

namespace kraft::node {

/// The connections that a broker has to the controller beside Raft's, each with a time-out and a memory of its own.
enum class Channel : std::uint8_t {
  kHeartbeat,       // its registration and heartbeats
  kForwarding,      // its clients' requests
  kAlterPartition,  // changes of ISRs
  kDirectories,     // in which log directories its replicas lie
};
[[nodiscard]] std::string line(Channel channel);  // "heartbeat"

// ---- inputs ----

struct Receive {
  Rpc rpc;
  Time came{};  // when it reached the process, where it may have waited
};
struct Tick {
  Time resumed = Time::min();  // when the process last resumed from a pause, during which it noted no contact
};
/// The node's own connection to `peer` was lost or could not be made.
struct Disconnected {
  NodeId peer;
  Channel channel = Channel::kHeartbeat;
};
/// This broker has got replicas of these partitions, or has them in other log directories (`Effects::placed` of its
/// metadata loader).
struct Placed {
  std::vector<metadata::TopicPartition> partitions;
};
/// One of the broker's log directories fails, and it has others.
struct LogDirFailed {
  DirectoryId directory;
};
/// For partitions that this broker leads, the ISRs that their followers' fetches ask for.
struct IsrsWanted {
  std::vector<std::pair<metadata::TopicPartition, metadata::Replicas>> partitions;
};
/// Records that a controller moves from ZooKeeper into the metadata log (`MigrationDriver`).
struct Migrate {
  records::MetadataRecords records;
};
/// What became of them: committed up to here, or nothing, since the controller is not active any more.
struct Migrated {
  std::optional<Offset> last_offset{};
};
/// SIGTERM: a broker asks for a controlled shutdown. (Of a controller, the Raft thread is asked.)
struct Shutdown {};

using Input =
    Variant<Receive, RaftNews, Tick, Disconnected, IsrsWanted, Shutdown, Placed, LogDirFailed, Migrate>;

/// What was asked of `peer` has taken too long, or was answered by one that is not the controller. A connection that
/// has stood for less than `waited` is not to blame.
struct HangUp {
  NodeId peer;
  Channel channel{};
  Duration waited{};
};

// ---- notices: what happened, for traces and measures ----

/// The controller claimed its epoch: its own records are committed and it may write.
struct BecameActive {
  Epoch epoch;
};
/// The controller gave its epoch up; `dropped` records of uncommitted state went with it.
struct Renounced {
  Epoch epoch;
  std::int64_t dropped_records;
};
/// What it decided does not fit into one batch of the log, so that it resigns (`Config::max_batch_bytes`).
struct BatchTooLarge {
  Epoch epoch;
  std::int64_t records = 0;
  std::int64_t bytes = 0;
};
struct BrokerFenced {
  NodeId broker_id;
  bool by_session = false;  // false: it asked to be (shutdown)
};
struct BrokerUnfenced {
  NodeId broker_id;
};
/// Broker side: `controller` has answered a request of this channel, as the controller, for the first time since the
/// channel looked it up.
struct ControllerFound {
  NodeId controller_id;
  Channel channel = Channel::kHeartbeat;
  Time turned{};  // when the channel turned to it
};
enum class BrokerState : std::uint8_t {
  kStarting = 1,
  kRecovery = 2,
  kRunning = 3,
  kPendingControlledShutdown = 6,
  kShuttingDown = 7,
};
[[nodiscard]] std::string line(BrokerState state);
struct BrokerStateChanged {
  BrokerState state;
};
/// A broker's request to the controller timed out or cannot be sent.
struct RequestFailed {
  enum class Cause : std::uint8_t {
    kNoController,       // the broker knows no leader of the quorum
    kSocketTimeout,      // one attempt exceeded controller.socket.timeout.ms
    kRetryTimeout,       // the channel's own limit expired
    kHeartbeatInterval,  // the same, where that limit is broker.heartbeat.interval.ms
  };
  Cause cause{};
  std::string_view api{};
  std::optional<Duration> timeout{};
  std::optional<NodeId> controller{};
};
/// A broker shuts down because it has waited too long for the controller.
struct LifecycleTimedOut {
  enum class Wait : std::uint8_t { kRegistration, kControlledShutdown, kLogDirFailure };
  Wait wait{};
  Duration timeout{};
};

/// An UpdateFeatures request was refused. Without blockers, the level is lower than the finalized one.
struct MetadataVersionRefused {
  std::int16_t level = 0;
  std::int16_t finalized = 0;
  std::vector<metadata::FeatureBlocker> blockers{};
};

using Notice = Variant<BecameActive, Renounced, BatchTooLarge, BrokerFenced, BrokerUnfenced, ControllerFound,
                       BrokerStateChanged, RequestFailed, LifecycleTimedOut, MetadataVersionRefused>;
[[nodiscard]] std::string line(const Notice& notice);

/// How much a step did, so that a host can charge for it.
struct Work {
  std::int64_t records_decided = 0;  // made by `decide` and applied ahead of their commit
  std::int64_t records_applied = 0;  // replayed from committed batches
};

/// A request on the node's own connection of that kind.
struct Outgoing {
  Channel channel;
  Rpc rpc;
};

struct Effects {
  std::vector<Outgoing> requests;
  std::vector<Rpc> answers;
  std::vector<HangUp> hang_ups;
  std::vector<raft::Input> to_raft;
  std::vector<metadata::TopicPartition> placed;
  std::optional<Migrated> migrated;
  std::vector<Notice> notices;
  Work work;
  Time wake_at = kNever;

  void clear();
};
/// With `now`, the time until the node is to be woken instead of the time at which.
[[nodiscard]] std::string line(const Effects& effects, std::optional<Time> now = {});

}  // namespace kraft::node
