// RequestSendThread, as steps: a request leaves its queue when it is answered, and until then is sent again after every
// broken connection.
#include "sim/zookeeper/channels.hpp"

#include <algorithm>

#include "sim/zookeeper/reasons.hpp"

namespace kraftsim::zookeeper {

namespace {
constexpr Duration kRetryPause = std::chrono::milliseconds(100);
}

void Channels::send(NodeId broker, NodeId controller, std::int64_t epoch, Body&& body, Sends& out) {
  const auto channel = brokers_.find(broker);
  if (channel == brokers_.end()) return;
  auto& queue = channel->second.queue;
  queue.push_back(kraft::share<Message>(
      ControllerRequest{controller, epoch, ++last_number_, std::move(body), channel->second.broker_epoch}));
  if (queue.size() == 1) out.emplace_back(broker, queue.front());
}

void Channels::answered(NodeId broker, std::int64_t number, Sends& out) {
  const auto channel = brokers_.find(broker);
  if (channel == brokers_.end()) return;
  auto& queue = channel->second.queue;
  if (queue.empty() || channel->second.in_flight().number != number) return;  // the answer to an earlier sending of it
  queue.pop_front();
  retries_.erase(broker);
  if (!queue.empty()) out.emplace_back(broker, queue.front());
}

std::optional<cluster::Reason> Channels::connection_lost(Time now, NodeId broker) {
  const auto channel = brokers_.find(broker);
  if (channel == brokers_.end() || channel->second.queue.empty()) return std::nullopt;
  retries_[broker] = now + kRetryPause;
  return reasons::unreachable(reasons::api_name(channel->second.in_flight()), broker);
}

void Channels::timer(Time now, Sends& out) {
  for (auto retry = retries_.begin(); retry != retries_.end();) {
    const auto [broker, due] = *retry;
    if (due <= now) out.emplace_back(broker, brokers_.at(broker).queue.front());
    retry = due <= now ? retries_.erase(retry) : std::next(retry);
  }
}

Time Channels::wake_at() const {
  Time earliest = kraft::kNever;
  for (const auto& [broker, due] : retries_) earliest = std::min(earliest, due);
  return earliest;
}

bool Channels::has_answered(NodeId broker, std::int64_t up_to) const {
  const auto channel = brokers_.find(broker);
  return channel == brokers_.end() || channel->second.queue.empty() || channel->second.in_flight().number > up_to;
}

}  // namespace kraftsim::zookeeper
