// Lines and sizes of packets: one visit each, without a catch-all, so that a new packet cannot be forgotten in either.
#include "sim/model/zookeeper/packet.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <type_traits>

#include "core/base/overloaded.hpp"
#include "sim/model/host/metadata_message.hpp"

// The states of partitions are in the digest already, with the writes to ZooKeeper.
template <>
struct kraftsim::engine::Essence<kraftsim::zookeeper::LeaderAndIsr> {
  static auto of(const zookeeper::LeaderAndIsr& body) {
    return std::tie(body.scope, body.partitions, body.led, body.followed);
  }
};
// The ineligible replicas follow from the request and the live brokers.
template <>
struct kraftsim::engine::Essence<kraftsim::zookeeper::AlterPartitionReply> {
  static auto of(const zookeeper::AlterPartitionReply& reply) { return std::tie(reply.number, reply.accepted); }
};
// `is_complete` is only measured.
template <>
struct kraftsim::engine::Essence<kraftsim::zookeeper::UpdateMetadata> {
  static auto of(const zookeeper::UpdateMetadata& body) {
    return std::tie(body.partitions, body.created, body.deleted, body.live_brokers, body.covers);
  }
};
/// The values show in the digest when they are written.
template <>
struct kraftsim::engine::Essence<kraftsim::zookeeper::AdminRequest> {
  static auto of(const zookeeper::AdminRequest& r) {
    return std::tie(r.operation, r.kind, r.topic, r.partitions, r.replication, r.assignments);
  }
};
template <>
struct kraftsim::engine::Essence<kraftsim::zookeeper::Sync> {
  static auto of(const zookeeper::Sync& sync) { return std::tie(sync.keep, sync.txns, sync.snapshot); }
};

namespace kraftsim::zookeeper {

using kraft::overloaded;

namespace {

std::string line(PeerState state) {
  switch (state) {
    case PeerState::kLooking: return "looking";
    case PeerState::kFollowing: return "following";
    case PeerState::kLeading: return "leading";
  }
  return {};
}

std::string line(const ControllerRequest& request) {
  const std::string body = visit(
      overloaded{
          [](const LeaderAndIsr& b) {
            return fmt::format("LeaderAndIsr {} leads={} follows={}", b.partitions, b.led, b.followed);
          },
          [](const UpdateMetadata& b) {
            return fmt::format("UpdateMetadata {} created={} deleted={}", b.partitions, b.created.size(),
                               b.deleted.size());
          },
          [](const StopReplica& b) { return fmt::format("StopReplica {}", b.partitions); },
      },
      request.body);
  return fmt::format("{} controller={} e{} #{}", body, request.controller.value(), request.controller_epoch,
                     request.number);
}

/// Packets of headers and a few numbers: they refer to nothing.
template <class P>
concept FixedSize = std::is_trivially_copyable_v<P>;

template <class P, class... Types>
concept OneOf = (std::same_as<P, Types> || ...);

}  // namespace

std::string_view api_name(const AdminRequest& request) {
  switch (request.kind) {
    case AdminRequest::Kind::kCreateTopic: return "CreateTopics";
    case AdminRequest::Kind::kDeleteTopic: return "DeleteTopics";
    case AdminRequest::Kind::kTopicConfig:
    case AdminRequest::Kind::kBrokerConfig: return "IncrementalAlterConfigs";
    case AdminRequest::Kind::kAcl: return "CreateAcls";
    case AdminRequest::Kind::kReassign: return "AlterPartitionReassignments";
    case AdminRequest::Kind::kElectUncleanLeaders:
    case AdminRequest::Kind::kElectLeaders: return "ElectLeaders";
  }
  return {};
}

world::Channel channel_of(const Packet& packet) {
  namespace channel = cluster::channel;
  return visit(
      overloaded{
          [](const Notification&) { return channel::kElection; },
          [](const OneOf<FollowerInfo, NotLeading, LeaderInfo, AckEpoch, Sync, AckNewLeader, UpToDate, Proposal, Ack,
                         Commit, QuorumPing, QuorumPong, Forward, Revalidate, Revalidated, LeaderGone> auto&) {
            return channel::kQuorum;
          },
          [](const OneOf<ConnectRequest, ConnectResponse, SocketClosed, Ping, Pong, ClientRequest, ClientReply,
                         WatchEvent, SetWatches> auto&) { return channel::kSession; },
          [](const OneOf<ControllerRequest, ControllerReply> auto&) { return channel::kControllerToBroker; },
          [](const OneOf<AlterPartition, AlterPartitionReply> auto&) { return channel::kBrokerToController; },
          [](const OneOf<ControlledShutdown, ControlledShutdownReply> auto&) { return channel::kControlledShutdown; },
          [](const OneOf<AdminRequest, AdminReply> auto&) { return channel::kZookeeperAdmin; },
      },
      packet);
}

bool carries_packets(const world::Arrived& arrived) {
  return cluster::channel::is_zookeeper(arrived.channel) && cluster::metadata_message(arrived) == nullptr;
}

std::string line(const Packet& packet) {
  return visit(
      overloaded{
          [](const Notification& p) {
            return fmt::format("Notification {} vote={} {} e{} round={}", line(p.state), p.vote.leader.value(),
                               show(p.vote.zxid), p.vote.peer_epoch, p.round);
          },
          [](const FollowerInfo& p) { return fmt::format("FOLLOWERINFO e{}", p.accepted_epoch); },
          [](const NotLeading&) { return std::string("refused: not leading"); },
          [](const LeaderInfo& p) { return fmt::format("LEADERINFO e{}", p.epoch); },
          [](const AckEpoch& p) { return fmt::format("ACKEPOCH last={}", show(p.last_zxid)); },
          [](const Sync& p) {
            if (p.snapshot > 0) return fmt::format("SNAP {} znodes NEWLEADER", p.snapshot);
            return fmt::format("DIFF keep={} +{} NEWLEADER", show(p.keep), p.txns.size());
          },
          [](const AckNewLeader&) { return std::string("ACK NEWLEADER"); },
          [](const UpToDate& p) { return fmt::format("UPTODATE {}", show(p.committed)); },
          [](const Proposal& p) { return "PROPOSAL " + line(*p.txn); },
          [](const Ack& p) { return "ACK " + show(p.zxid); },
          [](const Commit& p) { return "COMMIT " + show(p.zxid); },
          [](const QuorumPing&) { return std::string("PING learner"); },
          [](const QuorumPong& p) { return fmt::format("PING touched={}", p.touched.size()); },
          [](const Forward& p) {
            const auto* request = get_if<Request>(&p.request);
            return fmt::format("REQUEST session={:x} xid={} {}", p.session.value(), p.xid,
                               request != nullptr ? line(*request) : std::string("open"));
          },
          [](const Revalidate& p) { return fmt::format("REVALIDATE session={:x}", p.session.value()); },
          [](const Revalidated& p) { return fmt::format("REVALIDATE session={:x} {}", p.session.value(), p.valid); },
          [](const LeaderGone&) { return std::string("closed by the leader"); },
          [](const ConnectRequest& p) {
            return fmt::format("ConnectRequest {:x} session={:x} timeout={} last={}", p.socket, p.session.value(),
                               kraft::line(p.timeout), show(p.last_zxid));
          },
          [](const ConnectResponse& p) {
            return fmt::format("ConnectResponse {:x} session={:x} timeout={}", p.socket, p.session.value(),
                               kraft::line(p.timeout));
          },
          [](const SocketClosed& p) { return fmt::format("closed {:x}", p.socket); },
          [](const Ping& p) { return fmt::format("ping {:x}", p.socket); },
          [](const Pong& p) { return fmt::format("pong {:x}", p.socket); },
          [](const ClientRequest& p) { return fmt::format("request {:x}#{} {}", p.socket, p.xid, line(p.request)); },
          [](const ClientReply& p) {
            return fmt::format("reply {:x}#{} {} v{} {}", p.socket, p.xid, line(p.result.error), p.result.version,
                               p.result.data ? line(p.result.data) : "");
          },
          [](const WatchEvent& p) {
            return fmt::format("event {:x} {}{}", p.socket, line(p.watch.path),
                               p.watch.kind == WatchKind::kChildren ? " children" : "");
          },
          [](const SetWatches& p) {
            return fmt::format("SetWatches {:x} since={} {}", p.socket, show(p.since), p.watches.size());
          },
          [](const ControllerRequest& p) { return line(p); },
          [](const ControllerReply& p) { return fmt::format("ControllerReply #{}", p.number); },
          [](const AlterPartition& p) {
            const auto joining = std::ranges::count_if(p.changes, &IsrChange::joins);
            return fmt::format("AlterPartition {} -{}", joining, std::ssize(p.changes) - joining);
          },
          [](const AlterPartitionReply& p) {
            return std::string(p.accepted ? "AlterPartitionReply" : "AlterPartitionReply NOT_CONTROLLER");
          },
          [](const ControlledShutdown&) { return std::string("ControlledShutdown"); },
          [](const ControlledShutdownReply& p) { return fmt::format("ControlledShutdownReply done={}", p.done); },
          [](const AdminRequest& p) {
            return fmt::format("{} #{} topic={} partitions={} replication={}",
                               api_name(p), p.operation, p.topic.value(),
                               p.partitions, p.replication);
          },
          [](const AdminReply& p) {
            return fmt::format("AdminReply #{} {}", p.operation, line(p.error));
          },
      },
      packet);
}

std::int64_t bytes(const Packet& packet) {
  constexpr std::int64_t kSmall = 40;
  constexpr std::int64_t kPartition = 60;
  const auto count = [](const auto& items) { return static_cast<std::int64_t>(items.size()); };
  return visit(
      overloaded{
          [](const Sync& p) {
            std::int64_t total = 2 * kSmall + p.snapshot * kBytesPerZnode;
            if (p.snapshot > 0) return total;
            for (const TxnRef& txn : p.txns) total += bytes(*txn);
            return total;
          },
          [](const Proposal& p) { return kSmall + bytes(*p.txn); },
          [&](const QuorumPong& p) { return kSmall + 12 * count(p.touched); },
          [](const Forward& p) {
            const auto* request = get_if<Request>(&p.request);
            return kSmall + (request != nullptr ? bytes(*request) : kSmall);
          },
          [](const ClientRequest& p) { return bytes(p.request); },
          [](const ClientReply& p) { return bytes(p.result); },
          [&](const SetWatches& p) { return kSmall + 44 * count(p.watches); },
          [](const ControllerRequest& p) {
            const auto partitions = visit([](const auto& body) { return body.partitions; }, p.body);
            return 2 * kSmall + kPartition * partitions;
          },
          [&](const AlterPartition& p) { return kSmall + kPartition * count(p.changes); },
          [](const AlterPartitionReply&) { return kSmall; },
          [&](const AdminRequest& p) { return kSmall + 24 * count(p.assignments); },
          [kSmall]<FixedSize P>(const P&) { return kSmall; },
      },
      packet);
}

// ---- segments ----

std::string Segment::text() const {
  std::string text;
  for (const Message* message : messages()) text += (text.empty() ? "" : " + ") + line(message->packet);
  return text;
}

std::int64_t Segment::size_bytes() const {
  std::int64_t total = 0;
  for (const Message* message : messages()) total += bytes(message->packet);
  return total;
}

std::uint64_t Segment::fingerprint() const {
  engine::Fingerprint all;
  for (const Message* message : messages()) all.add(message->packet);
  return all.value();
}

}  // namespace kraftsim::zookeeper
