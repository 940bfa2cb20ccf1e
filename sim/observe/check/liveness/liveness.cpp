// Looks at the newest leader that is awake, and at the core through its eyes.
#include "sim/observe/check/liveness/liveness.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "core/raft/voter_history.hpp"
#include "sim/model/host/connections.hpp"
#include "sim/model/kraft/config_keys.hpp"
#include "sim/model/spec/idle_fetch_wait.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/versions.hpp"

namespace kraftsim::check {
namespace {

using kraft::Duration;
using kraft_host::Host;
using kraft_host::KraftCluster;

constexpr InvariantInfo kLeaderElected{
    "LeaderElected", "After faults are healed, a connected majority elects a leader in bounded time.",
    "Raft §5.2; KIP-595; KIP-996", InvariantKind::kLiveness, assumes::kRecoverableQuorum};
constexpr InvariantInfo kCommitsResume{
    "CommitsResume", "After faults are healed, the leader of a connected majority commits in bounded time.",
    "Raft §5.3; KIP-595", InvariantKind::kLiveness, assumes::kRecoverableQuorum};
constexpr InvariantInfo kConverges{
    "Converges",
    "Every node in the healed part of the cluster follows that leader and reaches its high watermark. Does not apply "
    "to a controller whose release lacks the finalized metadata.version.",
    "KIP-595; KAFKA-10706; KAFKA-17030", InvariantKind::kLiveness, assumes::kRecoverableQuorum};
constexpr InvariantInfo kBrokersServed{
    "BrokersServed",
    "Every broker in the healed part of the cluster is running and unfenced under that leader. Does not apply to a "
    "process whose registration an administrator has removed, because Kafka registers only at start-up.",
    "KIP-631", InvariantKind::kLiveness, assumes::kRecoverableQuorum};

constexpr InvariantInfo kControllersRegister{
    "ControllersRegister",
    "Every controller on the Kafka engine in the healed part of the cluster is registered with its running "
    "incarnation. Applies in upgrades and at a given metadata.version, from 3.7-IV0 on.",
    "KIP-919; KAFKA-20247", InvariantKind::kLiveness, assumes::kRecoverableQuorum};

constexpr int kRounds = 20;
/// The longest backoff of ControllerRegistrationManager, and the timeout of its channel.
constexpr Duration kRegistrationRetry = std::chrono::seconds(125);

/// Log and snapshots that a controller has once it is healed: those of its process, or, if it has none or that will be
/// killed, what the next one will read. The voters are read from them and not asked of the process, which is judged.
kraft::raft::Durable goes_on_with(const KraftCluster& cluster, const Host& host) {
  kraft::raft::Durable own = host.disk.contents();
  if (const kraft_host::HostedReplica* replica = host.replica();
      replica != nullptr && !cluster.world().is_slowed(host.id)) {
    own.log = replica->log();
    own.snapshots = replica->snapshots();
    return own;
  }
  own.log.truncate_to(host.disk.synced_end());
  if (own.snapshots.empty()) return own;
  const kraft::raft::OffsetAndEpoch last = kraft::raft::id_of(*own.snapshots.back());
  if (!own.log.holds(last)) own.log.reset_to(last);
  return own;
}

bool linked(const KraftCluster& cluster, NodeId a, NodeId b) {
  return cluster.world().reaches(a, b) && cluster.world().reaches(b, a);
}

/// Of those that the core can hear: one that was cut off may still carry out what had reached it.
const Host* newest_leader(const KraftCluster& cluster, const std::vector<NodeId>& core) {
  const Host* leader = nullptr;
  for (const Host& host : cluster.hosts()) {
    if (std::ranges::none_of(core, [&](NodeId node) { return linked(cluster, node, host.id); })) continue;
    const kraft_host::HostedReplica* replica = host.replica();
    if (replica == nullptr || replica->role() != kraft::raft::Role::kLeader) continue;
    if (cluster.world().process(host.id) != world::ProcessState::kUp) continue;
    if (leader == nullptr || replica->epoch() > leader->replica()->epoch()) leader = &host;
  }
  return leader;
}

std::vector<NodeId> bootstrap_servers_of(const kraft_host::HostedReplica& replica) {
  const auto& named = replica.config().bootstrap_servers;
  return named.empty() ? replica.configured_voters().ids() : named;
}

bool has_bootstrap_server_in(const std::vector<NodeId>& core, const kraft_host::HostedReplica& replica) {
  return std::ranges::any_of(bootstrap_servers_of(replica), [&](NodeId id) {
    return id != replica.self().id && std::ranges::binary_search(core, id);
  });
}

/// A Kafka observer asks only its last leader and its bootstrap servers, and never the voters of its log
/// (KafkaRaftClient.maybeSendFetchToAnyBootstrap). True if none of them is in the core and knows the present leader.
/// Those that should know it are checked in their own right. A native observer may depend on such Kafka observers.
bool is_uninformed_observer(const KraftCluster& cluster, const std::vector<NodeId>& core,
                            const kraft_host::HostedReplica& replica, const kraft_host::HostedReplica& leader) {
  if (replica.is_voter() || leader.voters().contains(replica.self().id)) return false;
  const bool is_native = replica.external_client() == nullptr;
  if (is_native && leader.external_client() == nullptr) return false;
  std::vector<NodeId> asked = bootstrap_servers_of(replica);
  if (is_native) std::ranges::copy(replica.voters().ids(), std::back_inserter(asked));
  if (replica.leader_id()) asked.push_back(*replica.leader_id());
  return std::ranges::none_of(cluster.hosts(), [&](const Host& host) {
    const bool is_reachable = host.id == leader.self().id || std::ranges::binary_search(core, host.id);
    return is_reachable && std::ranges::count(asked, host.id) > 0 && host.replica() != nullptr &&
           host.replica()->leader_id() == leader.self().id;
  });
}

/// By its settings and its log it can ask nobody of the core: nothing in KRaft would tell it of them (KIP-853 leaves it
/// to people to name servers that stay). Who takes itself for a voter asks voters, and servers only while it waits to
/// stand; who was removed without hearing of it, and is answered by nobody, goes on standing.
bool knows_nobody_of(const std::vector<NodeId>& core, const kraft_host::HostedReplica& replica) {
  const auto in_core = [&](NodeId id) { return id != replica.self().id && std::ranges::binary_search(core, id); };
  return !(replica.leader_id() && in_core(*replica.leader_id())) &&
         (replica.is_voter() || !has_bootstrap_server_in(core, replica)) &&
         std::ranges::none_of(replica.voters().ids(), in_core);
}

/// An observer that has heard of a later epoch than anybody of the core, from somebody who stands outside: it can tell
/// nobody. Its fetches are answered with UNKNOWN_LEADER_EPOCH, in Kafka too, until an election takes the others there.
/// A voter would stand itself.
bool is_ahead_for_itself(const kraft_host::HostedReplica& replica, kraft::Epoch epoch) {
  return !replica.is_voter() && replica.epoch() > epoch;
}

/// BrokerLifecycleManager keeps sending heartbeats, which the controller rejects.
bool was_unregistered(const KraftCluster& cluster, const Host& broker, const Host& leader) {
  const auto removes_it = [&](const cluster::QuorumChange& change) {
    return change.kind == cluster::QuorumChange::Kind::kUnregisterBroker && change.broker == broker.id;
  };
  return cluster.spec().workload.any<cluster::QuorumChange>(removes_it) && broker.broker()->broker_epoch() &&
         leader.controller()->committed_image()->brokers.find(broker.id) == nullptr;
}

std::optional<KnownBugId> why_unserved(const Host& broker, const Host& leader) {
  // RaftControllerNodeProvider looks for the leader's address only among the voters. If such a leader has another
  // cause than this bug, RemovedLeaderResigns has ended the run before.
  if (broker.spec->engine != cluster::Engine::kNative && !broker.replica()->voters().contains(leader.id) &&
      !leader.replica()->is_voter()) {
    return KnownBugId::kRemovedLeaderKeepsLeading;
  }
  // Only one process of a broker runs at a time, so a later registration of another one is that of a former process.
  const auto epoch = broker.broker()->broker_epoch();
  const auto* const registered = leader.controller()->committed_image()->brokers.find(broker.id);
  const bool was_replaced = epoch && registered != nullptr && registered->epoch > *epoch;
  return was_replaced ? std::optional(KnownBugId::kLateRegistrationLocksOut) : std::nullopt;
}

/// `committed` is the image of the active controller.
bool lacks_registration(const Host& host, const kraft::metadata::Image& committed) {
  const external::ControllerState* const state =
      host.controller() == nullptr ? nullptr : host.controller()->external_state();
  if (state == nullptr || !state->incarnation_id) return false;
  const kraft::metadata::Controller* const known = committed.controllers.find(host.id);
  return kraft::metadata::has_controller_registration(kraft::metadata::finalized_metadata_version(committed)) &&
         (known == nullptr || known->incarnation_id != state->incarnation_id);
}

/// A broker in a controller's process halts with that controller.
bool is_kept_from_starting(const KraftCluster& cluster, NodeId node, const KnownBugDetector& known_bugs) {
  const NodeId controller = cluster::is_broker(node) ? cluster::partner_of(cluster.spec(), node).value_or(node) : node;
  const auto host = std::ranges::find(cluster.hosts(), controller, &Host::id);
  // A metadata.version that the controller's release lacks can commit after the core was chosen.
  // Kafka's Raft client then halts a broker too, at the first record of a newer version.
  const bool halts = cluster::is_coordinator(controller) || host->spec->engine != cluster::Engine::kNative;
  if (halts && cluster.installer().refuses_to_start(*host)) return true;
  return known_bugs.cannot_start(static_cast<std::size_t>(host - cluster.hosts().begin()));
}

}  // namespace

const std::vector<InvariantInfo>& liveness_demands() {
  // tidy: allow(static) because it is a constant table.
  static const std::vector<InvariantInfo> kInfos = {kLeaderElected, kCommitsResume, kConverges, kBrokersServed,
                                                    kControllersRegister};
  return kInfos;
}

Duration liveness_bound(const cluster::ClusterSpec& spec) {
  Duration notice{};
  Duration round{};
  Duration spread{};
  Duration sessions{};  // of brokers: to be fenced, and to be let in again
  Duration brokers{};
  for (const cluster::NodeSpec& node : spec.coordinators) {
    const auto config = kraft_host::controller_config(spec, node);
    const auto& election = config.raft.election;
    notice = std::max({notice, election.follower_timeout.high, election.election_timeout.high,
                       election.check_quorum_timeout, config.shutdown_timeout});
    round = std::max(round, election.election_timeout.high + config.raft.request_timeout);
    sessions = std::max(sessions, 4 * config.broker_session_timeout);
    spread = std::max(spread, 2 * election.begin_epoch_interval + config.raft.request_timeout);
  }
  for (const cluster::NodeSpec& node : spec.brokers) {
    brokers = std::max(brokers, sessions + 4 * kraft_host::broker_config(spec, node).heartbeat_interval);
  }
  Duration setup{};
  for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
    for (const cluster::NodeSpec& node : *nodes) {
      setup = std::max(setup, cluster::connection_limits(spec, node.config).setup_timeout.max);
    }
  }
  const bool controllers_register = uses_external_engine(spec) && cluster::tracks_releases(spec);
  return setup + notice + kRounds * round + spread + brokers + (controllers_register ? kRegistrationRetry : Duration{});
}

std::vector<Candidate> candidates(const KraftCluster& cluster, const CommittedHistory& committed) {
  std::vector<Candidate> all;
  const std::vector<NodeId> forgetful = cluster.forgetful();
  for (const Host& host : cluster.hosts()) {
    if (!cluster::is_coordinator(host.id)) continue;
    const kraft::raft::Durable own = goes_on_with(cluster, host);
    const kraft::records::Snapshot* snapshot = own.snapshots.empty() ? nullptr : own.snapshots.back().get();
    const kraft::raft::VoterHistory history(cluster.nodes().configured_voters(), snapshot, own.log);
    all.push_back({.key = host.key(),
                   .voters = history.latest().voters,
                   .end = own.log.end(),
                   .sound = std::ranges::find(forgetful, host.id) == forgetful.end() && cluster.disk_is_sound(host) &&
                            !host.disk.misled() && !cluster.installer().refuses_to_start(host),
                   .holds_committed = committed.is_held_by(own.log, own.log.end_offset()),
                   .runs = cluster.world().exists(host.id) || cluster.world().awaits_restart(host.id)});
  }
  return all;
}

bool Liveness::lacks(const InvariantInfo& info, std::string detail) {
  missing_ = violation_of(info, std::move(detail));
  return false;
}

std::string Liveness::excuse(const std::vector<Candidate>& now) const {
  const bool same = std::ranges::equal(then_, now, {}, &Candidate::voters, &Candidate::voters);
  const std::string why = same ? std::string() : why_stuck(core_, now);
  return why.empty() ? why : "the voter set changed after the faults ended, and " + why;
}

std::string Liveness::instability(const cluster::ClusterSpec& spec) const {
  const Duration wait = cluster::idle_fetch_waits(spec).min;
  Duration timeout{};
  for (const cluster::NodeSpec& node : spec.coordinators) {
    timeout = std::max(timeout, keys::kQuorumFetchTimeout.duration(node.config));
  }
  if (leaders_ <= kRounds || timeout > wait) return {};
  return "the quorum cannot keep a leader, because " + std::string(keys::kQuorumFetchTimeout.name) + " (" +
         kraft::line(timeout) + ") does not exceed the " + kraft::line(wait) +
         " for which an idle leader holds a Fetch; the leader changed at least " + std::to_string(leaders_ - 1) +
         " times, and each new one renews the brokers' sessions";
}

std::optional<KnownBugId> Liveness::signature(std::vector<Candidate> now, const KnownBugDetector& known_bugs) const {
  if (unserved_by_) return unserved_by_;
  if (missing_.invariant != kLeaderElected.name) return std::nullopt;
  if (is_two_voter_deadlock(now)) return KnownBugId::kTwoVoterDeadlock;
  for (std::size_t i = 0; i < now.size(); ++i) now[i].sound = now[i].sound && !known_bugs.cannot_start(i);
  if (!why_stuck(core_, now).empty()) return KnownBugId::kRemovedVoterCannotStart;
  for (std::size_t i = 0; i < now.size(); ++i) now[i].sound = now[i].sound && !known_bugs.rejects_pre_votes(i);
  return why_stuck(core_, now).empty() ? std::nullopt : std::optional(KnownBugId::kNewVoterRejectsPreVotes);
}

Broken Liveness::lag_of(const kraft_host::HostedReplica& replica, NodeId leader) const {
  const std::string who = "n" + line(replica.self().id);
  if (replica.epoch() != epoch_ || replica.leader_id() != leader) {
    return who + " does not follow n" + line(leader) + " in epoch " + line(epoch_) + ": " + line(replica);
  }
  if (replica.high_watermark() < target_) return who + " has not reached " + line(*target_) + ": " + line(replica);
  return {};
}

bool Liveness::look(const KraftCluster& cluster, KnownBugDetector& known_bugs) {
  unserved_by_.reset();
  const Host* leader = newest_leader(cluster, core_);
  if (leader == nullptr) return lacks(kLeaderElected, "the quorum has no leader");
  const kraft_host::HostedReplica& led = *leader->replica();
  if (led.epoch() != epoch_) {
    target_.reset();
    ++leaders_;
  }
  epoch_ = led.epoch();
  if (led.high_watermark() <= std::optional(committed_)) {
    return lacks(kCommitsResume, "n" + line(leader->id) + " leads epoch " + line(epoch_) +
                                     " and has committed nothing past " + line(committed_));
  }
  if (!target_) target_ = led.high_watermark();
  if (!leader->controller()->is_active()) return lacks(kBrokersServed, line(led) + " is not active");

  std::vector<std::pair<KnownBugId, Violation>> exempt;
  for (const Host& host : cluster.hosts()) {
    if (!std::ranges::binary_search(core_, host.id) || !linked(cluster, host.id, leader->id)) continue;
    const auto index = static_cast<std::size_t>(&host - cluster.hosts().data());
    if (is_kept_from_starting(cluster, host.id, known_bugs)) continue;
    const kraft_host::HostedReplica* replica = host.replica();
    if (replica == nullptr) return lacks(kConverges, "n" + line(host.id) + " is down");
    const bool knows_nobody = knows_nobody_of(core_, *replica);
    const bool could_have_asked =
        known_bugs.ignores_bootstrap_servers(index) && has_bootstrap_server_in(core_, *replica);
    if ((knows_nobody && !could_have_asked) || is_ahead_for_itself(*replica, epoch_)) continue;
    if (is_uninformed_observer(cluster, core_, *replica, led)) continue;
    if (Broken lag = lag_of(*replica, leader->id)) {
      const auto bug = known_bugs.explain_lag(index, {.leader_id = leader->id, .epoch = epoch_}, knows_nobody);
      if (!bug) return lacks(kConverges, std::move(*lag));
      exempt.emplace_back(*bug, violation_of(kConverges, std::move(*lag)));
      continue;  // a broker cannot run without the metadata
    }
    if (lacks_registration(host, *leader->controller()->committed_image())) {
      // RegistrationResponseHandler.onTimeout leaves the request pending, so no other one is ever sent.
      constexpr KnownBugId kBug = KnownBugId::kRegistrationNotRetried;
      std::string detail = "n" + line(host.id) + " has not registered its incarnation";
      if (!host.controller()->external_state()->registration_expired || !known_bugs.applies(kBug, index)) {
        return lacks(kControllersRegister, std::move(detail));
      }
      exempt.emplace_back(kBug, violation_of(kControllersRegister, std::move(detail)));
    }
    if (const auto* broker = host.broker();
        broker != nullptr && (broker->state() != kraft::node::BrokerState::kRunning || broker->is_fenced())) {
      // A metadata.version that its release lacks can commit after the core was chosen.
      if (!broker->broker_epoch() && cluster.installer().refuses_to_start(host)) continue;
      if (was_unregistered(cluster, host, *leader)) continue;
      unserved_by_ = why_unserved(host, *leader);
      const std::string name = cluster::name(host.id, cluster.spec().naming());
      const auto* const former = leader->controller()->committed_image()->brokers.find(host.id);
      const bool is_duplicate = !broker->broker_epoch() && former != nullptr && !former->fenced;
      return lacks(kBrokersServed, name + " is " + line(*broker) + (broker->is_fenced() ? " and fenced" : "") +
                                       (is_duplicate ? ", and its former process still has a session" : ""));
    }
  }
  for (const auto& [bug, violation] : exempt) known_bugs.record(bug, violation, cluster.world().now());
  return true;
}

}  // namespace kraftsim::check
