// Effects: what a protocol object wants of the world after one step, as plain data for the host to carry out.
//
// The acts happen in order: what comes after a `Compute` leaves when that is done. Whatever must be durable before it
// is said is held back by the object itself until it is told that the write is done.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/variant.hpp"
#include "sim/model/host/observation.hpp"
#include "sim/model/zookeeper/packet.hpp"
#include "sim/model/zookeeper/request_queues.hpp"

namespace kraftsim::zookeeper {

// ---- the threads of a node ----
/// All but what the others do.
inline constexpr world::ThreadNumber kMainThread = 0;
/// A server's SyncRequestProcessor, which writes the log.
inline constexpr world::ThreadNumber kSyncThread = 1;
/// A broker's: the event thread of the controller, and the handler of what a controller requests.
inline constexpr world::ThreadNumber kControllerThread = 1;
inline constexpr world::ThreadNumber kHandlerThread = 2;

/// On the node's own connection to `to`.
struct SendRequest {
  NodeId to;
  MessageRef message;
  SendRequest* previous = nullptr;  // set by the host: an earlier act whose message leaves with this one
};
/// On the connection that `to` made to the node.
struct SendResponse {
  NodeId to;
  MessageRef message;
  SendResponse* previous = nullptr;
};
/// Ends the node's own connection to `peer`.
struct Disconnect {
  NodeId peer;
  world::Channel channel = 0;
};
/// Keeps the node busy.
struct Compute {
  Duration cpu;
};
/// Another thread of the node computes for so long, then the node is told `computed`. Replaces what it was told before.
struct ComputeBeside {
  world::ThreadNumber thread;
  Duration cpu;
};
using Act = kraft::Variant<SendRequest, SendResponse, Disconnect, Compute, ComputeBeside>;

/// A transaction that a leader knows to be committed.
struct Committed {
  TxnRef txn;
  std::optional<Time> proposed{};  // none: by an earlier leader
  std::optional<Time> durable{};   // on the leader's own disk, if it is
};

/// States of partitions that a controller is about to send, or has found to be deleted.
struct Decided {
  std::int64_t controller_epoch = 0;
  States states{};
};
/// States of partitions that a broker has applied.
struct Learned {
  States states{};
  bool only_own = false;  // the request had only those of which it has a replica
};

struct Effects {
  std::vector<Act> acts;
  std::int64_t write_bytes = 0;  // more than zero: write and sync so much
  bool syncs_log_dir = false;    // a broker writes and syncs a file, which takes no time but can fail
  bool stop = false;             // the process has ended
  std::vector<Committed> committed;
  std::vector<SessionId> expired;
  std::vector<std::pair<NodeId, cluster::Fact>> facts;
  std::vector<Decided> decided;
  std::vector<Learned> learned;
  Zxid applied{};                     // by a broker: UpdateMetadata::covers
  std::vector<IsrChange> ineligible;  // of a broker's AlterPartition request

  /// Resets all members, but keeps their capacity.
  void clear() {
    acts.clear();
    write_bytes = 0;
    syncs_log_dir = false;
    stop = false;
    committed.clear();
    expired.clear();
    facts.clear();
    decided.clear();
    learned.clear();
    applied = {};
    ineligible.clear();
  }

  void request(NodeId to, MessageRef message) { acts.push_back(SendRequest{to, std::move(message)}); }
  void respond(NodeId to, MessageRef message) { acts.push_back(SendResponse{to, std::move(message)}); }
  template <std::convertible_to<Packet> P>
  void request(NodeId to, P&& packet) {
    request(to, kraft::share<Message>(std::forward<P>(packet)));
  }
  template <std::convertible_to<Packet> P>
  void respond(NodeId to, P&& packet) {
    respond(to, kraft::share<Message>(std::forward<P>(packet)));
  }
  void disconnect(NodeId peer, world::Channel channel) { acts.push_back(Disconnect{peer, channel}); }
  void send(RequestQueues::Output&& due, world::Channel channel) {
    for (const NodeId peer : due.closed) disconnect(peer, channel);
    for (auto& [peer, message] : due.sends) request(peer, std::move(message));
  }
  void compute(Duration cpu) { acts.push_back(Compute{cpu}); }
  void compute_beside(world::ThreadNumber thread, Duration cpu) { acts.push_back(ComputeBeside{thread, cpu}); }
  void observe(NodeId node, cluster::Fact&& fact) { facts.emplace_back(node, std::move(fact)); }
};

}  // namespace kraftsim::zookeeper
