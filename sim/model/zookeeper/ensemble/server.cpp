// A server's life: which role it is in, its log, and what a committed transaction does to it. What each role does is in
// the file of that role.
#include "sim/model/zookeeper/ensemble/server.hpp"

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/model/zookeeper/reasons.hpp"

namespace kraftsim::zookeeper {

using kraft::kNever;
using kraft::overloaded;

Server::Server(NodeId self, std::vector<NodeId> ensemble, const ServerConfig& config, const ZnodeTree& initial,
               ServiceCosts costs, kraft::Rng rng)
    : self_(self),
      ensemble_(std::move(ensemble)),
      config_(config),
      costs_(std::move(costs)),
      rng_(rng),
      tick_phase_(rng_.between(Duration::zero(), config.tick)),
      election_(self_, ensemble_, config_),
      tree_(initial) {}

void Server::configure(const ServerConfig& config) {
  config_ = config;
  election_ = Election(self_, ensemble_, config_);
}

void Server::start(Time now, Effects& fx) {
  // ZooKeeperServer.initializeNextSessionId: unique across servers and restarts.
  next_session_ = (std::int64_t{self_.value()} << 56U) | (kraft::nanos(now) / 1'000'000 << 16U);
  const Duration load = in_memory_ ? Duration{} : costs_.take(Service::kSnapshotRead, tree_.size());
  in_memory_ = true;
  fx.compute(load);
  look(now + load, fx);
}

void Server::complete_write() {
  disk_.synced = std::max(disk_.synced, writing_.value());
  writing_.reset();
  if (disk_.previous && disk_.synced >= disk_.previous->log_size) disk_.previous.reset();
}

void Server::crash() {
  if (writing_) complete_write();
  disk_.log.resize(disk_.synced);
  if (const auto previous = std::exchange(disk_.previous, {})) disk_.current_epoch = previous->epoch;
  election_ = Election(self_, ensemble_, config_);
  role_ = Looking{};
  in_memory_ = false;
  tree_ = ZnodeTree(tree_.initial());
  applied_ = 0;
  after_write_.clear();
  unwritten_ = 0;
  after_next_write_.clear();
  sockets_.clear();
  local_.clear();
  watches_.clear();
}

const SessionTracker* Server::tracker() const {
  return is_leader() ? &get<Leading>(role_).tracker : nullptr;
}

// ---- elections ----

void Server::look(Time now, Effects& fx) {
  if (!holds_alternative<Looking>(role_)) {
    fx.observe(self_, cluster::EnsemblePhase{cluster::Phase::kDetected});
    if (const Duration stop = costs_.take(Service::kStopRole); stop > Duration{}) fx.compute(stop);
  }
  // Whoever loses the quorum closes its clients' sockets before it looks for a leader (ZooKeeperServer.shutdown).
  close_all_sockets(fx);
  visit(overloaded{
                 [](const Looking&) {},
                 [&](const Following& following) { fx.disconnect(following.leader, cluster::channel::kQuorum); },
                 [&](const Leading& leading) {
                   for (const auto& [id, learner] : leading.learners) fx.respond(id, LeaderGone{});
                 },
             },
             role_);
  after_write_.clear();  // what it was about to say was for whom it has just left
  after_next_write_.clear();
  role_ = Looking{};
  fx.observe(self_, cluster::RoleChanged{"looking", epoch()});
  fx.observe(self_, cluster::RoundStarted{cluster::RoundType::kEnsemble, epoch(), "no leader"});
  Election::Out out;
  election_.start(now, {.peer_epoch = disk_.current_epoch, .zxid = last_logged(), .leader = self_}, out);
  send_votes(out, fx);
}

void Server::send_votes(const Election::Out& out, Effects& fx) {
  for (const auto& [to, notification] : out) fx.request(to, notification);
}

void Server::receive_notification(Time now, NodeId from, const Notification& notification, Effects& fx) {
  if (holds_alternative<Looking>(role_)) {
    Election::Out out;
    election_.receive(now, from, notification, out);
    send_votes(out, fx);
    after_election(now, fx);
    return;
  }
  if (notification.state != PeerState::kLooking) return;
  const bool leads = holds_alternative<Leading>(role_);
  fx.request(from, Notification{.state = leads ? PeerState::kLeading : PeerState::kFollowing,
                                .vote = election_.vote(),
                                .round = election_.round()});
}

void Server::after_election(Time now, Effects& fx) {
  if (!election_.winner()) return;
  const NodeId leader = election_.winner()->leader;
  if (leader == self_) {
    lead(now, fx);
  } else {
    fx.observe(self_,
               cluster::VoteDecided{cluster::RoundType::kEnsemble, epoch(), leader, cluster::VoteResult::kGranted});
    follow(now, leader, fx);
  }
}

// ---- what happens ----

void Server::end_step(Time now, Effects& fx) {
  if (!opened_.empty()) read_early(now, fx);
  flush(fx);
}

void Server::receive(Time now, NodeId from, const Packet& packet, Effects& fx) {
  const auto from_leader = [&](const auto&) {
    const auto* following = get_if<Following>(&role_);
    if (following != nullptr && following->leader == from) receive_following(now, packet, fx);
  };
  const auto from_learner = [&](const auto&) {
    if (holds_alternative<Leading>(role_)) receive_leading(now, from, packet, fx);
  };
  const auto not_for_servers = [](const auto&) { ENSURE(false, "no server gets such a packet"); };
  visit(
      overloaded{
          [&](const Notification& p) { receive_notification(now, from, p, fx); },
          [&](const FollowerInfo& p) {
            // Nobody listens on the quorum port of a server that does not lead.
            if (holds_alternative<Leading>(role_)) {
              from_learner(p);
            } else {
              fx.respond(from, NotLeading{});
            }
          },
          [&](const AckEpoch& p) { from_learner(p); },
          [&](const AckNewLeader& p) { from_learner(p); },
          [&](const Ack& p) { from_learner(p); },
          [&](const QuorumPong& p) { from_learner(p); },
          [&](const Forward& p) { from_learner(p); },
          [&](const Revalidate& p) { from_learner(p); },
          [&](const NotLeading& p) { from_leader(p); },
          [&](const LeaderInfo& p) { from_leader(p); },
          [&](const Sync& p) { from_leader(p); },
          [&](const UpToDate& p) { from_leader(p); },
          [&](const Proposal& p) { from_leader(p); },
          [&](const Commit& p) { from_leader(p); },
          [&](const QuorumPing& p) { from_leader(p); },
          [&](const Revalidated& p) { from_leader(p); },
          [&](const LeaderGone& p) { from_leader(p); },
          [&](const ConnectRequest& p) { receive_connect(now, from, p, fx); },
          [&](const SocketClosed& p) { forget_socket({from, p.socket}); },
          [&](const Ping& p) { receive_ping(now, {from, p.socket}, fx); },
          [&](const ClientRequest& p) { receive_request(now, {from, p.socket}, p, fx); },
          [&](const SetWatches& p) { set_watches({from, p.socket}, p, fx); },
          [&](const ConnectResponse& p) { not_for_servers(p); },
          [&](const Pong& p) { not_for_servers(p); },
          [&](const ClientReply& p) { not_for_servers(p); },
          [&](const WatchEvent& p) { not_for_servers(p); },
          [&](const ControllerRequest& p) { not_for_servers(p); },
          [&](const ControllerReply& p) { not_for_servers(p); },
          [&](const AlterPartition& p) { not_for_servers(p); },
          [&](const AlterPartitionReply& p) { not_for_servers(p); },
          [&](const ControlledShutdown& p) { not_for_servers(p); },
          [&](const ControlledShutdownReply& p) { not_for_servers(p); },
          [&](const AdminRequest& p) { not_for_servers(p); },
          [&](const AdminReply& p) { not_for_servers(p); },
      },
      packet);
  end_step(now, fx);
}

void Server::connection_lost(Time now, const world::ConnectionLost& lost, Effects& fx) {
  const NodeId peer = lost.peer;
  if (lost.channel == cluster::channel::kElection) return election_.connection_lost(peer);
  if (lost.as_client) {
    auto* following = get_if<Following>(&role_);
    if (following == nullptr || following->leader != peer) return;
    if (following->stage == Following::Stage::kDialing) {
      dial_failed(now, *following, fx);
    } else {
      fx.observe(self_, reasons::unreachable({}, peer));
      look(now, fx);
    }
    return;
  }
  if (auto* leading = get_if<Leading>(&role_)) leading->learners.erase(peer);
  const auto first = sockets_.lower_bound({peer, 0});
  std::vector<ConnectionKey> gone;
  for (auto it = first; it != sockets_.end() && it->first.node == peer; ++it) gone.push_back(it->first);
  for (const ConnectionKey& key : gone) forget_socket(key);
}

void Server::timer(Time now, Effects& fx) {
  visit(overloaded{
                 [&](Looking&) {
                   Election::Out out;
                   election_.timer(now, out);
                   send_votes(out, fx);
                 },
                 [&](Following& following) { learner_timer(now, following, fx); },
                 [&](Leading& leading) { leader_timer(now, leading, fx); },
             },
             role_);
  if (holds_alternative<Looking>(role_)) after_election(now, fx);
  end_step(now, fx);
}

Time Server::wake_at() const {
  return visit(
      overloaded{
          [&](const Looking&) { return election_.wake_at(); },
          [&](const Following& following) { return std::min(following.dial_at, leader_silent_at(following)); },
          [&](const Leading& leading) {
            const Time expiry = std::max(leading.tracker.next_expiry(), leading.tracker_resumes);
            return std::min({leading.deadline, leading.ping_at, expiry});
          },
      },
      role_);
}

// ---- the log ----

void Server::append(TxnRef txn) {
  ENSURE_LT(last_logged(), txn->zxid);
  unwritten_ += bytes(*txn);
  disk_.log.push_back(std::move(txn));
}

void Server::persist(std::int64_t bytes, std::vector<Act> then) {
  unwritten_ += bytes;
  std::ranges::move(then, std::back_inserter(after_next_write_));
}

/// Elections compare currentEpoch before the log, so it must not be durable before the history that it stands for
/// (ZOOKEEPER-4785).
void Server::enter_epoch(std::int64_t epoch) {
  const std::int64_t durable = disk_.previous ? disk_.previous->epoch : disk_.current_epoch;
  disk_.previous.reset();
  if (disk_.synced < disk_.log.size()) disk_.previous = {.epoch = durable, .log_size = disk_.log.size()};
  disk_.current_epoch = epoch;
}

/// SyncRequestProcessor, a thread of its own: it writes all that has come since it began its last write.
void Server::flush(Effects& fx) {
  if (writing_ || unwritten_ == 0) return;
  fx.write_bytes = std::exchange(unwritten_, 0);
  writing_ = disk_.log.size();
  after_write_.swap(after_next_write_);  // with no write in progress, `after_write_` is empty
}

void Server::write_done(Time now, Effects& fx) {
  complete_write();
  for (Act& act : after_write_) fx.acts.push_back(std::move(act));
  after_write_.clear();
  visit(overloaded{
                 [](const Looking&) {},
                 [&](Following& following) {
                   if (following.acked >= last_synced() || following.stage < Following::Stage::kSyncing) return;
                   following.acked = last_synced();
                   fx.request(following.leader, Ack{following.acked});
                 },
                 [&](Leading& leading) {
                   const Zxid synced = last_synced();
                   for (Outstanding& txn : leading.outstanding) {
                     if (txn.zxid <= synced && !txn.durable) txn.durable = now;
                   }
                   if (leading.stage == Leading::Stage::kServing) advance_commit(leading, fx);
                   serve_if_synced(now, leading, fx);
                 },
             },
             role_);
  end_step(now, fx);
}

void Server::apply_until(Zxid zxid, Effects& fx) {
  while (applied_ < disk_.log.size() && disk_.log[applied_]->zxid <= zxid) {
    apply(*disk_.log[applied_++], fx);
  }
}

void Server::apply(const Txn& txn, Effects& fx) {
  TouchedPaths touched;
  tree_.apply(txn, touched);
  if (!is_serving()) return;  // history: nobody watches or waits
  fx.compute(costs_.take(Service::kWrite));
  fire_watches(touched, txn.zxid, fx);
  auto* leading = get_if<Leading>(&role_);
  if (leading != nullptr && holds_alternative<EndSession>(txn.body)) {
    leading->tracker.remove(txn.session);
    leading->owners.erase(txn.session);
  }
  answer_transaction(txn, fx);
}

// ---- looking in ----

std::uint64_t Server::fingerprint() const {
  std::uint64_t hash = role_.index();
  hash = hash * 31 + static_cast<std::uint64_t>(disk_.accepted_epoch);
  hash = hash * 31 + static_cast<std::uint64_t>(last_logged().value());
  return hash * 31 + static_cast<std::uint64_t>(tree_.last_zxid().value());
}

std::string Server::role() const {
  if (holds_alternative<Looking>(role_)) return "looking";
  return holds_alternative<Following>(role_) ? "following" : "leading";
}

std::string Server::describe() const {
  const std::string stage = visit(
      overloaded{
          [](const Looking&) { return std::string("looking"); },
          [&](const Following& f) {
            return fmt::format("{} n{}", is_serving() ? "following" : "joining", f.leader.value());
          },
          [&](const Leading& l) {
            return fmt::format("{} learners={}", is_serving() ? "leading" : "preparing to lead", l.learners.size());
          },
      },
      role_);
  return fmt::format("n{} {} e{} log={} applied={} sockets={} sessions={}", self_.value(), stage, disk_.current_epoch,
                     show(last_logged()), show(tree_.last_zxid()), sockets_.size(), tree_.sessions().size());
}

}  // namespace kraftsim::zookeeper
