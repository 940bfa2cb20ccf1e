// Channels: how the controller talks to the brokers (ControllerChannelManager): one queue and one request in flight per
// broker, sent again every 100 ms until the broker answers or is removed.
#pragma once

#include <optional>

#include "core/base/variant.hpp"
#include "sim/model/host/reason.hpp"
#include "sim/model/zookeeper/dense_map.hpp"
#include "sim/model/zookeeper/effects.hpp"
#include "sim/model/zookeeper/request_queues.hpp"

namespace kraftsim::zookeeper {

class Channels {
 public:
  using Body = kraft::Variant<LeaderAndIsr, UpdateMetadata, StopReplica>;

  void configure(Duration request_timeout);
  void open(NodeId broker, Zxid broker_epoch = {}) { broker_epochs_[broker] = broker_epoch; }
  void close(NodeId broker) {
    broker_epochs_.erase(broker);
    queues_.close(broker);
  }
  void clear() {
    broker_epochs_.clear();
    queues_.close_all();
  }

  /// Behind what is queued for that broker; nothing if its channel is closed.
  void send(NodeId broker, NodeId controller, std::int64_t epoch, Body&& body);
  /// The broker has answered what it was sent.
  void answered(NodeId broker, std::int64_t number);
  /// Returns a reason if a request was in flight.
  std::optional<cluster::Reason> connection_lost(Time now, NodeId broker);
  /// Sends what is due, and closes the connections that have timed out or are no longer needed.
  void flush(Time now, NodeId controller, Effects& fx);
  [[nodiscard]] Time wake_at() const { return queues_.wake_at(); }

  /// The number of the last request queued for the broker, and whether everything up to a number is answered.
  [[nodiscard]] std::int64_t last_number() const { return last_number_; }
  [[nodiscard]] bool has_answered(NodeId broker, std::int64_t up_to) const;
  /// The first request that the broker has not answered; nullptr if there is none.
  [[nodiscard]] const ControllerRequest* in_flight(NodeId broker) const;

 private:
  RequestQueues queues_;
  DenseMap<NodeId, Zxid> broker_epochs_;  // of the open channels
  Duration request_timeout_{};
  std::int64_t last_number_ = 0;
};

}  // namespace kraftsim::zookeeper
