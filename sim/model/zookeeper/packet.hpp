// Packets: everything that goes over the wire in a ZooKeeper-coordinated cluster, as plain data.
//
// Three conversations: servers among themselves (FastLeaderElection and ZAB), clients with servers, and Kafka's brokers
// with their controller. Acknowledgements and commits are cumulative: ZooKeeper sends one per transaction, back to
// back, which moves the last of them at the same time. A client's packets carry the number of its socket, since many
// clients can share one connection of the world.
#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/error.hpp"
#include "core/base/variant.hpp"
#include "sim/model/data/partition_state.hpp"
#include "sim/model/host/channels.hpp"
#include "sim/model/spec/operator_action.hpp"
#include "sim/model/world/fingerprint.hpp"
#include "sim/model/world/payload.hpp"
#include "sim/model/zookeeper/ensemble/election.hpp"
#include "sim/model/zookeeper/ensemble/transaction.hpp"

namespace kraftsim::engine {

// What only a cluster that moves to KRaft has is not in the digests of others.
template <>
struct Essence<zookeeper::ControllerData> {
  static auto of(const zookeeper::ControllerData& data) { return std::tie(data.broker); }
};
template <>
struct Essence<zookeeper::AssignmentData> {
  static auto of(const zookeeper::AssignmentData& data) { return std::tie(data.partitions); }
};

}  // namespace kraftsim::engine

namespace kraftsim::zookeeper {

// ---- servers: election is Notification; then discovery, synchronisation, broadcast ----

struct FollowerInfo {
  std::int64_t accepted_epoch = 0;
  std::int64_t socket = 0;  // ZooKeeper opens a new one for each attempt to connect
};
/// The peer does not listen for followers: a refused connection, in ZooKeeper.
struct NotLeading {};
struct LeaderInfo {
  std::int64_t epoch = 0;
  std::int64_t socket = 0;  // of the FollowerInfo that it answers
};
struct AckEpoch {
  Zxid last_zxid{};
  std::int64_t current_epoch = 0;
  bool repeated = false;  // the learner had accepted this epoch before, possibly from another leader
};
/// DIFF (or TRUNC and DIFF) and NEWLEADER: keep the log up to `keep`, append the rest. What is too much for that comes
/// as a whole tree (SNAP), which here only costs time.
struct Sync {
  Zxid keep{};
  std::vector<TxnRef> txns{};
  std::int64_t snapshot = 0;  // znodes; 0: none is sent
  bool is_empty = false;      // the leader has none of the cluster's data
};
/// Measured on Kafka's znodes (service_costs.cpp).
inline constexpr std::int64_t kBytesPerZnode = 164;
struct AckNewLeader {};
struct UpToDate {
  Zxid committed{};
};
struct Proposal {
  TxnRef txn{};
};
struct Ack {
  Zxid zxid{};
};
struct Commit {
  Zxid zxid{};
};
struct QuorumPing {};
/// The sessions heard of since the last one: the learner's touch table.
struct QuorumPong {
  std::vector<SessionId> touched{};
};
/// A client's write, from the learner it is connected to.
struct Forward {
  SessionId session{};
  std::int64_t xid = 0;
  kraft::Variant<Request, OpenSession> request{};
};
struct Revalidate {
  SessionId session{};
};
struct Revalidated {
  SessionId session{};
  bool valid = false;
};
/// The leader closes its side of a learner's connection.
struct LeaderGone {};

// ---- clients and servers ----

struct ConnectRequest {
  std::int64_t socket = 0;
  SessionId session = kNoSession;
  Duration timeout{};
  Zxid last_zxid{};
};
struct ConnectResponse {
  std::int64_t socket = 0;
  SessionId session = kNoSession;
  Duration timeout{};  // zero: the session has expired
};
/// Either side closed the socket.
struct SocketClosed {
  std::int64_t socket = 0;
};
struct Ping {
  std::int64_t socket = 0;
};
struct Pong {
  std::int64_t socket = 0;
};
struct ClientRequest {
  std::int64_t socket = 0;
  std::int64_t xid = 0;
  Request request{};
};
struct ClientReply {
  std::int64_t socket = 0;
  std::int64_t xid = 0;
  Zxid zxid{};  // the last one that the server has applied
  Result result{};
};
/// A watch fired; it is gone.
struct WatchEvent {
  std::int64_t socket = 0;
  Watch watch{};
};
/// After a reconnect: watches to set again, firing those whose znode has changed since `since`.
struct SetWatches {
  struct Item {
    Watch watch{};
    bool existed = false;  // when the watch was set
  };
  std::int64_t socket = 0;
  Zxid since{};
  std::vector<Item> watches{};
};

// ---- brokers and the controller; the client's administration ----

/// What a request says of its partitions. All requests that one decision causes share it.
using States = std::shared_ptr<const data::PartitionUpdates>;
/// The data plane numbers topics from 0.
[[nodiscard]] inline data::Place place_of(PartitionKey key) { return {key.topic.value() - 1, key.partition}; }
[[nodiscard]] inline PartitionKey key_of(data::Place place) { return {TopicNumber(place.topic + 1), place.partition}; }

struct LeaderAndIsr {
  /// All replicas of the broker (KIP-516's FULL), new ones, or some that it has.
  enum class Scope : std::uint8_t { kSome, kNew, kAll } scope = Scope::kSome;
  std::int64_t partitions = 0;
  std::int64_t led = 0;       // those among them that it leads in an epoch that is new to it
  std::int64_t followed = 0;  // those that it follows in one
  States states{};            // also of partitions that the broker has no replica of
};
struct UpdateMetadata {
  std::int64_t partitions = 0;
  std::vector<TopicNumber> created{};  // the topics in this request whose partitions all have a leader
  std::vector<TopicNumber> deleted{};
  States states{};
  std::vector<NodeId> live_brokers{};  // empty: the same as in the previous request
  Zxid covers{};                       // for measurement: the partition states written up to here have been sent
  bool is_complete = false;  // from a KRaft controller, with the state of every partition
};
struct StopReplica {
  std::int64_t partitions = 0;
  bool remove = false;  // from its disk: the topic is being deleted, or others have the replicas now
  TopicNumber topic{};  // whose deletion waits for the response; 0: none
};
struct ControllerRequest {
  NodeId controller{};
  std::int64_t controller_epoch = 0;
  std::int64_t number = 0;
  kraft::Variant<LeaderAndIsr, UpdateMetadata, StopReplica> body{};
  Zxid broker_epoch{};  // the registration that it is meant for; from KRaft, its broker epoch
};
struct ControllerReply {
  std::int64_t number = 0;
  bool accepted = true;  // else: the controller's or the broker's epoch was stale
};
/// A leader asks for a member to be added to an ISR, or removed from it.
struct IsrChange {
  PartitionKey key{};
  NodeId replica{};
  std::int32_t leader_epoch = 0;  // in which the leader decided
  bool joins = false;
  friend bool operator==(const IsrChange&, const IsrChange&) = default;
};
struct AlterPartition {
  std::vector<IsrChange> changes{};
  std::int64_t number = 0;
};
struct AlterPartitionReply {
  std::int64_t number = 0;
  bool accepted = false;  // else: not the controller
  std::vector<IsrChange> ineligible{};  // rejected with INELIGIBLE_REPLICA
};
struct ControlledShutdown {
  Zxid broker_epoch{};
};
struct ControlledShutdownReply {
  bool done = false;  // no partition is led by the broker any more
  kraft::Error error = kraft::Error::kNone;
};
struct AdminRequest {
  std::uint64_t operation = 0;
  enum class Kind : std::uint8_t {
    kCreateTopic,
    kDeleteTopic,
    kTopicConfig,
    kBrokerConfig,
    kAcl,
    kReassign,
    kElectLeaders,
    kElectUncleanLeaders,
  } kind{};
  TopicNumber topic{};
  std::int32_t partitions = 0;
  std::int32_t replication = 0;
  std::map<PartitionKey, Replicas> assignments{};  // of kReassign and elections
  std::shared_ptr<const cluster::DynamicConfig> config{};  // null: the values have no effect on the simulation

  /// The controller's event thread handles it.
  [[nodiscard]] bool changes_partitions() const { return kind >= Kind::kReassign; }
  /// Any broker writes configurations and ACLs to ZooKeeper itself.
  [[nodiscard]] bool needs_controller() const {
    return kind == Kind::kCreateTopic || kind == Kind::kDeleteTopic || changes_partitions();
  }
};
[[nodiscard]] std::string_view api_name(const AdminRequest& request);
struct AdminReply {
  std::uint64_t operation = 0;
  kraft::Error error = kraft::Error::kNone;  // Kafka's, not ZooKeeper's
};

using Packet =
    kraft::Variant<Notification, FollowerInfo, NotLeading, LeaderInfo, AckEpoch, Sync, AckNewLeader, UpToDate, Proposal,
                   Ack, Commit, QuorumPing, QuorumPong, Forward, Revalidate, Revalidated, LeaderGone, ConnectRequest,
                   ConnectResponse, SocketClosed, Ping, Pong, ClientRequest, ClientReply, WatchEvent, SetWatches,
                   ControllerRequest, ControllerReply, AlterPartition, AlterPartitionReply,
                   ControlledShutdown, ControlledShutdownReply, AdminRequest, AdminReply>;

[[nodiscard]] std::string line(const Packet& packet);
[[nodiscard]] std::int64_t bytes(const Packet& packet);
/// The connection that carries it, in either direction.
[[nodiscard]] world::Channel channel_of(const Packet& packet);
/// Whether the message is a Segment.
[[nodiscard]] bool carries_packets(const world::Arrived& arrived);

struct Message;

/// The packets that a node sends to another at one moment, as the world carries them: one write to the socket.
class Segment : public world::Payload {
 public:
  /// Kafka has ten requests in flight (zookeeper.max.in.flight.requests). If more of them travelled together, the
  /// server would be idle meanwhile, and reading take longer than it does.
  static constexpr std::size_t kMost = 3;

  Segment(const Segment&) = delete;
  Segment& operator=(const Segment&) = delete;

  [[nodiscard]] std::span<const Message* const> messages() const { return {messages_.data(), size_}; }
  [[nodiscard]] std::string text() const override;
  [[nodiscard]] std::int64_t size_bytes() const override;
  [[nodiscard]] std::uint64_t fingerprint() const override;

 protected:
  Segment() = default;
  /// The derived class keeps the message alive.
  void append(const Message* message) { messages_[size_++] = message; }

 private:
  std::uint8_t size_ = 0;
  std::array<const Message*, kMost> messages_{};
};

/// A packet, shared by all its recipients. Most packets travel alone, so a message is also a segment of one packet.
struct Message final : Segment {
  Packet packet;
  template <class P>
    requires std::constructible_from<Packet, P>
  explicit Message(P&& p) : packet(std::forward<P>(p)) {
    append(this);
  }
};
using MessageRef = kraft::Ref<Message>;

/// A segment of several packets.
class CombinedSegment final : public Segment {
 public:
  /// In the order of sending; unused elements are null.
  using Messages = std::array<MessageRef, kMost>;

  explicit CombinedSegment(Messages messages) : owned_(std::move(messages)) {
    for (const MessageRef& message : owned_) {
      if (message) append(message.get());
    }
  }

 private:
  Messages owned_;
};

}  // namespace kraftsim::zookeeper
