// The leader: Leader, LearnerHandler, PrepRequestProcessor and SessionTracker of ZooKeeper, as steps. Whatever it
// decides becomes a transaction before it takes effect, the end of a session included.
#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/model/zookeeper/reasons.hpp"
#include "sim/model/zookeeper/ensemble/server.hpp"

namespace kraftsim::zookeeper {

using kraft::kNever;
using kraft::overloaded;

namespace {
// LearnerHandler.syncFollower: what the last so many transactions do not cover comes from the log on disk, unless that
// is more than a third of the tree (ZKDatabase.snapshotSizeFactor, 0.33).
constexpr std::int64_t kCommittedLog = 500;
constexpr std::int64_t kLogsInATree = 3;
}  // namespace

// ---- discovery and synchronisation ----

/// Leader.lead: it makes a snapshot (ZooKeeperServer.loadData) before it deals with anybody who has connected.
void Server::lead(Time now, Effects& fx) {
  const Duration start = costs_.take(Service::kLeaderStart) + costs_.take(Service::kSnapshotWrite, tree_.size());
  fx.compute(start);
  fx.observe(self_, cluster::EnsemblePhase{cluster::Phase::kElected});
  Leading& leading = role_.emplace<Leading>(tree_, SessionTracker(config_.tick, tick_phase_));
  leading.deadline = now + start + config_.init_limit * config_.tick;
  if (is_quorum(1)) decide_epoch(leading);
  fx.observe(self_, cluster::RoleChanged{"leading", epoch()});
}

void Server::receive_leading(Time now, NodeId from, const Packet& packet, Effects& fx) {
  Leading& leading = get<Leading>(role_);
  if (const auto* info = get_if<FollowerInfo>(&packet)) {
    learner_arrives(leading, from, *info, fx);
    return;
  }
  const auto it = leading.learners.find(from);
  if (it == leading.learners.end()) return;  // given up; it will learn so from LeaderGone
  Learner& learner = it->second;
  if (learner.synced) learner.deadline_tick = leading.tick + config_.sync_limit;

  if (const auto* ack_epoch = get_if<AckEpoch>(&packet)) {
    learner_promises(leading, from, *ack_epoch, fx);
  } else if (holds_alternative<AckNewLeader>(packet)) {
    learner_synced(now, leading, from, fx);
  } else if (const auto* ack = get_if<Ack>(&packet)) {
    learner.acked = std::max(learner.acked, ack->zxid);
    learner.awaited.acked(ack->zxid);
    if (leading.stage == Leading::Stage::kServing) advance_commit(leading, fx);
  } else if (const auto* pong = get_if<QuorumPong>(&packet)) {
    for (const SessionId session : pong->touched) leading.tracker.touch(now, session);
  } else if (const auto* forward = get_if<Forward>(&packet)) {
    prepare(now, leading, from, forward->session, forward->xid, forward->request, fx);
  } else if (const auto* revalidate_request = get_if<Revalidate>(&packet)) {
    const SessionId session = revalidate_request->session;
    fx.respond(from, Revalidated{session, revalidate(now, leading, session, from)});
  }
}

void Server::learner_arrives(Leading& leading, NodeId from, const FollowerInfo& info, Effects& fx) {
  leading.learners[from] = {.accepted_epoch = info.accepted_epoch,
                            .socket = info.socket,
                            .deadline_tick = leading.tick + config_.init_limit + config_.sync_limit};
  if (leading.epoch != 0) {
    fx.respond(from, LeaderInfo{leading.epoch, info.socket});
  } else if (is_quorum(leading.learners.size() + 1)) {
    decide_epoch(leading);
  }
}

void Server::decide_epoch(Leading& leading) {
  std::int64_t epoch = disk_.accepted_epoch;
  for (const auto& [id, learner] : leading.learners) epoch = std::max(epoch, learner.accepted_epoch);
  leading.epoch = epoch + 1;
  leading.stage = Leading::Stage::kSynchronization;
  disk_.accepted_epoch = leading.epoch;
  if (is_quorum(1)) enter_epoch(leading.epoch);  // nobody else has to promise
  std::vector<Act> then;
  for (const auto& [id, learner] : leading.learners) {
    then.push_back(SendResponse{id, kraft::share<Message>(LeaderInfo{leading.epoch, learner.socket})});
  }
  persist(16, std::move(then));
}

/// Leader.waitForEpochAck.
void Server::learner_promises(Leading& leading, NodeId from, const AckEpoch& ack, Effects& fx) {
  const bool is_ahead = std::pair(ack.current_epoch, ack.last_zxid) > std::pair(disk_.current_epoch, last_logged());
  if (!is_quorum(leading.accepted_by.size() + 1) && !ack.repeated && is_ahead) {
    leading.learners.erase(from);
    fx.respond(from, LeaderGone{});
    return;
  }
  Learner& promised = leading.learners[from];
  promised.epoch_acked = true;
  promised.last = ack.last_zxid;
  if (!ack.repeated) leading.accepted_by.insert(from);
  if (!is_quorum(leading.accepted_by.size() + 1)) return;
  // Only now: until a majority has promised it, another leader may have the same epoch, and votes compare it.
  if (disk_.current_epoch != leading.epoch) {
    enter_epoch(leading.epoch);
    fx.observe(self_, cluster::RoleChanged{"leading", epoch()});
  }
  for (auto& [id, learner] : leading.learners) {
    if (learner.epoch_acked && !learner.forwarding) synchronize(id, learner, fx);
  }
}

void Server::synchronize(NodeId to, Learner& learner, Effects& fx) {
  // The learner keeps what lies in both logs. Equal zxids are equal transactions, so the greatest of ours that is not
  // beyond its last is the place.
  const auto first = std::ranges::upper_bound(disk_.log, learner.last, {}, &Txn::zxid);
  Sync sync{.keep = first == disk_.log.begin() ? Zxid{} : (*std::prev(first))->zxid};
  sync.txns.assign(first, disk_.log.end());
  sync.is_empty = is_empty();
  if (std::ssize(sync.txns) > kCommittedLog) {
    std::int64_t size = 0;
    for (const TxnRef& txn : sync.txns) size += bytes(*txn);
    if (size * kLogsInATree > tree_.size() * kBytesPerZnode) sync.snapshot = tree_.size();
  }
  learner.forwarding = true;
  learner.last = last_logged();
  fx.respond(to, std::move(sync));
}

void Server::learner_synced(Time now, Leading& leading, NodeId from, Effects& fx) {
  Learner& learner = leading.learners[from];
  learner.synced = true;
  learner.acked = std::max(learner.acked, learner.last);
  if (leading.stage == Leading::Stage::kServing) {
    fx.respond(from, UpToDate{leading.committed});
    advance_commit(leading, fx);  // it may be the one whose acknowledgement was missing
    return;
  }
  serve_if_synced(now, leading, fx);
}

/// It counts among those that have the history once its own disk has it. (A ZooKeeper server flushes its log before it
/// looks for a leader: SyncRequestProcessor.shutdown.)
void Server::serve_if_synced(Time now, Leading& leading, Effects& fx) {
  if (leading.stage != Leading::Stage::kSynchronization || last_synced() < last_logged()) return;
  const auto synced = std::ranges::count_if(leading.learners, [](const auto& l) { return l.second.synced; });
  if (is_quorum(static_cast<std::size_t>(synced) + 1)) serve_as_leader(now, leading, fx);
}

void Server::serve_as_leader(Time now, Leading& leading, Effects& fx) {
  // The history that a quorum now has is committed.
  for (std::size_t i = applied_; i < disk_.log.size(); ++i) fx.committed.push_back({.txn = disk_.log[i]});
  apply_until(last_logged(), fx);
  leading.stage = Leading::Stage::kServing;
  if (!is_empty()) fx.observe(self_, cluster::EnsemblePhase{cluster::Phase::kEstablished});
  leading.deadline = kNever;
  leading.committed = last_logged();
  leading.last_proposed = first_zxid(leading.epoch);
  leading.ahead = tree_;
  leading.ping_at = now + config_.tick / 2;
  // Every session starts afresh: a change of leader lets none expire (SessionTrackerImpl's constructor).
  for (const auto& [session, timeout] : tree_.sessions()) leading.tracker.add(now, session, timeout);
  for (const auto& [id, learner] : leading.learners) {
    if (learner.synced) fx.respond(id, UpToDate{leading.committed});
  }
}

// ---- transactions ----

void Server::prepare(Time now, Leading& leading, NodeId origin, SessionId session, std::int64_t xid,
                     const kraft::Variant<Request, OpenSession>& request, Effects& fx) {
  if (leading.stage != Leading::Stage::kServing) return;
  Txn::Body body = decide(leading, origin, session, request);
  if (const auto* open = get_if<OpenSession>(&body)) {
    leading.tracker.add(now, session, open->timeout);
    leading.owners[session] = origin;
  }
  if (holds_alternative<EndSession>(body)) leading.tracker.set_closing(session);
  propose(now, leading, session, xid, std::move(body), fx);
}

Txn::Body Server::decide(const Leading& leading, NodeId origin, SessionId session,
                         const kraft::Variant<Request, OpenSession>& request) const {
  if (const auto* open = get_if<OpenSession>(&request)) return *open;
  if (!leading.tracker.is_open(session)) return Refused{.error = Error::kSessionExpired};
  const auto owner = leading.owners.find(session);
  if (owner != leading.owners.end() && owner->second != origin) return Refused{.error = Error::kSessionMoved};
  return visit(overloaded{
                        [&](const Write& write) -> Txn::Body {
                          const Refused refused = leading.ahead.refuse(write.changes);
                          if (refused.error != Error::kNone) return refused;
                          return write.changes;
                        },
                        [](const CloseSession&) -> Txn::Body { return EndSession{}; },
                        [](const auto&) -> Txn::Body {
                          ENSURE(false, "reads are not forwarded");
                          return Refused{};
                        },
                    },
                    get<Request>(request));
}

void Server::propose(Time now, Leading& leading, SessionId session, std::int64_t xid, Txn::Body body, Effects& fx) {
  leading.last_proposed += 1;
  TxnRef txn = kraft::share<Txn>(leading.last_proposed, session, xid, std::move(body));
  TouchedPaths touched;
  leading.ahead.apply(*txn, touched);
  append(txn);
  leading.outstanding.push_back({.zxid = txn->zxid, .proposed = now});
  for (auto& [id, learner] : leading.learners) {
    if (learner.synced) learner.awaited.proposed(txn->zxid, now);
  }
  broadcast(leading, kraft::share<Message>(Proposal{std::move(txn)}), fx);
}

void Server::broadcast(const Leading& leading, const MessageRef& message, Effects& fx) {
  for (const auto& [id, learner] : leading.learners) {
    if (learner.forwarding) fx.respond(id, message);
  }
}

void Server::advance_commit(Leading& leading, Effects& fx) {
  boost::container::small_vector<Zxid, 7> acked;
  acked.push_back(last_synced());
  for (const auto& [id, learner] : leading.learners) {
    if (learner.synced) acked.push_back(learner.acked);
  }
  if (!is_quorum(acked.size())) return;
  std::ranges::sort(acked, std::ranges::greater{});
  const Zxid commit = acked[ensemble_.size() / 2];  // the least of the quorum's
  if (commit <= leading.committed) return;
  leading.committed = commit;
  for (std::size_t i = applied_; !leading.outstanding.empty() && leading.outstanding.front().zxid <= commit; ++i) {
    const Outstanding& done = leading.outstanding.front();
    ENSURE_EQ(disk_.log[i]->zxid, done.zxid);
    fx.committed.push_back({.txn = disk_.log[i], .proposed = done.proposed, .durable = done.durable});
    leading.outstanding.pop_front();
  }
  broadcast(leading, kraft::share<Message>(Commit{commit}), fx);
  apply_until(commit, fx);
}

// ---- sessions and liveness ----

bool Server::revalidate(Time now, Leading& leading, SessionId session, NodeId owner) {
  if (leading.stage != Leading::Stage::kServing || !leading.tracker.touch(now, session)) return false;
  leading.owners[session] = owner;
  return true;
}

void Server::leader_timer(Time now, Leading& leading, Effects& fx) {
  if (leading.deadline <= now) {
    fx.observe(self_, reasons::init_limit(config_, std::nullopt));
    look(now, fx);
    return;
  }
  if (leading.ping_at < now - config_.tick) resume(now, leading);
  if (leading.ping_at <= now && !end_half_tick(now, leading, fx)) return;
  if (now < leading.tracker_resumes) return;
  for (const SessionId session : leading.tracker.expire(now)) {
    fx.expired.push_back(session);
    propose(now, leading, session, 0, EndSession{}, fx);
  }
}

/// After a pause all threads of the leader wake at once, and their order decides what happens to the sessions. The
/// probabilities were measured on a real ensemble (tools/validation/figures/ensemble_pause.py).
void Server::resume(Time now, Leading& leading) {
  // Pings and reconnects that wait in the sockets renew their sessions if they are read before SessionTracker runs.
  if (rng_.chance(1, 3)) leading.tracker_resumes = now + Duration(1);
  // The LearnerHandlers find their connections timed out or closed, before or after the leader counts its followers.
  const Time last_ping = leading.ping_at - config_.tick / 2;
  if (now - last_ping < config_.sync_limit * config_.tick || !rng_.chance(1, 2)) return;
  for (auto& [id, learner] : leading.learners) {
    if (learner.synced) learner.deadline_tick = leading.tick - 1;
  }
}

/// False if the leader has given up.
bool Server::end_half_tick(Time now, Leading& leading, Effects& fx) {
  leading.ping_at = now + config_.tick / 2;  // counted from now: a leader that was paused does not catch up on ticks
  leading.half_tick = !leading.half_tick;
  if (!leading.half_tick) {
    ++leading.tick;
    const auto heard = std::ranges::count_if(leading.learners, [&](const auto& l) {
      return l.second.synced && l.second.deadline_tick >= leading.tick;
    });
    if (!is_quorum(static_cast<std::size_t>(heard) + 1)) {  // "Not sufficient followers synced"
      fx.observe(self_, reasons::sync_limit(config_, std::nullopt));
      look(now, fx);
      return false;
    }
  }
  for (auto it = leading.learners.begin(); it != leading.learners.end();) {
    const auto& [id, learner] = *it;
    // A follower with a slow disk answers pings but acknowledges nothing.
    const auto& awaited = learner.awaited.current;
    const bool is_slow = awaited && now - awaited->at >= config_.sync_limit * config_.tick;
    const bool silent = is_slow || learner.deadline_tick < leading.tick;
    if (silent) {
      cluster::Reason reason = (learner.synced ? reasons::sync_limit : reasons::init_limit)(config_, id);
      if (is_slow) reason.request = "PROPOSAL";
      fx.observe(self_, std::move(reason));
      fx.respond(id, LeaderGone{});
    }
    if (!silent && learner.forwarding) fx.respond(id, QuorumPing{});
    it = silent ? leading.learners.erase(it) : std::next(it);
  }
  return true;
}

}  // namespace kraftsim::zookeeper
