// Step: what an event did in a cluster that ZooKeeper coordinates, for the invariants of this folder.
//
// They see what went over the wire, what was committed and what the servers' logs hold, and compare it with what they
// remember. None looks into a server's reasons.
#pragma once

#include <boost/container/static_vector.hpp>
#include <span>

#include "sim/observe/check/view.hpp"
#include "sim/model/zookeeper/cluster.hpp"

namespace kraftsim::check::ensemble {

using kraft::Duration;
using kraft::Time;
using zookeeper::ConnectionKey;
using zookeeper::DenseMap;
using zookeeper::Path;
using zookeeper::SessionId;
using zookeeper::Watch;
using Told = zookeeper::ZookeeperCluster::Told;
using CommittedTxn = zookeeper::ZookeeperCluster::CommittedTxn;

/// Each invariant has a function `applies`, which is false for a step that can neither violate it nor change its state.
/// Its `check` is called only for the other steps.
struct Step {
  Step(const zookeeper::ZookeeperCluster& of, std::uint64_t step, const world::Arrived* segment, NodeId at)
      : cluster(of), number(step), arrived(segment), node(at) {
    if (const auto found = cluster.servers().find(node); found != cluster.servers().end()) server = &found->second;
    if (arrived == nullptr) return;
    messages_ = static_cast<const zookeeper::Segment&>(*arrived->payload).messages();
    for (const zookeeper::Message* message : messages_) packet_types_ |= bit(message->packet.index());
  }

  const zookeeper::ZookeeperCluster& cluster;
  std::uint64_t number = 0;                   // of the step
  const world::Arrived* arrived;              // nullptr: something else happened
  NodeId node;                                // that it happened to; -1: to nobody
  const zookeeper::Server* server = nullptr;  // that node, if it is a server

  [[nodiscard]] std::span<const Told> said() const { return cluster.said(); }
  [[nodiscard]] std::span<const CommittedTxn> committed() const { return cluster.committed(); }
  [[nodiscard]] bool has_commits() const { return !cluster.committed().empty(); }
  [[nodiscard]] bool is_at_leader() const { return server != nullptr && server->is_leader(); }
  /// Whether a packet of one of these types arrived.
  template <class... Ps>
  [[nodiscard]] bool has_heard() const {
    return (packet_types_ & (bit(zookeeper::Packet::place_of<Ps>()) | ...)) != 0;
  }
  /// Of the packets that arrived, those that are a P.
  template <class P>
  [[nodiscard]] auto heard() const {
    boost::container::static_vector<const P*, zookeeper::Segment::kMost> packets;
    if (!has_heard<P>()) return packets;
    for (const zookeeper::Message* message : messages_) {
      if (const P* packet = get_if<P>(&message->packet)) packets.push_back(packet);
    }
    return packets;
  }

 private:
  static_assert(zookeeper::Packet::kTypes <= 64);
  static constexpr std::uint64_t bit(std::size_t packet_type) { return std::uint64_t{1} << packet_type; }

  std::span<const zookeeper::Message* const> messages_;
  std::uint64_t packet_types_ = 0;  // a bit for each type of packet in `messages_`
};

/// For each server, the number of its applied transactions that an invariant has checked.
class AppliedCursors {
 public:
  /// Whether the step is at a server whose number of applied transactions differs from its cursor.
  [[nodiscard]] bool is_outdated(const Step& step) const {
    if (step.server == nullptr) return false;
    const auto cursor = cursors_.find(step.node);
    return cursor == cursors_.end() || cursor->second != step.server->applied().size();
  }
  /// The cursor of the step's server. It returns to 0 if the server has restarted.
  [[nodiscard]] std::size_t& resume(const Step& step) {
    std::size_t& cursor = cursors_[step.node];
    if (step.server->applied().size() < cursor) cursor = 0;
    return cursor;
  }

 private:
  DenseMap<NodeId, std::size_t> cursors_;
};

}  // namespace kraftsim::check::ensemble
