// Between the world and the values: what a message, a timer or a lost connection is for, and what follows from it.
#include "sim/data/data_plane.hpp"

#include <algorithm>
#include <tuple>

#include "core/base/overloaded.hpp"
#include "sim/cluster/channels.hpp"
#include "sim/cluster/control_plane.hpp"
#include "sim/cluster/timer_phases.hpp"
#include "sim/data/config.hpp"
#include "sim/data/page_cache.hpp"
#include "sim/data/recovery_model.hpp"

namespace kraftsim::data {
namespace {

using kraft::overloaded;

std::vector<DataPlane::Place> places(const cluster::ClusterSpec& spec) {
  std::int32_t wanted = 0;
  for (const cluster::DataClients& each : spec.workload.data_clients) wanted = std::max(wanted, each.partitions);
  std::vector<DataPlane::Place> places;
  std::int32_t topic = 0;
  for (const cluster::TopicSpec& topics : spec.topics) {
    for (std::int32_t i = 0; i < topics.count; ++i, ++topic) {
      for (std::int32_t p = 0; p < topics.partitions; ++p) {
        if (std::ssize(places) == wanted) return places;
        places.push_back({.topic = topic, .partition = p});
      }
    }
  }
  return places;
}

/// A client that closes its connection must not interrupt clients with another timeout, so each kind of client has its
/// own channel, as far as there are enough.
std::vector<world::Channel> client_channels(const std::vector<cluster::DataClients>& clients) {
  constexpr std::size_t kAvailable = world::kChannels - cluster::channel::kFirstClient;
  std::map<std::tuple<bool, Acks, Duration>, std::size_t> kinds;
  std::vector<world::Channel> channels;
  for (const cluster::DataClients& each : clients) {
    const std::tuple kind(each.reads, each.reads ? Acks::kAll : each.acks, client_config(each.config).request_timeout);
    const std::size_t number = kinds.try_emplace(kind, kinds.size()).first->second % kAvailable;
    channels.push_back(static_cast<world::Channel>(cluster::channel::kFirstClient + number));
  }
  return channels;
}

}  // namespace

void DataPlane::route(world::WorldOptions& options) {
  for (world::Channel channel = 0; channel < world::kChannels; ++channel) {
    if (cluster::channel::is_data(channel)) options.served_by[channel] = kThread;
  }
}

DataPlane::DataPlane(const cluster::ClusterSpec& spec) : places_(places(spec)), latest_(places_.size()) {
  if (spec.recovery) add_recovery_model(spec);
  if (places_.empty()) return;
  channels_ = client_channels(spec.workload.data_clients);
  std::vector<NodeId> brokers;
  for (const cluster::NodeSpec& broker : spec.brokers) {
    brokers.push_back(broker.id);
    brokers_.emplace(broker.id,
                     Broker{.replicas = ReplicaManager(broker.id, replica_config(broker.config), places_.size())});
  }
  for (cluster::DataClients these : spec.workload.data_clients) {
    these.partitions = std::min(these.partitions, static_cast<std::int32_t>(places_.size()));
    const auto number = static_cast<std::int32_t>(clients_.size());
    if (these.reads) {
      clients_.emplace_back(Consumers(number, these, brokers));
    } else {
      clients_.emplace_back(Producers(number, these, brokers));
    }
  }
}

std::optional<PartitionIndex> DataPlane::find(const Place& place) const {
  const auto found = std::ranges::lower_bound(places_, place);
  if (found == places_.end() || *found != place) return std::nullopt;
  return PartitionIndex(static_cast<std::int32_t>(found - places_.begin()));
}

// ---- processes ----

void DataPlane::configure(NodeId broker, const cluster::ConfigValues& values) {
  if (const auto found = brokers_.find(broker); found != brokers_.end()) {
    found->second.replicas.configure(replica_config(values));
  }
}

void DataPlane::started(world::World& world, NodeId node) {
  if (recovery_) world.set_listening(node, true);
  if (node == cluster::kClientNode) {
    for (std::size_t i = 0; i < clients_.size(); ++i) {
      at_client(world, i, [&](auto& client, Time now, ClientEffects& fx) { client.tick(now, fx); });
    }
  } else if (const auto broker = brokers_.find(node); broker != brokers_.end()) {
    broker->second.replicas.start(world.local_now(node));
  }
}

void DataPlane::apply_phases(world::World& world, const cluster::TimerPhases& phases) {
  if (recovery_) recovery_->apply_phases(world.now(), phases);
  for (auto& [id, broker] : brokers_) {
    if (world.process(id) == world::ProcessState::kDown) continue;
    broker.replicas.reschedule(world.local_now(id), phases.tasks(id));
    world.set_timer({id, kThread}, broker.replicas.wake_at());
  }
  if (clients_.empty()) return;
  const Time now = world.local_now(cluster::kClientNode);
  for (std::size_t i = 0; i < clients_.size(); ++i) {
    visit([&](auto& client) { client.reschedule(now, phases.tasks(cluster::kClientNode, i)); }, clients_[i]);
  }
  set_client_timer(world);
}

void DataPlane::before_crash(NodeId broker, const cluster::CrashFault& how) {
  if (recovery_ && cluster::is_broker(broker)) recovery_->before_crash(broker, how);
  if (const auto found = brokers_.find(broker); found != brokers_.end()) found->second.next_crash = how;
}

void DataPlane::ended(world::World& world, NodeId node) {
  if (recovery_ && cluster::is_broker(node)) recovery_->ended(world, node);
  const auto found = brokers_.find(node);
  if (found == brokers_.end()) return;
  Broker& broker = found->second;
  const cluster::CrashFault how = std::exchange(broker.next_crash, {});
  // A kernel that lives writes everything; with the machine goes what it had not come to (vm.dirty_expire_centisecs).
  const bool loses = how.machine && how.unsynced != cluster::Unsynced::kKept;
  broker.replicas.end(loses ? std::optional(world.local_now(node) - kWritebackDelay) : std::nullopt);
  if (how.wipe) broker.replicas.wipe();
  disks_forgot_ = disks_forgot_ || loses || how.wipe;
  broker.inbox.clear();
}

void DataPlane::lose(world::World& world, NodeId broker, const std::vector<PartitionIndex>& partitions) {
  ReplicaManager::Effects fx;
  ReplicaManager& replicas = brokers_.at(broker).replicas;
  for (const PartitionIndex partition : partitions) replicas.lose(world.local_now(broker), partition, fx);
  carry_out(world, broker, std::move(fx));
}

// ---- what brokers learn ----

void DataPlane::learn(world::World& world, NodeId broker, world::ThreadNumber from, News news) {
  if (news.empty() || world.process(broker) == world::ProcessState::kDown) return;
  if (world.take_over({broker, kThread}, from)) return apply(world, broker, news);
  brokers_.at(broker).inbox.push_back(std::move(news));
}

void DataPlane::apply(world::World& world, NodeId broker, const News& news) {
  ReplicaManager::Effects fx;
  ReplicaManager& replicas = brokers_.at(broker).replicas;
  for (const auto& [partition, state] : news) replicas.learn(world.local_now(broker), partition, state, fx);
  carry_out(world, broker, std::move(fx));
}

// ---- happenings ----

template <class Act>
void DataPlane::at_client(world::World& world, std::size_t client, Act act) {
  ClientEffects fx;
  visit([&](auto& each) { act(each, world.now(), fx); }, clients_.at(client));
  carry_out(world, client, std::move(fx));
}

void DataPlane::lose_connection(world::World& world, NodeId broker, world::Channel channel, Disconnect why,
                                std::optional<std::size_t> closer) {
  for (std::size_t i = 0; i < clients_.size(); ++i) {
    if (channels_[i] != channel || closer == i) continue;
    at_client(world, i,
              [&](auto& client, Time now, ClientEffects& fx) { client.connection_lost(now, broker, why, fx); });
  }
}

void DataPlane::confirm_appends(world::World& world, const Message& request,
                                const std::vector<PartitionIndex>& partitions) {
  if (partitions.empty()) return;
  const auto client = static_cast<std::size_t>(request.client);
  ClientEffects fx;
  for (const PartitionIndex partition : partitions) {
    get<Producers>(clients_[client]).appended(world.now(), request.id, partition, fx);
  }
  carry_out(world, client, std::move(fx));
}

bool DataPlane::handle(cluster::ControlPlane& plane, const world::Happening& happening) {
  if (!exists()) return false;
  world::World& world = plane.world();
  const auto at_broker = [&](NodeId node, auto act) {
    ReplicaManager::Effects fx;
    act(brokers_.at(node).replicas, world.local_now(node), fx);
    carry_out(world, node, std::move(fx));
  };
  return visit(
      overloaded{
          [&](const world::Arrived& a) {
            if (!cluster::channel::is_data(a.channel)) return false;
            const Message& message = static_cast<const Payload&>(*a.payload).message();
            if (a.node == cluster::kClientNode) {
              at_client(world, static_cast<std::size_t>(message.client),
                        [&](auto& client, Time now, ClientEffects& fx) { client.receive(now, a.from, message, fx); });
            } else {
              const Caller from{.node = a.from, .channel = a.channel, .generation = a.generation};
              at_broker(a.node, [&](ReplicaManager& replicas, Time now, ReplicaManager::Effects& fx) {
                if (holds_alternative<MetadataRequest>(message.body)) {
                  return replicas.answer_metadata(from, message, plane.metadata_at(a.node).brokers, fx);
                }
                replicas.receive(now, from, message, fx);
                confirm_appends(world, message, fx.appended);
              });
            }
            return true;
          },
          [&](const world::TimerFired& t) {
            if (t.thread != kThread) return false;
            if (t.node == cluster::kClientNode) {
              for (std::size_t i = 0; i < clients_.size(); ++i) {
                at_client(world, i, [&](auto& client, Time now, ClientEffects& fx) {
                  if (client.wake_at() <= now) client.tick(now, fx);
                });
              }
            } else {
              at_broker(t.node, [&](ReplicaManager& replicas, Time now, ReplicaManager::Effects& fx) {
                replicas.tick(now, fx);
              });
            }
            return true;
          },
          [&](const world::ConnectionLost& c) {
            if (!cluster::channel::is_data(c.channel)) return false;
            if (!c.as_client) return true;
            if (c.node == cluster::kClientNode) {
              const Disconnect unsent = c.timed_out ? Disconnect::kSetupTimeout : Disconnect::kRefused;
              lose_connection(world, c.peer, c.channel, c.was_established ? Disconnect::kReset : unsent);
            } else {
              at_broker(c.node, [&](ReplicaManager& replicas, Time now, ReplicaManager::Effects& fx) {
                replicas.connection_lost(now, c.peer, fx);
              });
            }
            return true;
          },
          [&](const world::HandedOver& h) {
            if (h.thread != kThread) return false;
            std::deque<News>& inbox = brokers_.at(h.node).inbox;
            if (inbox.empty()) return true;  // of a process that is about to end
            const News news = std::move(inbox.front());
            inbox.pop_front();
            apply(world, h.node, news);
            return true;
          },
          [](const auto&) { return false; },
      },
      happening.what);
}

// ---- effects ----

void DataPlane::lost(const Ledger::Lost& lost, PartitionIndex partition, bool read,
                     std::optional<NodeId> returned_leader) {
  for (const auto& [acks, records] : lost) {
    facts_.emplace_back(cluster::RecordsLost{.partition = partition.value(),
                                             .records = records,
                                             .acks = read ? std::nullopt : std::optional(acks),
                                             .disks_forgot = disks_forgot_,
                                             .returned_leader = returned_leader});
  }
}

void DataPlane::carry_out(world::World& world, NodeId node, ReplicaManager::Effects&& fx) {
  if (fx.writes_records && world.refuses_write(node)) return world.die_of_disk(node);
  const ReplicaManager& replicas = brokers_.at(node).replicas;
  for (const PartitionIndex partition : fx.begun) {
    Leadership& latest = latest_[static_cast<std::size_t>(partition.value())];
    const Leadership begun = replicas.leadership(partition);
    facts_.emplace_back(cluster::PartitionLed{.partition = partition.value(),
                                              .epoch = begun.epoch.value(),
                                              .broker = node,
                                              .replicas = replicas.replicas(partition)});
    if (begun.epoch < latest.epoch) continue;  // it has slept, and does not know that others have led since
    if (latest.leader == kNobody) {
      for (Client& client : clients_) visit([&](auto& each) { each.created(world.now(), partition); }, client);
    }
    const auto returned = std::exchange(latest, begun) == begun ? std::optional(node) : std::nullopt;
    lost(acknowledged_.begins(partition, begun.epoch, replicas.log(partition)), partition, /*read=*/false, returned);
    lost(read_.begins(partition, begun.epoch, replicas.log(partition)), partition, /*read=*/true);
  }
  for (cluster::Reason& reason : fx.reasons) reasons_.emplace_back(node, std::move(reason));
  for (const NodeId silent : fx.hang_ups) world.disconnect(node, silent, cluster::channel::kReplicaFetch);
  for (auto& [to, message] : fx.requests) {
    world.request(node, to, world::PayloadRef(new Payload(std::move(message))), cluster::channel::kReplicaFetch);
  }
  for (auto& [to, message] : fx.answers) {
    world.respond(node, to.node, world::PayloadRef(new Payload(std::move(message))), to.channel, to.generation);
  }
  for (auto& [partition, isr] : fx.isrs) {
    WantedIsr& wanted = isrs_.emplace_back(WantedIsr{.leader = node, .partition = partition, .isr = std::move(isr)});
    const std::vector<NodeId>& present = replicas.isr(partition);
    const auto lacking_in = [](const std::vector<NodeId>& from, const std::vector<NodeId>& other) {
      std::vector<NodeId> lacking;
      for (const NodeId member : from) {
        if (std::ranges::find(other, member) == other.end()) lacking.push_back(member);
      }
      return lacking;
    };
    wanted.joined = lacking_in(wanted.isr, present);
    wanted.left = lacking_in(present, wanted.isr);
    wanted.leader_epoch = replicas.leader_epoch(partition);
  }
  world.set_timer({node, kThread}, replicas.wake_at());
}

void DataPlane::carry_out(world::World& world, std::size_t client, ClientEffects&& fx) {
  const auto note = [&](Ledger& ledger, const ClientEffects::Acknowledged& records, bool read) {
    lost(ledger.acknowledged(records), records.partition, read);
  };
  for (const ClientEffects::Acknowledged& records : fx.acknowledged) note(acknowledged_, records, /*read=*/false);
  for (const ClientEffects::Acknowledged& records : fx.read) note(read_, records, /*read=*/true);
  const world::Channel channel = channels_[client];
  for (const auto& [broker, why] : fx.hang_ups) {
    world.disconnect(cluster::kClientNode, broker, channel);
    lose_connection(world, broker, channel, why, client);
  }
  for (auto& [to, message] : fx.requests) {
    world.request(cluster::kClientNode, to, world::PayloadRef(new Payload(std::move(message))), channel);
  }
  for (cluster::Fact& fact : fx.facts) facts_.push_back(std::move(fact));
  set_client_timer(world);
}

void DataPlane::set_client_timer(world::World& world) const {
  Time wake = kraft::kNever;
  for (const Client& other : clients_) {
    wake = std::min(wake, visit([](const auto& each) { return each.wake_at(); }, other));
  }
  world.set_timer({cluster::kClientNode, kThread}, wake);
}

}  // namespace kraftsim::data
