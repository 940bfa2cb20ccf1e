// From what nodes notice to what people measure: the phases of a failover, who is active, who is served, what is
// committed. Facts only; every phase is reported when the nodes' own states say so.
#include "sim/model/kraft/quorum_observer.hpp"
#include "sim/model/host/upgrade_event.hpp"

#include <algorithm>

#include "core/base/overloaded.hpp"
#include "sim/model/kraft/detail/partition_status.hpp"
#include "sim/model/kraft/releases.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/quorum_mistakes.hpp"

namespace kraftsim::kraft_host {

namespace node = kraft::node;
namespace raft = kraft::raft;
using cluster::Phase;
using cluster::PhaseReached;

namespace {

/// KAFKA-14392: a broker that has discovered the new controller is fenced by it, because its heartbeat to the former
/// one has not timed out yet.
std::optional<cluster::Reason> late_heartbeat_retry(const Host& broker, const Host& controller, kraft::Epoch epoch,
                                                    const world::World& world) {
  const cluster::ConfigValues& config = broker.spec->config;
  const keys::Declaration& key = keys::kBrokerHeartbeatTimeout;
  if (key.number(config) != key.history.front().before) return std::nullopt;
  const auto timeout = std::min(key.duration(config), keys::kControllerSocketTimeout.duration(config));
  const bool knows_controller = world.process(broker.id) == world::ProcessState::kUp && broker.replica() != nullptr &&
                                broker.replica()->leader_id() == controller.id &&
                                world.reaches(broker.id, controller.id);
  const bool uses_former = broker.process.served_epoch >= kraft::Epoch(0) && broker.process.served_epoch < epoch;
  const bool is_late = 2 * timeout > controller.controller()->config().broker_session_timeout;
  if (!knows_controller || !uses_former || !is_late) return std::nullopt;
  return cluster::Reason{.request = "BrokerHeartbeat", .key = key.name, .timeout = timeout};
}

/// A Vote response does not say why it is a refusal, so that is read from the voter's state.
cluster::VoteResult vote_result(const HostedReplica& voter, const raft::VoteRequest& request,
                                const raft::VoteResponse& response) {
  using cluster::VoteResult;
  if (response.vote_granted) return VoteResult::kGranted;
  if (response.error == kraft::Error::kFencedLeaderEpoch) return VoteResult::kStaleEpoch;
  if (response.error != kraft::Error::kNone) return VoteResult::kError;
  const auto end = voter.log().end();
  if (std::pair(request.last_epoch, request.last_offset) < std::pair(end.epoch, end.offset)) {
    return VoteResult::kLogBehind;
  }
  return voter.leader_id() ? VoteResult::kHasLeader : VoteResult::kAlreadyVoted;
}

}  // namespace

/// Records that are on no controller's disk are lost, whether or not the quorum elects another leader.
void QuorumObserver::note_loss_on_disks(const Host& starting) {
  if (!starting.disk.forgot()) return;
  const auto missing = [&](const Host& host) { return partition_events_.missing_records(host.disk.contents().log); };
  const Host* best = &starting;
  for (const Host& host : nodes_->hosts()) {
    if (cluster::is_coordinator(host.id) && missing(host) < missing(*best)) best = &host;
  }
  const raft::Durable& kept = best->disk.contents();
  if (const auto lost = partition_events_.take_loss(kept.log, kept.snapshots))
    nodes_->emit_and_trace(starting.id, *lost);
}

void QuorumObserver::note_loss_on_leader(const Host& leader) {
  const HostedReplica& replica = *leader.replica();
  // Delayed votes can elect the leader of an epoch that has ended, which is harmless.
  if (replica.epoch() <= partition_events_.committed_epoch() && !leader.disk.forgot()) return;
  const auto lost = partition_events_.take_loss(replica.log(), replica.snapshots());
  if (lost) nodes_->emit_and_trace(leader.id, *lost);
}

void QuorumObserver::observe(Host& host, const raft::Notice& notice) {
  if (!cluster::is_coordinator(host.id)) return;
  if (holds_alternative<raft::VotersChanged>(notice)) {
    if (host.replica()->role() == raft::Role::kLeader && host.replica()->epoch() >= active_epoch_) note_voters(host);
  } else if (const auto* transition = get_if<raft::Transitioned>(&notice)) {
    observe_transition(host, *transition);
  } else if (holds_alternative<raft::ShutdownComplete>(notice)) {
    const HostedReplica& replica = *host.replica();
    if (replica.is_voter() && replica.voters().size() > 1 && replica.leader_id().value_or(host.id) == host.id) {
      nodes_->report(host.id, cluster::Reason{.request = "EndQuorumEpoch",
                                              .timeout = host.controller()->config().shutdown_timeout});
    }
  } else if (const auto* committed = get_if<raft::Committed>(&notice)) {
    const HostedReplica& replica = *host.replica();
    if (replica.role() != raft::Role::kLeader) return;
    nodes_->emit(host.id, cluster::CommitAdvanced{});
    if (replica.epoch() > writable_epoch_ && committed->high_watermark > replica.epoch_start_offset()) {
      writable_epoch_ = replica.epoch();
      nodes_->emit(host.id, PhaseReached{Phase::kWritable, replica.epoch().value(), {}});
    }
  }
}

void QuorumObserver::observe(Host& host, const node::BatchCommitted& batch) {
  nodes_->emit(host.id, cluster::BatchCommitted{.queued = batch.queued,
                                                .lingered = batch.appended,
                                                .leader_durable = batch.durable,
                                                .committed = world_->local_now(host.id)});
}

void QuorumObserver::observe(Host& host, const node::Notice& notice) {
  const auto decided = [&](NodeId broker, bool fenced) {
    if (active_ != host.id) return;
    fence_changes_.decided({broker, fenced, active_epoch_, host.controller()->decided_end()});
  };
  visit(kraft::overloaded{
            [&](const node::BecameActive& active) {
              world_->occupy({host.id, kMainThread}, host.service.sample(Service::kActivate));
              nodes_->emit(host.id, PhaseReached{Phase::kActive, active.epoch.value(), {}});
              if (active.epoch > active_epoch_) {
                active_epoch_ = active.epoch;
                note_voters(host);
                set_active(host.id);
              }
            },
            [&](const node::Renounced&) {
              if (active_ == host.id) set_active(std::nullopt);
            },
            [&](const node::BatchTooLarge& batch) {
              const std::int64_t most = host.replica()->config().max_batch_bytes;
              nodes_->emit(host.id, cluster::GaveUp{line(cluster::batch_too_large(batch.records, batch.bytes, most))});
            },
            // One that was deposed and does not know it yet decides what nobody will ever commit.
            [&](const node::BrokerFenced& fenced) {
              if (nodes_->find(fenced.broker_id) == nullptr) return;  // a workload has registered it
              if (active_ == host.id && fenced.by_session) {
                nodes_->report(fenced.broker_id,
                               cluster::Reason{.request = "BrokerHeartbeat",
                                               .key = keys::kBrokerSessionTimeout.name,
                                               .timeout = host.controller()->config().broker_session_timeout});
                nodes_->report(fenced.broker_id,
                               late_heartbeat_retry(*nodes_->find(fenced.broker_id), host, active_epoch_, *world_));
              }
              decided(fenced.broker_id, true);
            },
            [&](const node::BrokerUnfenced& unfenced) {
              if (nodes_->find(unfenced.broker_id) != nullptr) decided(unfenced.broker_id, false);
            },
            [&](const node::ControllerFound& found) {
              if (found.channel != node::Channel::kHeartbeat && found.channel != node::Channel::kForwarding) return;
              const bool for_clients = found.channel == node::Channel::kForwarding;
              const Time turned = world_->now() - (world_->local_now({host.id, kMainThread}) - found.turned);
              nodes_->emit(host.id, cluster::BrokerServed{found.controller_id, for_clients, turned});
              if (for_clients) return;
              if (active_ == found.controller_id) host.process.served_epoch = active_epoch_;
              note_served();
            },
            [&](const node::MetadataVersionRefused& refused) { report_refusal(*nodes_, host, refused); },
            [&](const node::RequestFailed& failed) { nodes_->report(host.id, reason_for(failed)); },
            [&](const node::LifecycleTimedOut& expired) { nodes_->report(host.id, reason_for(expired)); },
            [](const node::BrokerStateChanged&) {},
        },
        notice);
}

/// The batches that a leader has committed.
void QuorumObserver::note_commits(const node::RaftNews& news, bool is_setup) {
  for (const kraft::records::BatchRef& batch : news.committed) {
    if (is_setup) setup_end_ = batch->end_offset();
    if (batch->has<kraft::records::PartitionRecord>() || batch->has<kraft::records::PartitionChangeRecord>()) {
      propagation_.committed(world_->now(), batch->end_offset().value());
    }
  }
}

void QuorumObserver::report_propagation() {
  while (const auto propagated = propagation_.take()) nodes_->emit(cluster::kClientNode, *propagated);
}

void QuorumObserver::observe_transition(Host& host, const raft::Transitioned& transition) {
  const std::int64_t epoch = transition.epoch.value();
  const std::string cause = line(transition.reason);
  if (!nodes_->spec().raft_paper) {  // whose timeouts are not Kafka's keys
    nodes_->report(host.id, reason_for(transition, host.replica()->config().election, host.process.known_leader));
  }
  nodes_->emit(host.id, cluster::RoleChanged{line(transition.to), epoch, transition.to == raft::Role::kFollower});
  const auto start_round = [&](cluster::RoundType type) {
    nodes_->emit(host.id, cluster::RoundStarted{type, epoch, cause, host.replica()->voters().ids()});
  };
  switch (transition.to) {
    case raft::Role::kProspective:
      nodes_->emit(host.id, PhaseReached{Phase::kDetected, epoch, cause});
      nodes_->emit(host.id, PhaseReached{Phase::kPreVote, epoch, cause});
      if (transition.reason != raft::Reason::kVoteGranted) start_round(cluster::RoundType::kPreVote);
      break;
    case raft::Role::kCandidate:
      // Without pre-vote the time-out and the candidacy are one.
      if (transition.from != raft::Role::kProspective)
        nodes_->emit(host.id, PhaseReached{Phase::kDetected, epoch, cause});
      nodes_->emit(host.id, PhaseReached{Phase::kCandidate, epoch, cause});
      start_round(cluster::RoundType::kVote);
      break;
    case raft::Role::kLeader:
      note_loss_on_leader(host);
      // Elected means durably so: told when the quorum-state write is done.
      host.process.when_durable.push_back(PhaseReached{Phase::kElected, epoch, cause});
      break;
    case raft::Role::kFollower:
      if (transition.leader_id) note_uncounted_voter(host, *transition.leader_id);
      note_established(transition);
      break;
    case raft::Role::kUnattached:
    case raft::Role::kResigned: break;
  }
}

void QuorumObserver::observe_vote(const Host& voter, NodeId candidate, const raft::VoteRequest& request,
                                  const raft::Effects& effects) {
  const auto observe_among = [&](const auto& messages) {
    for (const raft::Message& message : messages) {
      const auto* const response = get_if<raft::VoteResponse>(&message.body);
      if (response == nullptr || message.to != candidate) continue;
      nodes_->emit(voter.id, cluster::VoteDecided{
                                 request.pre_vote ? cluster::RoundType::kPreVote : cluster::RoundType::kVote,
                                 request.epoch.value(), candidate, vote_result(*voter.replica(), request, *response)});
    }
  };
  observe_among(effects.sends);
  if (effects.persist) observe_among(effects.persist->then);
}

/// Established: every voter that is up and that the leader can reach follows it.
void QuorumObserver::note_established(const raft::Transitioned& transition) {
  if (transition.epoch <= established_epoch_ || !transition.leader_id) return;
  const NodeId leader = *transition.leader_id;
  for (const Host& host : nodes_->hosts()) {
    if (host.controller() == nullptr || world_->process(host.id) != world::ProcessState::kUp) continue;
    if (!world_->reaches(host.id, leader)) continue;
    const HostedReplica& replica = *host.replica();
    if (!replica.is_voter()) continue;
    if (replica.epoch() != transition.epoch || replica.leader_id() != leader) return;
  }
  established_epoch_ = transition.epoch;
  nodes_->emit(leader, PhaseReached{Phase::kEstablished, transition.epoch.value(), {}});
}

/// Brokers served: every broker that is up was answered by the active controller.
void QuorumObserver::note_served() {
  if (!active_ || served_epoch_ >= active_epoch_) return;
  bool any = false;
  for (const Host& host : nodes_->hosts()) {
    if (host.broker() == nullptr) continue;
    if (host.process.served_epoch != active_epoch_) return;
    any = true;
  }
  if (!any) return;
  served_epoch_ = active_epoch_;
  nodes_->emit(*active_, PhaseReached{Phase::kBrokersServed, active_epoch_.value(), {}});
}

void QuorumObserver::set_active(std::optional<NodeId> controller) {
  if (active_ == controller) return;
  active_ = controller;
  nodes_->emit(controller.value_or(NodeId(-1)), cluster::ActiveControllerChanged{controller});
  note_served();
}

/// Of the active controller's metadata.
void QuorumObserver::visit_partitions(const cluster::PartitionVisitor& visitor) const {
  visit_partition_statuses(*partition_events_.committed_image(), nodes_->spec(), visitor);
}

void QuorumObserver::note_leaderships(bool directory_failed) {
  const HostedController* const controller = active_ ? nodes_->at(*active_).controller() : nullptr;
  if (controller == nullptr) return;
  const kraft::metadata::Image& image = *controller->committed_image();
  const bool is_known = partition_events_.committed_image() == &image && leaderships_.has_seen(image);
  if (is_known && fence_changes_.empty() && !directory_failed) return;
  for (const FenceChanges::Change& change : fence_changes_.take_committed(image, active_epoch_)) {
    nodes_->emit(change.broker, cluster::BrokerFenceChanged{change.fenced, nodes_->awaits_metadata(change.broker)});
    propagation_.set_fenced(change.broker, change.fenced, world_->now());
    report_propagation();
  }
  if (const kraft::metadata::Image& before = *partition_events_.committed_image(); before.features != image.features) {
    note_features(*active_, before, image);
  }
  for (auto& [id, fact] : partition_events_.advance(*active_, controller->committed_image())) {
    if (world_->trace().enabled()) world_->note(id == NodeId(-1) ? *active_ : id, line(fact));
    nodes_->emit(id, std::move(fact));
  }
  leaderships_.look(
      image, [&](NodeId broker) { return nodes_->unreadable_on(broker, image); },
      [&](NodeId node, cluster::Fact fact) { nodes_->emit(node, std::move(fact)); }, directory_failed);
}

void QuorumObserver::note_uncounted_voter(const Host& host, NodeId leader) {
  const Host* const led_by = nodes_->find(leader);
  if (!host.replica()->is_voter() || led_by == nullptr || led_by->replica() == nullptr) return;
  const HostedReplica& other = *led_by->replica();
  if (other.voter_history().latest().kraft_version > 0 || other.voters().contains(host.id)) return;
  nodes_->emit_upgrade(host.id, {cluster::NotCountedAsVoter{.leader = leader, .voters = other.voters().ids()}});
}

void QuorumObserver::process_ended(const Host& host) {
  if (active_ == host.id) set_active(std::nullopt);
  replicas_ready_.erase(host.id);
  if (cluster::is_broker(host.id)) propagation_.set_running(host.id, false, world_->now());
  report_propagation();
  note_served();
}

/// A broker that starts has its logs already, and one beside ZooKeeper creates them for LeaderAndIsr.
kraft::Duration QuorumObserver::log_creation_time(const Host& broker, const node::RaftNews& news) const {
  if (broker.beside_zookeeper || broker.broker()->state() == node::BrokerState::kStarting) return {};
  std::int64_t created = 0;
  std::int64_t led = 0;
  for (const kraft::records::BatchRef& batch : news.committed) {
    if (batch->end_offset() <= setup_end_ || !batch->has<kraft::records::PartitionRecord>()) continue;
    for (const auto& record : get<kraft::records::MetadataRecords>(batch->records)) {
      const auto* const partition = get_if<kraft::records::PartitionRecord>(&record);
      if (partition == nullptr) continue;
      created += std::ranges::count(partition->replicas, broker.id);
      if (partition->leader == broker.id) ++led;
    }
  }
  if (created == 0) return {};
  const ServiceTimer& service = broker.service;
  return world_->at_its_pace(broker.id, service.median(Service::kCreateLogs) +
                                            created * service.median(Service::kCreateLog) +
                                            led * service.median(Service::kLead));
}

/// No simulated client uses a new partition, so the creation of its log is queued here instead of on the loader.
void QuorumObserver::metadata_applied(const Host& broker, const node::RaftNews& news) {
  Time& ready = replicas_ready_[broker.id];
  ready = std::max(ready, world_->done_at({broker.id, kLoaderThread})) + log_creation_time(broker, news);
  propagation_.applied(broker.id, broker.image()->end_offset.value(), ready);
  report_propagation();
}

void QuorumObserver::forget_quorum() {
  active_epoch_ = writable_epoch_ = served_epoch_ = kraft::Epoch(-1);
  partition_events_ = {};
  propagation_.restart_positions();
  setup_end_ = kraft::Offset(0);
}

}  // namespace kraftsim::kraft_host
