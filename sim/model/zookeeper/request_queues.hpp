// RequestQueues: a blocking sender per peer, as Kafka's RequestSendThread and BrokerBlockingSender are. One request is
// in flight; it is sent again on a new connection after a disconnect or a timeout, until the peer responds.
#pragma once

#include <deque>
#include <set>
#include <utility>
#include <vector>

#include "sim/model/zookeeper/dense_map.hpp"
#include "sim/model/zookeeper/packet.hpp"

namespace kraftsim::zookeeper {

class RequestQueues {
 public:
  struct Timing {
    Duration retry_backoff{};
    Duration request_timeout{};
  };
  struct Output {
    std::vector<NodeId> closed;  // connections to close, before the sends
    std::vector<std::pair<NodeId, MessageRef>> sends;
    std::vector<std::pair<NodeId, MessageRef>> timed_out;
  };

  void configure(const Timing& timing) { timing_ = timing; }

  void push(NodeId peer, MessageRef request);
  /// The oldest unanswered request; nullptr if there is none.
  [[nodiscard]] const Message* front(NodeId peer) const;
  /// The peer has answered that request.
  void pop(NodeId peer);
  /// Drops the peer's requests and closes the connection.
  void close(NodeId peer);
  void close_all();
  void connection_lost(Time now, NodeId peer);

  /// What has become due since the last call.
  [[nodiscard]] Output flush(Time now);
  [[nodiscard]] Time wake_at() const { return timers_.empty() ? kraft::kNever : timers_.begin()->first; }

 private:
  struct Queue {
    std::deque<MessageRef> requests;
    bool in_flight = false;
    Time timer = kraft::kNever;  // the request timeout, or the time of the next attempt
  };

  void set_timer(NodeId peer, Queue& queue, Time at);

  Timing timing_;
  DenseMap<NodeId, Queue> queues_;
  std::set<std::pair<Time, NodeId>> timers_;
  std::vector<NodeId> closed_;
};

}  // namespace kraftsim::zookeeper
