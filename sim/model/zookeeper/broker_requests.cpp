// What a broker does with the controller's requests, and how it asks for ISR changes.
//
// Requests of one controller come one at a time and are worked on in order; a stale controller's are not worked on.
#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/model/zookeeper/broker.hpp"
#include "sim/model/zookeeper/reasons.hpp"

namespace kraftsim::zookeeper {

using kraft::kNever;
using kraft::overloaded;

namespace {
constexpr Duration kAlterPartitionBackoff = std::chrono::milliseconds(50);  // AlterPartitionManager
constexpr Duration kNoticeableIsrDelay = std::chrono::seconds(1);
}

// ---- the controller's requests ----

void Broker::take_request(Time now, NodeId from, MessageRef message, Effects& fx) {
  const auto& request = get<ControllerRequest>(message->packet);
  if (is_closing()) return;
  // A broker in KRaft mode does not accept these requests, so they must not reach its next incarnation.
  if (life_ == Life::kDown) return;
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
  } else if (request.broker_epoch.value() < (from_kraft ? kraft_epoch_ : epoch_.value())) {
    error = kraft::Error::kStaleBrokerEpoch;
  } else if (request.controller_epoch < known_epoch_) {
    error = kraft::Error::kStaleControllerEpoch;
  }
  if (error != kraft::Error::kNone) {
    fx.observe(from, reasons::rejected(reasons::api_name(request), error, self_));
    fx.respond(from, ControllerReply{.number = request.number, .accepted = false});
    return;
  }
  if (from_kraft && kraft_epoch_ < 0 && !unverified_epoch_) unverified_epoch_ = request.controller_epoch;
  if (request.controller_epoch > known_epoch_) {
    known_epoch_ = request.controller_epoch;
    known_controller_ = request.controller;
    obeys_kraft_ = from_kraft;
    asked_ = {};  // whoever was asked no longer answers
    isr_deadline_ = kNever;
    if (!wanted_.empty()) ask_again_at_ = now;
  }
  handling_.emplace_back(from, std::move(message));
  if (handling_.size() == 1) begin_request(fx);
}

void Broker::begin_request(Effects& fx) {
  const auto& request = get<ControllerRequest>(handling_.front().second->packet);
  const bool is_repeated = std::pair(request.controller_epoch, request.number) <= handled_;
  const Duration work = visit(
      overloaded{
          [&](const LeaderAndIsr& body) {
            Duration cpu = costs_.take(Service::kBrokerReplica, body.partitions);
            if (is_repeated) return cpu;
            if (!std::exchange(has_changed_roles_, true)) cpu += costs_.take(Service::kBrokerFirstUse);
            cpu += costs_.take(Service::kBrokerLead, body.led);
            cpu += costs_.take(Service::kBrokerFollow, body.followed);
            if (body.scope != LeaderAndIsr::Scope::kNew) return cpu + costs_.take(Service::kBrokerPublish);
            cpu += costs_.take(Service::kBrokerCreateLogs);
            return cpu + costs_.take(Service::kBrokerCreateLog, body.partitions);
          },
          [&](const UpdateMetadata& body) { return costs_.take(Service::kBrokerPartition, body.partitions); },
          [&](const StopReplica& body) { return costs_.take(Service::kBrokerReplica, body.partitions); },
      },
      request.body);
  fx.compute_beside(kHandlerThread, work);
}

void Broker::finish_request(Time now, Effects& fx) {
  if (handling_.empty()) return;  // of a session that is over
  const auto [from, message] = std::move(handling_.front());
  const auto& request = get<ControllerRequest>(message->packet);
  handling_.pop_front();
  const std::pair<std::int64_t, std::int64_t> number(request.controller_epoch, request.number);
  const bool is_news = number > handled_;  // else it was sent again, since the answer was lost
  if (is_news) handled_ = number;
  if (!handling_.empty()) begin_request(fx);
  visit(overloaded{
                 [&](const LeaderAndIsr& body) {
                   // The first request starts the high watermark checkpoints. A new log, and the leader epoch
                   // checkpoint of a new leader, are written at once too.
                   if (!first_checkpoint_ || body.led > 0 || body.scope == LeaderAndIsr::Scope::kNew) {
                     fx.syncs_log_dir = true;
                   }
                   first_checkpoint_ = first_checkpoint_.value_or(now);
                   has_logs_ = true;
                   if (body.scope == LeaderAndIsr::Scope::kAll) fx.observe(self_, cluster::MetadataApplied{});
                   knows_all_ = knows_all_ || body.scope == LeaderAndIsr::Scope::kAll;
                   if (body.scope == LeaderAndIsr::Scope::kAll) replicas_ = body.partitions;
                   if (body.scope == LeaderAndIsr::Scope::kNew && is_news) replicas_ += body.partitions;
                   if (body.states) fx.learned.push_back({.states = body.states, .only_own = true});
                 },
                 [&](const UpdateMetadata& body) {
                   if (body.states) fx.learned.push_back({.states = body.states});
                   if (!body.live_brokers.empty()) live_brokers_ = body.live_brokers;
                   fx.applied = body.covers;
                   if (body.is_complete) fx.observe(self_, cluster::MetadataApplied{});
                   finish_admin(now, body, fx);
                 },
                 [&](const StopReplica& body) {
                   // Of some it may not have heard since it started.
                   if (body.remove && is_news) replicas_ = std::max<std::int64_t>(0, replicas_ - body.partitions);
                 },
             },
             request.body);
  fx.respond(from, ControllerReply{request.number});
}

// ---- in-sync replicas ----

void Broker::want_members(Time now, const std::vector<IsrChange>& changes, Effects& fx) {
  for (const IsrChange& change : changes) wanted_[{change.key, change.replica}] = change;
  ask_for_isrs(now, fx);
}

void Broker::ask_for_isrs(Time now, Effects& fx) {
  ask_again_at_ = kNever;
  if (obeys_kraft_) wanted_.clear();  // the leader asks that controller by another way
  if (is_asking() || wanted_.empty()) return;
  // Before Kafka 2.7 the change needed the broker's ZooKeeper session instead of the controller.
  isr_overdue_at_ = std::min(isr_overdue_at_, client_ && client_->is_connected() ? now + kNoticeableIsrDelay : now);
  if (known_controller_ == NodeId(-1)) return;
  asked_ = {.number = ++last_isr_request_};
  for (const auto& [replica, change] : wanted_) asked_.changes.push_back(change);
  isr_deadline_ = now + config_.controller_timeout;
  fx.request(known_controller_, asked_);
}

void Broker::isrs_answered(Time now, bool accepted, Effects& fx) {
  const AlterPartition asked = std::exchange(asked_, {});
  isr_deadline_ = kNever;
  if (accepted) {
    isr_overdue_at_ = kNever;
    for (const IsrChange& change : asked.changes) {
      const auto pending = wanted_.find({change.key, change.replica});
      if (pending != wanted_.end() && pending->second == change) wanted_.erase(pending);
    }
    ask_for_isrs(now, fx);
  } else {
    ask_again_at_ = now + kAlterPartitionBackoff;
  }
}

}  // namespace kraftsim::zookeeper
