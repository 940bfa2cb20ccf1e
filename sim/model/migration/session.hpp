// Session: a ZooKeeper client of somebody who is neither server nor broker: a KRaft controller that takes a cluster
// over, an operator with zookeeper-shell. One group of requests at a time; a new session follows each that has expired.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "sim/model/world/reseed.hpp"
#include "sim/model/zookeeper/client.hpp"
#include "sim/model/zookeeper/effects.hpp"
#include "sim/model/zookeeper/requests.hpp"

namespace kraftsim::migration {

using kraft::Duration;
using kraft::NodeId;
using kraft::Time;

class Session {
 public:
  Session(NodeId node, std::vector<NodeId> servers, Duration timeout, std::int32_t max_in_flight, std::uint64_t seed)
      : node_(node), servers_(std::move(servers)), timeout_(timeout), requests_(max_in_flight), seed_(seed) {}

  void start(Time now, zookeeper::Effects& fx);
  /// The process is gone.
  void end();
  void ask(Time now, std::vector<zookeeper::Request> requests, zookeeper::Effects& fx);
  void receive(Time now, const zookeeper::Packet& packet, zookeeper::Effects& fx);
  void connection_lost(Time now, const world::ConnectionLost& lost, zookeeper::Effects& fx);
  void timer(Time now, zookeeper::Effects& fx);
  [[nodiscard]] Time wake_at() const { return client_ ? client_->wake_at() : kraft::kNever; }

  [[nodiscard]] bool is_connected() const { return client_ && client_->is_connected(); }
  /// Since `forget_losses` a request had no answer, and was asked again or given up.
  [[nodiscard]] bool has_lost_answers() const { return lost_answers_; }
  void forget_losses() { lost_answers_ = false; }

  /// To what was asked, in its order, once.
  [[nodiscard]] std::optional<std::vector<zookeeper::Result>> take_answers() { return std::exchange(answers_, {}); }
  /// The session expired before that.
  [[nodiscard]] bool take_loss() { return std::exchange(lost_, false); }
  void reseed(const engine::Reseed& reseed) {
    reseed.apply(seed_);
    if (client_) client_->reseed(reseed);
  }

 private:
  void absorb(Time now, zookeeper::ClientEffects& client, zookeeper::Effects& fx);
  void pump(Time now, zookeeper::Effects& fx);

  NodeId node_;
  std::vector<NodeId> servers_;
  Duration timeout_;
  zookeeper::Requests requests_;
  std::uint64_t seed_;
  std::int32_t opened_ = 0;
  std::optional<zookeeper::Client> client_;
  bool asking_ = false;
  bool lost_ = false;
  bool lost_answers_ = false;
  std::optional<std::vector<zookeeper::Result>> answers_;
};

}  // namespace kraftsim::migration
