// Checks the assumptions against the scenario's configuration and the disk faults that have taken effect.
// The messages become part of the verdict of an inconclusive run.
#include "sim/check/assumptions.hpp"

#include <algorithm>

#include "sim/cluster/quorum_mistakes.hpp"
#include "sim/kraft/kraft_cluster.hpp"
#include "sim/migration/cluster.hpp"

namespace kraftsim::check {
namespace {

bool voters_may_change(const cluster::ClusterSpec& spec) {
  return spec.kraft_version > 0 ||
         std::ranges::any_of(spec.workload.quorum_changes, &cluster::QuorumChange::is_for_raft);
}

/// By what an operator has done to the controllers' files during the run.
std::optional<BrokenAssumption> broken_by_operator(const cluster::ControlPlane& plane,
                                                   const cluster::ClusterSpec& spec) {
  if (spec.coordination != cluster::Coordination::kKraft) return std::nullopt;
  const auto& kraft = static_cast<const kraft_host::KraftCluster&>(plane);
  if (const auto& changed = kraft.upgrades().other_voters; !changed.empty()) {
    return BrokenAssumption{BrokenAssumption::Reason::kConflictingVoterSets,
                            cluster::names(changed, spec.coordination) +
                                " ran with other ids in controller.quorum.voters than the quorum was created with; "
                                "a static voter set cannot be changed safely"};
  }
  std::vector<cluster::NodeId> deleted;
  for (const kraft_host::Host& host : kraft.hosts()) {
    if (cluster::is_coordinator(host.id) && host.installation.deleted_quorum_states > 0) deleted.push_back(host.id);
  }
  if (deleted.empty()) return std::nullopt;
  return BrokenAssumption{BrokenAssumption::Reason::kQuorumStateDeleted,
                          "the quorum-state file of " + cluster::names(deleted, spec.coordination) +
                              " was deleted, so a vote may have been forgotten"};
}

std::optional<BrokenAssumption> broken_by_scenario(const cluster::ControlPlane& plane,
                                                   const cluster::ClusterSpec& spec) {
  using Reason = BrokenAssumption::Reason;
  if (cluster::disagree_about_voters(spec)) {
    std::string why;
    for (const cluster::Problem& mistake : cluster::mistakes_in_files(spec)) {
      why += (why.empty() ? "" : "; ") + line(mistake);
    }
    return BrokenAssumption{Reason::kConflictingVoterSets, why};
  }
  // Whoever begins a move anew with the /migration of the last one writes over what ZooKeeper has.
  if (spec.coordination == cluster::Coordination::kMigration && spec.migration.forget_migration &&
      static_cast<const migration::MigrationCluster&>(plane).quorums() > 1) {
    return BrokenAssumption{
        Reason::kStaleMigrationZnode,
        "unrecoverable by design: the rollback did not delete /migration, and the new quorum reused the stale znode"};
  }
  if (const std::vector<cluster::NodeId> misled = plane.misled(); !misled.empty()) {
    return BrokenAssumption{Reason::kUndetectedCorruption,
                            "unrecoverable by design: " + cluster::names(misled, spec.coordination) +
                                " did not detect corruption on " + (misled.size() == 1 ? "its disk" : "their disks")};
  }
  std::vector<cluster::NodeId> forgetful = plane.forgetful();
  std::size_t voters = spec.coordinators.size();
  std::size_t shared = 1;
  if (voters_may_change(spec)) {
    if (forgetful.empty()) return std::nullopt;
  } else {
    voters -= static_cast<std::size_t>(spec.observers);
    std::erase_if(forgetful, [&](cluster::NodeId node) {
      return node > cluster::coordinator_id(static_cast<std::int32_t>(voters));
    });
    shared = 2 * (voters / 2 + 1) - voters;
  }
  if (forgetful.size() < shared) return std::nullopt;
  return BrokenAssumption{Reason::kSyncedWritesLost, "unrecoverable by design: of " + std::to_string(voters) +
                                                         " voters, " + cluster::names(forgetful, spec.coordination) +
                                                         " lost synced writes on " +
                                                         (forgetful.size() == 1 ? "its disk" : "their disks")};
}

/// Kafka's broker checks the broker epoch of a request only once it has one (ZkBrokerEpochManager). It can then append
/// in an earlier leader epoch than its log has, which the simulated log cannot represent.
std::optional<std::string> stale_leadership(const cluster::ControlPlane& plane, const cluster::ClusterSpec& spec) {
  if (spec.coordination != cluster::Coordination::kMigration || spec.workload.data_clients.empty()) return std::nullopt;
  const auto& zookeeper = static_cast<const migration::MigrationCluster&>(plane).zookeeper_part();
  for (const cluster::NodeSpec& node : spec.brokers) {
    const auto epoch = zookeeper.broker(node.id).unverified_controller_epoch();
    if (!epoch || *epoch >= zookeeper.truth().controller_epoch()) continue;
    return "not modelled: " + cluster::name(node.id, spec.coordination) +
           " restarted and accepted outdated leader epochs from a former KRaft controller";
  }
  return std::nullopt;
}

}  // namespace

std::optional<BrokenAssumption> broken_assumption(const cluster::ControlPlane& plane,
                                                  const cluster::ClusterSpec& spec) {
  auto broken = broken_by_scenario(plane, spec);
  return broken ? broken : broken_by_operator(plane, spec);
}

std::optional<std::string> assertion_exemption(const cluster::ControlPlane& plane, const cluster::ClusterSpec& spec) {
  if (plane.forgetful().empty() && plane.misled().empty() && !cluster::disagree_about_voters(spec) &&
      !broken_by_operator(plane, spec)) {
    return stale_leadership(plane, spec);
  }
  const auto broken = broken_assumption(plane, spec);
  return broken ? broken->message : "a disk lost synced writes";
}

}  // namespace kraftsim::check
