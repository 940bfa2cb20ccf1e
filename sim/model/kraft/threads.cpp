// The threads of a node, and the duties of raft/step.hpp and node/step.hpp: who is stepped when, what a step costs its
// thread, and the order in which a thread does what its step asks for: think, write, speak.
#include <algorithm>
#include <utility>

#include "core/base/overloaded.hpp"
#include "sim/model/kraft/altered_isrs.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/quorum_mistakes.hpp"
#include "sim/model/kafka_engine/dispatch.hpp"
#include "sim/model/kafka_engine/negotiation.hpp"
#include "sim/model/kraft/kraft_cluster.hpp"
#include "sim/model/kraft/kraft_payload.hpp"
#include "sim/model/kraft/detail/replication/kafka_replicas.hpp"

namespace kraftsim::kraft_host {

namespace node = kraft::node;
namespace raft = kraft::raft;
using kraft::Offset;

namespace {

/// A limit that is never reached: an observer waits for nobody when it shuts down.
constexpr kraft::Duration kObserverShutdown = std::chrono::seconds(5);

template <class T>
T take_first(std::deque<T>& queue) {
  T first = std::move(queue.front());
  queue.pop_front();
  return first;
}

/// True if an external leader has committed records in the step that appends them, as a single voter does.
bool commits_own_append(const HostedReplica& replica, const raft::Effects& effects) {
  if (replica.external_client() == nullptr || replica.role() != raft::Role::kLeader || !effects.persist) return false;
  return std::ranges::any_of(effects.persist->writes, [&](const raft::Write& write) {
    const auto* append = get_if<raft::AppendBatches>(&write);
    return append != nullptr && replica.high_watermark() > append->batches.front()->base_offset;
  });
}

/// KafkaRaftClient.poll waits for whole milliseconds from its last message. This decides which of two followers times
/// out first, because their fetch timeouts often expire within a millisecond. No other role's timeouts are that close.
Time end_of_poll(const HostedReplica& replica, Time now, Time deadline) {
  const bool is_native_follower = replica.external_client() == nullptr && replica.role() == raft::Role::kFollower;
  if (!is_native_follower || deadline == kraft::kNever) return deadline;
  return now + std::chrono::ceil<std::chrono::milliseconds>(deadline - now);
}

[[gnu::noinline]] void trace_raft_step(world::World& world, const Host& host, const raft::Effects& effects) {
  world.note(host.id, line(effects, world.local_now(host.id)));
  const raft::Replica* const replica = host.replica()->native_replica();
  if (replica != nullptr) world.note_deadlines({host.id, kRaftThread}, replica->deadlines());
}

/// The JVM loads and links the code of a role when the process first enters it.
[[gnu::always_inline]] inline void charge_first_use(world::World& world, Host& host) {
  const auto role = static_cast<std::uint8_t>(1U << static_cast<unsigned>(host.replica()->role()));
  if ((host.process.roles_entered & role) != 0) return;
  host.process.roles_entered |= role;
  if (const kraft::Duration cost = host.service.sample(Service::kFirstUse); cost > kraft::Duration{})
    world.occupy({host.id, kRaftThread}, cost);
}

}  // namespace

// ---- what comes in ----

/// Updates the open requests, reports a rejection, and charges the thread for the message.
template <class Message>
void KraftCluster::note_arrival(Host& host, world::ThreadNumber thread, const world::Arrived& arrived,
                                const Message& message) {
  if (is_request(message)) {
    host.process.asked.add(arrived.from, {message.correlation_id, thread, arrived.channel, arrived.generation});
  } else {
    host.process.awaited.erase(arrived.from, arrived.channel);
    if (const auto rejection = rejection_in(message)) nodes_.report_rejection(host.id, *rejection);
  }
  world_->occupy({host.id, thread}, host.service.sample(service_of(message)));
}

bool KraftCluster::refuses(Host& host, const raft::Message& request) {
  if (const auto* update = get_if<raft::UpdateFeaturesRequest>(&request.body)) {
    if (!releases_.refuses_kraft_version(host, update->kraft_version)) return false;
    Clients::Effects effects;
    clients_.finish(static_cast<std::uint64_t>(request.correlation_id.value()),
                    line(kraft::Error::kInvalidUpdateVersion), effects);
    carry_out(std::move(effects));
  } else {
    std::optional<raft::Body> body;
    if (host.replica()->external_client() != nullptr) body = external::negotiate_version(*engine_.session(), request);
    bool lacks_version = body.has_value();
    if (!body) body = election_refusal(host, request);
    if (!body) return false;
    if (const auto* vote = get_if<raft::VoteResponse>(&*body)) {
      lacks_version = vote->error == kraft::Error::kUnsupportedVersion;
    }
    raft::Message response(host.id, request.from, request.correlation_id, *std::move(body));
    if (engine_.is_used() && lacks_version) external::note_unsupported_version(*engine_.session(), response);
    answer(host, kRaftThread, request.from, request.correlation_id,
           world::PayloadRef(new KraftPayload(std::move(response))));
  }
  nodes_.forget_touched();  // the replica has not seen the request
  return true;
}

void KraftCluster::arrived(Host& host, const world::Arrived& arrived) {
  const node::Message& message = static_cast<const KraftPayload&>(*arrived.payload).message();
  const auto* raft_message = get_if<raft::Message>(&message);
  if (raft_message == nullptr) return rpc_arrived(host, arrived, get<node::Rpc>(message));
  note_arrival(host, kRaftThread, arrived, *raft_message);
  if (releases_.is_active() && refuses(host, *raft_message)) return;
  begin_raft_step(host);
  host.process.raft->step(world_->local_now(host.id), *raft_message, raft_effects_);
  if (const auto* vote = get_if<raft::VoteRequest>(&raft_message->body)) {
    observer_.observe_vote(host, arrived.from, *vote, raft_effects_.raft);
  }
  settle_raft(host);
}

void KraftCluster::rpc_arrived(Host& host, const world::Arrived& arrived, const node::Rpc& rpc) {
  note_arrival(host, kMainThread, arrived, rpc);
  if (host.replicas && arrived.channel == cluster::channel::kAlterPartition) {
    host.replicas->receive(rpc);
    return data_->wake(*world_, host.id);
  }
  // A ZooKeeper-mode broker is sent metadata only after ZooKeeper has them, which can be much later.
  const auto* const altered = host.beside_zookeeper ? get_if<node::AlterPartitionResponse>(&rpc.body) : nullptr;
  if (altered != nullptr) data_->learn(*world_, host.id, kMainThread, altered_isrs(*data_, feed_, host.id, *altered));
  // Beside ZooKeeper it passes requests on to the controller that it was told of
  // (MetadataCacheControllerNodeProvider).
  if (host.beside_zookeeper && !host.process.obeys_kraft && rpc.from == cluster::kClientNode) {
    node::Rpc reply{.from = host.id,
                    .to = rpc.from,
                    .correlation_id = rpc.correlation_id,
                    .body = node::refusal(rpc.body, kraft::Error::kNotController),
                    .controller_id = std::nullopt};
    return answer(host, kMainThread, rpc.from, rpc.correlation_id, kraft::share<KraftPayload>(std::move(reply)));
  }
  // By the node's clock, which may have been set since; never later than it reads now.
  const Time now = world_->local_now({host.id, kMainThread});
  step_main(host, node::Receive{.rpc = rpc, .came = now - (world_->now() - arrived.came)});
}

// ---- from one thread to another ----

void KraftCluster::tell_raft(Host& host, world::ThreadNumber from, raft::Input&& input) {
  if (nodes_.is_gone(host)) return;
  if (holds_alternative<raft::Append>(input)) {
    if (!world_->take_over({host.id, kAccumulator}, from)) {
      host.process.for_accumulator.push_back(std::move(input));
      return;
    }
    // If they are written at once, then not before they are decided.
    world_->wait_for({host.id, kRaftThread}, kAccumulator);
    return step_raft(host, std::move(input));
  }
  if (world_->take_over({host.id, kRaftThread}, from)) return step_raft(host, std::move(input));
  host.process.for_raft.push_back(std::move(input));
}

void KraftCluster::tell_main(Host& host, world::ThreadNumber from, node::Input&& input) {
  if (nodes_.is_gone(host)) return;
  if (world_->take_over({host.id, kMainThread}, from)) return step_main(host, std::move(input));
  host.process.for_main.push_back(std::move(input));
}

void KraftCluster::tell_loader(Host& host, node::RaftNews&& news) {
  if (nodes_.is_gone(host)) return;
  if (world_->take_over({host.id, kLoaderThread}, kRaftThread)) return step_loader(host, news);
  host.process.for_loader.push_back(std::move(news));
}

void KraftCluster::go_on(Host& host, world::ThreadNumber thread) {
  switch (thread) {
    case kRaftThread: return step_raft(host, take_first(host.process.for_raft));
    case kMainThread: return step_main(host, take_first(host.process.for_main));
    default: break;
  }
  if (host.controller() != nullptr) return step_raft(host, take_first(host.process.for_accumulator));
  step_loader(host, take_first(host.process.for_loader));
}

// ---- Raft's thread ----

void KraftCluster::begin_raft_step(Host& host) {
  raft_effects_.clear();
  host.process.known_leader = host.process.raft->leader_id();
}

void KraftCluster::step_raft(Host& host, raft::Input&& input) {
  begin_raft_step(host);
  host.process.raft->step(world_->local_now(host.id), std::move(input), raft_effects_);
  settle_raft(host);
}

void KraftCluster::close_timed_out(Host& host, NodeId peer, world::Channel channel) {
  const kraft::Duration waited = host.replica()->config().request_timeout;
  nodes_.report(host.id, cluster::Reason{.request = std::string(host.process.awaited.api(peer, channel)),
                                  .key = keys::kQuorumRequestTimeout.name,
                                  .timeout = waited,
                                  .peer = peer});
  world_->give_up(host.id, peer, channel, waited);
  last_event_.dropped_connections = true;
}

void KraftCluster::settle_raft(Host& host) {
  if (engine_.is_used() && !settle_incidents(host)) return;
  raft::Effects& effects = raft_effects_.raft;
  if (host.space && effects.persist) disks_.write(host, *effects.persist);
  // The engine's log accepts every append, but Kafka's would have thrown before the client committed these records.
  if (engine_.is_used() && commits_own_append(*host.replica(), effects) && world_->refuses_write(host.id)) {
    world_->die_of_disk(host.id);
    return end_process(host);
  }
  if (world_->trace().enabled()) trace_raft_step(*world_, host, effects);
  // Kafka answers a waiting pre-vote before it sends its own, so the cost of that role must not hold back its requests.
  const bool sends_first = host.replica()->role() == raft::Role::kProspective;
  if (!sends_first) charge_first_use(*world_, host);
  bool ended = false;
  for (const raft::Notice& notice : effects.notices) {
    observer_.observe(host, notice);
    ended = ended || holds_alternative<raft::ShutdownComplete>(notice);
  }
  for (const node::BatchCommitted& batch : raft_effects_.committed) observer_.observe(host, batch);
  for (const NodeId peer : effects.disconnects) close_timed_out(host, peer, host.raft_channel(peer));
  for (raft::Message& message : effects.sends) send(host, std::move(message));
  if (sends_first) charge_first_use(*world_, host);
  const HostedReplica& replica = *host.replica();
  const auto position = static_cast<std::uint64_t>(replica.log().end_offset().value()) * 0x9e3779b97f4a7c15U;
  const auto committed = static_cast<std::uint64_t>(replica.high_watermark().value_or(Offset(-1)).value());
  const auto role =
      (static_cast<std::uint64_t>(replica.epoch().value()) << 3U) | static_cast<std::uint64_t>(replica.role());
  world_->note_digest(position ^ (committed << 20U) ^ role);
  world_->set_timer({host.id, kRaftThread}, end_of_poll(replica, world_->local_now(host.id), effects.wake_at));
  std::optional<node::RaftNews> news = std::move(raft_effects_.news);
  if (news && news->leads) observer_.note_commits(*news, !clients_.initial_topics_exist());
  if (effects.persist) perform(host, std::move(*effects.persist));
  if (releases_.is_active() && !nodes_.is_gone(host)) installer_.check_leader(host);
  if (!news && !ended) return;
  if (nodes_.is_gone(host)) return;  // its disk or its leader ended it
  if (ended) {
    // Whoever waits for the controller's answer gets one before the process goes.
    if (news && host.controller() != nullptr) step_main(host, std::move(*news));
    leave(host);
  } else if (news && host.controller() != nullptr) {
    tell_main(host, kRaftThread, std::move(*news));
  } else if (news) {
    tell_loader(host, std::move(*news));
  }
}

void KraftCluster::perform(Host& host, raft::Persist&& persist) {
  const world::ThreadOf thread{host.id, kRaftThread};
  std::int64_t bytes = 0;
  for (const raft::Write& write : persist.writes) {
    if (holds_alternative<raft::WriteQuorumState>(write)) {
      world_->occupy(thread, host.service.sample(Service::kQuorumState));
    }
    if (const auto* append = get_if<raft::AppendBatches>(&write)) {
      for (const auto& batch : append->batches) bytes += batch->size_bytes;
    }
    if (const auto* snapshot = get_if<raft::WriteSnapshot>(&write)) bytes += snapshot->snapshot->size_bytes;
  }
  // With a full page cache, a write that is not synced waits for the disk too.
  if (persist.sync || world_->appends_blocked(host.id)) {
    host.process.writing = std::move(persist);
    world_->write(thread, bytes, host.process.writing->sync);
    return;
  }
  if (world_->refuses_write(host.id)) return world_->die_of_disk(host.id);
  // Handed to the kernel and done: an observer does not wait for its disk.
  go_on_after_write(host, std::move(persist));
}

void KraftCluster::finish_write(Host& host) {
  ENSURE(host.process.writing.has_value());
  raft::Persist done = std::move(*host.process.writing);
  host.process.writing.reset();
  auto& phases = host.process.when_durable;
  if (!phases.empty()) world_->occupy({host.id, kRaftThread}, host.service.sample(Service::kBecomeLeader));
  for (cluster::PhaseReached& phase : phases) nodes_.emit(host.id, std::move(phase));
  phases.clear();
  go_on_after_write(host, std::move(done));
}

void KraftCluster::go_on_after_write(Host& host, raft::Persist&& done) {
  host.disk.perform(done.writes, done.sync, world_->now());
  if (done.sync) world_->occupy({host.id, kRaftThread}, host.service.sample(Service::kWriteDone));
  for (raft::Message& message : done.then) send(host, std::move(message));
  step_raft(host, raft::Persisted{.others_wait = world_->is_waited_for({host.id, kRaftThread})});
}

void KraftCluster::send(Host& host, raft::Message&& said) {
  if (releases_.is_active()) fit_to_receiver(nodes_, said);
  kraft::Ref<KraftPayload> payload = kraft::share<KraftPayload>(std::move(said));
  const auto& message = get<raft::Message>(payload->message());
  const bool is_external = host.spec->engine != cluster::Engine::kNative;
  const auto dispatch =
      is_external ? external::take_dispatch(*engine_.session(), message) : external::Dispatch::kImmediate;
  if (dispatch != external::Dispatch::kReleased) last_event_.note_sent(message, payload);
  if (dispatch == external::Dispatch::kQueued) {
    if (world_->trace().enabled()) world_->note(host.id, "waits for its connection: " + line(message));
    return;
  }
  const NodeId to = message.to;
  if (!raft::is_request(message)) return answer(host, kRaftThread, to, message.correlation_id, std::move(payload));
  const world::Channel channel = message.as_bootstrap ? cluster::channel::kRaftBootstrap : cluster::channel::kRaft;
  if (host.raft_channel(to) != channel) {
    if (message.as_bootstrap) {
      host.process.asked_as_bootstrap.push_back(to);
    } else {
      std::erase(host.process.asked_as_bootstrap, to);
    }
  }
  request(host, to, std::move(payload), channel);
}

void KraftCluster::report_unreachable(const Host& host, const Host& asked, std::string_view api) {
  using Kind = cluster::Reason::Kind;
  const bool foreign = host.spec->cluster_id != asked.spec->cluster_id;
  nodes_.report(host.id, cluster::Reason{.kind = foreign ? Kind::kRejection : Kind::kUnreachable,
                                  .request = std::string(api),
                                  .key = foreign ? "cluster.id" : "controller.quorum.voters",
                                  .error = foreign ? line(kraft::Error::kInconsistentClusterId) : "",
                                  .peer = asked.id});
}

/// Whoever is not to be found there, or refuses it, leaves it unanswered. (A damaged quorum-state file may name a
/// leader that there is not.)
void KraftCluster::request(Host& host, NodeId to, world::PayloadRef payload, world::Channel channel) {
  const Host* const asked = nodes_.find(to);
  if (asked == nullptr) return;
  const std::string_view api = node::api_name(static_cast<const KraftPayload&>(*payload).message());
  host.process.awaited.set(to, channel, api);
  if ((host.replica()->leader_id() != to && !cluster::finds(spec(), *host.spec, *asked->spec)) ||
      (releases_.is_active() && installer_.lacks_address(host, to))) {
    return report_unreachable(host, *asked, api);
  }
  world_->request(host.id, to, std::move(payload), channel);
}

void KraftCluster::answer(Host& host, world::ThreadNumber thread, NodeId to, kraft::CorrelationId id,
                          world::PayloadRef payload) {
  if (const std::optional<OpenRequest> asked = host.process.asked.take(to, id, thread)) {
    world_->respond(host.id, to, std::move(payload), asked->channel, asked->generation);
  }
}

// ---- the threads above ----

void KraftCluster::step_main(Host& host, node::Input&& input) {
  effects_.clear();
  const Time now = world_->local_now({host.id, kMainThread});
  const bool starts = host.broker() != nullptr && !host.beside_zookeeper && host.process.logs == Host::Logs::kInUse &&
                      host.broker()->state() == node::BrokerState::kStarting;
  std::optional<node::RaftNews> news;
  if (const auto* heard = get_if<node::RaftNews>(&input); heard != nullptr && nodes_.is_migrating()) news = *heard;
  if (auto* controller = get_if<HostedController>(&host.process.above)) {
    step_controller(host, *controller, std::move(input));
    if (news) {
      for_migration_.push_back({host.id, node::MigrationNews{*std::move(news), controller->committed_image()}});
    }
  } else {
    auto& threads = get<BrokerThreads>(host.process.above);
    threads.broker.step(now, std::move(input),
                        {.leader_id = host.replica()->leader_id(),
                         .image = *threads.loader.image(),
                         .loading_logs = host.process.logs < Host::Logs::kLoaded},
                        effects_);
  }
  settle(host, kMainThread);
  if (releases_.is_active() && !nodes_.is_gone(host)) releases_.check_levels(host);
  if (nodes_.is_gone(host)) return;
  if (starts && host.broker() != nullptr && host.broker()->state() != node::BrokerState::kStarting &&
      host.broker()->state() != node::BrokerState::kShuttingDown) {
    take_up_roles(host, kMainThread, feed_.read_all(*data_, host.id, *host.image()));
  }
  if (host.process.logs != Host::Logs::kInUse) continue_startup(host);
  open_listeners(host);
  if (host.broker() == nullptr || host.process.stopping ||
      host.broker()->state() != node::BrokerState::kShuttingDown) {
    return;
  }
  host.process.stopping = true;
  // Also when it gives up by itself (initial.broker.registration.timeout.ms): Kafka ends the whole process.
  host.process.partner_follows = cluster::partner_of(spec(), host.id).has_value();
  tell_raft(host, kMainThread, raft::Shutdown{kObserverShutdown});
}

/// Also records the step for the invariants. `settle` adds its responses.
void KraftCluster::step_controller(Host& host, HostedController& controller, node::Input&& input) {
  const Time now = world_->local_now({host.id, kMainThread});
  if (nodes_.is_migrating()) return controller.step(now, std::move(input), applied_, effects_);
  const auto* received = get_if<node::Receive>(&input);
  ControllerStep step{.node = host.id,
                      .now = now,
                      .arrival = received != nullptr ? std::optional(received->came) : std::nullopt,
                      .timer_was_due = controller.wake_at() <= now,
                      .was_active = controller.is_active()};
  if (step.was_active) step.before = controller.latest_image();
  controller.step(now, std::move(input), applied_, effects_);
  step.is_active = controller.is_active();
  if (!step.was_active && !step.is_active && effects_.answers.empty()) return;
  for (const node::Notice& notice : effects_.notices) {
    if (const auto* active = get_if<node::BecameActive>(&notice)) step.activated = active->epoch;
  }
  step.after = controller.latest_image();
  step.committed_end = controller.committed_image()->end_offset;
  step.wake_at = controller.wake_at();
  for (const raft::Input& each : effects_.to_raft) {
    if (const auto* append = get_if<raft::Append>(&each); append != nullptr && engine_.is_used()) {
      step.writes.push_back(append->records);
      releases_.note_written_levels(append->records);
    }
  }
  last_event_.controller_steps.push_back(std::move(step));
}

/// So many partitions, by what was committed. (What is created is led from the start, at no cost here.)
std::int64_t KraftCluster::begins_to_lead(NodeId broker, const node::RaftNews& news) {
  std::int64_t count = 0;
  for (const kraft::records::BatchRef& batch : news.committed) {
    if (!batch->has<kraft::records::PartitionChangeRecord>()) continue;
    const auto& committed = get<kraft::records::MetadataRecords>(batch->records);
    count += std::ranges::count_if(committed, [&](const kraft::records::MetadataRecord& record) {
      const auto* change = get_if<kraft::records::PartitionChangeRecord>(&record);
      return change != nullptr && change->leader == broker;
    });
  }
  return count;
}

void KraftCluster::step_loader(Host& host, const node::RaftNews& news) {
  effects_.clear();
  const Time now = world_->local_now({host.id, kLoaderThread});
  get<BrokerThreads>(host.process.above).loader.step(now, news, applied_, effects_);
  const kraft::Ref<kraft::metadata::Image>& image = get<BrokerThreads>(host.process.above).loader.image();
  if (feed_.is_behind(*image)) feed_.advance(*world_, *data_, host.replica()->leader_id().value_or(host.id), image);
  settle(host, kLoaderThread);
  if (releases_.is_active() && !nodes_.is_gone(host)) releases_.check_levels(host);
  if (nodes_.is_gone(host)) return;  // Raft's answer ended the process, or its disk did
  if (const auto state = host.broker()->state();
      state == node::BrokerState::kRunning || state == node::BrokerState::kPendingControlledShutdown) {
    // A broker keeps leading its partitions until it learns that it is fenced or in controlled shutdown.
    const auto* const own = host.image()->brokers.find(host.id);
    if ((own == nullptr || !own->active()) && !host.beside_zookeeper) nodes_.emit(host.id, cluster::MetadataApplied{});
  }
  if (host.broker()->state() != node::BrokerState::kStarting) {
    world_->occupy({host.id, kLoaderThread}, host.service.sample(Service::kLead, begins_to_lead(host.id, news)));
  }
  observer_.metadata_applied(host, news);
  if (host.process.logs == Host::Logs::kUnloaded) continue_startup(host);
  if (host.broker()->state() == node::BrokerState::kStarting) follow_unregistered(host);
  // What a starting broker reads of the past is not for its replicas (MetadataLoader publishes once it has caught up).
  if ((host.broker()->state() == node::BrokerState::kStarting && !host.replicas) || host.beside_zookeeper) return;
  if (host.process.logs != Host::Logs::kInUse) return;
  data::News changed = feed_.read_changes(*data_, host.id, *host.image());
  // The cost of a new partition is part of its creation.
  if (std::ranges::any_of(changed, [](const auto& partition) { return partition.second.version > 0; })) {
    world_->occupy({host.id, kLoaderThread}, host.service.sample(Service::kPublish));
  }
  data_->learn(*world_, host.id, kLoaderThread, std::move(changed));
}

void KraftCluster::settle(Host& host, world::ThreadNumber thread) {
  if (engine_.is_used() && !settle_incidents(host)) return;
  if (world_->trace().enabled()) world_->note(host.id, line(effects_, world_->local_now({host.id, thread})));
  const kraft::Duration decided = host.service.sample(Service::kDecideRecord, effects_.work.records_decided);
  const kraft::Duration applied = host.service.sample(Service::kApplyRecord, effects_.work.records_applied);
  world_->occupy({host.id, thread}, decided + applied);
  for (const node::Notice& notice : effects_.notices) {
    observer_.observe(host, notice);
    if (holds_alternative<node::BrokerStateChanged>(notice)) create_initial_topics();
  }
  if (active_controller() == host.id) {
    observer_.note_leaderships();
    feed_.advance(*world_, *data_, host.id, host.controller()->committed_image());
  }
  if (effects_.migrated) for_migration_.push_back({host.id, *effects_.migrated});
  for (const node::HangUp& hang_up : effects_.hang_ups) {
    world_->give_up(host.id, hang_up.peer, on(hang_up.channel), hang_up.waited);
    last_event_.dropped_connections = true;
  }
  for (node::Outgoing& request : effects_.requests) {
    const NodeId to = request.rpc.to;
    this->request(host, to, kraft::share<KraftPayload>(std::move(request.rpc)), on(request.channel));
  }
  for (node::Rpc& rpc : effects_.answers) {
    const NodeId to = rpc.to;
    const kraft::CorrelationId id = rpc.correlation_id;
    world::PayloadRef payload = kraft::share<KraftPayload>(std::move(rpc));
    if (host.controller() != nullptr && !nodes_.is_migrating())
      last_event_.controller_steps.back().responses.push_back(payload);
    answer(host, thread, to, id, std::move(payload));
  }
  if (thread == kMainThread) world_->set_timer({host.id, kMainThread}, effects_.wake_at);
  if (effects_.to_raft.empty() && effects_.placed.empty()) return;
  // Last, since Raft may have news for this very thread.
  std::vector<raft::Input> to_raft = std::exchange(effects_.to_raft, {});
  if (auto placed = std::exchange(effects_.placed, {}); !placed.empty()) {
    tell_main(host, thread, node::Placed{std::move(placed)});
  }
  for (raft::Input& input : to_raft) tell_raft(host, thread, std::move(input));
  to_raft.clear();
  effects_.to_raft = std::move(to_raft);  // for its capacity
}

}  // namespace kraftsim::kraft_host
