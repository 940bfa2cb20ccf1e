// Nodes are judged by their own state, partitions by the committed metadata, and clients by the measures.
#include "sim/run/pending.hpp"

#include <algorithm>
#include <map>

#include "sim/cluster/health.hpp"
#include "sim/run/reaction_time.hpp"
#include "sim/run/runner.hpp"

namespace kraftsim::scenario {
namespace pending_parts {
namespace {

using Kind = Pending::Kind;
using kraft::NodeId;

void add_nodes(const cluster::NodeHealth& health, const cluster::ClusterSpec& spec, std::vector<Pending>& pending) {
  std::map<Kind, std::vector<NodeId>> found;
  for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
    for (const cluster::NodeSpec& node : *nodes) {
      const cluster::NodeState& state = health.state(node.id);
      const cluster::Obstacle obstacle = health.serving(node.id);
      const bool is_voter = !cluster::is_broker(node.id) && node.id.value() - cluster::kFirstCoordinator <
                                                                std::ssize(spec.coordinators) - spec.observers;
      if (obstacle.kind == cluster::Obstacle::Kind::kDown || obstacle.kind == cluster::Obstacle::Kind::kNoPower) {
        found[Kind::kDown].push_back(node.id);
      } else if (is_voter && state.is_observer) {
        found[Kind::kLostVoter].push_back(node.id);
      } else if (obstacle || (is_voter && !state.in_quorum)) {
        found[Kind::kNotServing].push_back(node.id);
      }
    }
  }
  for (auto& [kind, nodes] : found) pending.push_back({.kind = kind, .nodes = std::move(nodes)});
}

bool has_open_event(const measure::Measures& measures, measure::Kind kind) {
  return std::ranges::any_of(measures.events, [&](const auto& entry) { return entry.kind == kind && entry.open; });
}

/// A broker that has not found the new controller after this long has been fenced, which is checked by itself.
bool awaits_brokers(const measure::Measures& measures, const cluster::ClusterSpec& spec) {
  if (measures.unfinished.brokers.empty() || measures.failovers.empty()) return false;
  const measure::Failover& last = measures.failovers.back();
  return measures.end < last.fault_at + last.at(measure::Phase::kActive).value_or(Duration{}) + fencing_time(spec);
}

void add_brokers(const measure::Measures& measures, const cluster::ControlPlane& plane, std::vector<Pending>& pending) {
  const auto is_down = [&](NodeId broker) { return !plane.world().exists(broker); };
  const auto runs_fenced = [&](const measure::Fenced& fenced) { return !fenced.to && !is_down(fenced.broker); };
  if (has_open_event(measures, measure::Kind::kBrokersFenced) || measures.unfinished.silent_broker ||
      std::ranges::any_of(measures.fencings, runs_fenced)) {
    pending.push_back({.kind = Kind::kSession});
  }
  std::vector<NodeId> behind = cluster::under_replicated(plane.partitions(), {}, std::nullopt).nodes;
  std::erase_if(behind, is_down);
  if (!behind.empty() || measures.recovery.log_recovery_open || measures.recovery.catch_up_open) {
    pending.push_back({.kind = Kind::kReplicas, .nodes = std::move(behind)});
  }
}

/// After the last request has failed, nothing would end an outage of metadata operations.
bool has_endless_load(const cluster::Workload& workload) {
  const auto is_endless = [](const cluster::CreateTopicsLoad& load) { return !load.until; };
  return !workload.administration.empty() || std::ranges::any_of(workload.create_topics, is_endless);
}

void add_outages(const measure::Measures& measures, const cluster::Workload& workload, std::vector<Pending>& pending) {
  const std::size_t before = pending.size();
  for (const measure::Missed& outage : measures.missed) {
    if (outage.to || (outage.what == measure::Missed::What::kChanges && !has_endless_load(workload))) continue;
    if (std::ranges::count(pending, outage.what, &Pending::outage) > 0) continue;
    pending.push_back({.kind = Kind::kOutage, .outage = outage.what});
  }
  const bool has_other = measures.unfinished.recent_fault ||
                         std::ranges::any_of(measures.data.impacts, &measure::ClientImpact::commits_open);
  if (has_other && pending.size() == before) pending.push_back({.kind = Kind::kOutage});
}

bool awaits_operation(const measure::Measures& measures) {
  const bool reassigns = std::ranges::any_of(measures.events, [&](const measure::Entry& entry) {
    const bool was_rejected = entry.nodes.empty() && !measures.operations.errors.empty();
    return entry.kind == measure::Kind::kReassignment && entry.open && !was_rejected;
  });
  return measures.operations.unanswered > 0 || reassigns || has_open_event(measures, measure::Kind::kDeletionWaiting);
}

bool awaits_migration(const measure::Measures& measures) {
  const bool awaits_first_step = measures.coordination == Coordination::kMigration &&
                                 std::ranges::count(measures.events, measure::Kind::kMove, &measure::Entry::kind) == 0;
  return awaits_first_step || has_open_event(measures, measure::Kind::kMove) || measures.unfinished.zookeeper_lags;
}

void add_measured(const measure::Measures& measures, const cluster::ControlPlane& plane,
                  const cluster::ClusterSpec& spec, std::vector<Pending>& pending) {
  if (measures.unfinished.established || measures.unfinished.ensemble_failover || awaits_brokers(measures, spec)) {
    pending.push_back({.kind = Kind::kFailover, .nodes = measures.unfinished.brokers});
  }
  add_brokers(measures, plane, pending);
  add_outages(measures, spec.workload, pending);
  if (awaits_operation(measures)) pending.push_back({.kind = Kind::kOperation});
  if (awaits_migration(measures)) pending.push_back({.kind = Kind::kMigration});
}

}  // namespace
}  // namespace pending_parts

std::vector<Pending> Run::pending(PendingScope scope) const {
  std::vector<Pending> pending;
  const cluster::NodeHealth health(*plane_);
  if (!strokes_.over()) pending.push_back({.kind = Pending::Kind::kFault});
  // An idle cluster in a migration may commit nothing.
  const bool has_committed = spec_->coordination == Coordination::kMigration || recovery_.live_at(*plane_);
  if (!health.active_controller() || (strokes_.over() && !has_committed)) {
    pending.push_back({.kind = Pending::Kind::kCommit});
  }
  if (load_.awaits_quorum_change()) pending.push_back({.kind = Pending::Kind::kQuorumChange});
  pending_parts::add_nodes(health, *spec_, pending);
  if (scope == PendingScope::kAll && !spec_->brokers.empty()) {
    pending_parts::add_measured(result().measures, *plane_, *spec_, pending);
  }
  return pending;
}

std::string describe(Pending::Kind kind) {
  using enum Pending::Kind;
  switch (kind) {
    case kFault: return "a fault was still in effect or due";
    case kCommit: return "the quorum had not recovered";
    case kQuorumChange: return "a change of the quorum had not completed";
    case kDown: return "a node was down";
    case kLostVoter: return "a voter had become an observer";
    case kNotServing: return "a node was not serving";
    case kFailover: return "a failover had not completed";
    case kSession: return "a broker was fenced or about to be";
    case kReplicas: return "replicas were out of sync";
    case kOutage: return "an outage had not ended";
    case kOperation: return "a metadata operation had not completed";
    case kMigration: return "the migration had not completed";
  }
  return {};
}

std::string describe(std::span<const Pending> pending, cluster::Naming naming) {
  std::string text;
  for (auto item = pending.begin(); item != pending.end();) {
    const Pending::Kind kind = item->kind;
    std::string subjects;
    for (; item != pending.end() && item->kind == kind; ++item) {
      subjects += (subjects.empty() ? "" : ", ") + (item->outage ? line(*item->outage) : names(item->nodes, naming));
    }
    text += (text.empty() ? "" : "; ") + describe(kind) + (subjects.empty() ? "" : " (" + subjects + ")");
  }
  return text;
}

}  // namespace kraftsim::scenario
