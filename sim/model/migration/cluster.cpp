// Builds a migrating cluster and routes events, operations and faults to its KRaft and ZooKeeper parts.
// The thread or channel of an event identifies the part of a process that it is for.
#include "sim/model/migration/cluster.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/host/machines.hpp"
#include "sim/model/faults/process_control.hpp"
#include "sim/model/data/recovery_step.hpp"
#include "sim/model/migration/detail/process_layout.hpp"

namespace kraftsim::migration {

namespace node = kraft::node;
using kraft::kNever;
using kraft::overloaded;

namespace {

constexpr std::uint32_t kDueLook = cluster::kFirstCoordinationDue + 20;     // of the operator
constexpr std::uint32_t kDueRestart = cluster::kFirstCoordinationDue + 21;  // of a controller that has ended itself
constexpr Duration kLookEvery = std::chrono::seconds(1);
constexpr Duration kSupervisor = std::chrono::seconds(1);  // until a process that ended itself is started again

cluster::ClusterSpec part_of(const cluster::ClusterSpec& spec, bool ensemble) {
  cluster::ClusterSpec part = spec;
  std::erase_if(part.coordinators,
                [&](const cluster::NodeSpec& node) { return cluster::is_of_ensemble(node.id) != ensemble; });
  return part;
}

zookeeper::BrokerConfig client_config(const cluster::ClusterSpec& spec) {
  return zookeeper::broker_config(spec.brokers.front().config);
}

std::string has_a_part_of(const std::string& topic) {
  return "topic " + topic + " is incomplete in ZooKeeper, because its creation or extension was interrupted";
}

cluster::MigrationStuck stuck(const node::ChangeLeftOut& change) {
  cluster::MigrationStuck told{.why = "its ZooKeeper session expired", .left_out = change.partitions};
  if (change.refused) told.why = has_a_part_of(change.topic);
  if (!change.refused && !change.topic.empty()) told.why += " while it was creating topic " + change.topic;
  if (!change.topic.empty()) told.topics.push_back(change.topic);
  return told;
}

/// Whether the last write to /migration came from another controller. One that is paused just after it claims
/// /controller writes it unconditionally when it resumes (KRaftMigrationDriver.BecomeZkControllerEvent).
bool is_overwritten(const zookeeper::ZnodeTree& tree, NodeId controller) {
  const zookeeper::Znode* const znode = tree.find(zookeeper::path(zookeeper::Path::Kind::kMigration));
  if (znode == nullptr) return false;
  const NodeId writer = zookeeper::as<zookeeper::MigrationData>(znode->data).controller;
  return writer != controller && writer != NodeId(-1);
}

/// A topic that is there already may be its own work, if it had no answer to that.
cluster::MigrationStuck stuck(const node::MigrationStuck& how, bool has_lost_answers, bool overwritten) {
  using Why = node::MigrationStuck::Why;
  if (how.why == Why::kWritten && overwritten) return {.why = "a former controller overwrote /migration"};
  switch (how.why == Why::kTopicExisted && has_lost_answers ? Why::kWritten : how.why) {
    case Why::kNotRead: return {.why = "its ZooKeeper session expired just after it was elected"};
    case Why::kClaimed: return {.why = "it claimed /controller, but ZooKeeper's response was lost"};
    case Why::kWritten:
      return {.why = "the response to its last write was lost, and it mistakes that write for another controller's"};
    case Why::kTopicExisted:
      return {.why =
                  "it mistakes its last write for another controller's, because a ZooKeeper-mode broker had already "
                  "started to create topic " +
                  how.topic};
    case Why::kCopyNotRecorded:
      return {.why = "the metadata log contains a complete copy that /migration does not record",
              .needs_rollback = true};
    case Why::kIncompleteTopic: break;
  }
  return {.why = has_a_part_of(how.topic), .topics = {how.topic}};
}

bool is_enabled(const cluster::NodeSpec& node) {
  const auto enabled = node.config.find(keys::kMigrationEnable.name);
  return enabled != node.config.end() && enabled->second != 0;
}

}  // namespace

void MigrationCluster::route(world::WorldOptions& options) {
  kraft_host::KraftCluster::route(options);
  for (world::Channel channel = 0; channel < world::kChannels; ++channel) {
    if (cluster::channel::is_zookeeper(channel)) options.served_by[channel] = kAbove.first_thread;
  }
}

MigrationCluster::MigrationCluster(const cluster::ClusterSpec& cluster, std::uint64_t seed, world::World& world,
                                   data::DataPlane& data)
    : ControlPlane(world),
      spec_(std::make_shared<const cluster::ClusterSpec>(cluster)),
      data_(&data),
      kraft_(part_of(cluster, false), seed, world, data),
      zookeeper_(part_of(cluster, true), seed, world, data, kAbove),
      names_(data),
      shell_(kShell, ensemble_of(cluster), client_config(cluster).session_timeout, client_config(cluster).max_in_flight,
             seed),
      operator_(cluster, seed) {
  world_->add_node(kShell, {});
  const zookeeper::BrokerConfig config = client_config(cluster);
  for (const cluster::NodeSpec& each : cluster.coordinators) {
    if (!is_controller(each.id)) continue;
    drivers_.try_emplace(each.id, each.id, ensemble_of(cluster), config.session_timeout, config.max_in_flight,
                        each.service, seed);
  }
  for (const cluster::NodeSpec& broker : cluster.brokers) {
    modes_[broker.id] = next_modes_[broker.id] = Mode::kZookeeper;
  }
}

void MigrationCluster::attach(world::World& world, data::DataPlane& data) {
  world_ = &world;
  data_ = &data;
  kraft_.attach(world, data);
  zookeeper_.attach(world, data);
  names_.attach(data);
}

void MigrationCluster::boot() {
  zookeeper_.boot();
  world_->start(kShell);
  world_->schedule(world_->now() + kLookEvery, kDueLook, 0);
  sort_observations();
}

void MigrationCluster::apply_phases(cluster::TimerPhases& phases) {
  kraft_.apply_phases(phases);
  zookeeper_.apply_phases(phases);
}

void MigrationCluster::reseed(const engine::Reseed& reseed) {
  kraft_.reseed(reseed);
  zookeeper_.reseed(reseed);
  for (auto& [id, driver] : drivers_) driver.reseed(reseed);
  shell_.reseed(reseed);
  operator_.reseed(reseed);
  if (phases_) phases_->reseed(reseed);
}

void MigrationCluster::randomise_restarted_timers() {
  if (!phases_) return;
  phases_ = phases_->after_restarts();
  kraft_.apply_phases(*phases_);
  zookeeper_.apply_phases(*phases_);
}

// ---- one happening ----

void MigrationCluster::handle(const world::Happening& happening) {
  kraft_.forget_last_event();
  zookeeper_.forget_last_event();
  noticed_.clear();
  if (!data_->handle(*this, happening)) {
    const auto by_thread = [&](NodeId id, world::ThreadNumber thread) {
      thread >= kAbove.first_thread ? above(happening, id) : kraft_.handle(happening);
    };
    const auto by_channel = [&](NodeId id, world::Channel channel) {
      cluster::channel::is_zookeeper(channel) ? above(happening, id) : kraft_.handle(happening);
    };
    visit(overloaded{
              [&](const world::Arrived& h) { by_channel(h.node, h.channel); },
              [&](const world::ConnectionLost& h) { by_channel(h.node, h.channel); },
              [&](const world::TimerFired& h) { by_thread(h.node, h.thread); },
              [&](const world::WriteDone& h) { by_thread(h.node, h.thread); },
              [&](const world::HandedOver& h) { by_thread(h.node, h.thread); },
              [&](const world::Crashed& h) { end(happening, h.node); },
              [&](const world::Started& h) { start(happening, h.node); },
              [&](const world::Due& h) {
                if (h.kind == kDueLook) {
                  if (zookeeper_.ready()) operator_.look(*this);
                  if (!operator_.is_done()) world_->schedule(world_->now() + kLookEvery, kDueLook, 0);
                } else if (h.kind == kDueRestart) {
                  cluster::start_when_possible(*world_, NodeId(static_cast<std::int32_t>(h.value)));
                } else if (h.kind == data::kDueRecovery) {
                  advance_recovery();
                } else if (h.value == 0) {
                  zookeeper_.handle(happening);  // KRaft's name a node
                } else {
                  kraft_.handle(happening);
                }
              },
          },
          happening.what);
  }
  settle();
  sort_observations();
  look_who_commands();
  report_data();
}

/// For the part of a process that speaks with ZooKeeper.
void MigrationCluster::above(const world::Happening& happening, NodeId id) {
  if (id == kShell) return at_shell(happening);
  const auto found = drivers_.find(id);
  if (found == drivers_.end()) {
    if (cluster::is_broker(id)) {
      const auto* const lifecycle = std::ranges::find(kraft_.hosts(), id, &kraft_host::Host::id)->broker();
      const auto epoch = lifecycle == nullptr ? std::nullopt : lifecycle->broker_epoch();
      zookeeper_.set_kraft_epoch(id, epoch ? epoch->value() : -1);
    }
    zookeeper_.handle(happening);
    if (cluster::is_broker(id)) kraft_.told_by(id, zookeeper_.broker(id).obeys_kraft());
    return;
  }
  DriverHost& driver = found->second;
  const Time now = world_->local_now(id);
  DriverHost::Output out;
  visit(overloaded{
            [&](const world::Arrived& h) {
              for (const auto& message : static_cast<const zookeeper::Segment&>(*h.payload).messages()) {
                driver.receive(now, h.from, message->packet, out, names_);
              }
            },
            [&](const world::ConnectionLost& h) {
              if (h.as_client) driver.connection_lost(now, h, out, names_);
            },
            [&](const world::TimerFired&) {
              timers_[id] = kNever;
              driver.timer(now, out, names_);
            },
            [&](const world::HandedOver&) {
              auto& inbox = inboxes_[id];
              if (inbox.empty()) return;
              node::MigrationInput input = std::move(inbox.front());
              inbox.pop_front();
              driver.hear(now, std::move(input), out, names_);
            },
            [](const auto&) { ENSURE(false, "a driver writes nothing to disk"); },
        },
        happening.what);
  apply(id, std::move(out));
}

void MigrationCluster::start(const world::Happening& happening, NodeId id) {
  if (id == cluster::kClientNode) {
    kraft_.handle(happening);
    zookeeper_.handle(happening);
  } else if (id == kShell) {
    zookeeper::Effects fx;
    shell_.start(world_->local_now(id), fx);
    settle_shell(fx);
  } else if (is_controller(id) && operator_.has_deprovisioned()) {
    // It was down during the rollback, and a fault's restart was still due.
    observe(id, cluster::Reason{.kind = cluster::Reason::Kind::kExit, .error = "deprovisioned"});
    world_->hold(id);
    world_->crash(id);
  } else if (is_controller(id)) {
    const cluster::NodeSpec& about = *std::ranges::find(kraft_.spec().coordinators, id, &cluster::NodeSpec::id);
    if (!is_enabled(about)) return kraft_.handle(happening);
    first_zookeeper_.insert(id);  // ControllerServer.startup takes requests only then
    node::MigrationConfig config;
    // Voters in the log are not waited for: QuorumFeatures knows those of controller.quorum.voters.
    if (spec_->kraft_version == 0) {
      for (const cluster::NodeSpec& each : kraft_.spec().coordinators) config.controllers.push_back(each.id);
    }
    DriverHost::Output out;
    drivers_.at(id).start(world_->local_now(id), config, client_config(*spec_).connection_timeout, out, names_);
    apply(id, std::move(out));
  } else if (cluster::is_broker(id)) {
    const Mode mode = modes_[id] = next_modes_[id];
    kraft_.run_beside_zookeeper(id, mode == Mode::kMigrating);
    if (mode == Mode::kKraft) return kraft_.handle(happening);
    if (mode == Mode::kMigrating) first_zookeeper_.insert(id);  // KafkaServer.startup registers there first
    zookeeper_.configure(id, {{keys::kMigrationEnable.name, mode == Mode::kMigrating ? 1 : 0}});
    zookeeper_.handle(happening);
  } else {
    zookeeper_.handle(happening);
  }
}

void MigrationCluster::start_kraft_halves() {
  std::erase_if(first_zookeeper_, [&](NodeId id) {
    const bool is_up = world_->process(id) != world::ProcessState::kDown;
    const bool has_answered = is_controller(id) ? drivers_.at(id).has_reached_zookeeper()
                                                : zookeeper_.broker(id).is_registered();
    if (is_up && has_answered) kraft_.start(id);
    return !is_up || has_answered;
  });
}

void MigrationCluster::end(const world::Happening& happening, NodeId id) {
  if (is_controller(id) && id != kShell) {
    kraft_.handle(happening);
  } else if (cluster::is_broker(id)) {
    if (modes_[id] != Mode::kZookeeper) kraft_.handle(happening);
    if (modes_[id] != Mode::kKraft) zookeeper_.handle(happening);
  } else {
    zookeeper_.handle(happening);
  }
}

// ---- from one part to another ----

void MigrationCluster::settle() {
  start_kraft_halves();
  // What one does may be news for another, until none has any.
  for (bool more = true; more;) {
    more = false;
    for (auto& [controller, what] : kraft_.take_for_migration()) {
      more = true;
      const bool gone = world_->process(controller) == world::ProcessState::kDown;
      if (gone || drivers_.at(controller).driver() == nullptr) continue;
      visit([&, to = controller](auto&& one) { hear(to, std::forward<decltype(one)>(one)); }, std::move(what));
    }
    for (const NodeId broker : kraft_.take_left()) {
      more = true;
      if (world_->process(broker) != world::ProcessState::kDown) zookeeper_.end(broker);
    }
    for (const auto& [leader, wanted] : data_->take_isrs()) {
      more = true;
      obeys_kraft(leader) ? kraft_.want_isrs(leader, wanted) : zookeeper_.want_isrs(leader, wanted);
    }
  }
  // Processes that have ended by themselves, in one of their parts.
  for (const auto& [broker, mode] : modes_) {
    if (mode == Mode::kMigrating && world_->process(broker) == world::ProcessState::kDown) kraft_.end(broker);
  }
  for (auto& [controller, driver] : drivers_) {
    if (driver.driver() == nullptr || world_->process(controller) != world::ProcessState::kDown) continue;
    driver.end();
    inboxes_[controller].clear();
    timers_[controller] = kNever;
    observe(controller, cluster::MigrationEntered{});
  }
}

void MigrationCluster::report_data() {
  for (auto& [broker, reason] : data_->take_reasons()) observe(broker, std::move(reason));
  for (cluster::Fact& fact : data_->take_facts()) observe(cluster::kClientNode, std::move(fact));
}

void MigrationCluster::hear(NodeId controller, node::MigrationInput&& input) {
  if (!world_->take_over({controller, kAbove.first_thread}, kraft_host::kMainThread)) {
    inboxes_[controller].push_back(std::move(input));
    return;
  }
  DriverHost::Output out;
  drivers_.at(controller).hear(world_->local_now(controller), std::move(input), out, names_);
  apply(controller, std::move(out));
}

void MigrationCluster::apply(NodeId controller, DriverHost::Output&& out) {
  const world::ThreadOf thread{controller, kAbove.first_thread};
  world_->occupy(thread, out.compute);
  zookeeper_.speak(controller, out.fx);
  for (const node::MigrationNotice& notice : out.notices) {
    noticed_.emplace_back(controller, notice);
    note(controller, notice);
  }
  for (node::Migrate& write : out.writes) {
    observe(controller, cluster::MigrationWorked{.records = std::ssize(write.records)});
    kraft_.migrate(controller, kAbove.first_thread, std::move(write));
  }
  const Time wake = drivers_.at(controller).wake_at();
  if (const auto timer = timers_.try_emplace(controller, kNever).first; timer->second != wake) {
    timer->second = wake;
    world_->set_timer(thread, wake);
  }
  if (out.fault.empty()) return;
  observe(controller, cluster::GaveUp{out.fault});
  world_->crash(controller);
  if (world_->is_supervised(controller)) return;
  world_->plan_start(controller, world_->now() + kSupervisor);
  world_->schedule(world_->now() + kSupervisor, kDueRestart, static_cast<std::uint64_t>(controller.value()));
}

void MigrationCluster::note(NodeId controller, const node::MigrationNotice& notice) {
  // One that was deposed, and has not heard of it yet, is refused what it writes, too.
  const auto commands = [&] {
    return zookeeper_.truth().controller() == controller &&
           kraft_.active_controller().value_or(controller) == controller;
  };
  visit(overloaded{
            [&](const node::MigrationStateChanged& n) { observe(controller, cluster::MigrationEntered{line(n.to)}); },
            [&](const node::ZookeeperWritten& n) {
              if (n.znodes > 0) observe(controller, cluster::MigrationWorked{.znodes = n.znodes});
            },
            [&](const node::TopicDeletedThere& n) {
              if (!unwanted_.contains(n.name)) observe(controller, cluster::TopicVanished{n.partitions});
            },
            [&](const node::AwaitsNodes& n) { observe(controller, cluster::MigrationAwaits{n.nodes}); },
            [&](const node::ChangeLeftOut& n) {
              if (commands()) observe(controller, stuck(n));
            },
            [&](const node::MigrationStuck& n) {
              using Why = node::MigrationStuck::Why;
              const bool precedes_claim = n.why == Why::kNotRead || n.why == Why::kCopyNotRecorded;
              if (commands() || precedes_claim) {
                const bool overwritten = is_overwritten(zookeeper_.truth().tree(), controller);
                observe(controller, stuck(n, drivers_.at(controller).has_lost_answers(), overwritten));
              }
            },
        },
        notice);
}

void MigrationCluster::format_controllers() {
  ++quorums_;
  has_ended_ = false;
  for (const auto& [controller, driver] : drivers_) kraft_.format(controller);
}

// ---- the port's other half ----

void MigrationCluster::submit(const cluster::Operation& operation) {
  asked_.insert_or_assign(operation.id, std::pair(operation, world_->now()));
  if (operation.kind == cluster::Operation::Kind::kDeleteTopic) unwanted_.insert(operation.topic);
  send_on(operation);
}

void MigrationCluster::send_on(const cluster::Operation& operation) {
  if (kraft_commands_) return kraft_.submit(operation);
  zookeeper_.submit(operation);
}

std::vector<NodeId> MigrationCluster::resolve(const cluster::Target& target, kraft::Rng& rng) const {
  using Kind = cluster::Target::Kind;
  if (auto fixed = cluster::fixed_nodes(target, *spec_)) return *std::move(fixed);
  if (target.kind == Kind::kGroupCoordinator) return resolve(data_->coordinator_target(target), rng);
  if (target.kind == Kind::kActiveController) return active_ ? std::vector<NodeId>{*active_} : std::vector<NodeId>{};
  if (target.kind == Kind::kEnsembleLeader) return zookeeper_.resolve(target, rng);
  if (target.kind == Kind::kPartitionLeader) return cluster::partition_leader(target, partitions());
  if (target.kind == Kind::kAnyBroker) {
    std::vector<NodeId> up;
    for (const auto& [broker, mode] : modes_) {
      if (world_->process(broker) != world::ProcessState::kDown) up.push_back(broker);
    }
    return up.empty() ? up : std::vector<NodeId>{up[rng.below(up.size())]};
  }
  return kraft_.resolve(target, rng);
}

cluster::ClusterMetadata MigrationCluster::metadata_at(NodeId broker) const {
  return obeys_kraft(broker) ? kraft_.metadata_at(broker) : zookeeper_.metadata_at(broker);
}

void MigrationCluster::stop_cleanly(NodeId id) {
  if (is_controller(id) && first_zookeeper_.contains(id)) return world_->stop(id);
  if (is_controller(id)) return kraft_.stop_cleanly(id);
  if (!cluster::is_broker(id)) return zookeeper_.stop_cleanly(id);
  const bool by_kraft = modes_[id] == Mode::kKraft ||
                        (modes_[id] == Mode::kMigrating && kraft_commands_ && zookeeper_.broker(id).obeys_kraft());
  by_kraft ? kraft_.stop_cleanly(id) : zookeeper_.stop_cleanly(id);
}

void MigrationCluster::visit_partitions(const cluster::PartitionVisitor& visitor) const {
  bool has_any = false;  // KRaft has no partitions until the metadata have been copied
  if (kraft_commands_) {
    kraft_.visit_partitions([&](const cluster::PartitionStatus& status, const cluster::EligibleReplicas&) {
      has_any = true;
      visitor(status, {});
    });
  }
  if (!has_any) zookeeper_.visit_partitions(visitor);
}

/// The controllers belong to the cluster from their first start until a rollback removes them.
cluster::Membership MigrationCluster::membership() const {
  cluster::Membership members = kraft_.membership();
  const cluster::Membership ensemble = zookeeper_.membership();
  if (kraft_.hosts().front().incarnation == 0 || operator_.has_deprovisioned()) return ensemble;
  members.voters.insert(members.voters.end(), ensemble.voters.begin(), ensemble.voters.end());
  if (!kraft_commands_) members.brokers = ensemble.brokers;
  return members;
}

void MigrationCluster::before_crash(NodeId id, const cluster::CrashFault& how) {
  cluster::is_of_ensemble(id) ? zookeeper_.before_crash(id, how) : kraft_.before_crash(id, how);
}

void MigrationCluster::configure(NodeId id, const cluster::ConfigValues& settings) {
  if (!cluster::is_of_ensemble(id)) kraft_.configure(id, settings);
  if (!is_controller(id)) zookeeper_.configure(id, settings);
  const auto enabled = settings.find(keys::kMigrationEnable.name);
  if (enabled == settings.end() || !cluster::is_broker(id) || next_modes_[id] == Mode::kKraft) return;
  next_modes_[id] = enabled->second != 0 ? Mode::kMigrating : Mode::kZookeeper;
}

}  // namespace kraftsim::migration
