// A whole cluster in one value, driven by hand: messages take 1 ms, an fsync 2 ms, nothing else takes any time. So a
// thread has always dealt with what another has for it. It obeys the contract of step.hpp and no more: no bandwidth, no
// CPU, no connections but their loss.
#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/base/variant.hpp"
#include "core/metadata/apply_cache.hpp"
#include "core/node/broker.hpp"
#include "core/node/controller.hpp"
#include "core/node/metadata_loader.hpp"
#include "core/node/raft_client.hpp"

namespace kraft::node::testing {

using namespace std::chrono_literals;

inline constexpr Duration kLatency = 1ms;
inline constexpr Duration kFsync = 2ms;
inline const NodeId kClient{1000};

class Cluster {
 public:
  /// Controllers 1.., brokers 101.., all started at time 0. With `log_dirs` each broker has so many, and names them.
  Cluster(int controllers, int brokers, std::uint64_t seed = 1, int log_dirs = 0) : log_dirs_(log_dirs), seed_(seed) {
    std::vector<raft::ReplicaKey> voters;
    for (int id = 1; id <= controllers; ++id) voters.push_back({NodeId(id), DirectoryId{9, std::uint64_t(id)}});
    voters_ = raft::VoterSet(voters);
    for (int id = 1; id <= controllers; ++id) start(NodeId(id));
    for (int id = 101; id <= 100 + brokers; ++id) start(NodeId(id));
  }

  // ---- faults ----
  void start(NodeId id) {
    Host& host = hosts_[id];
    ++host.life;
    const raft::ReplicaKey key{id, DirectoryId{9, static_cast<std::uint64_t>(id.value())}};
    const auto stream = [&](const char* purpose) { return Rng::stream(seed_ + host.life, id.value(), purpose); };
    const bool controls = id.value() < 100;
    host.raft.emplace(controls ? controller_config.raft : broker_config.raft, key, voters_, host.disk, stream("raft"),
                      now_);
    if (controls) {
      host.above = Controller(controller_config, id, stream("placement"), now_);
    } else {
      BrokerConfig config = broker_config;
      for (int number = 1; number <= log_dirs_; ++number) config.log_dirs.push_back(log_dir(id, number));
      host.above = BrokerThreads{MetadataLoader(config.snapshot, now_, id),
                                 Broker(config, id, Uuid{host.life, std::uint64_t(id.value())}, now_)};
    }
    give_raft(id, raft::Tick{});
    if (!controls) give(id, Tick{});
  }
  /// The process is gone at once; its peers see their connections reset.
  void kill(NodeId id) {
    Host& host = hosts_.at(id);
    host.above = std::monostate{};
    host.raft.reset();
    host.persist.reset();
    host.for_raft.clear();
    host.raft_wake = kNever;
    host.wake = kNever;
    ++host.life;
    for (auto& [peer, other] : hosts_) {
      if (other.raft) at(now_ + kLatency, [p = peer, id](Cluster& c) { c.disconnect(p, id); });
    }
  }
  /// Silence in both directions; connections hang.
  void cut(NodeId id) { cut_.insert(id); }
  void heal(NodeId id) { cut_.erase(id); }
  [[nodiscard]] static DirectoryId log_dir(NodeId id, int number) {
    return {8, static_cast<std::uint64_t>(id.value() * 100 + number)};
  }
  void fail_log_dir(NodeId id, int number) { give(id, LogDirFailed{log_dir(id, number)}); }
  void shut_down(NodeId id) {
    if (id.value() < 100) {
      give_raft(id, raft::Shutdown{controller_config.shutdown_timeout});
    } else {
      give(id, Shutdown{});
    }
  }

  /// What the migration driver of this controller has read in ZooKeeper.
  void migrate(NodeId id, records::MetadataRecords records) { give(id, Migrate{std::move(records)}); }

  /// A client's request; its answer will be in `answers`.
  CorrelationId request(NodeId to, Body body) {
    const CorrelationId id{++client_requests_};
    send(Rpc{.from = kClient, .to = to, .correlation_id = id, .body = std::move(body), .controller_id = {}});
    return id;
  }

  // ---- time ----
  void run_until(Time end) {
    while (true) {
      Time next = events_.empty() ? kNever : events_.begin()->first.first;
      for (const auto& [id, host] : hosts_) next = std::min({next, raft_wake(host), host.wake});
      if (next > end) break;
      now_ = next;
      if (!events_.empty() && events_.begin()->first.first == now_) {
        const auto event = std::move(events_.begin()->second);
        events_.erase(events_.begin());
        event(*this);
        continue;
      }
      for (auto& [id, host] : hosts_) {
        if (raft_wake(host) == now_) {
          give_raft(id, raft::Tick{});
          break;
        }
        if (host.wake == now_) {
          give(id, Tick{});
          break;
        }
      }
    }
    now_ = end;
  }
  void run_for(Duration d) { run_until(now_ + d); }
  bool run_until_true(Duration limit, const std::function<bool()>& condition) {
    const Time end = now_ + limit;
    while (!condition() && now_ < end) run_for(1ms);
    return condition();
  }

  // ---- views ----
  [[nodiscard]] Time now() const { return now_; }
  [[nodiscard]] bool is_up(NodeId id) const { return hosts_.at(id).raft.has_value(); }
  [[nodiscard]] const raft::Replica& replica(int id) const { return hosts_.at(NodeId(id)).raft->replica(); }
  [[nodiscard]] const Controller& controller(int id) const { return get<Controller>(hosts_.at(NodeId(id)).above); }
  [[nodiscard]] const Broker& broker(int id) const {
    return get<BrokerThreads>(hosts_.at(NodeId(id)).above).broker;
  }
  /// What the broker has applied.
  [[nodiscard]] const Ref<metadata::Image>& image(int id) const {
    return get<BrokerThreads>(hosts_.at(NodeId(id)).above).loader.image();
  }
  [[nodiscard]] std::optional<int> active() const {
    for (const auto& [id, host] : hosts_) {
      const auto* controller = get_if<Controller>(&host.above);
      if (controller != nullptr && controller->is_active()) return id.value();
    }
    return std::nullopt;
  }
  /// When a notice or message whose line contains `text` was last seen at or after `since`; kNever if it was not.
  [[nodiscard]] Time last_seen(const std::string& text, Time since = Time{}) const {
    Time found = kNever;
    for (const auto& [when, line] : log) {
      if (when >= since && line.find(text) != std::string::npos) found = when;
    }
    return found;
  }
  [[nodiscard]] Time first_seen(const std::string& text, Time since = Time{}) const {
    for (const auto& [when, line] : log) {
      if (when >= since && line.find(text) != std::string::npos) return when;
    }
    return kNever;
  }

  ControllerConfig controller_config;
  BrokerConfig broker_config;
  std::vector<std::pair<Time, std::string>> log;  // notices as "1: active e1", messages as they print
  std::map<CorrelationId, Rpc> answers;           // to the client
  std::vector<BatchCommitted> batches;
  std::vector<std::pair<NodeId, RaftNews>> news;
  std::function<void(NodeId, const Controller&)> after_controller_step;

  /// As the leader's ReplicaManager would.
  void want_isr(NodeId leader, const AlterPartitionManager::Wanted& isr) { give(leader, IsrsWanted{{isr}}); }

 private:
  struct BrokerThreads {
    MetadataLoader loader;
    Broker broker;
  };
  struct Host {
    std::optional<RaftClient> raft;
    Variant<std::monostate, Controller, BrokerThreads> above;
    raft::Durable disk;
    std::optional<raft::Persist> persist;
    std::deque<raft::Input> for_raft;
    Time raft_wake = kNever;
    Time wake = kNever;
    std::uint64_t life = 0;
  };

  static Time raft_wake(const Host& host) { return host.persist ? kNever : host.raft_wake; }

  /// Events get the cluster passed, and capture nothing of it: a copy of the cluster is a cluster.
  void at(Time when, std::function<void(Cluster&)> event) {
    events_.emplace(std::pair{when, ++sequence_}, std::move(event));
  }

  void disconnect(NodeId id, NodeId peer) {
    give_raft(id, raft::Disconnected{peer});
    if (id.value() < 100) return;
    give(id, Disconnected{peer, Channel::kHeartbeat});
    give(id, Disconnected{peer, Channel::kForwarding});
    give(id, Disconnected{peer, Channel::kAlterPartition});
    give(id, Disconnected{peer, Channel::kDirectories});
  }

  void give_raft(NodeId id, raft::Input input) {
    Host& host = hosts_.at(id);
    if (!host.raft) return;
    if (host.persist && !holds_alternative<raft::Append>(input)) {
      if (!holds_alternative<raft::Tick>(input)) host.for_raft.push_back(std::move(input));
      return;
    }
    RaftEffects effects;
    host.raft->step(now_, std::move(input), effects);
    obey(id, host, std::move(effects));
    while (host.raft && !host.persist && !host.for_raft.empty()) {
      raft::Input next = std::move(host.for_raft.front());
      host.for_raft.pop_front();
      give_raft(id, std::move(next));
    }
  }

  void obey(NodeId id, Host& host, RaftEffects&& effects) {
    bool ended = false;
    for (const raft::Notice& notice : effects.raft.notices) {
      log.emplace_back(now_, line(id) + ": " + raft::line(notice));
      ended = ended || holds_alternative<raft::ShutdownComplete>(notice);
    }
    batches.insert(batches.end(), effects.committed.begin(), effects.committed.end());
    host.raft_wake = effects.raft.wake_at;
    for (raft::Message& message : effects.raft.sends) send(std::move(message));
    if (effects.raft.persist) {
      host.persist = std::move(effects.raft.persist);
      at(now_ + kFsync, [id, life = host.life](Cluster& c) { c.synced(id, life); });
    }
    for (const NodeId peer : effects.raft.disconnects) {
      at(now_, [id, peer](Cluster& c) { c.give_raft(id, raft::Disconnected{peer}); });
    }
    if (effects.news) {
      news.emplace_back(id, *effects.news);
      tell(id, host, std::move(*effects.news));
    }
    if (ended) kill(id);
  }

  void tell(NodeId id, Host& host, RaftNews&& fresh) {
    if (auto* threads = get_if<BrokerThreads>(&host.above)) {
      Effects done;
      threads->loader.step(now_, fresh, cache_, done);
      for (raft::Input& input : done.to_raft) give_raft(id, std::move(input));
      if (!done.placed.empty()) give(id, Placed{std::move(done.placed)});
    } else {
      give(id, std::move(fresh));
    }
  }

  void give(NodeId id, Input input) {
    Host& host = hosts_.at(id);
    if (!host.raft) return;
    Effects effects;
    auto* controller = get_if<Controller>(&host.above);
    if (controller != nullptr) {
      controller->step(now_, std::move(input), cache_, effects);
    } else {
      auto& threads = get<BrokerThreads>(host.above);
      threads.broker.step(now_, std::move(input),
                          {host.raft->replica().leader_id(), *threads.loader.image()}, effects);
    }
    for (const Notice& notice : effects.notices) log.emplace_back(now_, line(id) + ": " + line(notice));
    host.wake = effects.wake_at;
    for (Outgoing& request : effects.requests) send(std::move(request.rpc));
    for (Rpc& answer : effects.answers) send(std::move(answer));
    for (const HangUp& h : effects.hang_ups) {
      at(now_, [id, h](Cluster& c) { c.give(id, Disconnected{h.peer, h.channel}); });
    }
    if (controller != nullptr && after_controller_step) after_controller_step(id, *controller);
    for (raft::Input& each : effects.to_raft) give_raft(id, std::move(each));
    if (controller == nullptr && host.raft &&
        get<BrokerThreads>(host.above).broker.state() == BrokerState::kShuttingDown) {
      give_raft(id, raft::Shutdown{5s});
    }
  }

  void synced(NodeId id, std::uint64_t life) {
    Host& host = hosts_.at(id);
    if (host.life != life) return;
    const raft::Persist done = std::move(*host.persist);
    host.persist.reset();
    for (const raft::Write& write : done.writes) raft::perform(host.disk, write);
    for (const raft::Message& message : done.then) send(message);
    give_raft(id, raft::Persisted{});
  }

  void send(Message message) {
    at(now_ + kLatency, [message = std::move(message)](Cluster& c) { c.arrive(message); });
  }

  void arrive(const Message& message) {
    const NodeId sender = from(message);
    const NodeId receiver = to(message);
    if (cut_.contains(sender) || cut_.contains(receiver)) return;
    if (holds_alternative<Rpc>(message)) log.emplace_back(now_, line(message));
    if (receiver == kClient) {
      answers.insert({get<Rpc>(message).correlation_id, get<Rpc>(message)});
    } else if (is_up(receiver)) {
      if (const auto* rpc = get_if<Rpc>(&message)) {
        give(receiver, Receive{*rpc, now_});
      } else {
        give_raft(receiver, raft::Receive{get<raft::Message>(message)});
      }
    } else if (sender != kClient) {
      at(now_ + kLatency, [sender, receiver](Cluster& c) { c.disconnect(sender, receiver); });
    }
  }

  int log_dirs_;
  std::uint64_t seed_;
  raft::VoterSet voters_;
  Time now_{};
  std::map<NodeId, Host> hosts_;
  std::map<std::pair<Time, std::uint64_t>, std::function<void(Cluster&)>> events_;
  std::uint64_t sequence_ = 0;
  std::set<NodeId> cut_;
  metadata::ApplyCache cache_;
  std::int64_t client_requests_ = 0;
};

}  // namespace kraft::node::testing
