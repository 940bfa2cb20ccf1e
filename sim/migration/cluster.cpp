// Threads and channels say which part of a process something is for; the rest is who is told of what.
#include "sim/migration/cluster.hpp"

#include <algorithm>
#include <set>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/cluster/machines.hpp"

namespace kraftsim::migration {

namespace metadata = kraft::metadata;
namespace node = kraft::node;
using kraft::kNever;
using kraft::overloaded;

namespace {

/// Above KRaft's threads and the data plane's, and on the first channel that is free.
constexpr zookeeper::Berth kAbove{.first_thread = data::DataPlane::kThread + 1, .channel = 9};
constexpr NodeId kShell{0};  // where the operator's zookeeper-shell runs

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

world::WorldOptions prepare(const cluster::ClusterSpec& spec, const world::WorldOptions& options) {
  world::WorldOptions prepared = kraft_host::KraftCluster::prepare(spec, options);
  prepared.connection.reconnect_backoff_max[kAbove.channel] = {};  // ZooKeeper's clients wait by themselves
  prepared.served_by[kAbove.channel] = kAbove.first_thread;
  return prepared;
}

std::vector<NodeId> ensemble_of(const cluster::ClusterSpec& spec) {
  std::vector<NodeId> servers;
  for (const cluster::NodeSpec& node : spec.coordinators) {
    if (cluster::is_of_ensemble(node.id)) servers.push_back(node.id);
  }
  return servers;
}

std::vector<zookeeper::PartitionKey> in_use(const data::DataPlane& data) {
  std::vector<zookeeper::PartitionKey> keys;
  for (const data::DataPlane::Place& place : data.partitions()) {
    keys.push_back({zookeeper::TopicNumber(place.topic + 1), place.partition});
  }
  return keys;
}

zookeeper::BrokerConfig client_config(const cluster::ClusterSpec& spec) {
  return zookeeper::broker_config(spec.brokers.front().config);
}

bool is_controller(NodeId node) { return cluster::is_coordinator(node) && !cluster::is_of_ensemble(node); }

std::string has_a_part_of(const std::string& topic) {
  return "of topic " + topic + " ZooKeeper has only a part, since its creation was interrupted";
}

cluster::MigrationStuck stuck(const node::ChangeLeftOut& change) {
  cluster::MigrationStuck told{.why = "its session with ZooKeeper expired", .left_out = change.partitions};
  if (change.refused) told.why = has_a_part_of(change.topic);
  if (!change.refused && !change.topic.empty()) told.why += " while it created topic " + change.topic + " there";
  if (!change.topic.empty()) told.topics.push_back(change.topic);
  return told;
}

/// A topic that is there already may be its own work, if it had no answer to that.
cluster::MigrationStuck stuck(const node::MigrationStuck& how, bool has_lost_answers) {
  using Why = node::MigrationStuck::Why;
  switch (how.why == Why::kTopicExisted && has_lost_answers ? Why::kWritten : how.why) {
    case Why::kNotRead: return {.why = "its session with ZooKeeper expired when it had just been elected"};
    case Why::kClaimed: return {.why = "it has taken /controller and does not know it, because the answer was lost"};
    case Why::kWritten:
      return {.why = "it takes its own last write, whose answer was lost, for another controller's"};
    case Why::kTopicExisted:
      return {.why = "it takes its own last write for another controller's, since a broker with ZooKeeper had already "
                     "begun to create topic " + how.topic};
    case Why::kIncompleteTopic: break;
  }
  return {.why = has_a_part_of(how.topic), .topics = {how.topic}};
}

bool is_enabled(const cluster::NodeSpec& node) {
  const auto enabled = node.config.find(cluster::kMigrationEnable);
  return enabled != node.config.end() && enabled->second != 0;
}

}  // namespace

Parts::Parts(const cluster::ClusterSpec& spec, const world::WorldOptions& options)
    : spec_(std::make_shared<const cluster::ClusterSpec>(spec)),
      world_(prepare(spec, options)),
      data_(spec),
      kraft_(part_of(spec, false), options.seed, cluster::Common<world::World>(&world_),
             cluster::Common<data::DataPlane>(&data_)),
      zookeeper_(part_of(spec, true), options.seed, cluster::Common<world::World>(&world_),
                 cluster::Common<data::DataPlane>(&data_), kAbove),
      names_(spec),
      shell_(kShell, ensemble_of(spec), client_config(spec).session_timeout, client_config(spec).max_in_flight,
             options.seed),
      operator_(spec, options.seed) {}

MigrationCluster::MigrationCluster(const cluster::ClusterSpec& cluster, const world::WorldOptions& options)
    : Parts(cluster, options) {
  world_.add_node(kShell, {});
  const zookeeper::BrokerConfig config = client_config(cluster);
  for (const cluster::NodeSpec& each : cluster.coordinators) {
    if (!is_controller(each.id)) continue;
    drivers_.try_emplace(each.id, each.id, ensemble_of(cluster), config.session_timeout, config.max_in_flight,
                        in_use(data_), each.service, options.seed);
  }
  for (const cluster::NodeSpec& broker : cluster.brokers) {
    modes_[broker.id] = next_modes_[broker.id] = Mode::kZookeeper;
  }
  cluster::place(world_, cluster.machines);
  for (const auto* nodes : {&cluster.coordinators, &cluster.brokers}) {
    for (const cluster::NodeSpec& each : *nodes) world_.drift_clock(each.id, each.clock_drift_ppm);
  }
  for (const cluster::LinkSpec& link : cluster.links) world_.set_link(link.from, link.to, link.link);
}

MigrationCluster::MigrationCluster(const MigrationCluster& other)
    : ControlPlane(other), Parts(other) {
  bind();
}

void MigrationCluster::bind() {
  kraft_.is_at(&world_, &data_);
  zookeeper_.is_at(&world_, &data_);
}

std::unique_ptr<cluster::ControlPlane> MigrationCluster::clone() const {
  return std::make_unique<MigrationCluster>(*this);
}

void MigrationCluster::boot() {
  zookeeper_.boot();
  world_.start(kShell);
  world_.schedule(world_.now() + kLookEvery, kDueLook, 0);
  sort_observations();
}

// ---- one happening ----

void MigrationCluster::handle(const world::Happening& happening) {
  kraft_.forget_last_event();
  zookeeper_.forget_last_event();
  noticed_.clear();
  if (!data_.handle(world_, happening)) {
    const auto by_thread = [&](NodeId id, world::ThreadNumber thread) {
      thread >= kAbove.first_thread ? above(happening, id) : kraft_.handle(happening);
    };
    const auto by_channel = [&](NodeId id, world::Channel channel) {
      channel == kAbove.channel ? above(happening, id) : kraft_.handle(happening);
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
                  if (!operator_.is_done()) world_.schedule(world_.now() + kLookEvery, kDueLook, 0);
                } else if (h.kind == kDueRestart) {
                  world_.start(NodeId(static_cast<std::int32_t>(h.value)));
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
}

/// For the part of a process that speaks with ZooKeeper.
void MigrationCluster::above(const world::Happening& happening, NodeId id) {
  if (id == kShell) return at_shell(happening);
  const auto found = drivers_.find(id);
  if (found == drivers_.end()) {
    zookeeper_.handle(happening);
    if (cluster::is_broker(id)) kraft_.told_by(id, zookeeper_.broker(id).obeys_kraft());
    return;
  }
  DriverHost& driver = found->second;
  const Time now = world_.local_now(id);
  DriverHost::Output out;
  visit(overloaded{
            [&](const world::Arrived& h) {
              for (const auto& message : static_cast<const zookeeper::Segment&>(*h.payload).messages()) {
                driver.receive(now, h.from, message->packet, out, names_);
              }
            },
            [&](const world::ConnectionLost& h) {
              if (h.as_client) driver.connection_lost(now, h.peer, out, names_);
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
    data_.started(world_, id);
  } else if (id == kShell) {
    zookeeper::Effects fx;
    shell_.start(world_.local_now(id), fx);
    settle_shell(fx);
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
    drivers_.at(id).start(world_.local_now(id), config, client_config(*spec_).connection_timeout, out, names_);
    apply(id, std::move(out));
  } else if (cluster::is_broker(id)) {
    const Mode mode = modes_[id] = next_modes_[id];
    kraft_.run_beside_zookeeper(id, mode == Mode::kMigrating);
    if (mode == Mode::kKraft) return kraft_.handle(happening);
    if (mode == Mode::kMigrating) first_zookeeper_.insert(id);  // KafkaServer.startup registers there first
    zookeeper_.configure(id, {{std::string(cluster::kMigrationEnable), mode == Mode::kMigrating ? 1 : 0}});
    zookeeper_.handle(happening);
  } else {
    zookeeper_.handle(happening);
  }
}

void MigrationCluster::start_kraft_halves() {
  std::erase_if(first_zookeeper_, [&](NodeId id) {
    const bool is_up = world_.process(id) != world::ProcessState::kDown;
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
      const bool gone = world_.process(controller) == world::ProcessState::kDown;
      if (gone || drivers_.at(controller).driver() == nullptr) continue;
      visit([&, to = controller](auto&& one) { hear(to, std::forward<decltype(one)>(one)); }, std::move(what));
    }
    for (const NodeId broker : kraft_.take_left()) {
      more = true;
      if (world_.process(broker) != world::ProcessState::kDown) zookeeper_.end(broker);
    }
    for (data::DataPlane::WantedIsr& wanted : data_.take_isrs()) {
      more = true;
      const bool by_kraft = modes_[wanted.leader] == Mode::kKraft || zookeeper_.broker(wanted.leader).obeys_kraft();
      by_kraft ? kraft_.want_isr(std::move(wanted)) : zookeeper_.want_isr(wanted);
    }
  }
  for (auto& [broker, reason] : data_.take_reasons()) observe(broker, std::move(reason));
  for (cluster::Fact& fact : data_.take_facts()) observe(cluster::kClientNode, std::move(fact));
  // Processes that have ended by themselves, in one of their parts.
  for (const auto& [broker, mode] : modes_) {
    if (mode == Mode::kMigrating && world_.process(broker) == world::ProcessState::kDown) kraft_.end(broker);
  }
  for (auto& [controller, driver] : drivers_) {
    if (driver.driver() == nullptr || world_.process(controller) != world::ProcessState::kDown) continue;
    driver.end();
    inboxes_[controller].clear();
    timers_[controller] = kNever;
    observe(controller, cluster::MigrationEntered{});
  }
}

void MigrationCluster::hear(NodeId controller, node::MigrationInput&& input) {
  if (!world_.take_over({controller, kAbove.first_thread}, kraft_host::kMainThread)) {
    inboxes_[controller].push_back(std::move(input));
    return;
  }
  DriverHost::Output out;
  drivers_.at(controller).hear(world_.local_now(controller), std::move(input), out, names_);
  apply(controller, std::move(out));
}

void MigrationCluster::apply(NodeId controller, DriverHost::Output&& out) {
  const world::ThreadOf thread{controller, kAbove.first_thread};
  world_.occupy(thread, out.compute);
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
    world_.set_timer(thread, wake);
  }
  if (out.fault.empty()) return;
  observe(controller, cluster::GaveUp{out.fault});
  world_.crash(controller);
  world_.schedule(world_.now() + kSupervisor, kDueRestart, static_cast<std::uint64_t>(controller.value()));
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
              if (commands() || n.why == node::MigrationStuck::Why::kNotRead) {
                observe(controller, stuck(n, drivers_.at(controller).has_lost_answers()));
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

// ---- the operator's shell ----

void MigrationCluster::delete_controller() {
  using Kind = zookeeper::Path::Kind;
  const zookeeper::ZnodeTree& tree = zookeeper_.truth().tree();
  const zookeeper::Znode* const epoch = tree.find(zookeeper::path(Kind::kControllerEpoch));
  const zookeeper::Znode* const migration = tree.find(zookeeper::path(Kind::kMigration));
  std::vector<zookeeper::Request> requests;
  if (epoch != nullptr && migration != nullptr && !spec_->migration.forget_epoch) {
    const std::int64_t krafts = zookeeper::as<zookeeper::MigrationData>(migration->data).controller_epoch;
    if (zookeeper::as<zookeeper::ControllerEpochData>(epoch->data).epoch < krafts) {
      const auto raised = kraft::share<zookeeper::Data>(zookeeper::ControllerEpochData{krafts});
      requests.emplace_back(zookeeper::Write{{zookeeper::SetData{zookeeper::path(Kind::kControllerEpoch), raised}}});
    }
  }
  requests.emplace_back(zookeeper::Write{{zookeeper::Delete{zookeeper::path(Kind::kController)}}});
  if (!spec_->migration.forget_migration) {
    requests.emplace_back(zookeeper::Write{{zookeeper::Delete{zookeeper::path(Kind::kMigration)}}});
  }
  shell_asks_ = true;
  zookeeper::Effects fx;
  shell_.ask(world_.local_now(kShell), std::move(requests), fx);
  settle_shell(fx);
}

void MigrationCluster::at_shell(const world::Happening& happening) {
  const Time now = world_.local_now(kShell);
  zookeeper::Effects fx;
  visit(overloaded{
            [&](const world::Arrived& h) {
              for (const auto& message : static_cast<const zookeeper::Segment&>(*h.payload).messages()) {
                shell_.receive(now, message->packet, fx);
              }
            },
            [&](const world::ConnectionLost& h) {
              if (h.as_client) shell_.connection_lost(now, h.peer, fx);
            },
            [&](const world::TimerFired&) {
              timers_[kShell] = kNever;
              shell_.timer(now, fx);
            },
            [](const auto&) {},
        },
        happening.what);
  settle_shell(fx);
}

void MigrationCluster::settle_shell(zookeeper::Effects& fx) {
  zookeeper_.speak(kShell, fx);
  if (shell_.take_answers() || shell_.take_loss()) shell_asks_ = false;
  const Time wake = shell_.wake_at();
  if (const auto timer = timers_.try_emplace(kShell, kNever).first; timer->second != wake) {
    timer->second = wake;
    world_.set_timer({kShell, kAbove.first_thread}, wake);
  }
}

// ---- who is in command ----

kraft::Ref<metadata::Image> MigrationCluster::latest_image() const {
  const auto controller = kraft_.active_controller();
  if (!controller) return {};
  const auto host = std::ranges::find(kraft_.hosts(), *controller, &kraft_host::Host::id);
  return host->controller() == nullptr ? kraft::Ref<metadata::Image>() : host->controller()->committed_image();
}

bool MigrationCluster::kraft_is_named() const {
  const std::optional<NodeId> named = zookeeper_.truth().controller();
  return named && !cluster::is_broker(*named);
}

/// Clients are served by ZooKeeper's controller until /controller names one of KRaft's, and by that one once it has all
/// metadata and brokers have been told of it.
void MigrationCluster::look_who_commands() {
  const bool now_kraft = kraft_is_named();
  brokers_know_ = now_kraft && (brokers_know_ || std::ranges::any_of(modes_, [&](const auto& each) {
                    return each.second == Mode::kKraft || zookeeper_.broker(each.first).obeys_kraft();
                  }));
  if (std::exchange(kraft_commands_, now_kraft) != now_kraft) {
    epochs_before_ = told_epoch_ - (now_kraft ? kraft_epoch_ : zookeeper_epoch_);
    pass_on_operations();
    if (!now_kraft) report_rollback();
  }
  std::optional<NodeId> now;
  if (kraft_commands_) {
    const kraft::Ref<metadata::Image> image = latest_image();
    const bool has_all = image != nullptr && (image->migration == metadata::MigrationPhase::kUnderWay ||
                                              image->migration == metadata::MigrationPhase::kDone);
    if (has_all && brokers_know_) now = kraft_.active_controller();
    const bool ends = has_all && image->migration == metadata::MigrationPhase::kDone;
    if (ends && !std::exchange(has_ended_, true)) {
      cluster::MigrationEnded ended;
      for (const auto& [broker, mode] : modes_) {
        if (mode != Mode::kKraft) ended.left.push_back(broker);
      }
      observe(*kraft_.active_controller(), std::move(ended));
    }
  } else {
    now = zookeepers_;
  }
  if (now != active_) {
    active_ = now;
    observe(now.value_or(NodeId(-1)), cluster::ActiveControllerChanged{now});
  }
  if (!writes_to_both()) return;
  last_image_ = latest_image();
  const std::int64_t lag = last_image_->last_offset() - drivers_.at(*active_).driver()->written();
  if (lag == behind_) return;
  behind_ = lag;
  observe(*active_, cluster::ZookeeperBehind{lag});
}

/// ZooKeeper owns the metadata again, without the changes that the KRaft controller did not write there.
void MigrationCluster::report_rollback() {
  const cluster::MetadataLost lost = only_in_kraft();
  const NodeId leader = zookeeper_.leader().value_or(ensemble_of(*spec_).front());
  if (lost.topics > 0 || lost.partitions > 0) observe(leader, lost);
  observe(leader, zookeeper_.truth().counts());
  last_image_ = {};
}

/// Clients that wait for an answer ask again, and are sent to the new kind of controller.
void MigrationCluster::pass_on_operations() {
  const auto waiting = asked_;
  for (const auto& [id, asked] : waiting) {
    kraft_commands_ ? zookeeper_.forget(id) : kraft_.forget(id);
    if (kraft_commands_ || asked.first.kind != cluster::Operation::Kind::kAdminister) {
      send_on(asked.first);
      continue;
    }
    asked_.erase(id);
    observe(cluster::kClientNode, cluster::OperationDone{id, asked.second, false, line(kraft::Error::kNotController)});
  }
}

/// Of both parts, in the order in which things happened; of what both say, only the word of who is in command counts.
void MigrationCluster::sort_observations() {
  const auto take = [&](cluster::ControlPlane& part, bool commands) {
    heard_.clear();
    part.take_observations(heard_);
    for (cluster::Observation& observation : heard_) {
      if (const auto* changed = get_if<cluster::ActiveControllerChanged>(&observation.fact)) {
        if (&part == &zookeeper_) zookeepers_ = changed->controller;
        continue;
      }
      if (auto* reached = get_if<cluster::PhaseReached>(&observation.fact)) {
        const bool elected = reached->phase == cluster::Phase::kElected;
        if (elected) (&part == &kraft_ ? kraft_epoch_ : zookeeper_epoch_) = reached->epoch;
        // When a KRaft controller takes over from ZooKeeper's, nobody has failed.
        if (!commands || (&part == &zookeeper_ && kraft_is_named())) continue;
        reached->epoch += epochs_before_;
        if (elected) told_epoch_ = reached->epoch;
      }
      if (holds_alternative<cluster::VotersChanged>(observation.fact)) continue;
      const bool of_command = visit(
          []<class What>(const What&) {
            return std::is_same_v<What, cluster::BrokerServed> ||
                   std::is_same_v<What, cluster::BrokerFenceChanged> ||
                   std::is_same_v<What, cluster::LeaderlessPartitions> ||
                   std::is_same_v<What, cluster::PartitionsLed> || std::is_same_v<What, cluster::BatchCommitted> ||
                   std::is_same_v<What, cluster::CommitAdvanced> || std::is_same_v<What, cluster::TopicsCounted> ||
                   std::is_same_v<What, cluster::IsrChanged> || std::is_same_v<What, cluster::LeadersElected> ||
                   std::is_same_v<What, cluster::LeadersMoved>;
          },
          observation.fact);
      if (auto* done = get_if<cluster::OperationDone>(&observation.fact)) {
        if (const auto asked = asked_.extract(done->operation); !asked.empty()) done->submitted = asked.mapped().second;
      }
      if (!of_command || commands) observations_.push_back(std::move(observation));
    }
  };
  take(kraft_, kraft_commands_);
  take(zookeeper_, !kraft_commands_);
}

void MigrationCluster::observe(NodeId id, cluster::Fact fact) {
  observations_.push_back({world_.now(), world_.current_event(), id, std::move(fact)});
  if (world_.trace().enabled()) world_.note(id, line(observations_.back().fact));
}

void MigrationCluster::say(cluster::OperatorActed act) {
  observe(cluster::kClientNode, std::move(act));
}

void MigrationCluster::take_observations(std::vector<cluster::Observation>& out) {
  out.insert(out.end(), std::make_move_iterator(observations_.begin()), std::make_move_iterator(observations_.end()));
  observations_.clear();
}

// ---- what the operator looks at ----

bool MigrationCluster::serves(NodeId broker) const {
  if (world_.process(broker) != world::ProcessState::kUp) return false;
  const bool registered = zookeeper_.broker(broker).is_registered();
  if (modes_.at(broker) == Mode::kZookeeper) return registered;
  const auto host = std::ranges::find(kraft_.hosts(), broker, &kraft_host::Host::id);
  const bool runs = host->broker() != nullptr && host->broker()->state() == node::BrokerState::kRunning;
  return runs && (modes_.at(broker) == Mode::kKraft || registered);
}

bool MigrationCluster::all_in_sync() const {
  if (kraft_commands_) {
    const kraft::Ref<metadata::Image> image = latest_image();
    return image != nullptr && std::ranges::all_of(image->topics, [](const auto& topic) {
             return std::ranges::all_of(topic.value.partitions, [](const auto& partition) {
               return partition.value.isr.size() == partition.value.replicas.size();
             });
           });
  }
  const zookeeper::ZnodeTree& tree = zookeeper_.truth().tree();
  for (const std::int32_t number : tree.children(zookeeper::path(zookeeper::Path::Kind::kTopics))) {
    const zookeeper::TopicNumber topic(number);
    const auto& assignment = zookeeper::as<zookeeper::AssignmentData>(tree.find(zookeeper::topic_path(topic))->data);
    for (std::size_t i = 0; i < assignment.partitions.size(); ++i) {
      const auto* state = tree.find(zookeeper::state_path({topic, static_cast<std::int32_t>(i)}));
      if (state == nullptr || zookeeper::as<zookeeper::PartitionState>(state->data).isr.size() !=
                                  assignment.partitions[i].size()) {
        return false;
      }
    }
  }
  return true;
}

bool MigrationCluster::writes_to_both() const {
  if (!active_ || !kraft_commands_ || !is_controller(*active_)) return false;
  const node::MigrationDriver* const driver = drivers_.at(*active_).driver();
  return driver != nullptr && driver->state() == node::MigrationState::kDualWrite && latest_image() != nullptr;
}

bool MigrationCluster::has_finalized() const {
  const kraft::Ref<metadata::Image> image = latest_image();
  return image != nullptr && image->migration == metadata::MigrationPhase::kDone;
}

cluster::MetadataLost MigrationCluster::only_in_kraft() const {
  if (last_image_ == nullptr) return {};
  const zookeeper::ZnodeTree& tree = zookeeper_.truth().tree();
  cluster::MetadataLost lost{.records = behind_};
  for (const auto& [id, topic] : last_image_->topics) {
    const auto number = names_.find_topic(topic.name);
    const zookeeper::Znode* const znode = number ? tree.find(zookeeper::topic_path(*number)) : nullptr;
    if (znode == nullptr) ++lost.topics;
    const std::int64_t kept =
        znode == nullptr ? 0 : std::ssize(zookeeper::as<zookeeper::AssignmentData>(znode->data).partitions);
    lost.partitions += std::max<std::int64_t>(0, std::ssize(topic.partitions) - kept);
  }
  return lost;
}

// ---- the port's other half ----

void MigrationCluster::submit(const cluster::Operation& operation) {
  asked_.insert_or_assign(operation.id, std::pair(operation, world_.now()));
  if (operation.kind == cluster::Operation::Kind::kDeleteTopic) unwanted_.insert(operation.topic);
  send_on(operation);
}

void MigrationCluster::send_on(const cluster::Operation& operation) {
  if (kraft_commands_) return kraft_.submit(operation);
  zookeeper_.know(operation.topic, names_.topic(operation.topic));
  zookeeper_.submit(operation);
}

std::vector<NodeId> MigrationCluster::resolve(const cluster::Target& target, kraft::Rng& rng) const {
  using Kind = cluster::Target::Kind;
  if (auto fixed = cluster::fixed_nodes(target, *spec_)) return *std::move(fixed);
  if (target.kind == Kind::kActiveController) return active_ ? std::vector<NodeId>{*active_} : std::vector<NodeId>{};
  if (target.kind == Kind::kEnsembleLeader) return zookeeper_.resolve(target, rng);
  if (target.kind == Kind::kAnyBroker) {
    std::vector<NodeId> up;
    for (const auto& [broker, mode] : modes_) {
      if (world_.process(broker) != world::ProcessState::kDown) up.push_back(broker);
    }
    return up.empty() ? up : std::vector<NodeId>{up[rng.below(up.size())]};
  }
  return kraft_.resolve(target, rng);
}

void MigrationCluster::stop_cleanly(NodeId id) {
  if (is_controller(id) && first_zookeeper_.contains(id)) return world_.stop(id);
  if (is_controller(id)) return kraft_.stop_cleanly(id);
  if (!cluster::is_broker(id)) return zookeeper_.stop_cleanly(id);
  const bool by_kraft = modes_[id] == Mode::kKraft ||
                        (modes_[id] == Mode::kMigrating && kraft_commands_ && zookeeper_.broker(id).obeys_kraft());
  by_kraft ? kraft_.stop_cleanly(id) : zookeeper_.stop_cleanly(id);
}

void MigrationCluster::before_crash(NodeId id, const cluster::CrashFault& how) {
  if (!cluster::is_of_ensemble(id)) kraft_.before_crash(id, how);
}

cluster::ControlPlane::Progress MigrationCluster::progress() const {
  return kraft_commands_ ? kraft_.progress() : zookeeper_.progress();
}

cluster::ControlPlane::MoveCounts MigrationCluster::move_counts(NodeId controller) const {
  const metadata::Image& image = *std::ranges::find(kraft_.hosts(), controller, &kraft_host::Host::id)->image();
  MoveCounts counts{.state = static_cast<std::int64_t>(image.migration)};
  counts.brokers = std::ranges::count_if(image.brokers, [](const auto& each) { return each.value.is_migrating; });
  const node::MigrationDriver* const driver = drivers_.at(controller).driver();
  const bool reports = kraft_.active_controller() == controller && driver != nullptr && driver->reported();
  if (reports) counts.write_lag = image.last_offset() - *driver->reported();
  return counts;
}

std::vector<cluster::ControlPlane::NodeState> MigrationCluster::states() const {
  std::vector<NodeState> states;
  for (NodeState& state : kraft_.states()) {
    const bool here = !cluster::is_broker(state.node) || modes_.at(state.node) == Mode::kKraft;
    if (here) states.push_back(std::move(state));
  }
  for (NodeState& state : zookeeper_.states()) {
    const bool here = !cluster::is_broker(state.node) || modes_.at(state.node) != Mode::kKraft;
    if (here) states.push_back(std::move(state));
  }
  for (NodeState& state : states) {
    state.is_active_controller = state.node == active_;
    if (state.counts && is_controller(state.node)) state.move = move_counts(state.node);
  }
  std::ranges::sort(states, {}, &NodeState::node);
  return states;
}

void MigrationCluster::configure(NodeId id, const cluster::ConfigValues& settings) {
  if (!cluster::is_of_ensemble(id)) kraft_.configure(id, settings);
  if (!is_controller(id)) zookeeper_.configure(id, settings);
  const auto enabled = settings.find(cluster::kMigrationEnable);
  if (enabled == settings.end() || !cluster::is_broker(id) || next_modes_[id] == Mode::kKraft) return;
  next_modes_[id] = enabled->second != 0 ? Mode::kMigrating : Mode::kZookeeper;
}

std::vector<std::string> MigrationCluster::describe() const {
  std::vector<std::string> lines = kraft_.describe();
  for (std::string& line : zookeeper_.describe()) lines.push_back(std::move(line));
  return lines;
}

}  // namespace kraftsim::migration
