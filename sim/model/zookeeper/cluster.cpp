// The host: between the world's happenings and the protocol objects' effects. Whatever could be asked of "the cluster"
// is answered from the truth or from the objects themselves; nothing is remembered twice.
#include "sim/model/zookeeper/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/model/host/connections.hpp"
#include "sim/model/host/machines.hpp"
#include "sim/model/faults/node_change.hpp"
#include "sim/model/spec/versions.hpp"
#include "sim/model/data/recovery_step.hpp"
#include "sim/model/zookeeper/initial_tree.hpp"
#include "sim/model/zookeeper/reasons.hpp"

namespace kraftsim::zookeeper {

using namespace std::chrono_literals;
using kraft::kNever;
using kraft::overloaded;

namespace {

constexpr std::uint32_t kReleaseElections = cluster::kFirstCoordinationDue;
constexpr Duration kRegistrationPatience = 60s;  // with brokers that are down from the beginning
constexpr Duration kPatience = 1ms;              // of a message, with the next one to the same peer
constexpr std::size_t kLookAhead = 16;           // acts among which that is looked for

/// nullptr: none leaves soon.
template <class Send>
Send* next_to(NodeId peer, world::Channel channel, std::span<Act> acts) {
  Duration busy{};
  for (Act& act : acts.first(std::min(kLookAhead, acts.size()))) {
    auto* send = get_if<Send>(&act);
    if (send != nullptr && send->to == peer && channel_of(send->message->packet) == channel) return send;
    if (const auto* compute = get_if<Compute>(&act)) busy += compute->cpu;
    if (busy > kPatience || holds_alternative<Disconnect>(act)) return nullptr;
  }
  return nullptr;
}

/// The number of messages that leave with this one, including itself.
template <class Send>
std::size_t segment_size(const Send& last) {
  std::size_t size = 0;
  for (const Send* send = &last; send != nullptr; send = send->previous) ++size;
  return size;
}

template <class Send>
world::PayloadRef take_segment(Send& last) {
  if (last.previous == nullptr) return std::move(last.message);
  CombinedSegment::Messages messages;
  std::size_t index = segment_size(last);
  for (Send* send = &last; send != nullptr; send = send->previous) messages[--index] = std::move(send->message);
  return kraft::share<CombinedSegment>(std::move(messages));
}

bool is_config(const Path& path) {
  return path.kind == Path::Kind::kTopicConfig || path.kind == Path::Kind::kBrokerDefaults;
}

/// Plain clients ask for what the brokers ask for.
Duration session_timeout(const cluster::ClusterSpec& spec) {
  return broker_config(spec.brokers.empty() ? cluster::ConfigValues{} : spec.brokers.front().config).session_timeout;
}

}  // namespace

ZookeeperCluster::ZookeeperCluster(const cluster::ClusterSpec& spec, std::uint64_t seed, world::World& world,
                                   data::DataPlane& data, const Berth& berth)
    : ControlPlane(world),
      spec_(std::make_shared<const cluster::ClusterSpec>(spec)),
      berth_(berth),
      sessions_(cluster::kClientNode, spec.workload.zookeeper_clients, cluster::ids_of(spec.coordinators),
                session_timeout(spec), seed),
      admin_(spec, seed),
      truth_(ZnodeTree(make_initial_tree(spec.topics,
                                         racks_of({spec.brokers.begin(), spec.brokers.end() - spec.added_brokers}),
                                         spec.coordination == cluster::Coordination::kMigration))),
      data_(&data) {
  ENSURE(!spec.coordinators.empty());
  ENSURE(!spec.brokers.empty());
  servers_.reserve(spec.coordinators.size());
  brokers_.reserve(spec.brokers.size());
  for (const auto& node : spec.coordinators) {
    world_->add_node(node.id, node.disk);
    servers_.try_emplace(node.id, node.id, cluster::ids_of(spec.coordinators), server_config(node.config),
                         truth_.tree(),
                         ServiceCosts(node.service, kraft::Rng::stream(seed, node.id.value(), "zookeeper.service")),
                         kraft::Rng::stream(seed, node.id.value(), "zookeeper.phase"));
  }
  if (!is_migrating()) world_->add_node(cluster::kClientNode, {});
  // Clients have the connection timeouts of their release, which changed together with the brokers'.
  const cluster::ConfigValues defaults =
      cluster::settings_of(spec.release, spec.coordination, cluster::KeyRole::kBroker);
  world_->set_limits(cluster::kClientNode, cluster::connection_limits(spec, defaults));
  const Racks racks = racks_of(spec.brokers);
  const world::LinkProfile loopback{.latency = engine::Quantiles(Duration::zero())};
  for (const auto& node : spec.brokers) {
    if (!is_migrating()) world_->add_node(node.id, node.disk);
    brokers_.try_emplace(node.id, node.id, broker_config(node.config), cluster::ids_of(spec.coordinators), racks,
                         node.service, seed);
    world_->set_link(node.id, node.id, loopback);  // a controller reaches its own broker through a socket too
  }
}

ZookeeperCluster::ZookeeperCluster(const ZookeeperCluster& other) = default;
ZookeeperCluster::~ZookeeperCluster() = default;

void ZookeeperCluster::boot() {
  for (const auto& [node, server] : servers_) world_->start(node);
  world_->start(cluster::kClientNode);
  for (auto& [node, broker] : brokers_) {
    if (!is_member(node)) continue;
    broker.hold_election();
    world_->start(node);
  }
  world_->schedule(world_->now() + kRegistrationPatience, kReleaseElections, 0);
  data_->boot(*world_);
  Truth::Facts facts;
  truth_.report_partitions(servers_.begin()->first, facts);
  for (const cluster::NodeSpec& broker : spec_->brokers) {
    replica_configs_[broker.id] = data::replica_config(broker.config);
  }
  for (auto& [who, fact] : facts) observe(who, std::move(fact));
}

// ---- happenings ----

void ZookeeperCluster::forget_last_event() {
  said_.clear();
  committed_.clear();
  expired_.clear();
}

void ZookeeperCluster::handle(const world::Happening& happening) {
  forget_last_event();
  if (data_->handle(*this, happening)) return settle_data();
  Effects& fx = event_effects_;
  fx.clear();
  visit(overloaded{
                 [&](const world::Arrived& h) {
                   segment_arrived(h, fx);
                   carry_out(h.node, fx);
                 },
                 [&](const world::TimerFired& h) {
                   if (h.thread == on(kMainThread)) {
                     timers_[h.node] = kNever;
                     timer_fired(h.node, fx);
                   } else {
                     const auto thread = static_cast<world::ThreadNumber>(h.thread - berth_.first_thread);
                     brokers_.at(h.node).computed(world_->local_now(h.node), thread, fx);
                   }
                   carry_out(h.node, fx);
                 },
                 [&](const world::WriteDone& h) {
                   servers_.at(h.node).write_done(world_->local_now(h.node), fx);
                   if (fx.write_bytes > 0) world_->write({h.node, on(kSyncThread)}, fx.write_bytes, true);
                   fx.write_bytes = 0;
                   carry_out(h.node, fx);
                 },
                 [&](const world::ConnectionLost& h) {
                   connection_lost(h, fx);
                   carry_out(h.node, fx);
                 },
                 [&](const world::HandedOver& h) {
                   world_->write({h.node, on(kSyncThread)}, std::exchange(to_write_[h.node], 0), true);
                 },
                 [&](const world::Crashed& h) {
                   if (world_->lacks_disk(h.node)) {
                     if (servers_.contains(h.node)) servers_.at(h.node).abort_write();
                     // Without power, this is the later failure of its machine.
                     if (world_->has_power(h.node)) observe(h.node, reasons::exit_on_disk_error(h.node));
                   }
                   ended(h.node);
                 },
                 [&](const world::Started& h) {
                   started(h.node, fx);
                   carry_out(h.node, fx);
                 },
                 [&](const world::Due& h) {
                   if (h.kind == data::kDueRecovery) return advance_recovery();
                   if (h.kind == kDueConfigs) return deliver_configs();
                   ENSURE_EQ(h.kind, kReleaseElections);
                   release_elections();
                 },
             },
             happening.what);
  settle_data();
}

void ZookeeperCluster::started(NodeId node, Effects& fx) {
  if (to_wipe_.contains(node)) ended(node);  // the wipe was ordered while no process ran
  if (has_dynamic_config_ && cluster::is_broker(node)) with_stale_config_.insert(node);
  const Time now = world_->local_now(node);
  if (const auto settings = settings_.find(node); settings != settings_.end()) {
    if (cluster::is_broker(node)) {
      brokers_.at(node).configure(broker_config(settings->second.config));
    } else {
      servers_.at(node).configure(server_config(settings->second.config));
    }
  }
  if (const auto server = servers_.find(node); server != servers_.end()) {
    server->second.start(now, fx);
    if (servers_.size() > 1) bind_election_port(node, fx);  // a standalone server has none
  } else if (node == cluster::kClientNode) {
    sessions_.start(now, fx);
  } else {
    const cluster::ConfigValues& config = spec_of(node).config;
    world_->set_limits(node, cluster::connection_limits(*spec_, config));
    propagation_.set_running(node, true, world_->now());
    first_addresses_.erase(node);
    if (cluster::has_gap(spec_of(node).release, cluster::ReleaseGap::kZookeeperResolvedOnce)) {
      for (const auto& [id, each] : servers_) first_addresses_[node][id] = world_->address(id);
    }
    replica_configs_[node] = data::replica_config(config);
    data_->configure(node, config);
    if (fails_log_recovery(node)) return world_->die_of_disk(node);
    if (data_->must_load_logs(*world_, node, config)) {
      return data_->load_logs(*world_, node, /*fetches_unregistered=*/false);
    }
    start_broker(node, fx);
  }
}

const cluster::NodeSpec& ZookeeperCluster::spec_of(NodeId broker) const {
  const auto changed = settings_.find(broker);
  return changed == settings_.end() ? *std::ranges::find(spec_->brokers, broker, &cluster::NodeSpec::id)
                                    : changed->second;
}

/// QuorumCnxManager.Listener binds the address of the server's own name, and sleeps for a second after each failure.
void ZookeeperCluster::bind_election_port(NodeId server, Effects& fx) {
  const std::int64_t attempts = servers_.at(server).config().bind_attempts;
  Binding& binding = unbound_[server];
  if (attempts > 0 && binding.failures == attempts) {
    fx.observe(server, reasons::exit_without_election_port());
    fx.stop = true;
  } else if (attempts == 0 || world_->resolves_own_name(server)) {
    unbound_.erase(server);
  } else {
    binding = {.failures = binding.failures + 1, .next = world_->local_now(server) + 1s};
  }
}

/// The process is gone, one way or the other.
void ZookeeperCluster::ended(NodeId node) {
  timers_[node] = kNever;
  data_->ended(*world_, node);
  if (const auto server = servers_.find(node); server != servers_.end()) server->second.crash();
  if (const auto broker = brokers_.find(node); broker != brokers_.end()) broker->second.crash();
  if (to_wipe_.erase(node) > 0) wipe(node);
  if (active_controller_ == node) observe(node, cluster::ActiveControllerChanged{});
  unbound_.erase(node);
  if (cluster::is_broker(node)) propagation_.set_running(node, false, world_->now());
  report_propagation();
}

void ZookeeperCluster::segment_arrived(const world::Arrived& segment, Effects& fx) {
  if (const cluster::MetadataMessage* metadata = cluster::metadata_message(segment)) {
    if (metadata->response()) return admin_.receive(*world_, segment.from, *metadata->response());
    return cluster::answer_metadata_request(*world_, segment, metadata_at(segment.node));
  }
  for (const Message* message : static_cast<const Segment&>(*segment.payload).messages()) {
    arrived(segment.node, segment.from, *message, fx);
    if (fx.stop) break;  // the process has ended
  }
}

void ZookeeperCluster::note_server_address(NodeId broker, NodeId server) {
  const auto first = first_addresses_.find(broker);
  if (first == first_addresses_.end() || first->second.at(server) == world_->address(server)) return;
  observe(broker, cluster::UnmodelledRelease{cluster::ReleaseGap::kZookeeperResolvedOnce});
}

void ZookeeperCluster::report_propagation() {
  while (const auto propagated = propagation_.take()) observe(cluster::kClientNode, *propagated);
}

void ZookeeperCluster::arrived(NodeId node, NodeId from, const Message& message, Effects& fx) {
  const Packet& packet = message.packet;
  const Time now = world_->local_now(node);
  if (cluster::is_broker(node)) {
    if (holds_alternative<ConnectResponse>(packet)) note_server_address(node, from);
    if (!wiped_.empty() && holds_alternative<SocketClosed>(packet) && finds_other_cluster(node, from)) {
      fx.observe(node, cluster::Reason{.kind = cluster::Reason::Kind::kExit,
                                       .error = line(kraft::Error::kInconsistentClusterId)});
      fx.stop = true;
      return;
    }
    if (with_stale_config_.contains(node) && servers_.contains(from)) world_->schedule(world_->now(), kDueConfigs, 0);
    brokers_.at(node).receive(now, from, message, fx);
  } else if (servers_.contains(node)) {
    Server& server = servers_.at(node);
    // QuorumCnxManager.receiveConnection: a peer's new election connection replaces the previous one.
    if (holds_alternative<Notification>(packet)) world_->disconnect_if_stale(node, from, cluster::channel::kElection);
    // Plain sessions share a connection, but each new socket of theirs would need a handshake.
    if (from == cluster::kClientNode && holds_alternative<ConnectRequest>(packet) && world_->is_cut(node, from)) return;
    server.receive(now, from, packet, fx);
  } else if (const auto* reply = get_if<AdminReply>(&packet)) {
    admin_.receive(now, from, *reply, fx);
  } else {
    const auto socket = visit(
        []<class P>(const P& p) -> std::int64_t {
          if constexpr (requires { p.socket; }) {
            return p.socket;
          } else {
            ENSURE(false, "no client gets such a packet");
            return 0;
          }
        },
        packet);
    sessions_.receive(now, packet, socket, fx);
  }
}

void ZookeeperCluster::connection_lost(const world::ConnectionLost& lost, Effects& fx) {
  const Time now = world_->local_now(lost.node);
  if (const auto server = servers_.find(lost.node); server != servers_.end()) {
    server->second.connection_lost(now, lost, fx);
  } else if (const auto broker = brokers_.find(lost.node); broker != brokers_.end()) {
    broker->second.connection_lost(now, lost, fx);
  } else if (lost.channel == cluster::channel::kSession) {
    sessions_.connection_lost(now, lost, fx);
  } else {
    admin_.connection_lost(now, lost, fx);
  }
}

void ZookeeperCluster::timer_fired(NodeId node, Effects& fx) {
  const Time now = world_->local_now(node);
  if (const auto server = servers_.find(node); server != servers_.end()) {
    server->second.timer(now, fx);
    if (unbound_.contains(node) && unbound_.at(node).next <= now) bind_election_port(node, fx);
  } else if (const auto broker = brokers_.find(node); broker != brokers_.end()) {
    broker->second.timer(now, fx);
  } else {
    sessions_.timer(*world_, fx);
    admin_.timer(*world_, fx);
  }
}

void ZookeeperCluster::release_elections() {
  elections_released_ = true;
  for (auto& [node, broker] : brokers_) {
    if (world_->process(node) == world::ProcessState::kDown) continue;
    Effects fx;
    broker.release_election(world_->local_now(node), fx);
    carry_out(node, fx);
  }
}

// ---- effects ----

void ZookeeperCluster::act(NodeId node, std::vector<Act>& acts) {
  for (std::span<Act> later = acts; !later.empty();) {
    Act& current = later.front();
    later = later.subspan(1);
    /// Together with the next message to the same peer, unless that takes its time.
    const auto say = [&]<class Send>(Send& send, const auto& leave) {
      const Packet& packet = send.message->packet;
      if (holds_alternative<ClientReply>(packet) || holds_alternative<WatchEvent>(packet) ||
          holds_alternative<ConnectResponse>(packet)) {
        said_.push_back({node, send.to, send.message});
      }
      const world::Channel channel = channel_of(packet);
      Send* next = segment_size(send) < Segment::kMost ? next_to<Send>(send.to, channel, later) : nullptr;
      if (next != nullptr) {
        next->previous = &send;
      } else {
        leave(take_segment(send), channel);
      }
    };
    visit(overloaded{
                   [&](SendRequest& a) {
                     say(a, [&](auto what, auto channel) { world_->request(node, a.to, std::move(what), channel); });
                   },
                   [&](SendResponse& a) {
                     say(a, [&](auto what, auto channel) { world_->respond(node, a.to, std::move(what), channel); });
                   },
                   [&](const Disconnect& a) { world_->disconnect(node, a.peer, a.channel); },
                   [&](const Compute& a) { world_->occupy({node, on(kMainThread)}, a.cpu); },
                   [&](const ComputeBeside& a) {
                     world_->occupy({node, on(a.thread)}, a.cpu);
                     world_->set_timer({node, on(a.thread)}, world_->local_now(node));  // due once it is free
                   },
               },
               current);
  }
  acts.clear();
}

[[gnu::flatten]] void ZookeeperCluster::set_timer(NodeId node, Time wake) {
  if (const auto timer = timers_.try_emplace(node, kNever).first; timer->second != wake) {
    timer->second = wake;
    world_->set_timer({node, on(kMainThread)}, wake);
  }
}

void ZookeeperCluster::carry_out(NodeId node, Effects& fx) {
  if (fx.syncs_log_dir && world_->disk(node).fails_write(/*sync=*/true)) return world_->die_of_disk(node);
  if (!fx.acts.empty()) act(node, fx.acts);
  if (fx.write_bytes > 0) {
    if (world_->take_over({node, on(kSyncThread)}, on(kMainThread))) {
      world_->write({node, on(kSyncThread)}, fx.write_bytes, true);
    } else {
      to_write_[node] = fx.write_bytes;
    }
  }
  if (!wiped_.empty() && servers_.contains(node)) note_lost_metadata(node);
  if (!fx.expired.empty() || !fx.committed.empty()) record_decisions(node, fx);
  for (auto& [who, fact] : fx.facts) observe(who, std::move(fact));
  for (const Decided& decided : fx.decided) pass_on_decision(node, decided);
  const auto [fingerprint, wake] = status(node);
  world_->note_digest(fingerprint);

  if (fx.stop) {
    if (data_->close_logs(node) && cluster::is_broker(node)) observe(node, cluster::LogsFlushed{});
    world_->stop(node);
    ended(node);
    return;
  }
  // KafkaServer.startup opens the port after the registration.
  if (const auto broker = brokers_.find(node); broker != brokers_.end() && !broker->second.is_down()) {
    world_->set_listening(node, broker->second.has_started() && !broker->second.is_closing());
    if (broker->second.is_closing()) data_->stop_serving(*world_, node);
  }
  set_timer(node, wake);
  if (fx.applied != Zxid{}) {
    propagation_.applied(node, fx.applied.value(), world_->now());
    report_propagation();
  }
  for (const Learned& learned : fx.learned) learn_partitions(node, learned);
  if (!fx.ineligible.empty()) reject_expansions(node, fx.ineligible);
  if (!elections_released_ && !fx.committed.empty() && std::ranges::all_of(brokers_, [&](const auto& broker) {
        return truth_.is_registered(broker.first) || !is_member(broker.first);
      })) {
    elections_released_ = true;
    world_->schedule(world_->now(), kReleaseElections, 0);
  }
}

/// Records the sessions that the server has expired and the transactions that it has committed.
void ZookeeperCluster::record_decisions(NodeId server, const Effects& fx) {
  Truth::Facts& facts = decision_facts_;
  facts.clear();
  // A deposed leader may think that sessions expire, too.
  if (!fx.expired.empty() && leader() == server) {
    report_expiries(server, fx.expired);
    truth_.sessions_expired(server, fx.expired, facts);
    for (const SessionId session : fx.expired) {
      const auto open = truth_.tree().sessions().find(session);
      if (open != truth_.tree().sessions().end()) expired_.emplace_back(*open);
    }
  }
  const Time now = world_->local_now(server);
  bool changes_config = false;
  for (const Committed& committed : fx.committed) {
    if (truth_.has_seen(*committed.txn)) continue;
    CommittedTxn& recorded = committed_.emplace_back();
    recorded.txn = committed.txn;
    truth_.commit(now, server, committed, recorded.touched, facts);
    const auto is_state = [&](const Path& path) {
      return path.kind == Path::Kind::kPartitionState && truth_.tree().find(path) != nullptr;
    };
    if (std::ranges::any_of(recorded.touched, is_state))
      propagation_.committed(world_->now(), committed.txn->zxid.value());
    changes_config = changes_config || (has_dynamic_config_ && std::ranges::any_of(recorded.touched, is_config));
  }
  if (!fx.committed.empty()) truth_.report_partitions(server, facts);
  for (auto& [who, fact] : facts) observe(who, std::move(fact));
  if (changes_config) config_changed(server);
  report_propagation();
}

void ZookeeperCluster::report_expiries(NodeId leader, const std::vector<SessionId>& sessions) {
  const ZnodeTree& tree = truth_.tree();
  for (const auto& [node, broker] : brokers_) {
    const Znode* const registration = tree.find(broker_path(node));
    if (registration == nullptr || std::ranges::count(sessions, registration->owner) == 0) continue;
    const Duration granted = tree.sessions().at(registration->owner);
    observe(node, reasons::session_expired(granted, broker.config(), servers_.at(leader).config()));
  }
}

void ZookeeperCluster::speak(NodeId node, Effects& fx) {
  act(node, fx.acts);
  for (auto& [who, fact] : fx.facts) observe(who, std::move(fact));
}

void ZookeeperCluster::end(NodeId broker) {
  Effects fx;
  brokers_.at(broker).end(world_->local_now(broker), fx);
  carry_out(broker, fx);
}

void ZookeeperCluster::observe(NodeId node, cluster::Fact&& fact) {
  if (const auto* change = get_if<cluster::ActiveControllerChanged>(&fact)) {
    if (change->controller == active_controller_) return;
    if (!change->controller && cluster::is_broker(node) && node != active_controller_) return;  // replaced already
    active_controller_ = change->controller;
  }
  if (const auto* phase = get_if<cluster::PhaseReached>(&fact)) {
    if (phase->phase == cluster::Phase::kLastBrokerTold) ready_ = true;
  }
  if (const auto* fence = get_if<cluster::BrokerFenceChanged>(&fact)) {
    propagation_.set_fenced(node, fence->fenced, world_->now());
  }
  const auto* const deletion = get_if<cluster::DeletionAwaits>(&fact);
  if (deletion != nullptr && cluster::is_broker(node) && truth_.controller() != node) return;  // it has been replaced
  const auto* const unmodelled = get_if<cluster::UnmodelledRelease>(&fact);
  if (unmodelled != nullptr && !cluster::has_gap(spec_of(node).release, unmodelled->gap)) return;
  const auto* const reason = get_if<cluster::Reason>(&fact);
  if (reason != nullptr && !throttle_.admits(world_->now(), node, *reason)) return;
  observations_.push_back({world_->now(), world_->current_event(), node, std::move(fact)});
  if (!world_->trace().enabled() || holds_alternative<cluster::ClassesChanged>(observations_.back().fact)) return;
  if (holds_alternative<cluster::MetadataApplied>(observations_.back().fact)) return;
  const NodeId shown_on = node == NodeId(-1) ? leader().value_or(servers_.begin()->first) : node;
  world_->note(shown_on, (reason != nullptr ? "reason: " : "") + line(observations_.back().fact));
}

void ZookeeperCluster::take_observations(std::vector<cluster::Observation>& out) {
  if (observations_.empty()) return;
  if (out.empty()) return out.swap(observations_);
  for (auto& observation : observations_) out.push_back(std::move(observation));
  observations_.clear();
}

ZookeeperCluster::NodeStatus ZookeeperCluster::status(NodeId node) const {
  const auto of = [](const auto& process) { return NodeStatus{process.fingerprint(), process.wake_at()}; };
  if (cluster::is_broker(node)) return of(brokers_.at(node));
  if (servers_.contains(node)) {
    NodeStatus server = of(servers_.at(node));
    if (unbound_.contains(node)) server.wake_at = std::min(server.wake_at, unbound_.at(node).next);
    return server;
  }
  return {sessions_.connected(), std::min(sessions_.wake_at(), admin_.wake_at())};
}

// ---- the port's other half ----

PartitionStatusReader ZookeeperCluster::partition_reader() const {
  const auto topic_name = [this](TopicNumber topic) { return data_->classes().name(place_of({.topic = topic}).topic); };
  return {.tree = truth_.tree(), .brokers = replica_configs_, .topic_name = topic_name};
}

cluster::Membership ZookeeperCluster::membership() const {
  cluster::Membership members{.voters = cluster::ids_of(spec_->coordinators)};
  for (const auto& [node, server] : servers_) {
    if (server.is_empty()) members.empty_servers.push_back(node);
  }
  if (members.empty_servers == members.voters) return members;
  for (const auto& [node, broker] : brokers_) {
    if (truth_.is_registered(node)) members.brokers[node] = cluster::Registration::kUnfenced;
  }
  return members;
}

std::int64_t ZookeeperCluster::outdated_partitions(NodeId controller) const {
  return brokers_.at(controller).controller().outdated_partitions(truth_.tree());
}

std::optional<NodeId> ZookeeperCluster::leader() const {
  std::optional<NodeId> leader;
  for (const auto& [node, server] : servers_) {
    if (!server.is_leader() || world_->process(node) == world::ProcessState::kDown) continue;
    if (!leader || server.epoch() > servers_.at(*leader).epoch()) leader = node;
  }
  return leader;
}

cluster::ControlPlane::Progress ZookeeperCluster::progress() const {
  Progress progress{.leader = leader(), .committed = truth_.tree().last_zxid().value()};
  for (const auto& [node, server] : servers_) {
    if (world_->process(node) == world::ProcessState::kDown) continue;
    progress.voters.emplace_back(node, server.is_serving() ? server.tree().last_zxid().value() : 0);
  }
  return progress;
}

/// The active controller reaches a serving server, and a majority that can write to disk serves with the leader.
bool ZookeeperCluster::could_commit() const {
  const std::optional<NodeId> leading = leader();
  if (!leading || !active_controller_) return false;
  const auto can_talk = [&](NodeId a, NodeId b) {
    const auto runs = [&](NodeId node) { return world_->process(node) == world::ProcessState::kUp; };
    return runs(a) && runs(b) && world_->reaches(a, b);
  };
  const auto serves = [&](NodeId node) {
    return servers_.at(node).is_serving() && can_talk(node, *leading) &&
           (node == *leading || servers_.at(*leading).has_learner(node));
  };
  const auto acknowledges = [&](const auto& server) {
    const world::Disk& disk = world_->disk(server.first);
    return serves(server.first) && disk.stalled_until() <= world_->now() && !disk.fails_write(true);
  };
  const std::optional<NodeId> entry = brokers_.at(*active_controller_).session_server();
  return entry && serves(*entry) && can_talk(*active_controller_, *entry) &&
         2 * std::ranges::count_if(servers_, acknowledges) > std::ssize(servers_);
}

std::vector<cluster::ControlPlane::NodeState> ZookeeperCluster::node_states(Counts detail) const {
  std::vector<NodeState> states;
  const auto add = [&](NodeId node) -> NodeState& {
    NodeState& state = states.emplace_back();
    state.node = node;
    state.process = world_->process(node);
    state.is_active_controller = active_controller_ == node;
    return state;
  };
  for (const auto& [node, server] : servers_) {
    NodeState& state = add(node);
    if (state.process == world::ProcessState::kDown) continue;
    state.role = server.role();
    state.epoch = server.epoch();
    state.log_end = server.last_logged().value();
    state.committed = server.tree().last_zxid().value();
    state.in_quorum = server.is_serving();
    if (!server.is_leader()) continue;
    for (const auto& voter : servers_) state.led_voters.push_back(voter.first);
  }
  std::map<NodeId, LedCounts> led;
  if (detail == Counts::kInclude) {  // simulated brokers keep no state per partition, so the state znodes stand in
    visit_partitions([&](const cluster::PartitionStatus& status, const auto&) {
      if (status.leader) led[*status.leader].add(status);
    });
  }
  for (const auto& [node, broker] : brokers_) {
    NodeState& state = add(node);
    if (state.process == world::ProcessState::kDown) continue;
    state.role = data_->is_loading_logs(node) ? "loading its logs" : broker.life();
    state.can_control = true;
    state.fenced = !broker.is_registered();
    if (detail == Counts::kInclude) {
      if (broker.controller().is_ready()) state.counts = broker.controller().counts();
      state.led = broker.replicas() ? led[node] : LedCounts{};  // it leads nothing before its first LeaderAndIsr
    }
    if (broker.known_controller() == NodeId(-1)) continue;
    state.controller = broker.known_controller();
    state.epoch = broker.known_epoch();
  }
  return states;
}

cluster::NodeSpec& ZookeeperCluster::reconfigured(NodeId id) {
  const auto [known, first] = settings_.try_emplace(id);
  for (const auto* nodes : {&spec_->coordinators, &spec_->brokers}) {
    for (const cluster::NodeSpec& node : *nodes) {
      if (first && node.id == id) known->second = node;
    }
  }
  return known->second;
}

void ZookeeperCluster::configure(NodeId id, const cluster::ConfigValues& settings) {
  cluster::set_explicitly(reconfigured(id), settings);
}

void ZookeeperCluster::reinstall(NodeId id, const cluster::NodeChange& change) {
  if (change.kafka.empty() || !cluster::is_broker(id)) return;
  cluster::set_release(reconfigured(id), change.kafka, spec_->coordination, cluster::KeyRole::kBroker);
}

std::vector<NodeId> ZookeeperCluster::resolve(const cluster::Target& target, kraft::Rng& rng) const {
  using Kind = cluster::Target::Kind;
  if (auto fixed = cluster::fixed_nodes(target, *spec_)) return *std::move(fixed);
  if (target.kind == cluster::Target::Kind::kGroupCoordinator) return resolve(data_->coordinator_target(target), rng);
  const auto one = [](const std::optional<NodeId>& node) {
    return node ? std::vector<NodeId>{*node} : std::vector<NodeId>{};
  };
  const auto any_running = [&](std::vector<NodeId> nodes) {
    std::erase_if(nodes, [&](NodeId node) { return world_->process(node) == world::ProcessState::kDown; });
    return nodes.empty() ? nodes : std::vector<NodeId>{nodes[static_cast<std::size_t>(rng.below(nodes.size()))]};
  };
  std::vector<NodeId> servers = cluster::ids_of(spec_->coordinators);
  switch (target.kind) {
    case Kind::kLeader:
    case Kind::kEnsembleLeader: return one(leader());
    case Kind::kActiveController: return one(truth_.controller());
    case Kind::kPartitionLeader: return cluster::partition_leader(target, partitions());
    case Kind::kAnyFollower:
      std::erase_if(servers, [&](NodeId node) { return node == leader(); });
      return any_running(std::move(servers));
    case Kind::kAnyBroker: return any_running(cluster::ids_of(spec_->brokers));
    case Kind::kAnyCoordinator: return any_running(std::move(servers));
    case Kind::kMajority: return cluster::draw(std::move(servers), servers_.size() / 2 + 1, rng);
    case Kind::kMinority: return cluster::draw(std::move(servers), (servers_.size() - 1) / 2, rng);
    default: return {};  // there are no controllers to draw from; what is fixed is dealt with
  }
}

void ZookeeperCluster::stop_cleanly(NodeId node) {
  if (world_->process(node) == world::ProcessState::kDown) return;
  Effects fx;
  if (const auto broker = brokers_.find(node); broker != brokers_.end()) {
    broker->second.shut_down(world_->local_now(node), fx);
  } else {
    fx.stop = true;  // a ZooKeeper server says goodbye to nobody: its kernel closes its sockets
  }
  carry_out(node, fx);
}

std::vector<std::string> ZookeeperCluster::describe() const {
  std::vector<std::string> lines;
  for (const auto& [node, server] : servers_) lines.push_back(server.describe());
  for (const auto& [node, broker] : brokers_) lines.push_back(broker.describe());
  lines.push_back(fmt::format("n{} sessions connected={} expired={}", cluster::kClientNode.value(),
                              sessions_.connected(), sessions_.expired()));
  return lines;
}

void ZookeeperCluster::reseed(const engine::Reseed& reseed) {
  for (auto& [id, server] : servers_) server.reseed(reseed);
  for (auto& [id, broker] : brokers_) broker.reseed(reseed);
  sessions_.reseed(reseed);
  admin_.reseed(reseed);
}

}  // namespace kraftsim::zookeeper
