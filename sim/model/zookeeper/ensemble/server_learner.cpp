// The learner: Learner and Follower of ZooKeeper, as steps. It promises, catches up and acknowledges; whatever makes it
// doubt its leader sends it back to looking.
#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/model/zookeeper/reasons.hpp"
#include "sim/model/zookeeper/ensemble/server.hpp"

namespace kraftsim::zookeeper {

using kraft::kNever;

void Server::follow(Time now, NodeId leader, Effects& fx) {
  Following& following = role_.emplace<Following>(Following{.leader = leader});
  fx.observe(self_, cluster::RoleChanged{"following", epoch(), /*follows=*/true});
  dial(now, following, fx);
}

void Server::dial(Time now, Following& following, Effects& fx) {
  ++following.attempts;
  following.dial_at = kNever;
  following.heard = now;
  following.socket = kraft::nanos(now);  // unique across restarts
  fx.request(following.leader, FollowerInfo{disk_.accepted_epoch, following.socket});
}

void Server::dial_failed(Time now, Following& following, Effects& fx) {
  if (following.attempts >= config_.dial_attempts) {
    fx.observe(self_, reasons::unreachable({}, following.leader));
    look(now, fx);
  } else {
    following.dial_at = now + config_.dial_retry;
  }
}

void Server::receive_following(Time now, const Packet& packet, Effects& fx) {
  using Stage = Following::Stage;
  Following& following = get<Following>(role_);
  following.heard = now;
  // A leader that has not heard yet of the last connection's end takes this one for it, and goes on where that stopped.
  const bool belongs_to_a_sync = holds_alternative<Proposal>(packet) || holds_alternative<Commit>(packet) ||
                                 holds_alternative<UpToDate>(packet);
  if (belongs_to_a_sync && following.stage < Stage::kSyncing) return;
  if (holds_alternative<NotLeading>(packet)) {
    if (following.stage != Stage::kDialing) return;
    fx.disconnect(following.leader, cluster::channel::kQuorum);
    dial_failed(now, following, fx);
  } else if (const auto* info = get_if<LeaderInfo>(&packet)) {
    if (following.stage != Stage::kDialing || info->socket != following.socket) return;
    if (info->epoch < disk_.accepted_epoch) {  // a promise to a later leader stands
      look(now, fx);
      return;
    }
    following.stage = Stage::kDiscovery;
    following.dial_at = kNever;
    const AckEpoch ack{last_logged(), disk_.current_epoch, info->epoch == disk_.accepted_epoch};
    disk_.accepted_epoch = info->epoch;
    persist(8, {SendRequest{following.leader, kraft::share<Message>(ack)}});
  } else if (const auto* sync = get_if<Sync>(&packet)) {
    if (following.stage != Stage::kDiscovery) return;
    following.stage = Stage::kSyncing;
    if (sync->is_empty) {
      was_emptied_ = true;
      tree_ = ZnodeTree(tree_.initial());
      applied_ = 0;
    }
    const auto end = std::ranges::upper_bound(disk_.log, sync->keep, {}, &Txn::zxid);
    const auto kept = static_cast<std::size_t>(end - disk_.log.begin());
    ENSURE_LE(applied_, kept, "a committed transaction is never truncated");
    disk_.log.resize(kept);
    disk_.synced = std::min(disk_.synced, kept);
    if (writing_) writing_ = std::min(*writing_, kept);
    for (const TxnRef& txn : sync->txns) append(txn);
    enter_epoch(disk_.accepted_epoch);
    fx.observe(self_, cluster::RoleChanged{"following", epoch(), /*follows=*/true});
    following.acked = last_logged();
    if (sync->snapshot > 0) {  // it reads the tree and writes it to its own disk before it answers
      const Duration load = costs_.take(Service::kSnapshotRead, sync->snapshot) +
                            costs_.take(Service::kSnapshotWrite, sync->snapshot);
      fx.compute(load);
      following.heard = now + load;
    }
    persist(8, {SendRequest{following.leader, kraft::share<Message>(AckNewLeader{})}});
  } else if (const auto* up_to_date = get_if<UpToDate>(&packet)) {
    apply_until(up_to_date->committed, fx);
    following.stage = Stage::kServing;
  } else if (const auto* proposal = get_if<Proposal>(&packet)) {
    append(proposal->txn);
  } else if (const auto* commit = get_if<Commit>(&packet)) {
    apply_until(commit->zxid, fx);
  } else if (holds_alternative<QuorumPing>(packet)) {
    fx.request(following.leader, QuorumPong{{following.touched.begin(), following.touched.end()}});
    following.touched.clear();
  } else if (const auto* answer = get_if<Revalidated>(&packet)) {
    revalidated(answer->session, answer->valid, fx);
  } else {
    ENSURE(holds_alternative<LeaderGone>(packet));
    look(now, fx);
  }
}

Time Server::leader_silent_at(const Following& following) const {
  const bool serving = following.stage == Following::Stage::kServing;
  return following.heard + (serving ? config_.sync_limit : config_.init_limit) * config_.tick;
}

void Server::learner_timer(Time now, Following& following, Effects& fx) {
  if (leader_silent_at(following) <= now) {
    const auto limit = following.stage == Following::Stage::kServing ? reasons::sync_limit : reasons::init_limit;
    fx.observe(self_, limit(config_, following.leader));
    look(now, fx);
  } else if (following.dial_at <= now) {
    dial(now, following, fx);
  }
}

}  // namespace kraftsim::zookeeper
