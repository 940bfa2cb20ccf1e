// The members of KraftCluster that describe its state to faults, conditions and measures. None of them changes it.
#include <algorithm>

#include "sim/model/kraft/kraft_cluster.hpp"

namespace kraftsim::kraft_host {

namespace node = kraft::node;
namespace raft = kraft::raft;
using kraft::Rng;

namespace {

cluster::ControlPlane::MetadataCounts counts(const kraft::metadata::Image& image) {
  cluster::ControlPlane::MetadataCounts counts{
      .last_applied = image.last_offset().value(),
      .topics = static_cast<std::int64_t>(image.topics.size()),
      .offline_partitions = static_cast<std::int64_t>(image.leaderless.size()),
      .imbalanced_partitions = static_cast<std::int64_t>(image.leaderless.size() + image.displaced.size())};
  for (const auto& [id, topic] : image.topics) counts.partitions += static_cast<std::int64_t>(topic.partitions.size());
  for (const auto& [id, broker] : image.brokers) ++(broker.fenced ? counts.fenced_brokers : counts.active_brokers);
  return counts;
}

}  // namespace

cluster::ControlPlane::Progress KraftCluster::progress() const {
  Progress progress;
  const HostedReplica* best = leader_of(nodes_.hosts());
  if (best == nullptr || !best->high_watermark()) return progress;
  progress.leader = best->self().id;
  progress.committed = best->high_watermark()->value();
  for (const Host& host : nodes_.hosts()) {
    const HostedReplica* replica = host.replica();
    if (replica == nullptr || !best->voters().contains(host.id)) continue;
    progress.voters.emplace_back(host.id, replica->log().end_offset().value());
  }
  return progress;
}

cluster::StartupPhase KraftCluster::startup_phase(NodeId node) const {
  using cluster::StartupPhase;
  using kraft::node::BrokerState;
  if (world_->process(node) == world::ProcessState::kDown) return StartupPhase::kDown;
  if (!cluster::is_broker(node)) return StartupPhase::kListening;
  const Host& host = nodes_.at(node);
  if (host.broker() == nullptr) return StartupPhase::kStopping;
  switch (host.broker()->state()) {
    case BrokerState::kStarting:
    case BrokerState::kRecovery: break;
    case BrokerState::kRunning:
    case BrokerState::kPendingControlledShutdown: return StartupPhase::kListening;
    case BrokerState::kShuttingDown: return StartupPhase::kStopping;
  }
  return host.process.logs == Host::Logs::kLoading ? StartupPhase::kLoadingLogs : StartupPhase::kStarting;
}

cluster::ClusterMetadata KraftCluster::metadata_at(NodeId broker) const {
  const Host& host = nodes_.at(broker);
  cluster::ClusterMetadata metadata;
  if (host.broker() == nullptr || host.broker()->state() == node::BrokerState::kStarting) return metadata;
  for (const auto& [id, registration] : host.image()->brokers) {
    if (!registration.fenced && nodes_.index_of(id) != Nodes::kNone) metadata.brokers.push_back(id);
  }
  return metadata;
}

bool KraftCluster::ready() const {
  if (spec().raft_paper) return true;
  if (spec().brokers.empty()) return active_controller().has_value();
  return clients_.initial_topics_exist() && std::ranges::all_of(nodes_.hosts(), [&](const Host& host) {
           return !cluster::is_broker(host.id) || runs(host) || !is_member(host.id);
         });
}

std::vector<cluster::File> KraftCluster::log_dir(NodeId node) const {
  const Host& host = nodes_.at(node);
  std::vector<cluster::File> files;
  for (node::File& file : host.disk.log_dir(host.spec->cluster_id, host.key(), nodes_.configured_voters(*host.spec))) {
    files.push_back({.path = std::move(file.path), .content = std::move(file.content)});
  }
  return files;
}

std::vector<NodeId> KraftCluster::forgetful() const {
  std::vector<NodeId> nodes;
  for (const Host& host : nodes_.hosts()) {
    if (cluster::is_coordinator(host.id) && host.forgot(spec())) nodes.push_back(host.id);
  }
  return nodes;
}

bool KraftCluster::has_unsynced_writes(NodeId id) const {
  const Host& host = nodes_.at(id);
  return host.process.writing || host.disk.is_dirty();
}

std::vector<NodeId> KraftCluster::misled() const {
  std::vector<NodeId> nodes;
  for (const Host& host : nodes_.hosts()) {
    if (host.disk.misled()) nodes.push_back(host.id);
  }
  return nodes;
}

std::vector<cluster::ControlPlane::NodeState> KraftCluster::node_states(Counts detail) const {
  std::vector<NodeState> states;
  const std::optional<NodeId> active = active_controller();
  for (const Host& host : nodes_.hosts()) {
    NodeState& state = states.emplace_back();
    state.node = host.id;
    state.process = world_->process(host.id);
    state.is_active_controller = active == host.id;
    if (host.space) state.disk_bytes = DiskCapacity::used_bytes(host);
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
      state.led = led_counts_.of(*host.image(), spec(), host.id);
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
  const HostedReplica* const leader = leader_of(nodes_.hosts());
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

std::vector<NodeId> KraftCluster::resolve(const cluster::Target& target, Rng& rng) const {
  using Kind = cluster::Target::Kind;
  if (auto fixed = cluster::fixed_nodes(target, spec())) return *std::move(fixed);
  std::vector<NodeId> nodes;
  const auto add_if = [&](auto&& wanted) {
    for (const Host& host : nodes_.hosts()) {
      if (wanted(host)) nodes.push_back(host.id);
    }
  };
  const HostedReplica* const best = leader_of(nodes_.hosts());
  const std::optional<NodeId> leading = best == nullptr ? std::nullopt : std::optional(best->self().id);
  const auto pick = [&](auto&& wanted) {
    add_if(wanted);
    if (nodes.size() > 1) nodes = {nodes[rng.below(nodes.size())]};
  };
  switch (target.kind) {
    case Kind::kActiveController:
      if (const auto active = active_controller()) {
        nodes = {*active};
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
    case Kind::kAnyBroker: pick([&](const Host& host) { return host.broker() != nullptr; }); break;
    case Kind::kAnyController:
    case Kind::kAnyCoordinator: pick([&](const Host& host) { return host.controller() != nullptr; }); break;
    case Kind::kMajority:
    case Kind::kMinority: {
      add_if([&](const Host& host) { return std::ranges::count(observer_.voters(), host.id) > 0; });
      const std::size_t voters = nodes.size();
      return cluster::draw(std::move(nodes), target.kind == Kind::kMajority ? voters / 2 + 1 : (voters - 1) / 2, rng);
    }
    default: break;  // fixed
  }
  return nodes;
}

std::vector<std::string> KraftCluster::describe() const {
  std::vector<std::string> lines;
  for (const Host& host : nodes_.hosts()) {
    const HostedReplica* replica = host.replica();
    lines.push_back(replica == nullptr ? "n" + line(host.id) + " down" : line(*replica));
  }
  return lines;
}

}  // namespace kraftsim::kraft_host
