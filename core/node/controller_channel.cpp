// The channel's queue and its retries: one attempt at a time, and every failure ends in a new look-up of the
// controller. It must not know what its requests mean.
#include "core/node/controller_channel.hpp"

#include <algorithm>
#include <utility>

namespace kraft::node {
namespace {

// NodeToControllerChannelManager: the pause between look-ups while no leader is known, and the reconnect back-off that
// it gives its NetworkClient.
constexpr Duration kLookUpInterval = std::chrono::milliseconds(100);
constexpr Duration kReconnectBackoff = std::chrono::milliseconds(50);

}  // namespace

std::optional<ControllerChannel::Result> ControllerChannel::receive(Time now, Rpc& response, Effects& effects) {
  if (!in_flight_ || in_flight_->correlation_id != response.correlation_id) return std::nullopt;
  if (error_of(response.body) == Error::kNotController) {
    effects.hang_ups.push_back({in_flight_->to, channel_});
    retry(now);
    return std::nullopt;
  }
  if (!std::exchange(served_, true)) {
    effects.notices.emplace_back(ControllerFound{in_flight_->to, channel_, turned_});
  }
  Result result{.request = std::move(in_flight_->request), .response = std::move(response.body)};
  in_flight_.reset();
  return result;
}

void ControllerChannel::disconnected(Time now, const Disconnected& connection) {
  if (connection.channel == channel_ && in_flight_ && in_flight_->to == connection.peer) retry(now);
}

void ControllerChannel::expire_requests(Time now, Effects& effects, std::vector<Result>& failed) {
  if (in_flight_ && in_flight_->deadline <= now) {
    effects.hang_ups.push_back({in_flight_->to, channel_, request_timeout_});
    effects.notices.emplace_back(
        RequestFailed{attempt_expiry_, api_name(in_flight_->request.body), request_timeout_, in_flight_->to});
    in_flight_->request.timed_out_at = now;
    retry(now);
  }
  while (!queue_.empty() && queue_.front().created + give_up_after_ <= now) {
    if (queue_.front().timed_out_at != now) {
      effects.notices.emplace_back(RequestFailed{expiry_, api_name(queue_.front().body), give_up_after_});
    }
    failed.push_back({.request = std::move(queue_.front()), .response = std::nullopt});
    queue_.pop_front();
  }
}

void ControllerChannel::send_first(Time now, std::optional<NodeId> leader, CorrelationId& next_correlation_id,
                                   Effects& effects) {
  if (!controller_ && !leader) {
    effects.notices.emplace_back(RequestFailed{RequestFailed::Cause::kNoController, api_name(queue_.front().body)});
  }
  if (in_flight_ || !controller_ || now < connect_at()) return;
  in_flight_ = InFlight{.request = std::move(queue_.front()),
                        .to = *controller_,
                        .correlation_id = next_correlation_id,
                        .deadline = now + request_timeout_};
  next_correlation_id += 1;
  queue_.pop_front();
  effects.requests.push_back({channel_, Rpc{.from = self_,
                                            .to = in_flight_->to,
                                            .correlation_id = in_flight_->correlation_id,
                                            .body = in_flight_->request.body,
                                            .controller_id = std::nullopt}});
}

/// Whether or not anything waits to be sent (NodeToControllerRequestThread.doWork): who is found now is kept to.
void ControllerChannel::look_up(Time now, std::optional<NodeId> leader) {
  controller_ = leader;
  look_up_at_ = now + kLookUpInterval;
  if (!leader || turned_to_ == leader) return;
  turned_to_ = leader;
  turned_ = now;
}

/// Not sooner to whom it has just hung up on.
Time ControllerChannel::connect_at() const { return controller_ == lost_ ? reconnect_at_ : Time::min(); }

Time ControllerChannel::wake_at() const {
  Time wake = in_flight_ ? in_flight_->deadline : controller_ ? kNever : look_up_at_;
  if (queue_.empty()) return wake;
  wake = std::min(wake, queue_.front().created + give_up_after_);
  return in_flight_ || !controller_ ? wake : std::min(wake, connect_at());
}

/// Drops the connection and looks the controller up anew.
void ControllerChannel::retry(Time now) {
  queue_.push_front(std::move(in_flight_->request));
  // Who comes after one that served is a new one, even if it is the same node.
  if (std::exchange(served_, false)) turned_to_.reset();
  lost_ = in_flight_->to;
  reconnect_at_ = now + kReconnectBackoff;
  in_flight_.reset();
  controller_.reset();
  look_up_at_ = now;
}

}  // namespace kraft::node
