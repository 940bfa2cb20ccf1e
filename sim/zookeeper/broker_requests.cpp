// What a broker does with the controller's requests, and as the controller's host with those of clients.
//
// Requests of one controller come one at a time and are worked on in order; a stale controller's are not worked on.
#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/zookeeper/broker.hpp"
#include "sim/zookeeper/reasons.hpp"

namespace kraftsim::zookeeper {

using kraft::kNever;
using kraft::overloaded;

namespace {
constexpr Duration kAlterPartitionBackoff = std::chrono::milliseconds(50);  // AlterPartitionManager
}

// ---- the controller's requests ----

void Broker::take_request(Time now, NodeId from, MessageRef message, Effects& fx) {
  const auto& request = get<ControllerRequest>(message->packet);
  if (is_closing()) return;
  // A broker in KRaft mode does not accept these requests, so they must not reach its next incarnation.
  if (life_ == Life::kDown && restart_at_ == kNever) return;
  if (!has_started()) {
    // Kafka opens its listeners after the registration, and the controller retries until then.
    early_.emplace_back(from, std::move(message));
    return;
  }
  // Without the settings of a move it has no epoch of KRaft's, and fails (ZkBrokerEpochManager.isBrokerEpochStale).
  const bool from_kraft = !cluster::is_broker(request.controller);
  kraft::Error error = kraft::Error::kNone;
  if (from_kraft && !config_.migrating) {
    error = kraft::Error::kUnknownServerError;
  } else if (!from_kraft && request.broker_epoch < epoch_) {
    error = kraft::Error::kStaleBrokerEpoch;
  } else if (request.controller_epoch < known_epoch_) {
    error = kraft::Error::kStaleControllerEpoch;
  }
  if (error != kraft::Error::kNone) {
    fx.observe(from, reasons::rejected(reasons::api_name(request), error, self_));
    send(from, ControllerReply{request.number}, fx);
    return;
  }
  if (request.controller_epoch > known_epoch_) {
    known_epoch_ = request.controller_epoch;
    known_controller_ = request.controller;
    obeys_kraft_ = from_kraft;
    asked_ = {};  // whoever was asked no longer answers
    isr_deadline_ = kNever;
    if (!joined_.empty() || !left_.empty()) ask_again_at_ = now;
  }
  handling_.emplace_back(from, std::move(message));
  if (handling_.size() == 1) begin_request(fx);
}

void Broker::begin_request(Effects& fx) {
  const Duration work = visit(
      overloaded{
          [&](const LeaderAndIsr& body) {
            return costs_.take(Service::kBrokerReplica, body.partitions) +
                   costs_.take(Service::kBrokerLead, body.led) + costs_.take(Service::kBrokerFollow, body.followed);
          },
          [&](const UpdateMetadata& body) { return costs_.take(Service::kBrokerPartition, body.partitions); },
          [&](const StopReplica& body) { return costs_.take(Service::kBrokerReplica, body.partitions); },
      },
      get<ControllerRequest>(handling_.front().second->packet).body);
  fx.compute_beside(kHandlerThread, work);
}

void Broker::finish_request(Effects& fx) {
  if (handling_.empty()) return;  // of a session that is over
  const auto [from, message] = std::move(handling_.front());
  const auto& request = get<ControllerRequest>(message->packet);
  handling_.pop_front();
  if (!handling_.empty()) begin_request(fx);
  const std::pair<std::int64_t, std::int64_t> number(request.controller_epoch, request.number);
  const bool is_news = number > handled_;  // else it was sent again, since the answer was lost
  if (is_news) handled_ = number;
  visit(overloaded{
                 [&](const LeaderAndIsr& body) {
                   knows_all_ = knows_all_ || body.scope == LeaderAndIsr::Scope::kAll;
                   if (body.scope == LeaderAndIsr::Scope::kAll) replicas_ = body.partitions;
                   if (body.scope == LeaderAndIsr::Scope::kNew && is_news) replicas_ += body.partitions;
                   fx.learned.insert(fx.learned.end(), body.in_use.begin(), body.in_use.end());
                   std::map<NodeId, CaughtUp> by_leader;
                   for (const auto& [leader, key] : body.joining) {
                     if (key.topic.value() > topics_with_data_) by_leader[leader].partitions.push_back(key);
                   }
                   for (auto& [leader, caught_up] : by_leader) send(leader, std::move(caught_up), fx);
                 },
                 [&](const UpdateMetadata& body) {
                   fx.learned.insert(fx.learned.end(), body.in_use.begin(), body.in_use.end());
                   for (const TopicNumber topic : body.created) finish_admin(true, topic, fx);
                   for (const TopicNumber topic : body.deleted) finish_admin(false, topic, fx);
                 },
                 [&](const StopReplica& body) {
                   // Of some it may not have heard since it started.
                   if (body.remove && is_news) replicas_ = std::max<std::int64_t>(0, replicas_ - body.partitions);
                 },
             },
             request.body);
  send(from, ControllerReply{request.number}, fx);
}

// ---- in-sync replicas ----

void Broker::note_leader_epoch(const PartitionKey& key, std::int32_t epoch) {
  if (std::exchange(leader_epochs_[key], epoch) == epoch) return;
  const auto of_partition = [&](const auto& change) { return change.first == key; };
  std::erase_if(joined_, of_partition);
  std::erase_if(left_, of_partition);
}

void Broker::want_member(Time now, const PartitionKey& key, NodeId replica, bool in, Effects& fx) {
  (in ? left_ : joined_).erase({key, replica});
  (in ? joined_ : left_).emplace(key, replica);
  ask_for_isrs(now, fx);
}

void Broker::want_members(Time now, const AlterPartition& changes, Effects& fx) {
  for (const auto& member : changes.joined) {
    left_.erase(member);
    joined_.insert(member);
  }
  for (const auto& member : changes.left) {
    joined_.erase(member);
    left_.insert(member);
  }
  ask_for_isrs(now, fx);
}

void Broker::ask_for_isrs(Time now, Effects& fx) {
  ask_again_at_ = kNever;
  if (obeys_kraft_) {  // it finds out for itself who has caught up
    joined_.clear();
    left_.clear();
  }
  if (is_asking() || (joined_.empty() && left_.empty()) || known_controller_ == NodeId(-1)) return;
  asked_ = {.joined = {joined_.begin(), joined_.end()},
            .left = {left_.begin(), left_.end()},
            .leader_epochs = leader_epochs_};
  isr_deadline_ = now + config_.controller_timeout;
  send(known_controller_, asked_, fx);
}

void Broker::isrs_answered(Time now, bool accepted, Effects& fx) {
  const AlterPartition asked = std::exchange(asked_, {});
  isr_deadline_ = kNever;
  if (accepted) {
    const auto complete = [&](auto& pending, const auto& change) {
      const auto epoch = asked.leader_epochs.find(change.first);
      if (epoch == asked.leader_epochs.end() || epoch->second == leader_epochs_[change.first]) pending.erase(change);
    };
    for (const auto& item : asked.joined) complete(joined_, item);
    for (const auto& item : asked.left) complete(left_, item);
    ask_for_isrs(now, fx);
  } else {
    ask_again_at_ = now + kAlterPartitionBackoff;
  }
}

// ---- clients' operations ----

void Broker::administer(Time now, NodeId from, const AdminRequest& request, Effects& fx) {
  if (!controller_.is_ready()) {
    const NodeId hint = known_controller_ == self_ ? NodeId(-1) : known_controller_;
    send(from, AdminReply{request.operation, kraft::Error::kNotController, hint}, fx);
    return;
  }
  admin_[request.operation] = {.client = from, .request = request};
  if (request.create && controller_.assign(request.topic, request.partitions, request.replication).empty()) {
    answer_admin(request.operation, kraft::Error::kInvalidReplicationFactor, fx);
    return;
  }
  ask(now, {exists(topic_path(request.topic))}, ForAdmin{request.operation}, fx);
}

/// AdminZkClient.createTopicWithAssignment and deleteTopic: one synchronous request after the other.
void Broker::administration_answered(Time now, std::uint64_t operation, const Result& result, Effects& fx) {
  using Stage = AdminOperation::Stage;
  const auto found = admin_.find(operation);
  if (found == admin_.end()) return;
  AdminOperation& op = found->second;
  const AdminRequest& request = op.request;
  using Kind = Path::Kind;
  switch (op.stage) {
    case Stage::kLook:
      if (request.create == (result.error == Error::kNone)) {
        answer_admin(operation,
                     request.create ? kraft::Error::kTopicAlreadyExists : kraft::Error::kUnknownTopicOrPartition, fx);
        return;
      }
      op.stage = request.create ? Stage::kConfigure : Stage::kAwaitMetadata;
      ask(now, {Write{{Create{topic_path(request.create ? Kind::kTopicConfig : Kind::kDeleteTopic, request.topic),
                              kraft::share<Data>(NoData{})}}}},
          ForAdmin{operation}, fx);
      return;
    case Stage::kConfigure: {
      op.stage = Stage::kWrite;
      auto assignment = controller_.assign(request.topic, request.partitions, request.replication);
      if (assignment.empty()) {
        answer_admin(operation, kraft::Error::kInvalidReplicationFactor, fx);
        return;
      }
      const auto data = kraft::share<Data>(AssignmentData{std::move(assignment)});
      ask(now, {Write{{Create{topic_path(request.topic), data}}}}, ForAdmin{operation}, fx);
      return;
    }
    case Stage::kWrite:
      op.stage = Stage::kAwaitMetadata;
      if (result.error != Error::kNone) answer_admin(operation, kraft::Error::kTopicAlreadyExists, fx);
      return;
    case Stage::kAwaitMetadata: return;  // of a deletion: the mark is set, or was there already
  }
}

void Broker::finish_admin(bool create, TopicNumber topic, Effects& fx) {
  for (auto it = admin_.begin(); it != admin_.end();) {
    const auto& [operation, op] = *it++;
    if (op.request.create == create && op.request.topic == topic) answer_admin(operation, kraft::Error::kNone, fx);
  }
}

void Broker::answer_admin(std::uint64_t operation, kraft::Error error, Effects& fx) {
  const auto op = admin_.extract(operation);
  ENSURE(!op.empty());
  send(op.mapped().client, AdminReply{operation, error, NodeId(-1)}, fx);
}

void Broker::abandon_admin(Effects& fx) {
  while (!admin_.empty()) answer_admin(admin_.begin()->first, kraft::Error::kNotController, fx);
}

}  // namespace kraftsim::zookeeper
