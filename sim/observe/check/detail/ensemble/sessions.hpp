// What clients of ZooKeeper rely on: when a session ends, what ends with it, and that they never see the past again.
// Judged from what goes over the wire and what is committed; no server is asked what it thinks of a session.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

#include "sim/observe/check/detail/ensemble/step.hpp"
#include "sim/observe/check/detail/invariant_list.hpp"

namespace kraftsim::check::ensemble {

class EphemeralsMatchSessions {
 public:
  static constexpr InvariantInfo kInfo{"EphemeralsMatchSessions",
                                       "An ephemeral znode exists for exactly as long as the session that created it.",
                                       "ZooKeeper Programmer's Guide, Ephemeral Nodes", kDelta, assumes::kNothing};

  [[nodiscard]] static bool applies(const Step& step) { return step.has_commits(); }
  [[nodiscard]] Broken check(const Step& step) {
    bool ended = false;
    for (const CommittedTxn& committed : step.committed()) {
      const SessionId session = committed.txn->session;
      if (holds_alternative<zookeeper::EndSession>(committed.txn->body)) {
        ended = true;
        own_[session];  // nothing may be left of it
        open_.erase(session);
      } else if (const auto* changes = get_if<zookeeper::Changes>(&committed.txn->body)) {
        for (const zookeeper::Change& change : *changes) note(session, change);
      } else if (holds_alternative<zookeeper::OpenSession>(committed.txn->body)) {
        open_.insert(session);
      }
    }
    return ended ? look(step.cluster.truth().tree()) : Broken{};
  }

 private:
  void note(SessionId session, const zookeeper::Change& change) {
    if (const auto* create = get_if<zookeeper::Create>(&change); create != nullptr && create->ephemeral) {
      own_[session].insert(create->path);
      ephemeral_kinds_[static_cast<std::size_t>(create->path.kind)] = true;
    } else if (const auto* remove = get_if<zookeeper::Delete>(&change)) {
      if (!ephemeral_kinds_[static_cast<std::size_t>(remove->path.kind)]) return;
      for (auto& [owner, paths] : own_) paths.erase(remove->path);
    }
  }
  Broken look(const zookeeper::ZnodeTree& tree) {
    for (auto it = own_.begin(); it != own_.end();) {
      const auto& [session, paths] = *it;
      const bool lives = open_.contains(session);
      for (const Path& path : paths) {
        const zookeeper::Znode* znode = tree.find(path);
        const bool is_there = znode != nullptr && znode->owner == session;
        if (is_there != lives)
          return line(path) + (lives ? " was deleted before its session ended" : " outlives its session");
      }
      it = lives ? std::next(it) : own_.erase(it);
    }
    return {};
  }

  std::set<SessionId> open_;
  std::map<SessionId, std::set<Path>> own_;
  std::array<bool, Path::kKinds> ephemeral_kinds_{};  // true for every kind of path that was ever in `own_`
};

class NoEarlySessionExpiry {
 public:
  static constexpr InvariantInfo kInfo{
      "NoEarlySessionExpiry",
      "A session expires only after the ensemble leader has seen no activity from it for the full session timeout.",
      "ZooKeeper Programmer's Guide, ZooKeeper Sessions", kDelta, assumes::kNothing};

  [[nodiscard]] bool applies(const Step& step) const {
    if (step.server == nullptr) return false;
    if (!step.said().empty()) return true;
    return step.is_at_leader() && (step.server->epoch() > epoch_ || !step.cluster.expired().empty() ||
                                   step.has_heard<zookeeper::QuorumPong, zookeeper::Ping, zookeeper::ClientRequest>());
  }
  [[nodiscard]] Broken check(const Step& step) {
    // Its expiries come before what it hears in the same event.
    const zookeeper::Server* server = step.server;
    note_sockets(step);
    if (!server->is_leader()) return {};
    const Time now = step.cluster.world().local_now(step.node);
    if (server->epoch() > epoch_) {  // a new leader lets all begin anew
      epoch_ = server->epoch();
      began_ = now;
      heard_.clear();
    }
    if (server->epoch() == epoch_) {
      for (const auto& [session, timeout] : step.cluster.expired()) {
        const auto heard = heard_.find(session);
        const Time last = heard == heard_.end() ? began_ : heard->second;
        if (now - last >= timeout) continue;
        return fmt::format("session {:x} with timeout {} expired {} after its last activity", session.value(),
                           kraft::line(timeout), kraft::line(now - last));
      }
      listen(step, *server, now);
    }
    return {};
  }

 private:
  /// Which session a socket is for, as its client is told.
  void note_sockets(const Step& step) {
    for (const Told& told : step.said()) {
      const auto* response = get_if<zookeeper::ConnectResponse>(&told.message->packet);
      if (response == nullptr || response->timeout == Duration::zero()) continue;
      sockets_[{told.from, {told.to, response->socket}}] = response->session;
    }
  }
  /// To whom it listens itself: neither to learners that it has given up nor to sockets that it has closed.
  void listen(const Step& step, const zookeeper::Server& server, Time now) {
    for (const auto* pong : step.heard<zookeeper::QuorumPong>()) {
      if (!server.has_learner(step.arrived->from)) continue;
      for (const SessionId session : pong->touched) heard_[session] = now;
    }
    const auto of_socket = [&](std::int64_t number) {
      const ConnectionKey key{step.arrived->from, number};
      if (!server.has_socket(key)) return;
      const auto socket = sockets_.find({step.node, key});
      if (socket != sockets_.end()) heard_[socket->second] = now;
    };
    for (const auto* ping : step.heard<zookeeper::Ping>()) of_socket(ping->socket);
    for (const auto* request : step.heard<zookeeper::ClientRequest>()) of_socket(request->socket);
  }

  std::int64_t epoch_ = 0;
  Time began_{};
  std::map<SessionId, Time> heard_;  // by the leader's own clock
  std::map<std::pair<NodeId, ConnectionKey>, SessionId> sockets_;
};

class MonotonicReads {
 public:
  static constexpr InvariantInfo kInfo{
      "MonotonicReads", "A ZooKeeper client never receives a response from a state older than one it has already seen.",
      "ZooKeeper Programmer's Guide, Consistency Guarantees", kDelta, assumes::kNothing};

  [[nodiscard]] static bool applies(const Step& step) {
    return step.has_heard<zookeeper::ConnectResponse, zookeeper::ClientReply>();
  }
  [[nodiscard]] Broken check(const Step& step) {
    for (const auto* response : step.heard<zookeeper::ConnectResponse>()) {
      // A server that resumes after a pause may answer on a socket that the client has since replaced.
      std::int64_t& present = clients_[client(step.node, response->socket)].socket;
      present = std::max(present, response->socket);
    }
    for (const auto* reply : step.heard<zookeeper::ClientReply>()) {
      Seen& seen = clients_[client(step.node, reply->socket)];
      if (seen.socket != reply->socket) continue;  // it has left that server
      if (reply->zxid < seen.last) {
        return fmt::format("n{} received a response at zxid {} after seeing {}", step.node.value(), show(reply->zxid),
                           show(seen.last));
      }
      seen.last = reply->zxid;
    }
    return {};
  }

 private:
  struct Seen {
    std::int64_t socket = 0;  // the present one
    zookeeper::Zxid last{};
  };
  /// The upper half of a socket's number tells the clients of a node apart (Client).
  static std::pair<NodeId, std::int64_t> client(NodeId node, std::int64_t socket) { return {node, socket >> 32U}; }

  std::map<std::pair<NodeId, std::int64_t>, Seen> clients_;
};

using SessionInvariants = InvariantList<EphemeralsMatchSessions, NoEarlySessionExpiry, MonotonicReads>;

}  // namespace kraftsim::check::ensemble
