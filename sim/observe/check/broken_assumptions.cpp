// Checks the assumptions against the scenario's configuration and the faults that have taken effect.
// The messages become part of the verdict of an inconclusive run.
#include "sim/observe/check/broken_assumptions.hpp"

#include <algorithm>
#include <utility>

#include "sim/model/kraft/kraft_cluster.hpp"
#include "sim/model/migration/cluster.hpp"
#include "sim/model/spec/quorum_mistakes.hpp"

namespace kraftsim::check {
namespace {

bool voters_may_change(const cluster::ClusterSpec& spec) {
  return spec.kraft_version > 0 || spec.workload.any<cluster::QuorumChange>(&cluster::QuorumChange::is_for_raft);
}

std::optional<std::string> conflicting_voters(const model::Cluster& cluster, const cluster::ClusterSpec& spec) {
  if (cluster::disagree_about_voters(spec)) {
    std::string why;
    for (const cluster::Problem& mistake : cluster::mistakes_in_files(spec)) {
      why += (why.empty() ? "" : "; ") + line(mistake);
    }
    return why;
  }
  if (spec.coordination != cluster::Coordination::kKraft) return std::nullopt;
  const auto& changed = cluster.kraft()->installer().other_voters();
  if (changed.empty()) return std::nullopt;
  return cluster::names(changed, spec.naming()) +
         " ran with other ids in controller.quorum.voters than the quorum was created with; "
         "a static voter set cannot be changed safely";
}

std::optional<std::string> stale_migration_znode(const model::Cluster& cluster, const cluster::ClusterSpec& spec) {
  if (spec.coordination != cluster::Coordination::kMigration || !spec.migration.forget_migration) return std::nullopt;
  if (cluster.migration()->quorums() <= 1) return std::nullopt;
  return "unrecoverable by design: the rollback did not delete /migration, and the new quorum reused the stale znode";
}

std::optional<std::string> undetected_corruption(const model::Cluster& cluster, const cluster::ClusterSpec& spec) {
  const std::vector<cluster::NodeId> misled = cluster.control().misled();
  if (misled.empty()) return std::nullopt;
  return "unrecoverable by design: " + cluster::names(misled, spec.naming()) + " did not detect corruption on " +
         (misled.size() == 1 ? "its disk" : "their disks");
}

/// A quorum that commits and one that elects share at least 2 * majority - voters voters, or at least one if the voter
/// set can change.
std::optional<std::string> quorum_lost_writes(const model::Cluster& cluster, const cluster::ClusterSpec& spec) {
  std::vector<cluster::NodeId> forgetful = cluster.control().forgetful();
  std::size_t voters = spec.coordinators.size();
  std::size_t shared = 1;
  if (!voters_may_change(spec) && !cluster.control().membership().has_dynamic_quorum()) {
    voters -= static_cast<std::size_t>(spec.observers);
    std::erase_if(forgetful, [&](cluster::NodeId node) {
      return node > cluster::coordinator_id(static_cast<std::int32_t>(voters));
    });
    shared = 2 * (voters / 2 + 1) - voters;
  }
  if (forgetful.size() < shared) return std::nullopt;
  return "unrecoverable by design: of " + std::to_string(voters) + " voters, " +
         cluster::names(forgetful, spec.naming()) + " lost synced writes on " +
         (forgetful.size() == 1 ? "its disk" : "their disks");
}

std::optional<std::string> deleted_quorum_state(const model::Cluster& cluster, const cluster::ClusterSpec& spec) {
  if (spec.coordination != cluster::Coordination::kKraft) return std::nullopt;
  std::vector<cluster::NodeId> deleted;
  for (const kraft_host::Host& host : cluster.kraft()->hosts()) {
    if (cluster::is_coordinator(host.id) && host.installation.deleted_quorum_states > 0) deleted.push_back(host.id);
  }
  if (deleted.empty()) return std::nullopt;
  return "the quorum-state file of " + cluster::names(deleted, spec.naming()) +
         " was deleted, so a vote may have been forgotten";
}

}  // namespace

std::vector<BrokenAssumption> broken_assumptions(const model::Cluster& cluster, const cluster::ClusterSpec& spec) {
  std::vector<BrokenAssumption> broken;
  const auto add = [&](Assumption assumption, std::optional<std::string> message) {
    if (message) broken.push_back({.assumption = assumption, .message = *std::move(message)});
  };
  add(Assumption::kSameVoters, conflicting_voters(cluster, spec));
  add(Assumption::kFreshMigrationZnode, stale_migration_znode(cluster, spec));
  add(Assumption::kCorruptionDetected, undetected_corruption(cluster, spec));
  add(Assumption::kDurableQuorum, quorum_lost_writes(cluster, spec));
  add(Assumption::kQuorumStateKept, deleted_quorum_state(cluster, spec));
  if (!cluster.control().forgetful().empty()) add(Assumption::kDurableControllers, "a disk lost synced writes");
  if (spec.coordination == cluster::Coordination::kZookeeper) {
    const auto& wiped = cluster.zookeeper()->wiped();
    std::vector<cluster::NodeId> servers;
    std::ranges::copy_if(wiped, std::back_inserter(servers), cluster::is_coordinator);
    if (!servers.empty()) {
      add(Assumption::kDurableEnsemble,
          "unrecoverable by design: " + cluster::names(servers, spec.naming()) + " lost acknowledged transactions");
    }
  }
  return broken;
}

/// A broker can append in an earlier leader epoch than its log has, which the simulated log cannot represent. It checks
/// the broker epoch of a request only once it has one (ZkBrokerEpochManager), and a follower cannot detect that logs
/// diverge within one epoch. Records are appended only when a Produce request or a Fetch response arrives.
std::vector<BrokenAssumption> broken_for_event(const world::Happening& event, const model::Cluster& cluster,
                                               const cluster::ClusterSpec& spec,
                                               std::optional<kraft::NodeId> returned_leader) {
  const auto* arrived = get_if<world::Arrived>(&event.what);
  if (arrived == nullptr || !cluster::channel::is_data(arrived->channel)) return {};
  if (!cluster::is_broker(arrived->node)) return {};
  if (returned_leader && cluster::is_broker(arrived->from)) {
    return {{.assumption = Assumption::kCurrentLeaderEpochs,
             .message = "not modelled: replicas have diverged, because " +
                        cluster::name(*returned_leader, spec.naming()) +
                        " lost records and then led again in the same leader epoch"}};
  }
  if (spec.coordination != cluster::Coordination::kMigration) return {};
  const auto& migration = *cluster.migration();
  if (migration.has_rolled_back_behind()) {
    return {
        {.assumption = Assumption::kCurrentLeaderEpochs,
         .message = "not modelled: leader epochs went back, because ZooKeeper had missed updates when it took over"}};
  }
  const auto& zookeeper = *cluster.zookeeper();
  const auto epoch = zookeeper.broker(arrived->node).unverified_controller_epoch();
  if (!epoch || *epoch >= zookeeper.truth().controller_epoch()) return {};
  return {{.assumption = Assumption::kCurrentLeaderEpochs,
           .message = "not modelled: " + cluster::name(arrived->node, spec.naming()) +
                      " restarted and accepted outdated leader epochs from a former KRaft controller"}};
}

}  // namespace kraftsim::check
