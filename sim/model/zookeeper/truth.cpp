// Phases carry the controller epoch that the failover leads to: the one that the next /controller will have. So all
// phases of one failover carry the same.
#include "sim/model/zookeeper/truth.hpp"

#include <algorithm>

namespace kraftsim::zookeeper {

using cluster::Phase;
using cluster::PhaseReached;

namespace {

/// Sessions and the writes of other clients are no metadata changes.
bool is_written_by_kafka(const Txn& txn) {
  const auto* const changes = get_if<Changes>(&txn.body);
  const auto is_offset = [](const auto& change) { return change.path.kind == Path::Kind::kOffset; };
  return changes != nullptr && !visit(is_offset, changes->front());
}

}  // namespace

std::optional<NodeId> Truth::controller() const {
  const Znode* znode = tree_.find(path(Path::Kind::kController));
  if (znode == nullptr) return std::nullopt;
  return as<ControllerData>(znode->data).broker;
}

std::int64_t Truth::controller_epoch() const {
  return as<ControllerEpochData>(tree_.find(path(Path::Kind::kControllerEpoch))->data).epoch;
}

std::int64_t Truth::commits_after(Zxid zxid) const {
  std::int64_t count = 0;
  for (const auto& [first, last] : committed_) count += std::clamp<std::int64_t>(last - zxid, 0, last - first + 1);
  return count;
}

void Truth::sessions_expired(NodeId leader, const std::vector<SessionId>& sessions, Facts& facts) const {
  if (sessions.empty()) return;
  const auto is_among = [&](SessionId session) { return std::ranges::find(sessions, session) != sessions.end(); };
  cluster::SessionsExpired expired{.expired = std::ssize(sessions), .open = std::ssize(tree_.sessions())};
  for (const SessionId session : sessions) {
    if (const auto open = tree_.sessions().find(session); open != tree_.sessions().end()) {
      expired.timeout = std::max(expired.timeout, open->second);
    } else {
      ++expired.open;  // the leader tracks a session before its creation commits
    }
  }
  for (const std::int32_t broker : tree_.children(path(Path::Kind::kBrokerIds))) {
    if (is_among(tree_.find(broker_path(NodeId(broker)))->owner)) expired.brokers.emplace_back(broker);
  }
  facts.emplace_back(leader, std::move(expired));

  const Znode* znode = tree_.find(path(Path::Kind::kController));
  if (znode == nullptr || !is_among(znode->owner)) return;
  facts.emplace_back(*controller(), PhaseReached{.phase = Phase::kSessionExpired,
                                                 .epoch = controller_epoch() + 1,
                                                 .cause = "session timeout"});
}

void Truth::commit(Time now, NodeId leader, const Committed& committed, TouchedPaths& touched, Facts& facts) {
  const auto controller_before = controller();
  const Zxid zxid = committed.txn->zxid;
  if (committed_.empty() || committed_.back().second + 1 != zxid) committed_.emplace_back(zxid, zxid);
  committed_.back().second = zxid;
  events_.add(tree_, *committed.txn);
  tree_.apply(*committed.txn, touched);

  facts.emplace_back(leader, cluster::CommitAdvanced{});
  if (committed.proposed && is_written_by_kafka(*committed.txn)) {
    // A majority without the leader may be faster than its disk. The commit then waited for replication only.
    const Time durable = committed.durable.value_or(*committed.proposed);
    facts.emplace_back(leader, cluster::BatchCommitted{.queued = *committed.proposed,
                                                       .lingered = *committed.proposed,
                                                       .leader_durable = durable,
                                                       .committed = now});
  }
  for (const Path& path : touched) {
    track_marked_partitions(path);
    observe(path, controller_before, facts);
  }
}

void Truth::track_marked_partitions(const Path& touched) {
  const TopicNumber topic(touched.first);
  if (touched.kind == Path::Kind::kPartitionState) return track_if_marked({topic, touched.second});
  const Znode* const assignment = touched.kind == Path::Kind::kDeleteTopic ? tree_.find(topic_path(topic)) : nullptr;
  if (assignment == nullptr) return;
  const auto partitions = std::ssize(as<AssignmentData>(assignment->data).partitions);
  for (std::int32_t index = 0; index < partitions; ++index) track_if_marked({topic, index});
}

void Truth::track_if_marked(PartitionKey key) {
  if (const auto known = marked_.extract(key); !known.empty()) --marked_led_[known.mapped()];
  if (tree_.find(topic_path(Path::Kind::kDeleteTopic, key.topic)) == nullptr) return;
  const Znode* const state = tree_.find(state_path(key));
  if (state == nullptr) return;
  const NodeId leader = as<PartitionState>(state->data).leader;
  marked_.emplace(key, leader);
  ++marked_led_[leader];
}

void Truth::report_partitions(NodeId leader, Facts& facts) {
  events_.report(controller().value_or(leader), facts);
  for (const auto& [broker, led] : tree_.led()) {
    const std::int64_t partitions = led - marked_led_[broker];
    std::int64_t& reported = reported_[broker];
    if (reported == partitions) continue;
    reported = partitions;
    if (broker == kNoLeader) {
      facts.emplace_back(leader, cluster::LeaderlessPartitions{partitions});
    } else {
      facts.emplace_back(broker, cluster::PartitionsLed{partitions});
    }
  }
}

void Truth::observe(const Path& touched, std::optional<NodeId> controller_before, Facts& facts) const {
  if (touched.kind != Path::Kind::kBroker && touched.kind != Path::Kind::kController) return;
  const bool exists = tree_.find(touched) != nullptr;
  if (touched.kind == Path::Kind::kBroker) {
    facts.emplace_back(NodeId(touched.first), cluster::BrokerFenceChanged{.fenced = !exists});
  } else if (exists) {
    // The same transaction has counted the epoch up.
    facts.emplace_back(*controller(), PhaseReached{.phase = Phase::kElected, .epoch = controller_epoch(), .cause = {}});
    if (cluster::is_broker(*controller())) return;
    // A KRaft controller that takes over completes the deletions without waiting for any broker.
    for (const std::int32_t topic : tree_.children(path(Path::Kind::kDeleteTopics))) {
      facts.emplace_back(NodeId(-1), cluster::DeletionAwaits{.topic = topic});
    }
  } else {
    const NodeId gone = controller_before.value_or(NodeId(-1));
    facts.emplace_back(
        gone, PhaseReached{.phase = Phase::kEphemeralDeleted, .epoch = controller_epoch() + 1, .cause = {}});
    facts.emplace_back(gone, cluster::ActiveControllerChanged{});
  }
}

}  // namespace kraftsim::zookeeper
