// PlainSessions: ZooKeeper clients that are no brokers (consumers of old, tools, other systems), all on one node.
//
// Each has a session, sockets and pings of its own; they share the node's connections to the servers, so that some
// hundred sessions stay cheap. They keep their sessions and open new ones when they expire. Some write now and then, as
// old consumers do with their offsets.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "sim/model/host/timer_phases.hpp"
#include "sim/model/world/reseed.hpp"
#include "sim/model/world/world.hpp"
#include "sim/model/zookeeper/client.hpp"
#include "sim/model/zookeeper/effects.hpp"

namespace kraftsim::zookeeper {

class PlainSessions {
 public:
  PlainSessions(NodeId node, const std::vector<cluster::ZookeeperClients>& groups, std::vector<NodeId> servers,
                Duration session_timeout, std::uint64_t seed);

  void start(Time now, Effects& fx);
  void receive(Time now, const Packet& packet, std::int64_t socket, Effects& fx);
  void connection_lost(Time now, const world::ConnectionLost& lost, Effects& fx);
  void timer(const world::World& world, Effects& fx);
  void apply_phases(Time now, cluster::TimerPhases& phases);
  [[nodiscard]] Time wake_at() const { return clients_.empty() ? kraft::kNever : deadlines_[1]; }
  [[nodiscard]] std::size_t connected() const { return connected_; }
  /// How often a session has expired so far.
  [[nodiscard]] std::int64_t expired() const { return expired_; }
  void reseed(const engine::Reseed& reseed) {
    reseed.apply(seed_);
    for (Client& client : clients_) client.reseed(reseed);
  }

 private:
  /// One that writes: at a time of its own, and while it waits for the answer at none.
  struct Writer {
    std::optional<Duration> every{};
    Time next = kraft::kNever;
    Time asked{};
    bool has_written = false;  // its znode exists
  };
  void open(Time now, std::size_t index, Effects& fx);
  void write(Time now, std::size_t index, Effects& fx);
  void absorb(Time now, std::size_t index, ClientEffects& client, Effects& fx);
  void replace_if_obstructed(const world::World& world, NodeId server, Effects& fx);
  void update_summary(std::size_t index);

  NodeId node_;
  std::vector<NodeId> servers_;
  Duration session_timeout_;
  std::uint64_t seed_;
  std::vector<Client> clients_;
  std::vector<std::int32_t> opened_;  // sessions so far, by client
  std::vector<Writer> writers_;       // by client
  std::int64_t expired_ = 0;
  std::map<NodeId, Time> replace_after_;  // by server: when its connection may be replaced again

  // Derived from `clients_` and `writers_`. Every step of a client ends in `absorb`, which updates these.
  /// A tournament tree: element `clients + i` is the next deadline of client i, and element n is the minimum of the
  /// elements 2n and 2n + 1.
  std::vector<Time> deadlines_;
  std::vector<bool> is_connected_;  // by client
  std::size_t connected_ = 0;
};

}  // namespace kraftsim::zookeeper
