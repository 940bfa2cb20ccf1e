// Channels: how the controller talks to the brokers (ControllerChannelManager): one queue and one request in flight per
// broker, sent again every 100 ms until the broker answers or is removed.
#pragma once

#include <boost/container/small_vector.hpp>
#include <deque>
#include <optional>
#include <utility>

#include "core/base/variant.hpp"
#include "sim/cluster/reason.hpp"
#include "sim/zookeeper/dense_map.hpp"
#include "sim/zookeeper/packet.hpp"

namespace kraftsim::zookeeper {

class Channels {
 public:
  using Sends = boost::container::small_vector<std::pair<NodeId, MessageRef>, 4>;
  using Body = kraft::Variant<LeaderAndIsr, UpdateMetadata, StopReplica>;

  void open(NodeId broker, Zxid broker_epoch = {}) { brokers_[broker].broker_epoch = broker_epoch; }
  void close(NodeId broker) {
    brokers_.erase(broker);
    retries_.erase(broker);
  }
  void clear() {
    brokers_.clear();
    retries_.clear();
  }

  /// Behind what is queued for that broker; nothing if its channel is closed.
  void send(NodeId broker, NodeId controller, std::int64_t epoch, Body&& body, Sends& out);
  /// The broker has answered what it was sent.
  void answered(NodeId broker, std::int64_t number, Sends& out);
  /// Returns a reason if a request was in flight.
  std::optional<cluster::Reason> connection_lost(Time now, NodeId broker);
  void timer(Time now, Sends& out);
  [[nodiscard]] Time wake_at() const;

  /// The number of the last request queued for the broker, and whether everything up to a number is answered.
  [[nodiscard]] std::int64_t last_number() const { return last_number_; }
  [[nodiscard]] bool has_answered(NodeId broker, std::int64_t up_to) const;

 private:
  struct Channel {
    std::deque<MessageRef> queue;  // of ControllerRequests; the first is in flight
    Zxid broker_epoch{};

    [[nodiscard]] const ControllerRequest& in_flight() const { return get<ControllerRequest>(queue.front()->packet); }
  };
  DenseMap<NodeId, Channel> brokers_;
  DenseMap<NodeId, Time> retries_;  // when the request in flight is sent again; only after a lost connection
  std::int64_t last_number_ = 0;
};

}  // namespace kraftsim::zookeeper
