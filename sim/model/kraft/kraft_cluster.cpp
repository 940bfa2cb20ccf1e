// Dispatches events, starts and ends processes, and applies faults. threads.cpp steps the threads of a process.
#include "sim/model/kraft/kraft_cluster.hpp"

#include <algorithm>

#include "core/base/overloaded.hpp"
#include "sim/model/host/connections.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/host/machines.hpp"
#include "sim/model/faults/node_change.hpp"
#include "sim/model/spec/versions.hpp"
#include "sim/model/data/recovery_step.hpp"
#include "sim/model/kraft/config_keys.hpp"
#include "sim/model/kraft/kraft_payload.hpp"
#include "sim/model/kraft/detail/replication/kafka_replicas.hpp"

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

}  // namespace

void KraftCluster::route(world::WorldOptions& options) {
  for (const world::Channel channel : kNodeChannels) options.served_by[channel] = kMainThread;
  options.served_by[cluster::channel::kKraftAdmin] = kMainThread;
}

KraftCluster::KraftCluster(const ClusterSpec& spec, std::uint64_t seed, world::World& world, data::DataPlane& data)
    : ControlPlane(world),
      nodes_(spec, seed, world),
      engine_(nodes_, seed),
      clients_(nodes_.spec(), seed),
      data_(&data),
      feed_(spec) {
  if (spec.kafka_replication) attach_kafka_replicas();
  for (const Host& host : nodes_.hosts()) {
    const auto partner = cluster::partner_of(spec, host.id);
    if (partner && cluster::is_broker(host.id)) world_->share_process(host.id, *partner);
  }
}

KraftCluster::KraftCluster(const KraftCluster& other) = default;
KraftCluster::~KraftCluster() = default;

void KraftCluster::attach(world::World& world, data::DataPlane& data) {
  world_ = &world;
  data_ = &data;
  nodes_.attach(world);
  observer_.attach(nodes_);
  releases_.attach(nodes_);
  installer_.attach(nodes_, releases_);
  disks_.attach(nodes_);
  engine_.attach(nodes_);
}

void KraftCluster::boot() {
  for (const Host& host : nodes_.hosts()) {
    if (is_member(host.id)) world_->start(host.id);
  }
  world_->start(cluster::kClientNode);
  data_->boot(*world_);
}

// ---- one happening ----

void KraftCluster::forget_last_event() {
  nodes_.forget_touched();
  last_event_.clear();
  if (engine_.is_used()) engine_.begin_event();
}

[[gnu::always_inline]] inline void KraftCluster::dispatch(const world::Happening& happening) {
  forget_last_event();
  if (data_->handle(*this, happening)) return;
  const auto at = [&](NodeId id, auto&& act) {
    if (id == cluster::kClientNode) return client_handle(happening);
    if (Host* const host = nodes_.touch_first(id); host != nullptr && host->replica() != nullptr) act(*host);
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
            if (Host* const host = nodes_.touch_first(c.node)) on_crashed(*host, happening.at);
          },
          [&](const world::Started& s) {
            if (Host* const host = nodes_.touch_first(s.node)) start_process(*host);
          },
          [&](const world::Due& due) { on_due(due); },
      },
      happening.what);
}

void KraftCluster::handle(const world::Happening& happening) {
  dispatch(happening);
  settle_data();
  if (engine_.is_used()) engine_.collect_replica_updates();
}

void KraftCluster::on_connection_lost(Host& host, const world::ConnectionLost& lost) {
  // A server learns nothing from a client that went away: answers to it are simply lost.
  if (!lost.as_client) return;
  const std::string_view api = host.process.awaited.api(lost.peer, lost.channel);
  host.process.awaited.erase(lost.peer, lost.channel);
  if (!api.empty()) nodes_.report(host.id, reason_for(lost, api));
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
  if (was_refused && world_->has_power(host.id)) nodes_.report(host.id, exit_with(kraft::Error::kKafkaStorageError));
  host.disk.crash(at, host.next_crash,
                  host.process.writing && !was_refused ? host.process.writing->writes : std::vector<raft::Write>{});
  end_process(host);
}

void KraftCluster::on_due(const world::Due& due) {
  if (due.kind == data::kDueRecovery) return advance_recovery();
  Host* host = nodes_.find(NodeId(static_cast<std::int32_t>(due.value & 0xffffffffU)));
  // The process that was asked may have died meanwhile, and a new one was asked nothing.
  if (host == nullptr || host->incarnation - 1 != due.value >> 32U ||
      world_->process(host->id) == world::ProcessState::kDown) {
    return;
  }
  if (due.kind == kDueExit) return world_->stop(host->id);
  if (host->replica() == nullptr) return;
  nodes_.touch(host->id);
  due.kind == kDueLogDirFailure ? lose_log_dirs(*host) : shut_down(*host);
}

void KraftCluster::start_process(Host& host) {
  if (host.next_crash.wipe) end_process(host);  // the wipe was ordered while no process ran
  if (releases_.is_active() && !installer_.install(host)) return;
  if (host.spec->voters && host.spec->voters->empty()) {
    world_->note(host.id, "its settings name no controller");
    nodes_.report(host.id, cluster::Reason{.kind = cluster::Reason::Kind::kExit, .key = "controller.quorum.voters"});
    return world_->stop(host.id);
  }
  if (nodes_.lacks_metadata_log(host)) {
    world_->note(host.id, "the log directory with its metadata log has failed");
    nodes_.report(host.id, exit_with(kraft::Error::kKafkaStorageError));
    return world_->stop(host.id);
  }
  const bool damaged = host.disk.is_damaged();  // more than a crash does to what it interrupts
  if (const auto recovery = host.disk.recover()) {
    world_->note(host.id, recovery->found);
    if (damaged) nodes_.emit(host.id, cluster::DamageRead{recovery->found});
    if (!recovery->usable) {
      nodes_.report(host.id, exit_with(kraft::Error::kCorruptMessage));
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
  world_->set_limits(host.id, cluster::connection_limits(spec(), host.spec->config));
  const auto start_raft = [&](const raft::Config& config) {
    host.process.raft.emplace(node::RaftClient(config, key, nodes_.configured_voters(*host.spec), host.disk.contents(),
                                               Rng(raft_seed), world_->local_now(host.id)));
  };
  if (cluster::is_broker(host.id)) {
    node::BrokerConfig config = broker_config(spec(), *host.spec);
    config.is_migrating = host.beside_zookeeper;
    if (host.beside_zookeeper) {
      config.initial_registration_timeout = kForEver;  // it runs without, too
      config.heartbeat_timeout = config.forwarding_timeout = kZookeepersPatience;
      host.disk = {};  // KafkaServer deletes the metadata log as it starts
      host.space_is_replaced = true;
    }
    observer_.broker_started(host.id);
    config.supported = releases_.stated_levels(host);
    config.log_dirs = host.log_dirs();
    config.lacks_log_dirs = !host.failed_log_dirs.empty();
    host.process.lost_log_dirs = host.failed_log_dirs;
    const kraft::Uuid incarnation{other_seed, host.incarnation};
    std::shared_ptr<node::Lifecycle> lifecycle;
    if (host.spec->engine == cluster::Engine::kNative) {
      start_raft(config.raft);
    } else {
      lifecycle = engine_.start_broker(host, config, raft_seed);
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
    node::ControllerConfig config = controller_config(spec(), *host.spec);
    if (nodes_.is_migrating()) {
      const auto enabled = host.spec->config.find(keys::kMigrationEnable.name);
      config.migration = enabled != host.spec->config.end() && enabled->second != 0;
    }
    releases_.set_feature_support(host, config);
    // From Kafka 4.0 the request handlers note heartbeats, so after a pause they race with the controller's timer.
    world_->check_timer_first({host.id, kMainThread}, config.periodic_tasks ? kFenceCheckWinsPercent : 100);
    if (host.spec->engine == cluster::Engine::kNative) {
      start_raft(config.raft);
    } else {
      engine_.start_controller(host, config, raft_seed, other_seed);
    }
    if (host.controller() == nullptr) {
      host.process.above = HostedController(node::Controller(config, host.id, Rng(other_seed), now));
    }
    observer_.note_loss_on_disks(host);
    nodes_.emit(host.id, cluster::RoleChanged{line(host.replica()->role()), host.replica()->epoch().value()});
  }
  if (host.spec->disk_size > 0) disks_.open(host);
  installer_.record_voters(host);
  world_->occupy(host.id, host.service.sample(Service::kTimer));
  step_raft(host, raft::Tick{});
  if (host.broker() != nullptr && !nodes_.is_gone(host)) step_main(host, node::Tick{});
}

/// The process is gone, one way or another.
void KraftCluster::end_process(Host& host) {
  const bool last_word = host.process.partner_follows;
  if (std::exchange(host.next_crash, {}).wipe) host.replace_disk();
  if (!host.beside_zookeeper) data_->ended(*world_, host.id);
  host.process = {};
  observer_.process_ended(host);
  if (last_word) ask_to_stop(*nodes_.find(*cluster::partner_of(spec(), host.id)), Duration{});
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
    nodes_.emit(host.id, cluster::LogsFlushed{});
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
    tell_raft(host, kRaftThread, raft::Shutdown{controller_config(spec(), *host.spec).shutdown_timeout});
  }
}

// ---- log directories of brokers ----

bool KraftCluster::fail_log_dir(NodeId id, std::int32_t number) {
  Host* const host = nodes_.find(id);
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
  if (nodes_.lacks_metadata_log(host)) return world_->die_of_disk(host.id);
  lose_replicas(host);
  for (const std::int32_t number : host.failed_log_dirs) {
    if (!host.process.lost_log_dirs.insert(number).second) continue;
    tell_main(host, kMainThread, node::LogDirFailed{host.log_dir(number)});
  }
  observer_.note_leaderships(/*directory_failed=*/true);
}

void KraftCluster::lose_replicas(Host& host) {
  if (host.failed_log_dirs.empty() || !data_->has_begun()) return;
  std::vector<data::PartitionIndex> lost;
  const auto look_at = [&](data::PartitionIndex index) {
    const kraft::DirectoryId directory =
        host.broker()->directory_of(feed_.id_of(data_->place_of(index)), *host.image());
    if (std::ranges::any_of(host.failed_log_dirs, [&](std::int32_t n) { return host.log_dir(n) == directory; })) {
      lost.push_back(index);
    }
  };
  for (std::int32_t index = 0; index < std::ssize(data_->partitions()); ++index) look_at(data::PartitionIndex(index));
  for (const data::ClassId id : data_->classes_on(host.id)) {
    if (!host.replicas && data_->concerns(host.id, id)) look_at(data_->index_of(id));
  }
  data_->lose(*world_, host.id, lost);
}

// ---- clients ----

void KraftCluster::submit(const Operation& operation) {
  data_->submitted(operation);
  const bool is_generated = operation.load.requests == cluster::AdministrationLoad::Requests::kSchema;
  Clients::Effects effects;
  clients_.submit(*world_, operation, nodes_.hosts(), effects,
                  is_generated ? generate_from_schemas(operation.draw) : std::nullopt);
  carry_out(std::move(effects));
}

void KraftCluster::client_handle(const world::Happening& happening) {
  Clients::Effects effects;
  const auto* const arrived = get_if<world::Arrived>(&happening.what);
  if (const auto* metadata = arrived == nullptr ? nullptr : cluster::metadata_message(*arrived)) {
    clients_.receive(*world_, arrived->from, *metadata->response());
  } else if (arrived != nullptr) {
    const auto& message = static_cast<const KraftPayload&>(*arrived->payload).message();
    const auto rejection = visit([](const auto& held) { return rejection_in(held); }, message);
    if (rejection) nodes_.report_rejection(cluster::kClientNode, *rejection);
    clients_.receive(*world_, message, nodes_.hosts(), effects);
  } else if (const auto* lost = get_if<world::ConnectionLost>(&happening.what)) {
    clients_.connection_lost(*world_, *lost, nodes_.hosts(), effects);
  } else if (holds_alternative<world::TimerFired>(happening.what)) {
    clients_.timer(*world_, nodes_.hosts(), effects);
  }
  carry_out(std::move(effects));
}

void KraftCluster::create_initial_topics() {
  Clients::Effects effects;
  clients_.create_initial_topics(*world_, nodes_.hosts(), effects);
  carry_out(std::move(effects));
}

void KraftCluster::carry_out(Clients::Effects&& effects) {
  for (Clients::Request& request : effects.requests) {
    world_->request(cluster::kClientNode, request.to, std::move(request.payload), request.channel);
  }
  for (cluster::Reason& reason : effects.reasons) nodes_.report(cluster::kClientNode, std::move(reason));
  for (cluster::OperationDone& done : effects.done) nodes_.emit(cluster::kClientNode, std::move(done));
  world_->set_timer(cluster::kClientNode, clients_.wake_at());
}

// ---- the data plane ----

void KraftCluster::take_up_roles(Host& host, world::ThreadNumber from, data::News roles) {
  data_->set_registered(host.id, host.broker()->broker_epoch().has_value());
  lose_replicas(host);
  data_->learn(*world_, host.id, from, std::move(roles));
}

/// Of what happened, the brokers' other threads hear which ISRs their partitions are to have.
void KraftCluster::settle_data() {
  if (nodes_.is_migrating()) return;
  if (engine_.is_used()) settle_kafka_replicas();
  while (data_->has_output()) {
    for (auto& [id, reason] : data_->take_reasons()) nodes_.emit(id, std::move(reason));
    for (cluster::Fact& fact : data_->take_facts()) nodes_.emit(cluster::kClientNode, std::move(fact));
    for (const auto& [leader, wanted] : data_->take_isrs()) want_isrs(leader, wanted);
  }
}

void KraftCluster::want_isrs(NodeId leader, const std::vector<data::DataPlane::WantedIsr>& wanted) {
  node::IsrsWanted isrs;
  for (const data::DataPlane::WantedIsr& each : wanted) {
    for (const data::Place place : each.partitions) isrs.partitions.emplace_back(feed_.id_of(place), each.isr);
  }
  tell_main(nodes_.touch(leader), data::DataPlane::kThread, std::move(isrs));
}

// ---- beside ZooKeeper ----

void KraftCluster::start(NodeId node) { start_process(nodes_.touch(node)); }

void KraftCluster::end(NodeId broker) {
  Host& host = *nodes_.find(broker);
  if (host.replica() == nullptr) return;
  nodes_.touch(broker);
  host.disk.perform({}, true, world_->now());
  end_process(host);
}

void KraftCluster::own_partitions(bool owns) {
  feed_.enable(owns);
  if (const auto active = active_controller(); active && nodes_.at(*active).controller() != nullptr) {
    feed_.advance(*world_, *data_, *active, nodes_.at(*active).controller()->committed_image());
  }
}

void KraftCluster::format(NodeId controller) {
  observer_.forget_quorum();
  nodes_.format(controller);
}

void KraftCluster::migrate(NodeId controller, world::ThreadNumber from, node::Migrate&& records) {
  tell_main(nodes_.touch(controller), from, std::move(records));
}

// ---- what faults and people ask ----

void KraftCluster::stop_cleanly(NodeId id) {
  Host* host = nodes_.find(id);
  if (host == nullptr || host->replica() == nullptr) return;
  // Of two in one process the broker goes first (KafkaRaftServer.shutdown).
  const auto partner = cluster::partner_of(spec(), id);
  if (partner && cluster::is_broker(*partner)) {
    Host* const broker = nodes_.find(*partner);
    if (broker->replica() != nullptr) host = broker;
  }
  ask_to_stop(*host, world_->at_its_pace(host->id, host->service.sample(Service::kShutdown)));
}

void KraftCluster::reinstall(NodeId id, const cluster::NodeChange& change) {
  if (engine_.is_used() && !change.kafka.empty() && !cluster::tracks_releases(spec())) {
    throw external::EngineError(external::EngineError::Kind::kUnsupported,
                                "on the Kafka engine, a node can change its release during a run only if the scenario "
                                "sets \"kafka\" and cluster.metadata_version");
  }
  installer_.reinstall(id, change);
}

void KraftCluster::before_crash(NodeId id, const cluster::CrashFault& how) {
  cluster::CrashFault next = how;
  if (Host* host = nodes_.find(id)) {
    next.wipe = how.wipe || host->next_crash.wipe;  // a crash does not cancel the wipe of a rolling restart
    host->next_crash = next;
  }
  data_->before_crash(id, next);
}

void KraftCluster::lie_about_fsync(NodeId id, bool lying) {
  if (Host* host = nodes_.find(id)) host->disk.lie(lying);
}

bool KraftCluster::damage_disk(NodeId id, cluster::DamageFault& fault, Rng& rng) {
  Host* host = nodes_.find(id);
  return host != nullptr && host->disk.damage(fault, nodes_.configured_voters(*host->spec), rng);
}

void KraftCluster::give_up_quorum_changes() {
  Clients::Effects effects;
  clients_.give_up_quorum_changes(effects);
  carry_out(std::move(effects));
}

void KraftCluster::reseed(const engine::Reseed& reseed) {
  for (Host& host : nodes_.hosts()) {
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
