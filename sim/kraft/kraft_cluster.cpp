// The cluster: how it is built, who is told of what happens, the life of a process, and what faults and people ask.
// What a process's threads do is in threads.cpp, what is observed in observe.cpp.
#include "sim/kraft/kraft_cluster.hpp"

#include <algorithm>

#include "core/base/overloaded.hpp"
#include "core/metadata/partition_change.hpp"
#include "sim/cluster/connections.hpp"
#include "sim/cluster/keys/keys.hpp"
#include "sim/cluster/machines.hpp"
#include "sim/data/config.hpp"
#include "sim/data/recovery_step.hpp"
#include "sim/kraft/config_keys.hpp"
#include "sim/kraft/kraft_payload.hpp"
#include "sim/kraft/partition_status.hpp"
#include "sim/kraft/replication/kafka_replicas.hpp"

namespace kraftsim::kraft_host {

namespace node = kraft::node;
namespace raft = kraft::raft;
using cluster::Operation;
using kraft::Duration;
using kraft::Offset;
using kraft::Rng;

namespace {

constexpr Duration kForEver = std::chrono::hours(24 * 365 * 100);
constexpr Duration kZookeepersPatience = std::chrono::seconds(30);  // request.timeout.ms, as KafkaServer waits
constexpr std::uint8_t kFenceCheckWinsPercent = 58;  // 14 of 24 pauses of a Kafka 4.4.0 controller on two idle cores

std::vector<raft::ReplicaKey> first_voters(const ClusterSpec& spec) {
  std::vector<raft::ReplicaKey> keys;
  for (const auto& controller : spec.coordinators) keys.push_back(key_of(controller.id, 0));
  keys.resize(keys.size() - static_cast<std::size_t>(spec.observers));
  return keys;
}

/// "Different logs" of thesis §9.3: the first voters hold shorter logs than the rest, each one batch longer than the
/// one before, all written in epoch 1.
raft::Durable initial_disk(const ClusterSpec& spec, std::size_t index) {
  const std::vector<raft::ReplicaKey> voters = first_voters(spec);
  raft::Durable durable;
  if (spec.kraft_version > 0 && index < voters.size()) durable = raft::formatted_with(raft::VoterSet(voters));
  if (!spec.raft_paper || spec.raft_paper->shorter_logs == 0) return durable;
  const auto shorter = static_cast<std::size_t>(spec.raft_paper->shorter_logs);
  durable.quorum_state.leader_epoch = kraft::Epoch(1);
  for (std::size_t i = 0; i < std::min(index, shorter); ++i) {
    durable.log.append(kraft::records::make_batch(durable.log.end_offset(), kraft::Epoch(1), Time{},
                                                  kraft::records::MetadataRecords{kraft::records::NoOpRecord{}}));
  }
  return durable;
}

}  // namespace

void KraftCluster::route(world::WorldOptions& options) {
  for (const world::Channel channel : kNodeChannels) options.served_by[channel] = kMainThread;
  options.served_by[cluster::channel::kKraftAdmin] = kMainThread;
}

KraftCluster::KraftCluster(const ClusterSpec& spec, std::uint64_t seed, world::World& world, data::DataPlane& data)
    : ControlPlane(world),
      spec_(std::make_shared<const ClusterSpec>(spec)),
      seed_(seed),
      clients_(*spec_, seed),
      data_(&data),
      in_use_(*spec_, *data_) {
  // Kafka's controller rejects a registration without a log directory.
  const bool has_kafka_controller = std::ranges::any_of(
      spec_->coordinators, [](const cluster::NodeSpec& node) { return node.engine == cluster::Engine::kKafka; });
  for (const auto* nodes : {&spec_->coordinators, &spec_->brokers}) {
    for (const cluster::NodeSpec& spec_of_node : *nodes) {
      Host host;
      host.id = spec_of_node.id;
      host.spec = &spec_of_node;
      host.service = ServiceTimer(spec_of_node.service, Rng::stream(seed_, host.id.value(), "service"));
      host.start_rng = Rng::stream(seed_, host.id.value(), "start");
      host.names_log_dir = is_migrating() || has_kafka_controller || spec_of_node.engine == cluster::Engine::kKafka;
      if (nodes == &spec_->coordinators) host.disk = StoredReplica(initial_disk(*spec_, hosts_.size()));
      world_->add_node(host.id, spec_of_node.disk);
      index_of_.resize(static_cast<std::size_t>(host.id.value()) + 1, SIZE_MAX);
      index_of_.back() = hosts_.size();
      hosts_.push_back(std::move(host));
    }
  }
  world_->add_node(cluster::kClientNode, {});
  for (const raft::ReplicaKey& voter : first_voters(*spec_)) voters_.push_back(voter.id);
  if (cluster::uses_external_engine(*spec_)) open_engine();
  if (spec_->kafka_replication) attach_kafka_replicas();
  for (const Host& host : hosts_) {
    const auto partner = cluster::partner_of(*spec_, host.id);
    if (partner && cluster::is_broker(host.id)) world_->share_process(host.id, *partner);
  }
}

/// Two in one process have one clock. If something is said of both, the controller's counts.
void KraftCluster::set_clocks() {
  const auto differs = [](const cluster::NodeSpec& node) {
    return node.clock_skew != Duration{} || node.clock_drift_ppm != 0;
  };
  for (const Host& host : hosts_) {
    const auto partner = cluster::partner_of(*spec_, host.id);
    if (!differs(*host.spec) || (partner && cluster::is_broker(host.id) && differs(*find(*partner)->spec))) continue;
    world_->jump_clock(host.id, host.spec->clock_skew);
    world_->drift_clock(host.id, host.spec->clock_drift_ppm);
  }
}

KraftCluster::KraftCluster(const KraftCluster& other) = default;
KraftCluster::~KraftCluster() = default;

raft::VoterSet KraftCluster::configured_voters() const {
  if (spec_->kraft_version > 0) return {};
  std::vector<raft::ReplicaKey> keys = first_voters(*spec_);
  for (raft::ReplicaKey& key : keys) key.directory_id = {};
  return raft::VoterSet(std::move(keys));
}

/// As this node has it.
raft::VoterSet KraftCluster::configured_voters(const cluster::NodeSpec& node) const {
  if (!node.voters || spec_->kraft_version > 0) return configured_voters();
  std::vector<raft::ReplicaKey> keys;
  for (const cluster::VoterAddress& voter : *node.voters) keys.push_back({.id = voter.id, .directory_id = {}});
  return raft::VoterSet(std::move(keys));
}

void KraftCluster::boot() {
  for (const Host& host : hosts_) {
    if (is_member(host.id)) world_->start(host.id);
  }
  world_->start(cluster::kClientNode);
  data_->boot(*world_);
}

std::size_t KraftCluster::index_of(NodeId id) const {
  const auto value = static_cast<std::size_t>(id.value());
  return value < index_of_.size() ? index_of_[value] : SIZE_MAX;
}

Host* KraftCluster::find(NodeId id) {
  const std::size_t index = index_of(id);
  return index == SIZE_MAX ? nullptr : &hosts_[index];
}

// ---- one happening ----

Host& KraftCluster::touch(NodeId id) {
  const std::size_t index = index_of(id);
  if (touched_ == SIZE_MAX) touched_ = index;
  if (index != touched_ && std::ranges::count(also_touched_, index) == 0) also_touched_.push_back(index);
  return hosts_[index];
}

void KraftCluster::forget_last_event() {
  touched_ = SIZE_MAX;
  also_touched_.clear();
  votes_cast_.clear();
  dropped_connections_ = false;
  sent_.clear();
  sent_payloads_.clear();
  controller_steps_.clear();
  if (!engine_) return;
  fatal_fault_.reset();
  controller_fault_.reset();
  busy_loop_.reset();
  ignored_setting_.reset();
  engine_findings_.clear();
  replica_updates_.clear();
  update_engine_log_level();
}

[[gnu::always_inline]] inline void KraftCluster::dispatch(const world::Happening& happening) {
  forget_last_event();
  if (data_->is_active() && data_->handle(*this, happening)) return settle_data();
  const auto at = [&](NodeId id, auto&& act) {
    if (id == cluster::kClientNode) return client_handle(happening);
    touched_ = index_of(id);
    if (touched_ != SIZE_MAX && hosts_[touched_].replica() != nullptr) act(hosts_[touched_]);
  };
  visit(
      kraft::overloaded{
          [&](const world::Arrived& a) {
            if (a.node != cluster::kClientNode && cluster::metadata_message(a) != nullptr) {
              return cluster::answer_metadata_request(*world_, a, metadata_at(a.node));
            }
            at(a.node, [&](Host& host) { arrived(host, a); });
          },
          [&](const world::TimerFired& t) {
            at(t.node, [&](Host& host) {
              world_->occupy({t.node, t.thread}, host.service.sample(Service::kTimer));
              if (t.thread == kRaftThread) return step_raft(host, raft::Tick{});
              const Time resumed = world_->resumed_at(t.node);
              node::Tick tick;
              if (resumed > Time{}) tick.resumed = world_->local_now({t.node, kMainThread}) - (world_->now() - resumed);
              step_main(host, tick);
            });
          },
          [&](const world::WriteDone& w) {
            at(w.node, [&](Host& host) { finish_write(host); });
          },
          [&](const world::ConnectionLost& c) {
            at(c.node, [&](Host& host) { on_connection_lost(host, c); });
          },
          [&](const world::HandedOver& h) {
            at(h.node, [&](Host& host) { go_on(host, h.thread); });
          },
          [&](const world::Crashed& c) {
            touched_ = index_of(c.node);
            if (touched_ < hosts_.size()) on_crashed(hosts_[touched_], happening.at);
          },
          [&](const world::Started& s) {
            touched_ = index_of(s.node);
            if (touched_ < hosts_.size()) start_process(hosts_[touched_]);
          },
          [&](const world::Due& due) { on_due(due); },
      },
      happening.what);
}

void KraftCluster::handle(const world::Happening& happening) {
  dispatch(happening);
  if (engine_) collect_replica_updates();
}

void KraftCluster::on_connection_lost(Host& host, const world::ConnectionLost& lost) {
  // A server learns nothing from a client that went away: answers to it are simply lost.
  if (!lost.as_client) return;
  const std::string_view api = host.process.awaited.api(lost.peer, lost.channel);
  host.process.awaited.erase(lost.peer, lost.channel);
  if (!api.empty()) report(host.id, reason_for(lost, api));
  const auto ours = std::ranges::find(kNodeChannels, lost.channel);
  if (ours == kNodeChannels.end() && host.replica()->external_client() != nullptr) {
    lose_external_connection(host, {.peer = lost.peer, .bootstrap = lost.channel == cluster::channel::kRaftBootstrap});
  } else if (ours == kNodeChannels.end()) {
    if (lost.channel != host.raft_channel(lost.peer)) return;  // nothing is in flight there
    world_->occupy({host.id, kRaftThread}, host.service.sample(Service::kTimer));
    step_raft(host, raft::Disconnected{lost.peer});
  } else if (host.replicas && lost.channel == cluster::channel::kAlterPartition) {
    host.replicas->disconnected({lost.peer, node::Channel::kAlterPartition});
    data_->wake(*world_, host.id);
  } else {
    step_main(host, node::Disconnected{lost.peer, static_cast<node::Channel>(ours - kNodeChannels.begin())});
  }
}

void KraftCluster::on_crashed(Host& host, Time at) {
  const bool was_refused = world_->lacks_disk(host.id);
  if (was_refused && world_->has_power(host.id)) report(host.id, exit_with(kraft::Error::kKafkaStorageError));
  host.disk.crash(at, host.next_crash,
                  host.process.writing && !was_refused ? host.process.writing->writes : std::vector<raft::Write>{});
  end_process(host);
}

void KraftCluster::on_due(const world::Due& due) {
  if (due.kind == data::kDueRecovery) return advance_recovery();
  Host* host = find(NodeId(static_cast<std::int32_t>(due.value & 0xffffffffU)));
  // The process that was asked may have died meanwhile, and a new one was asked nothing.
  if (host == nullptr || host->incarnation - 1 != due.value >> 32U ||
      world_->process(host->id) == world::ProcessState::kDown) {
    return;
  }
  if (due.kind == kDueExit) return world_->stop(host->id);
  if (host->replica() == nullptr) return;
  touch(host->id);
  due.kind == kDueLogDirFailure ? lose_log_dirs(*host) : shut_down(*host);
}

void KraftCluster::start_process(Host& host) {
  if (host.next_crash.wipe) end_process(host);  // the wipe was ordered while no process ran
  if (upgrades_.active && !install(host)) return;
  if (host.spec->voters && host.spec->voters->empty()) {
    world_->note(host.id, "its settings name no controller");
    report(host.id, cluster::Reason{.kind = cluster::Reason::Kind::kExit, .key = "controller.quorum.voters"});
    return world_->stop(host.id);
  }
  if (lacks_metadata_log(host)) {
    world_->note(host.id, "the log directory with its metadata log has failed");
    report(host.id, exit_with(kraft::Error::kKafkaStorageError));
    return world_->stop(host.id);
  }
  const bool damaged = host.disk.is_damaged();  // more than a crash does to what it interrupts
  if (const auto recovery = host.disk.recover()) {
    world_->note(host.id, recovery->found);
    if (damaged) emit(host.id, cluster::DamageRead{recovery->found});
    if (!recovery->usable) {
      report(host.id, exit_with(kraft::Error::kCorruptMessage));
      return world_->stop(host.id);
    }
  }
  const raft::ReplicaKey key = host.key();
  const std::uint64_t raft_seed = host.start_rng.next();
  const std::uint64_t other_seed = host.start_rng.next();
  ++host.incarnation;
  host.process = {};
  // After a pause, KafkaRaftClient.poll finds its wait over and its queue empty, because the network threads were
  // paused too. It checks its timers before it takes the next message.
  world_->check_timer_first({host.id, kRaftThread});
  // KafkaEventQueue, which runs the controller, the broker's lifecycle and the loader, reads System.nanoTime().
  for (const world::ThreadNumber thread : {kMainThread, kLoaderThread}) {
    world_->use_monotonic_clock({host.id, thread}, host.spec->engine != cluster::Engine::kKafka);
  }
  const Time now = world_->local_now({host.id, kMainThread});
  world_->set_limits(host.id, cluster::connection_limits(*spec_, host.spec->config));
  const auto start_raft = [&](const raft::Config& config) {
    host.process.raft.emplace(node::RaftClient(config, key, configured_voters(*host.spec), host.disk.contents(),
                                               Rng(raft_seed), world_->local_now(host.id)));
  };
  if (cluster::is_broker(host.id)) {
    node::BrokerConfig config = broker_config(*spec_, *host.spec);
    config.is_migrating = host.beside_zookeeper;
    if (host.beside_zookeeper) {
      config.initial_registration_timeout = kForEver;  // it runs without, too
      config.heartbeat_timeout = config.forwarding_timeout = kZookeepersPatience;
      host.disk = {};  // KafkaServer deletes the metadata log as it starts
      host.space_is_replaced = true;
    }
    propagation_.set_running(host.id, true, world_->now());
    config.supported = stated_levels(host);
    config.log_dirs = host.log_dirs();
    config.lacks_log_dirs = !host.failed_log_dirs.empty();
    host.process.lost_log_dirs = host.failed_log_dirs;
    const kraft::Uuid incarnation{other_seed, host.incarnation};
    std::shared_ptr<node::Lifecycle> lifecycle;
    if (host.spec->engine == cluster::Engine::kNative) {
      start_raft(config.raft);
    } else {
      lifecycle = start_external_broker(host, config, raft_seed);
    }
    if (!host.beside_zookeeper) {
      world_->set_listening(host.id, false);
      data_->configure(host.id, host.spec->config);
      if (data_->must_load_logs(*world_, host.id, host.spec->config)) {
        host.process.logs = Host::Logs::kUnloaded;
      } else {
        data_->started(*world_, host.id);
      }
    }
    host.process.above = BrokerThreads{.loader = node::MetadataLoader(config.snapshot, now, host.id),
                                       .broker = node::Broker(config, host.id, incarnation, now,
                                                              std::exchange(host.clean_shutdown, std::nullopt),
                                                              std::move(lifecycle))};
  } else {
    node::ControllerConfig config = controller_config(*spec_, *host.spec);
    if (is_migrating()) {
      const auto enabled = host.spec->config.find(keys::kMigrationEnable.name);
      config.migration = enabled != host.spec->config.end() && enabled->second != 0;
    }
    set_feature_support(host, config);
    // From Kafka 4.0 the request handlers note heartbeats, so after a pause they race with the controller's timer.
    world_->check_timer_first({host.id, kMainThread}, config.periodic_tasks ? kFenceCheckWinsPercent : 100);
    if (host.spec->engine == cluster::Engine::kNative) {
      start_raft(config.raft);
    } else {
      start_external(host, config, raft_seed, other_seed);
    }
    if (host.controller() == nullptr) {
      host.process.above = HostedController(node::Controller(config, host.id, Rng(other_seed), now));
    }
    note_loss_on_disks(host);
    emit(host.id, cluster::RoleChanged{line(host.replica()->role()), host.replica()->epoch().value()});
  }
  if (host.spec->disk_size > 0) open_metadata_disk(host);
  record_voters(host);
  world_->occupy(host.id, host.service.sample(Service::kTimer));
  step_raft(host, raft::Tick{});
  if (host.broker() != nullptr && !is_gone(host)) step_main(host, node::Tick{});
}

/// The process is gone, one way or another.
void KraftCluster::end_process(Host& host) {
  const bool last_word = host.process.partner_follows;
  if (std::exchange(host.next_crash, {}).wipe) host.replace_disk();
  if (!host.beside_zookeeper) data_->ended(*world_, host.id);
  host.process = {};
  if (active_ == host.id) set_active(std::nullopt);
  if (cluster::is_broker(host.id)) propagation_.set_running(host.id, false, world_->now());
  report_propagation();
  note_served();
  if (last_word) ask_to_stop(*find(*cluster::partner_of(*spec_, host.id)), Duration{});
}

/// SIGTERM takes effect after a while, and only on the process that runs now.
void KraftCluster::ask_to_stop(const Host& host, Duration delay) {
  world_->schedule(world_->now() + delay, kDueShutdown, name_of_process(host));
}

/// For an event that is meant for this process and for no later one of the node.
std::uint64_t KraftCluster::name_of_process(const Host& host) {
  return (host.incarnation - 1) << 32U | static_cast<std::uint32_t>(host.id.value());
}

/// The protocol is done. What is left of the process answers nobody and ends soon, unless a controller lives on in it.
void KraftCluster::leave(Host& host) {
  if (host.replicas && !close_kafka_replicas(host)) return;
  // A clean end flushes what the page cache still held.
  if (host.broker() != nullptr && data_->close_logs(host.id)) {
    host.clean_shutdown = host.broker()->broker_epoch();
    emit(host.id, cluster::LogsFlushed{});
  }
  if (host.process.writing) host.disk.perform(host.process.writing->writes, true, world_->now());
  host.disk.perform({}, true, world_->now());
  if (host.beside_zookeeper) {
    left_.push_back(host.id);
    return end_process(host);
  }
  const Duration exit =
      host.process.partner_follows ? Duration{} : world_->at_its_pace(host.id, host.service.sample(Service::kExit));
  if (exit == Duration{}) {
    world_->stop(host.id);
  } else {
    world_->schedule(world_->now() + exit, kDueExit, name_of_process(host));
  }
  end_process(host);
}

/// A controller leaves its quorum, a broker asks to go.
void KraftCluster::shut_down(Host& host) {
  if (host.broker() != nullptr) {
    tell_main(host, kMainThread, node::Shutdown{});
  } else {
    host.process.stopping = true;
    tell_raft(host, kRaftThread, raft::Shutdown{controller_config(*spec_, *host.spec).shutdown_timeout});
  }
}

// ---- log directories of brokers ----

/// Two in one process share it.
bool KraftCluster::lacks_metadata_log(const Host& host) const {
  const auto partner = cluster::partner_of(*spec_, host.id);
  return host.failed_log_dirs.contains(1) || (partner && hosts_[index_of(*partner)].failed_log_dirs.contains(1));
}

bool KraftCluster::fail_log_dir(NodeId id, std::int32_t number) {
  Host* const host = find(id);
  if (host == nullptr || !cluster::is_broker(id)) return false;
  if (number == 0) {
    number = host->spec->log_dirs;
    while (host->failed_log_dirs.contains(number)) --number;
  }
  if (number < 1 || number > host->spec->log_dirs || !host->failed_log_dirs.insert(number).second) return false;
  world_->schedule(world_->now(), kDueLogDirFailure, name_of_process(*host));
  return true;
}

/// ReplicaManager.handleLogDirFailure: without its metadata log a broker ends at once.
void KraftCluster::lose_log_dirs(Host& host) {
  if (lacks_metadata_log(host)) return world_->die_of_disk(host.id);
  lose_replicas(host);
  for (const std::int32_t number : host.failed_log_dirs) {
    if (!host.process.lost_log_dirs.insert(number).second) continue;
    tell_main(host, kMainThread, node::LogDirFailed{host.log_dir(number)});
  }
  note_leaderships(/*directory_failed=*/true);
  if (!partition_events_.committed_image()->topics.empty()) emit(active_.value_or(host.id), leaderships());
}

/// Of the partitions that clients use.
void KraftCluster::lose_replicas(Host& host) {
  if (host.failed_log_dirs.empty() || !data_->exists()) return;
  data_->lose(*world_, host.id, in_use_.those([&](const kraft::metadata::TopicPartition& id) {
    const kraft::DirectoryId directory = host.broker()->directory_of(id, *host.image());
    return std::ranges::any_of(host.failed_log_dirs, [&](std::int32_t n) { return host.log_dir(n) == directory; });
  }));
  settle_data();
}

/// Partitions that the broker leads, by these metadata, and cannot read.
std::int64_t KraftCluster::unreadable_on(NodeId broker, const kraft::metadata::Image& image) const {
  const std::size_t index = index_of(broker);
  if (index == SIZE_MAX || hosts_[index].failed_log_dirs.empty() || hosts_[index].broker() == nullptr) return 0;
  const Host& host = hosts_[index];
  return std::ranges::count_if(image.replicas_on(broker), [&](const kraft::metadata::TopicPartition& id) {
    const kraft::DirectoryId directory = host.broker()->directory_of(id, *host.image());
    return image.partition(id)->leader == broker &&
           std::ranges::any_of(host.failed_log_dirs, [&](std::int32_t n) { return host.log_dir(n) == directory; });
  });
}

// ---- clients ----

void KraftCluster::submit(const Operation& operation) {
  data_->submitted(operation);
  const bool is_generated = operation.load.requests == cluster::AdministrationLoad::Requests::kSchema;
  Clients::Effects effects;
  clients_.submit(*world_, operation, hosts_, effects,
                  is_generated ? generate_from_schemas(operation.draw) : std::nullopt);
  carry_out(std::move(effects));
}

cluster::ClusterMetadata KraftCluster::metadata_at(NodeId broker) const {
  const Host& host = hosts_[index_of(broker)];
  cluster::ClusterMetadata metadata;
  if (host.broker() == nullptr || host.broker()->state() == node::BrokerState::kStarting) return metadata;
  for (const auto& [id, registration] : host.image()->brokers) {
    if (!registration.fenced && index_of(id) != SIZE_MAX) metadata.brokers.push_back(id);
  }
  return metadata;
}

void KraftCluster::client_handle(const world::Happening& happening) {
  Clients::Effects effects;
  const auto* const arrived = get_if<world::Arrived>(&happening.what);
  if (const auto* metadata = arrived == nullptr ? nullptr : cluster::metadata_message(*arrived)) {
    clients_.receive(*world_, arrived->from, *metadata->response());
  } else if (arrived != nullptr) {
    const auto& message = static_cast<const KraftPayload&>(*arrived->payload).message();
    const auto rejection = visit([](const auto& held) { return rejection_in(held); }, message);
    if (rejection) report_rejection(cluster::kClientNode, *rejection);
    clients_.receive(*world_, message, hosts_, effects);
  } else if (const auto* lost = get_if<world::ConnectionLost>(&happening.what)) {
    clients_.connection_lost(*world_, *lost, hosts_, effects);
  } else if (holds_alternative<world::TimerFired>(happening.what)) {
    clients_.timer(*world_, hosts_, effects);
  }
  carry_out(std::move(effects));
}

void KraftCluster::carry_out(Clients::Effects&& effects) {
  for (Clients::Request& request : effects.requests) {
    world_->request(cluster::kClientNode, request.to, std::move(request.payload), request.channel);
  }
  for (cluster::Reason& reason : effects.reasons) report(cluster::kClientNode, std::move(reason));
  for (cluster::OperationDone& done : effects.done) emit(cluster::kClientNode, std::move(done));
  world_->set_timer(cluster::kClientNode, clients_.wake_at());
}

// ---- the data plane ----

/// Of what happened, the brokers' other threads hear which ISRs their partitions are to have.
void KraftCluster::settle_data() {
  if (is_migrating()) return;
  if (engine_) settle_kafka_replicas();
  for (auto& [id, reason] : data_->take_reasons()) emit(id, std::move(reason));
  for (cluster::Fact& fact : data_->take_facts()) emit(cluster::kClientNode, std::move(fact));
  for (data::DataPlane::WantedIsr& wanted : data_->take_isrs()) want_isr(std::move(wanted));
}

void KraftCluster::want_isr(data::DataPlane::WantedIsr&& wanted) {
  node::IsrsWanted isrs;
  isrs.partitions.emplace_back(in_use_[wanted.partition], std::move(wanted.isr));
  tell_main(touch(wanted.leader), data::DataPlane::kThread, std::move(isrs));
}

// ---- beside ZooKeeper ----

void KraftCluster::start(NodeId node) { start_process(touch(node)); }

void KraftCluster::end(NodeId broker) {
  Host& host = *find(broker);
  if (host.replica() == nullptr) return;
  touch(broker);
  host.disk.perform({}, true, world_->now());
  end_process(host);
}

void KraftCluster::format(NodeId controller) {
  active_epoch_ = writable_epoch_ = served_epoch_ = kraft::Epoch(-1);  // of the quorum that was
  partition_events_ = {};
  propagation_.restart_positions();
  Host& host = touch(controller);
  host.disk = StoredReplica(initial_disk(*spec_, index_of(controller)));
  host.space_is_replaced = true;
}

void KraftCluster::migrate(NodeId controller, world::ThreadNumber from, node::Migrate&& records) {
  tell_main(touch(controller), from, std::move(records));
}

bool KraftCluster::ready() const {
  if (spec_->raft_paper) return true;
  if (spec_->brokers.empty()) return active_.has_value();
  return clients_.initial_topics_exist() && std::ranges::all_of(hosts_, [&](const Host& host) {
    return !cluster::is_broker(host.id) || runs(host) || !is_member(host.id);
  });
}

// ---- what faults and people ask ----

void KraftCluster::stop_cleanly(NodeId id) {
  Host* host = find(id);
  if (host == nullptr || host->replica() == nullptr) return;
  // Of two in one process the broker goes first (KafkaRaftServer.shutdown).
  const auto partner = cluster::partner_of(*spec_, id);
  if (partner && cluster::is_broker(*partner)) {
    Host* const broker = find(*partner);
    if (broker->replica() != nullptr) host = broker;
  }
  ask_to_stop(*host, world_->at_its_pace(host->id, host->service.sample(Service::kShutdown)));
}

void KraftCluster::before_crash(NodeId id, const cluster::CrashFault& how) {
  cluster::CrashFault next = how;
  if (Host* host = find(id)) {
    next.wipe = how.wipe || host->next_crash.wipe;  // a crash does not cancel the wipe of a rolling restart
    host->next_crash = next;
  }
  data_->before_crash(id, next);
}

void KraftCluster::lie_about_fsync(NodeId id, bool lying) {
  if (Host* host = find(id)) host->disk.lie(lying);
}

bool KraftCluster::damage_disk(NodeId id, cluster::DamageFault& fault, Rng& rng) {
  Host* host = find(id);
  return host != nullptr && host->disk.damage(fault, configured_voters(*host->spec), rng);
}

std::vector<cluster::File> KraftCluster::log_dir(NodeId node) const {
  const Host& host = hosts_[index_of(node)];
  std::vector<cluster::File> files;
  for (node::File& file :
       host.disk.log_dir(host.spec->cluster_id, host.key(), configured_voters(*host.spec))) {
    files.push_back({.path = std::move(file.path), .content = std::move(file.content)});
  }
  return files;
}

std::vector<NodeId> KraftCluster::forgetful() const {
  std::vector<NodeId> nodes;
  for (const Host& host : hosts_) {
    if (cluster::is_coordinator(host.id) && host.forgot(*spec_)) nodes.push_back(host.id);
  }
  return nodes;
}

bool KraftCluster::has_unsynced_writes(NodeId id) const {
  const Host& host = hosts_.at(index_of(id));
  return host.process.writing || host.disk.is_dirty();
}

std::vector<NodeId> KraftCluster::misled() const {
  std::vector<NodeId> nodes;
  for (const Host& host : hosts_) {
    if (host.disk.misled()) nodes.push_back(host.id);
  }
  return nodes;
}

namespace {

cluster::ControlPlane::MetadataCounts counts(const kraft::metadata::Image& image) {
  cluster::ControlPlane::MetadataCounts counts{
      .last_applied = image.last_offset().value(),
      .topics = static_cast<std::int64_t>(image.topics.size()),
      .offline_partitions = static_cast<std::int64_t>(image.leaderless.size())};
  for (const auto& [id, topic] : image.topics) counts.partitions += static_cast<std::int64_t>(topic.partitions.size());
  for (const auto& [id, broker] : image.brokers) ++(broker.fenced ? counts.fenced_brokers : counts.active_brokers);
  return counts;
}

}  // namespace

std::vector<cluster::ControlPlane::NodeState> KraftCluster::node_states(Counts detail) const {
  std::vector<NodeState> states;
  std::map<std::uint64_t, std::map<NodeId, LedCounts>> led;  // by the image's history, which most brokers share
  for (const Host& host : hosts_) {
    NodeState& state = states.emplace_back();
    state.node = host.id;
    state.process = world_->process(host.id);
    state.is_active_controller = active_ == host.id;
    if (host.space) state.disk_bytes = disk_bytes(host);
    const HostedReplica* replica = host.replica();
    if (replica == nullptr) continue;
    state.has_raft = true;
    state.epoch = replica->epoch().value();
    state.leader = replica->leader_id();
    state.log_end = replica->log().end_offset().value();
    if (const auto committed = replica->high_watermark()) state.committed = committed->value();
    if (const node::Broker* broker = host.broker()) {
      state.role = line(broker->state());
      state.controller = replica->leader_id();
      state.metadata = host.image()->end_offset.value();
      state.fenced = broker->is_fenced();
      if (detail == Counts::kSkip) continue;
      const kraft::metadata::Image& image = *host.image();
      if (!led.contains(image.history)) {
        visit_partition_statuses(image, *spec_, [&by_leader = led[image.history]](const auto& status, const auto&) {
          if (status.leader) by_leader[*status.leader].add(status);
        });
      }
      state.led = led[image.history][host.id];
    } else {
      state.is_observer = !replica->is_voter();
      state.role = state.is_observer ? "observer" : line(replica->role());
      state.can_control = true;
      state.in_quorum = state.leader && state.committed;
      if (replica->role() == raft::Role::kLeader) state.led_voters = replica->voters().ids();
      if (detail == Counts::kInclude) state.counts = counts(*host.image());
    }
  }
  std::int64_t committed = 0;
  for (const NodeState& state : states) committed = std::max(committed, state.committed.value_or(0));
  const HostedReplica* const leader = leader_of(hosts_);
  for (NodeState& state : states) {
    if (!state.can_control || state.is_observer) continue;
    state.voter_lag = std::max<std::int64_t>(0, committed - *state.log_end);
    if (leader == nullptr || state.leader != leader->self().id) continue;
    const NodeId led_by = *state.leader;
    state.is_available_voter = state.process == world::ProcessState::kUp &&
                               world_->process(led_by) == world::ProcessState::kUp &&
                               world_->reaches(state.node, led_by);
  }
  return states;
}

void KraftCluster::give_up_quorum_changes() {
  Clients::Effects effects;
  clients_.give_up_quorum_changes(effects);
  carry_out(std::move(effects));
}

std::vector<NodeId> KraftCluster::resolve(const cluster::Target& target, Rng& rng) const {
  using Kind = cluster::Target::Kind;
  if (auto fixed = cluster::fixed_nodes(target, *spec_)) return *std::move(fixed);
  std::vector<NodeId> nodes;
  const auto add_if = [&](auto&& wanted) {
    for (const Host& host : hosts_) {
      if (wanted(host)) nodes.push_back(host.id);
    }
  };
  const HostedReplica* const best = leader_of(hosts_);
  const std::optional<NodeId> leading = best == nullptr ? std::nullopt : std::optional(best->self().id);
  const auto pick = [&](auto&& wanted) {
    add_if(wanted);
    if (nodes.size() > 1) nodes = {nodes[rng.below(nodes.size())]};
  };
  switch (target.kind) {
    case Kind::kActiveController:
      if (active_) {
        nodes = {*active_};
        break;
      }
      [[fallthrough]];  // the leader that has not claimed yet is the next best answer
    case Kind::kLeader:
      if (leading) nodes = {*leading};
      break;
    case Kind::kPartitionLeader: return cluster::partition_leader(target, partitions());
    case Kind::kGroupCoordinator: return resolve(data_->coordinator_target(target), rng);
    case Kind::kAnyFollower:
      pick([&](const Host& host) { return host.controller() != nullptr && host.id != leading; });
      break;
    case Kind::kAnyBroker:
      pick([&](const Host& host) { return host.broker() != nullptr; });
      break;
    case Kind::kAnyController:
    case Kind::kAnyCoordinator:
      pick([&](const Host& host) { return host.controller() != nullptr; });
      break;
    case Kind::kMajority:
    case Kind::kMinority: {
      add_if([&](const Host& host) { return std::ranges::count(voters_, host.id) > 0; });
      const std::size_t voters = nodes.size();
      return cluster::draw(std::move(nodes), target.kind == Kind::kMajority ? voters / 2 + 1 : (voters - 1) / 2, rng);
    }
    default: break;  // fixed
  }
  return nodes;
}

void KraftCluster::take_observations(std::vector<cluster::Observation>& out) {
  if (observations_.empty()) return;
  if (out.empty()) return out.swap(observations_);
  out.insert(out.end(), std::make_move_iterator(observations_.begin()), std::make_move_iterator(observations_.end()));
  observations_.clear();
}

std::vector<std::string> KraftCluster::describe() const {
  std::vector<std::string> lines;
  for (const Host& host : hosts_) {
    const HostedReplica* replica = host.replica();
    lines.push_back(replica == nullptr ? "n" + line(host.id) + " down" : line(*replica));
  }
  return lines;
}

void KraftCluster::reseed(const engine::Reseed& reseed) {
  for (Host& host : hosts_) {
    host.service.reseed(reseed);
    reseed.apply(host.start_rng);
    if (!host.process.raft) continue;
    host.process.raft->reseed(world_->local_now(host.id), host.start_rng.next());
    if (auto* const controller = get_if<HostedController>(&host.process.above))
      controller->reseed(host.start_rng.next());
  }
  clients_.reseed(reseed);
}

}  // namespace kraftsim::kraft_host
