// Looks at regular times, until all that is demanded holds or the bound is over. KRaft alone has a core to judge.
#include "sim/run/healing.hpp"

#include <algorithm>
#include <utility>

#include "sim/observe/check/liveness/core_choice.hpp"
#include "sim/observe/check/liveness/liveness.hpp"
#include "sim/model/faults/heal.hpp"
#include "sim/model/spec/recovery_spec.hpp"
#include "sim/model/kraft/kraft_cluster.hpp"
#include "sim/model/kraft/metadata_disk.hpp"
#include "sim/run/due.hpp"
#include "sim/observe/check/replication/replication_checker.hpp"

namespace kraftsim::scenario {
namespace {

constexpr Duration kLookEvery = std::chrono::milliseconds(100);

/// The oracle counts them like controllers without an intact disk.
std::string incompatible_controllers(const kraft_host::KraftCluster& kraft) {
  std::vector<cluster::NodeId> nodes;
  for (const kraft_host::Host& host : kraft.hosts()) {
    if (cluster::is_coordinator(host.id) && kraft.installer().refuses_to_start(host)) nodes.push_back(host.id);
  }
  if (nodes.empty()) return {};
  return "the release or voter list of " + cluster::names(nodes, kraft.spec().naming()) + " does not fit its disk, so ";
}

/// Without those whose release does not support the cluster's feature levels.
std::vector<cluster::NodeId> able_to_start(const kraft_host::KraftCluster& cluster,
                                           std::vector<cluster::NodeId> nodes) {
  for (const kraft_host::Host& host : cluster.hosts()) {
    if (cluster.installer().refuses_to_start(host)) std::erase(nodes, host.id);
  }
  return nodes;
}

/// Why the core cannot elect a leader, if a controller of it no longer supports the cluster's feature levels.
std::string why_incompatible(const kraft_host::KraftCluster& cluster, const std::vector<cluster::NodeId>& core,
                             const std::vector<check::Candidate>& candidates) {
  const bool has_incompatible = std::ranges::any_of(cluster.hosts(), [&](const kraft_host::Host& host) {
    return cluster::is_coordinator(host.id) && std::ranges::binary_search(core, host.id) &&
           cluster.installer().refuses_to_start(host);
  });
  const std::string why = has_incompatible ? check::why_stuck(core, candidates) : std::string();
  return why.empty() ? why : incompatible_controllers(cluster) + why;
}

std::vector<cluster::NodeId> filled_disks(const kraft_host::KraftCluster& cluster,
                                          const std::vector<cluster::NodeId>& core) {
  std::vector<cluster::NodeId> full;
  for (const kraft_host::Host& host : cluster.hosts()) {
    if (host.space && host.space->is_full() && std::ranges::binary_search(core, host.id)) full.push_back(host.id);
  }
  return full;
}

}  // namespace

std::optional<Time> Healing::begin(const Scenario& scenario, std::uint64_t seed, model::Cluster& cluster,
                                   Judge& judge) {
  const cluster::ClusterSpec& spec = scenario.spec(Coordination::kKraft);
  world::World& world = cluster.world();
  result_.began = world.now();
  // A process that is starting may exit once more.
  const Duration starts = 2 * (world.start_delay() + cluster::log_recovery_allowance(cluster.kraft()->spec()));
  const Duration replication = check::isr_recovery_allowance(cluster.kraft()->spec());
  result_.bound =
      scenario.liveness->bound.value_or(check::liveness_bound(cluster.kraft()->spec()) + starts + replication);
  std::vector<cluster::NodeId> all;
  std::vector<cluster::NodeId> brokers;
  for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
    for (const cluster::NodeSpec& node : *nodes) {
      all.push_back(node.id);
      if (cluster::is_broker(node.id) && cluster.control().is_member(node.id)) brokers.push_back(node.id);
    }
  }
  // Whoever may not start on its disk can be asked for nothing. (Of controllers the oracle knows.)
  for (const kraft_host::Host& host : cluster.kraft()->hosts()) {
    if (!cluster.kraft()->disk_is_sound(host) || cluster.kraft()->installer().refuses_to_start(host))
      std::erase(brokers, host.id);
  }
  auto rng = kraft::Rng::stream(seed, 0, "liveness");
  const check::CommittedHistory& committed = judge.committed();
  auto candidates = check::candidates(*cluster.kraft(), committed);
  check::Core core = check::choose_core(scenario.liveness->core, candidates, brokers, rng);
  if (!core.unrecoverable.empty()) {
    judge.end_inconclusive(ReasonCode::kUnrecoverable,
                           "unrecoverable: " + incompatible_controllers(*cluster.kraft()) + core.unrecoverable);
    return std::nullopt;
  }
  // A broker in a controller's process is healed, or stays away, with it.
  for (const cluster::NodeId broker : brokers) {
    const auto partner = cluster::partner_of(spec, broker);
    if (!partner) continue;
    std::erase(core.nodes, broker);
    if (std::ranges::count(core.nodes, *partner) > 0) core.nodes.push_back(broker);
  }
  std::ranges::sort(core.nodes);
  // A broker that is asked for nothing, in the process of a controller that is healed, is not kept away: both would be.
  std::erase_if(all, [&](cluster::NodeId node) {
    const auto partner = cluster::partner_of(spec, node);
    return partner && std::ranges::binary_search(core.nodes, *partner) &&
           !std::ranges::binary_search(core.nodes, node);
  });
  cluster::heal_only(cluster.control(), core.nodes, all);
  result_.core = core.nodes;
  liveness_ = kraft::Boxed<check::Liveness>(std::in_place, std::move(core.nodes), committed.end(),
                                            std::move(candidates));
  schedule(world, world.now() + std::min(kLookEvery, result_.bound), Due::kLook, 0);
  return result_.began + result_.bound;
}

void Healing::look(model::Cluster& cluster, Judge& judge) {
  world::World& world = cluster.world();
  for (const cluster::NodeId node : liveness_->core()) {
    // Whoever was asked to stop before it was healed has ended since: a service manager would start it.
    if (world.process(node) == world::ProcessState::kDown) world.start(node);
  }
  has_control_plane_ = has_control_plane_ || liveness_->look(*cluster.kraft(), judge.known_bugs());
  const bool replicates = has_control_plane_ && cluster.kraft()->spec().kafka_replication;
  const auto replication =
      replicates ? judge.pending_replication(able_to_start(*cluster.kraft(), liveness_->core())) : std::nullopt;
  if (has_control_plane_ && !replication) {
    result_.took = world.now() - result_.began;
    return;
  }
  if (const std::vector<cluster::NodeId> full = filled_disks(*cluster.kraft(), liveness_->core()); !full.empty()) {
    judge.end_inconclusive(ReasonCode::kUnrecoverable,
                           "unrecoverable: after the faults ended, the metadata disk filled up on " +
                           cluster::names(full, cluster.kraft()->spec().naming()));
    return;
  }
  if (world.now() + kLookEvery <= result_.began + result_.bound) {
    schedule(world, world.now() + kLookEvery, Due::kLook, 0);
    return;
  }
  if (replication) {
    judge.violated(*replication, cluster);
    return judge.end();
  }
  const auto candidates = check::candidates(*cluster.kraft(), judge.committed());
  std::string why = why_incompatible(*cluster.kraft(), liveness_->core(), candidates);
  if (why.empty()) why = liveness_->excuse(candidates);
  if (why.empty()) why = liveness_->instability(cluster.kraft()->spec());
  check::Violation violation = liveness_->missing();
  if (why.empty()) {
    violation.detail += "; a healthy, connected majority was available for " + kraft::line(result_.bound);
    if (const auto bug = liveness_->signature(candidates, judge.known_bugs())) {
      judge.known_bugs().attribute(*bug, violation, world.now());
    }
  } else {
    violation.broken_locally.push_back(
        {.assumption = check::Assumption::kElectableCore, .message = "unrecoverable: " + why});
  }
  judge.violated(violation, cluster);
  judge.end();
}

void Healing::ended(cluster::NodeId node, world::World& world) {
  if (!liveness_ || !std::ranges::binary_search(liveness_->core(), node)) return;
  const auto [last, is_first] = last_exit_.try_emplace(node, world.now());
  if (is_first || world.now() - last->second > kLookEvery) world.start(node);
  last->second = world.now();
}

std::optional<LivenessResult> Healing::result() const {
  return result_.bound > Duration{} ? std::optional(result_) : std::nullopt;
}

}  // namespace kraftsim::scenario
