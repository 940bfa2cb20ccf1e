// A request that can be sent at once gets a timer in the past, so `flush` is the only place that sends.
#include "sim/model/zookeeper/request_queues.hpp"

namespace kraftsim::zookeeper {

void RequestQueues::push(NodeId peer, MessageRef request) {
  Queue& queue = queues_[peer];
  queue.requests.push_back(std::move(request));
  if (queue.requests.size() == 1) set_timer(peer, queue, Time::min());
}

const Message* RequestQueues::front(NodeId peer) const {
  const auto queue = queues_.find(peer);
  return queue == queues_.end() || queue->second.requests.empty() ? nullptr : queue->second.requests.front().get();
}

void RequestQueues::pop(NodeId peer) {
  Queue& queue = queues_.at(peer);
  queue.requests.pop_front();
  queue.in_flight = false;
  set_timer(peer, queue, queue.requests.empty() ? kraft::kNever : Time::min());
}

void RequestQueues::close(NodeId peer) {
  if (!queues_.contains(peer)) return;
  set_timer(peer, queues_.at(peer), kraft::kNever);
  queues_.erase(peer);
  closed_.push_back(peer);
}

void RequestQueues::close_all() {
  for (const auto& [peer, queue] : queues_) closed_.push_back(peer);
  queues_.clear();
  timers_.clear();
}

void RequestQueues::connection_lost(Time now, NodeId peer) {
  const auto queue = queues_.find(peer);
  if (queue == queues_.end() || !std::exchange(queue->second.in_flight, false)) return;
  set_timer(peer, queue->second, now + timing_.retry_backoff);
}

RequestQueues::Output RequestQueues::flush(Time now) {
  Output out{.closed = std::exchange(closed_, {}), .sends = {}, .timed_out = {}};
  while (wake_at() <= now) {
    const NodeId peer = timers_.begin()->second;
    Queue& queue = queues_.at(peer);
    if (queue.in_flight) out.closed.push_back(peer);
    (queue.in_flight ? out.timed_out : out.sends).emplace_back(peer, queue.requests.front());
    queue.in_flight = !queue.in_flight;
    set_timer(peer, queue, now + (queue.in_flight ? timing_.request_timeout : timing_.retry_backoff));
  }
  return out;
}

void RequestQueues::set_timer(NodeId peer, Queue& queue, Time at) {
  if (queue.timer != kraft::kNever) timers_.erase({queue.timer, peer});
  queue.timer = at;
  if (at != kraft::kNever) timers_.emplace(at, peer);
}

}  // namespace kraftsim::zookeeper
