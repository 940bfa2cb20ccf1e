// Server: one ZooKeeper server. A value without a pointer to the world; the host tells it what happens and carries out
// the effects.
//
// It looks (Election), follows or leads. A leader goes through discovery (an epoch that a quorum has promised),
// synchronisation (a quorum has its history) and broadcast (ZAB); only in broadcast do servers serve clients. Reads are
// answered from the server's own tree, writes go to the leader, become transactions, and are answered by the server
// that the client uses once that has applied them. On disk are the log and two epochs; everything else a crash takes
// along.
//
//   server.cpp          life, roles, the log and its group commit, applying transactions
//   server_leader.cpp   what a leader does with its learners, transactions and sessions
//   server_learner.cpp  the other side of that
//   server_clients.cpp  sockets, reads, watches
//
// What grows with the tree takes as long: a new leader writes all of it to disk before it listens, a server that starts
// reads it, and so does a learner that lags too far for a DIFF. Nothing is throttled.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "core/base/rng.hpp"
#include "core/base/variant.hpp"
#include "sim/model/world/reseed.hpp"
#include "sim/model/zookeeper/config.hpp"
#include "sim/model/zookeeper/dense_map.hpp"
#include "sim/model/zookeeper/effects.hpp"
#include "sim/model/zookeeper/ensemble/election.hpp"
#include "sim/model/zookeeper/path_map.hpp"
#include "sim/model/zookeeper/service_costs.hpp"
#include "sim/model/zookeeper/ensemble/session_tracker.hpp"
#include "sim/model/zookeeper/ensemble/znode_tree.hpp"

namespace kraftsim::zookeeper {

class Server {
 public:
  Server(NodeId self, std::vector<NodeId> ensemble, const ServerConfig& config, const ZnodeTree& initial,
         ServiceCosts costs, kraft::Rng rng);

  /// Of a server that is down: it starts with these settings.
  void configure(const ServerConfig& config);
  void start(Time now, Effects& fx);
  /// The process ends. The kernel completes the write in progress, unless `abort_write` came before.
  void crash();
  void abort_write() { writing_.reset(); }
  /// Of a server that is down.
  void wipe() {
    disk_ = {};
    was_emptied_ = true;
  }
  /// It has none of the cluster's data, not even the initial tree. It then accepts no session.
  [[nodiscard]] bool is_empty() const { return was_emptied_ && disk_.log.empty(); }
  void receive(Time now, NodeId from, const Packet& packet, Effects& fx);
  void connection_lost(Time now, const world::ConnectionLost& lost, Effects& fx);
  /// The sync thread has written what it was to. What came meanwhile goes into one more write.
  void write_done(Time now, Effects& fx);
  void timer(Time now, Effects& fx);
  [[nodiscard]] Time wake_at() const;

  /// In broadcast, as the leader.
  [[nodiscard]] bool is_leader() const {
    const auto* leading = get_if<Leading>(&role_);
    return leading != nullptr && leading->stage == Leading::Stage::kServing;
  }
  /// Takes clients.
  [[nodiscard]] bool is_serving() const {
    const auto* following = get_if<Following>(&role_);
    return is_leader() || (following != nullptr && following->stage == Following::Stage::kServing);
  }
  [[nodiscard]] const ServerConfig& config() const { return config_; }
  [[nodiscard]] std::int64_t epoch() const { return disk_.current_epoch; }
  [[nodiscard]] std::int64_t accepted_epoch() const { return disk_.accepted_epoch; }
  /// "looking", "following", "leading".
  [[nodiscard]] std::string role() const;
  [[nodiscard]] Zxid last_logged() const { return disk_.log.empty() ? Zxid{} : disk_.log.back()->zxid; }
  [[nodiscard]] const ZnodeTree& tree() const { return tree_; }
  [[nodiscard]] std::size_t sockets() const { return sockets_.size(); }
  /// It leads, and the other one is its learner.
  [[nodiscard]] bool has_learner(NodeId peer) const {
    const auto* leading = get_if<Leading>(&role_);
    return leading != nullptr && leading->learners.contains(peer);
  }
  [[nodiscard]] bool has_socket(ConnectionKey key) const { return sockets_.contains(key); }
  /// Of its log, what it has applied, and what would survive a crash.
  [[nodiscard]] std::span<const TxnRef> applied() const { return std::span(disk_.log).first(applied_); }
  [[nodiscard]] std::span<const TxnRef> durable() const { return std::span(disk_.log).first(disk_.synced); }
  /// The leader's, while it leads; nullptr otherwise.
  [[nodiscard]] const SessionTracker* tracker() const;
  /// One word that differs when the server does.
  [[nodiscard]] std::uint64_t fingerprint() const;
  [[nodiscard]] std::string describe() const;
  void reseed(const engine::Reseed& reseed) {
    reseed.apply(rng_);
    costs_.reseed(reseed);
  }

 private:
  // ---- roles ----
  struct Looking {};
  struct Following {
    NodeId leader;
    enum class Stage : std::uint8_t { kDialing, kDiscovery, kSyncing, kServing } stage = Stage::kDialing;
    Time heard{};
    std::int64_t socket = 0;
    std::int64_t attempts = 0;
    Time dial_at = kraft::kNever;
    Zxid acked{};
    std::set<SessionId> touched{};  // since the leader's last ping
  };
  /// LearnerHandler.SyncLimitCheck: the oldest proposal that it watches, and the latest after that.
  struct AwaitedAcks {
    struct Sent {
      Zxid zxid;
      Time at{};
    };
    std::optional<Sent> current;
    std::optional<Sent> next;

    void proposed(Zxid zxid, Time now) { (current ? next : current) = Sent{zxid, now}; }
    void acked(Zxid zxid) {
      while (current && current->zxid <= zxid) current = std::exchange(next, std::nullopt);
    }
  };
  struct Learner {
    std::int64_t accepted_epoch = 0;
    std::int64_t socket = 0;
    bool epoch_acked = false;
    bool forwarding = false;  // gets proposals and commits
    bool synced = false;      // has acknowledged NEWLEADER
    Zxid last{};              // of its log when it came
    Zxid acked{};
    std::int64_t deadline_tick = 0;  // heard of again by then, or given up
    AwaitedAcks awaited{};
  };
  struct Outstanding {
    Zxid zxid;
    Time proposed{};
    std::optional<Time> durable{};
  };
  struct Leading {
    Leading(ZnodeTree state, SessionTracker sessions) : ahead(std::move(state)), tracker(std::move(sessions)) {}

    enum class Stage : std::uint8_t { kDiscovery, kSynchronization, kServing } stage = Stage::kDiscovery;
    Time deadline = kraft::kNever;  // of discovery and synchronisation
    std::int64_t epoch = 0;         // once decided
    std::set<NodeId> accepted_by;   // learners that accepted the epoch from this leader
    DenseMap<NodeId, Learner> learners;
    Zxid last_proposed{};
    Zxid committed{};
    std::deque<Outstanding> outstanding;
    ZnodeTree ahead;  // with all proposals applied
    SessionTracker tracker;
    std::map<SessionId, NodeId> owners;  // the server that each client uses
    std::int64_t tick = 0;
    bool half_tick = false;
    Time ping_at = kraft::kNever;
    Time tracker_resumes{};  // no session expires before this time
  };

  // ---- server.cpp ----
  void look(Time now, Effects& fx);
  void send_votes(const Election::Out& out, Effects& fx);
  void after_election(Time now, Effects& fx);
  void receive_notification(Time now, NodeId from, const Notification& notification, Effects& fx);
  void end_step(Time now, Effects& fx);
  void append(TxnRef txn);
  void persist(std::int64_t bytes, std::vector<Act> then);
  void enter_epoch(std::int64_t epoch);
  void flush(Effects& fx);
  void complete_write();
  void apply_until(Zxid zxid, Effects& fx);
  void apply(const Txn& txn, Effects& fx);
  [[nodiscard]] Zxid last_synced() const { return disk_.synced == 0 ? Zxid{} : disk_.log[disk_.synced - 1]->zxid; }
  [[nodiscard]] bool is_quorum(std::size_t servers) const { return servers > ensemble_.size() / 2; }

  // ---- server_leader.cpp ----
  void lead(Time now, Effects& fx);
  void receive_leading(Time now, NodeId from, const Packet& packet, Effects& fx);
  void learner_arrives(Leading& leading, NodeId from, const FollowerInfo& info, Effects& fx);
  void decide_epoch(Leading& leading);
  void learner_promises(Leading& leading, NodeId from, const AckEpoch& ack, Effects& fx);
  void synchronize(NodeId to, Learner& learner, Effects& fx);
  void learner_synced(Time now, Leading& leading, NodeId from, Effects& fx);
  void serve_if_synced(Time now, Leading& leading, Effects& fx);
  void serve_as_leader(Time now, Leading& leading, Effects& fx);
  void prepare(Time now, Leading& leading, NodeId origin, SessionId session, std::int64_t xid,
               const kraft::Variant<Request, OpenSession>& request, Effects& fx);
  [[nodiscard]] Txn::Body decide(const Leading& leading, NodeId origin, SessionId session,
                                 const kraft::Variant<Request, OpenSession>& request) const;
  void propose(Time now, Leading& leading, SessionId session, std::int64_t xid, Txn::Body body, Effects& fx);
  static void broadcast(const Leading& leading, const MessageRef& message, Effects& fx);
  void advance_commit(Leading& leading, Effects& fx);
  bool revalidate(Time now, Leading& leading, SessionId session, NodeId owner);
  void leader_timer(Time now, Leading& leading, Effects& fx);
  void resume(Time now, Leading& leading);
  bool end_half_tick(Time now, Leading& leading, Effects& fx);

  // ---- server_learner.cpp ----
  void follow(Time now, NodeId leader, Effects& fx);
  void dial(Time now, Following& following, Effects& fx);
  void dial_failed(Time now, Following& following, Effects& fx);
  void receive_following(Time now, const Packet& packet, Effects& fx);
  void learner_timer(Time now, Following& following, Effects& fx);
  [[nodiscard]] Time leader_silent_at(const Following& following) const;

  // ---- server_clients.cpp ----
  struct Pending {
    std::int64_t xid = 0;
    enum class Kind : std::uint8_t { kPing, kRead, kWrite } kind = Kind::kPing;
    Request read{};  // of kRead
  };
  struct Socket {
    SessionId session = kNoSession;
    Duration timeout{};
    bool established = false;
    std::deque<Pending> pending;  // from the first write that is not answered on
    std::vector<ClientRequest> early;  // that came before its session stood: not read until then (disableRecv)
  };
  void receive_connect(Time now, NodeId from, const ConnectRequest& request, Effects& fx);
  void receive_request(Time now, ConnectionKey key, const ClientRequest& request, Effects& fx);
  void set_watches(ConnectionKey key, const SetWatches& request, Effects& fx);
  void to_leader(Time now, SessionId session, std::int64_t xid, kraft::Variant<Request, OpenSession> request,
                 Effects& fx);
  void revalidated(SessionId session, bool valid, Effects& fx);
  void touch(Time now, SessionId session);
  void read_early(Time now, Effects& fx);
  void receive_ping(Time now, ConnectionKey key, Effects& fx);
  void answer_ping(ConnectionKey key, Effects& fx);
  void answer_read(ConnectionKey key, std::int64_t xid, const Request& request, Effects& fx);
  void answer_transaction(const Txn& txn, Effects& fx);
  void establish(ConnectionKey key, Socket& socket, bool fresh, Effects& fx);
  void fire_watches(const TouchedPaths& touched, Zxid zxid, Effects& fx);
  void fire(const Watch& watch, Effects& fx);
  void close_socket(ConnectionKey key, Effects& fx);
  void forget_socket(ConnectionKey key);
  void close_all_sockets(Effects& fx);

  // ---- who it is ----
  NodeId self_;
  std::vector<NodeId> ensemble_;
  ServerConfig config_;
  ServiceCosts costs_;
  kraft::Rng rng_;
  Duration tick_phase_{};

  // ---- on disk ----
  struct Stored {
    std::int64_t accepted_epoch = 0;
    std::int64_t current_epoch = 0;
    std::vector<TxnRef> log;
    std::size_t synced = 0;  // so many of the log would survive a crash
    /// A crash restores `epoch` as the current one until `log_size` transactions are synced.
    struct Previous {
      std::int64_t epoch = 0;
      std::size_t log_size = 0;
    };
    std::optional<Previous> previous;
  };
  Stored disk_;

  // ---- in memory ----
  Election election_;
  kraft::Variant<Looking, Following, Leading> role_;
  bool was_emptied_ = false;
  bool in_memory_ = true;    // its data; a run begins with all servers so
  ZnodeTree tree_;           // the log's first `applied_` transactions
  std::size_t applied_ = 0;
  std::optional<std::size_t> writing_;  // so many of the log does the present write make durable
  std::vector<Act> after_write_;        // what may be said then
  std::int64_t unwritten_ = 0;          // bytes for the next write
  std::vector<Act> after_next_write_;
  std::int64_t next_session_ = 0;
  std::map<ConnectionKey, Socket> sockets_;
  std::vector<ConnectionKey> opened_;  // with early requests, in this step
  std::map<SessionId, ConnectionKey> local_;  // the socket of each session that uses this server
  WatchMap<std::set<ConnectionKey>> watches_;
};

}  // namespace kraftsim::zookeeper
