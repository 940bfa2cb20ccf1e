// The checks of a starting node follow KafkaConfig and QuorumState of its release.
#include "sim/model/kraft/installer.hpp"

#include <algorithm>
#include <utility>

#include "core/metadata/feature_control.hpp"
#include "core/metadata/supported_levels.hpp"
#include "sim/model/faults/node_change.hpp"
#include "sim/model/host/upgrade_event.hpp"
#include "sim/model/spec/versions.hpp"

namespace kraftsim::kraft_host {
namespace {

/// A node without an address for its last leader starts as Unattached (QuorumState.initialize).
void forget_unlisted_leader(Host& host, const kraft::raft::VoterSet& configured, Time now) {
  kraft::raft::QuorumStateData state = host.disk.contents().quorum_state;
  if (!state.leader_id || *state.leader_id == host.id || configured.contains(*state.leader_id)) return;
  state.leader_id.reset();
  host.disk.perform({kraft::raft::WriteQuorumState{state}}, true, now);
  ++host.installation.deleted_quorum_states;
}

}  // namespace

void Installer::reinstall(NodeId id, const cluster::NodeChange& change) {
  releases_->activate();
  for (const NodeId each : world_->sharing(id)) {
    std::optional<Installation::Pending>& pending = nodes_->find(each)->installation.pending;
    if (!pending) pending = Installation::Pending{};
    if (!change.kafka.empty()) pending->release = change.kafka;
    if (change.voters) pending->voters = cluster::parse_voters(*change.voters);
    pending->deletes_quorum_state = pending->deletes_quorum_state || change.delete_quorum_state;
  }
}

cluster::NodeSpec Installer::next_spec(const Host& host) const {
  cluster::NodeSpec next = *host.spec;
  const std::optional<Installation::Pending>& pending = host.installation.pending;
  if (!pending) return next;
  if (!pending->release.empty()) {
    const auto role = cluster::is_broker(host.id) ? cluster::KeyRole::kBroker : cluster::KeyRole::kController;
    cluster::set_release(next, pending->release, nodes_->spec().coordination, role);
  }
  if (pending->voters) next.voters = pending->voters;
  return next;
}

void Installer::replace_spec(const cluster::NodeSpec& replacement) {
  ClusterSpec changed = nodes_->spec();
  // The version that the cluster was formatted with does not follow its nodes' releases.
  if (cluster::tracks_releases(changed)) {
    changed.metadata_version = kraft::metadata::metadata_version_name(releases_->initial_metadata_version());
  }
  nodes_->replace_spec(std::move(changed), replacement);
}

void Installer::configure(NodeId id, const cluster::ConfigValues& settings) {
  const Host* const host = nodes_->find(id);
  if (host == nullptr) return;
  cluster::NodeSpec node = *host->spec;
  cluster::set_explicitly(node, settings);
  replace_spec(node);
}

/// KafkaConfig.validateValues and QuorumState.initialize. A combined process has one file, its controller's.
std::optional<cluster::QuorumStateMismatch> Installer::quorum_state_mismatch(const Host& node) const {
  const auto partner = cluster::partner_of(nodes_->spec(), node.id);
  const Host& host = partner && cluster::is_broker(node.id) ? nodes_->at(*partner) : node;
  const Installation& installed = host.installation;
  const bool has_file = !installed.recorded_voters.empty() && installed.recorded_on_disk == host.disk.generation() &&
                        !(installed.pending && installed.pending->deletes_quorum_state);
  std::optional<cluster::NodeSpec> changed;
  const cluster::NodeSpec& next = host.installation.pending ? changed.emplace(next_spec(host)) : *host.spec;
  cluster::QuorumStateMismatch mismatch{.release = next.release,
                                        .configured = nodes_->configured_voters(next).ids(),
                                        .recorded = installed.recorded_voters};
  if (mismatch.configured.empty()) return std::nullopt;
  mismatch.is_original = mismatch.configured == nodes_->configured_voters().ids();
  const bool is_rewritten = installed.voters_rewritten || (installed.pending && installed.pending->voters);
  mismatch.omits_self =
      is_rewritten && cluster::is_coordinator(host.id) && std::ranges::count(mismatch.configured, host.id) == 0;
  if (mismatch.omits_self) return mismatch;
  if (!has_file || next.release.empty() || mismatch.configured == mismatch.recorded) return std::nullopt;
  const std::int32_t series = cluster::version_number(next.release);
  if (series <= cluster::version_number(cluster::kLastReleaseToCheckVoters)) return mismatch;
  mismatch.leader = host.disk.contents().quorum_state.leader_id;
  const bool lacks_leader =
      mismatch.leader && *mismatch.leader != host.id && std::ranges::count(mismatch.configured, *mismatch.leader) == 0;
  if (series == cluster::version_number(cluster::kReleaseThatChecksLeader) && lacks_leader) return mismatch;
  return std::nullopt;
}

bool Installer::install(Host& host) {
  if (host.installation.pending) {
    replace_spec(next_spec(host));
    const Installation::Pending done = *std::exchange(host.installation.pending, std::nullopt);
    if (done.deletes_quorum_state) {
      host.disk.delete_quorum_state();
      host.installation.recorded_voters.clear();
      ++host.installation.deleted_quorum_states;
    }
    if (done.voters) {
      host.installation.voters_rewritten = true;
      nodes_->emit_upgrade(host.id, {cluster::VotersRewritten{nodes_->shared_spec()}});
    }
  }
  auto mismatch = quorum_state_mismatch(host);
  if (!mismatch) {
    const bool is_static = nodes_->spec().kraft_version == 0 && releases_->kraft_version() == 0;
    if (is_static && (host.spec->voters || !other_voters_.empty()))
      forget_unlisted_leader(host, nodes_->configured_voters(*host.spec), world_->now());
    return true;
  }
  world_->note(host.id, "it cannot start with its controller.quorum.voters");
  nodes_->emit_upgrade(host.id, {*std::move(mismatch)});
  nodes_->report(host.id, cluster::Reason{.kind = cluster::Reason::Kind::kExit, .key = "controller.quorum.voters"});
  world_->stop(host.id);
  return false;
}

/// Every start writes the quorum-state file.
void Installer::record_voters(Host& host) {
  host.installation.recorded_voters = nodes_->configured_voters(*host.spec).ids();
  host.installation.recorded_on_disk = host.disk.generation();
  // The log takes precedence once it has a voter set.
  if (!releases_->is_active() || cluster::is_broker(host.id) ||
      host.replica()->voter_history().latest().kraft_version > 0 ||
      host.installation.recorded_voters == nodes_->configured_voters().ids()) {
    return;
  }
  if (std::ranges::count(other_voters_, host.id) == 0) other_voters_.push_back(host.id);
}

bool Installer::refuses_to_start(const Host& host) const {
  if (!releases_->is_active()) return false;
  std::optional<cluster::NodeSpec> changed;
  const cluster::NodeSpec& next = host.installation.pending ? changed.emplace(next_spec(host)) : *host.spec;
  return (next.voters && next.voters->empty()) || quorum_state_mismatch(host) || !releases_->can_run(next);
}

/// Before Kafka 3.9, controller.quorum.voters is the only source of addresses.
bool Installer::lacks_address(const Host& host, NodeId peer) const {
  const HostedReplica& replica = *host.replica();
  return !replica.voters().contains(peer) && !host.spec->release.empty() &&
         replica.voter_history().latest().kraft_version == 0 && nodes_->spec().kraft_version == 0 &&
         cluster::version_number(host.spec->release) <= cluster::version_number(cluster::kReleaseThatChecksLeader);
}

/// QuorumState.transitionToFollower throws up to Kafka 3.7, and a fault of the Raft client is fatal.
void Installer::check_leader(Host& host) {
  const std::optional<NodeId> leader = host.replica()->leader_id();
  if (!leader || leader == host.process.known_leader || *leader == host.id || !lacks_address(host, *leader)) return;
  const bool halts =
      cluster::version_number(host.spec->release) <= cluster::version_number(cluster::kLastReleaseToCheckVoters);
  nodes_->emit_upgrade(host.id, {cluster::UnlistedLeader{.release = host.spec->release,
                                                         .leader = *leader,
                                                         .configured = host.replica()->voters().ids(),
                                                         .halts = halts}});
  if (!halts) return;
  world_->note(host.id, "its leader is not in controller.quorum.voters");
  nodes_->report(host.id, cluster::Reason{.kind = cluster::Reason::Kind::kExit, .key = "controller.quorum.voters"});
  world_->crash(host.id);
}

}  // namespace kraftsim::kraft_host
