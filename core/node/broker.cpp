// The broker's step: its own conversation with the controller, and its clients'. Whatever came in, a step ends by doing
// all that time has made due. It must not know what metadata means.
#include "core/node/broker.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"

namespace kraft::node {
namespace {

using namespace std::chrono_literals;

constexpr Duration kAssignTimeout = 60s;  // that of the directory assignments
// DefaultAlterPartitionManager's never gives up.
constexpr Duration kForEver = std::chrono::hours(24 * 365 * 100);

}  // namespace

Broker::Broker(const BrokerConfig& config, NodeId self, Uuid incarnation_id, Time now,
               std::optional<BrokerEpoch> previous, std::shared_ptr<Lifecycle> lifecycle)
    : self_(self),
      lifecycle_(config, self, incarnation_id, now, previous),
      replacement_(std::move(lifecycle)),
      // A request stuck at a dead controller must not cost the session (KAFKA-19294).
      heartbeats_(self, Channel::kHeartbeat, config.heartbeat_timeout.value_or(config.heartbeat_interval),
                  config.controller_socket_timeout,
                  config.heartbeat_timeout ? RequestFailed::Cause::kRetryTimeout
                                           : RequestFailed::Cause::kHeartbeatInterval),
      forwarding_(self, Channel::kForwarding, config.forwarding_timeout, config.controller_socket_timeout),
      altering_(self, Channel::kAlterPartition, kForEver, config.controller_socket_timeout),
      assigning_(self, Channel::kDirectories, kAssignTimeout, config.controller_socket_timeout),
      isrs_(self),
      directories_(config, self),
      // As the replica's (RequestManager): a controller may owe an earlier life of this broker an answer, and it is not
      // for the request of this one that would have its number.
      next_correlation_id_(nanos(now) + 1) {}

void Broker::step(Time now, Input&& input, const Surroundings& known, Effects& effects) {
  const BrokerState before = state();
  lifecycle().set_loading_logs(now, known.loading_logs);
  visit(overloaded{[&](Receive&& in) { receive(now, std::move(in.rpc), effects); },
                        [](RaftNews&&) { ENSURE(false, "news of Raft are for the broker's metadata loader"); },
                        [](Tick&&) {},
                        [&](Disconnected&& in) {
                          if (replacement_) replacement_->disconnected(now, in);
                          heartbeats_.disconnected(now, in);
                          forwarding_.disconnected(now, in);
                          altering_.disconnected(now, in);
                          assigning_.disconnected(now, in);
                        },
                        [&](IsrsWanted&& in) { isrs_.want(std::move(in.partitions)); },
                        [&](Shutdown&&) { lifecycle().shut_down(now); },
                        [&](Placed&& in) {
                          // Of what it reads as it starts the end counts.
                          if (before != BrokerState::kStarting) directories_.place(now, in.partitions, known.image);
                        },
                        [](Migrate&&) { ENSURE(false, "only a controller takes metadata over"); },
                        [&](LogDirFailed&& in) {
                          directories_.failed(in.directory);
                          lifecycle().failed_log_dir(now, in.directory);
                        }},
             std::move(input));
  if (before == BrokerState::kStarting && state() != before && directories_.has_directories()) {
    directories_.place(now, known.image.replicas_on(self_), known.image);
  }
  converse(now, known, effects);
  if (state() != before) effects.notices.emplace_back(BrokerStateChanged{state()});
  effects.wake_at = wake_at_ = next_deadline();
}

Time Broker::next_deadline() const {
  if (state() == BrokerState::kShuttingDown) return kNever;
  return std::min({lifecycle().wake_at(), heartbeats_.wake_at(), forwarding_.wake_at(), altering_.wake_at(),
                   state() == BrokerState::kRunning ? isrs_.wake_at() : kNever,
                   directories_.has_directories() ? std::min(assigning_.wake_at(), directories_.wake_at()) : kNever});
}

void Broker::receive(Time now, Rpc&& rpc, Effects& effects) {
  if (is_request(rpc)) {
    sign(rpc.body);
    forwarding_.enqueue({.body = std::move(rpc.body),
                         .created = now,
                         .client = ControllerChannel::Client{.id = rpc.from, .correlation_id = rpc.correlation_id}});
    return;
  }
  if (replacement_ && replacement_->receive(now, rpc)) return;
  if (const auto own = heartbeats_.receive(now, rpc, effects)) {
    lifecycle().responded(now, *own->response);
  } else if (auto forwarded = forwarding_.receive(now, rpc, effects)) {
    answer(*std::move(forwarded), effects);
  } else if (const auto altered = altering_.receive(now, rpc, effects)) {
    isrs_.responded(now, *altered->response);
  } else if (const auto assigned = assigning_.receive(now, rpc, effects)) {
    directories_.responded(now, assigned->response);
  }
}

/// Producer ids are given to brokers, on behalf of their clients.
void Broker::sign(Body& body) const {
  if (auto* ids = get_if<metadata::AllocateProducerIdsRequest>(&body)) {
    *ids = {.broker_id = self_, .broker_epoch = lifecycle().broker_epoch().value_or(BrokerEpoch(-1))};
  }
}

void Broker::answer(ControllerChannel::Result&& result, Effects& effects) const {
  effects.answers.push_back(
      Rpc{.from = self_,
          .to = result.request.client->id,
          .correlation_id = result.request.client->correlation_id,
          .body = result.response ? *std::move(result.response) : refusal(result.request.body, Error::kRequestTimedOut),
          .controller_id = std::nullopt});
}

/// Everything that time has made due: what took too long ends, what waits is sent.
void Broker::converse(Time now, const Surroundings& known, Effects& effects) {
  if (const auto expired = lifecycle().expire(now)) effects.notices.emplace_back(*expired);
  if (state() == BrokerState::kShuttingDown) return;  // with the process goes whatever waits
  std::vector<ControllerChannel::Result> failed;
  heartbeats_.expire(now, effects, failed);
  if (!failed.empty()) lifecycle().failed(now);  // there is one request at most
  if (auto request = lifecycle().next_request(now, known.image.last_offset())) {
    heartbeats_.enqueue({.body = std::move(*request), .created = now, .client = std::nullopt});
  }
  heartbeats_.send(now, known.leader_id, next_correlation_id_, effects);
  if (replacement_) replacement_->flush(next_correlation_id_, effects);
  failed.clear();
  forwarding_.expire(now, effects, failed);
  for (ControllerChannel::Result& result : failed) answer(std::move(result), effects);
  forwarding_.send(now, known.leader_id, next_correlation_id_, effects);
  failed.clear();
  altering_.expire(now, effects, failed);
  // Before it runs, what it has applied may name it the leader of what its last process led.
  if (state() == BrokerState::kRunning) {
    if (auto request = isrs_.next_request(now, known.image, *lifecycle().broker_epoch())) {
      altering_.enqueue({.body = std::move(*request), .created = now, .client = std::nullopt});
    }
  }
  altering_.send(now, known.leader_id, next_correlation_id_, effects);
  if (directories_.has_directories()) tell_directories(now, known, effects);
}

void Broker::tell_directories(Time now, const Surroundings& known, Effects& effects) {
  std::vector<ControllerChannel::Result> failed;
  assigning_.expire(now, effects, failed);
  if (!failed.empty()) directories_.responded(now, std::nullopt);  // there is one request at most
  if (const auto epoch = lifecycle().broker_epoch()) {
    if (auto request = directories_.next_request(now, known.image, *epoch)) {
      assigning_.enqueue({.body = std::move(*request), .created = now, .client = std::nullopt});
    }
  }
  assigning_.send(now, known.leader_id, next_correlation_id_, effects);
}

std::string line(const Broker& broker) {
  std::string text = line(broker.state());
  if (broker.broker_epoch()) text += " e" + line(*broker.broker_epoch());
  return text;
}

}  // namespace kraft::node
