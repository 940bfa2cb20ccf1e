// The list is written once, from the plan; how each task is done comes below.
#include "sim/model/migration/operator.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/faults/process_control.hpp"
#include "sim/model/migration/cluster.hpp"

namespace kraftsim::migration {

using Step = cluster::MigrationPlan::Step;
using What = Operator::Task::What;

namespace {

/// "; 3 topics are lost ..."; empty: none.
std::string lost(std::int64_t topics) {
  if (topics == 0) return {};
  return fmt::format("; {} lost because {} never written to ZooKeeper",
                     topics == 1 ? "1 client-created topic is" : fmt::format("{} client-created topics are", topics),
                     topics == 1 ? "it was" : "they were");
}

/// The scenario says that this node does not get the setting.
bool forgets(const std::vector<cluster::NodeSpec>& nodes, NodeId id) {
  const cluster::ConfigValues& config = std::ranges::find(nodes, id, &cluster::NodeSpec::id)->config;
  const auto stated = config.find(keys::kMigrationEnable.name);
  return stated != config.end() && stated->second == 0;
}

}  // namespace

Operator::Operator(const cluster::ClusterSpec& spec, std::uint64_t seed)
    : rng_(kraft::Rng::stream(seed, 0, "operator")) {
  const cluster::MigrationPlan& plan = spec.migration;
  const auto wait = [&](Duration length) { tasks_.push_back({.what = What::kWait, .length = length}); };
  wait(plan.controllers);
  tasks_.push_back({.what = What::kStartControllers, .says = "the KRaft controllers start with migration enabled"});
  if (plan.last >= Step::kMigratingBrokers) {
    wait(plan.brokers);
    add_roll(spec, Mode::kMigrating, "restarts with migration enabled");
    tasks_.push_back({.what = What::kAwaitDualWrite});
  }
  if (plan.last >= Step::kKraftBrokers) {
    wait(plan.kraft);
    add_roll(spec, Mode::kKraft, "restarts in KRaft mode");
  }
  if (plan.last >= Step::kFinalize) {
    wait(plan.finalize);
    for (const cluster::NodeSpec& node : spec.coordinators) {
      if (cluster::is_of_ensemble(node.id)) continue;
      tasks_.push_back({.what = What::kRestartController,
                        .node = node.id,
                        .says = cluster::name(node.id, spec.naming()) + " restarts without " +
                                keys::kMigrationEnable.name});
    }
  }
  if (plan.roll_back) {
    wait(*plan.roll_back);
    add_roll_back(spec);
  }
  if (plan.roll_back && plan.again) {
    wait(*plan.again);
    add_second_try(spec);
  }
  tasks_.push_back({.what = What::kRest,
                    .says = plan.again                     ? "the operator has completed all planned steps"
                            : plan.roll_back               ? "rollback is complete: the cluster runs in ZooKeeper mode"
                            : plan.last == Step::kFinalize ? "the migration is complete: ZooKeeper is no longer needed"
                                                           : "the operator stops at this phase, as planned"});
}

void Operator::add_second_try(const cluster::ClusterSpec& spec) {
  tasks_.push_back(
      {.what = What::kStartControllers, .anew = true, .says = "new KRaft controllers start with empty disks"});
  tasks_.push_back({.what = What::kWait, .length = spec.migration.brokers});
  add_roll(spec, Mode::kMigrating, "restarts with migration enabled");
  tasks_.push_back({.what = What::kAwaitDualWrite});
}

void Operator::add_roll(const cluster::ClusterSpec& spec, Mode mode, const std::string& how) {
  for (const cluster::NodeSpec& broker : spec.brokers) {
    tasks_.push_back({.what = What::kRestartBroker,
                      .node = broker.id,
                      .mode = mode,
                      .says = cluster::name(broker.id, spec.naming()) + " " + how});
  }
}

/// "Reverting to ZooKeeper mode During the Migration", by the last step that was completed.
void Operator::add_roll_back(const cluster::ClusterSpec& spec) {
  const cluster::MigrationPlan& plan = spec.migration;
  if (plan.last == Step::kKraftBrokers) {
    add_roll(spec, Mode::kMigrating, "restarts in ZooKeeper mode with migration still enabled");
  }
  tasks_.push_back({.what = What::kStopControllers, .says = "the KRaft controllers are deprovisioned"});
  if (plan.last == Step::kControllers) return;
  tasks_.push_back({.what = What::kWait, .length = plan.delete_controller});
  tasks_.push_back({.what = What::kDeleteController,
                    .says = plan.forget_migration ? "/controller is deleted, but /migration is not"
                                                  : "/controller and /migration are deleted"});
  add_roll(spec, Mode::kZookeeper, "restarts in ZooKeeper mode with migration disabled");
}

void Operator::look(MigrationCluster& cluster) {
  while (!tasks_.empty()) {
    if (!has_begun_) put_off_active(cluster);
    const Task task = tasks_.front();
    if (!has_begun_ && task.what == What::kRestartBroker && !cluster.all_in_sync()) return;
    if (!has_begun_) {
      since_ = cluster.world().now();
      const bool waits = task.what == What::kWait || task.what == What::kRest;
      if (waits && std::exchange(has_restarted_, false)) cluster.randomise_restarted_timers();
      if (task.what == What::kRestartBroker || task.what == What::kRestartController) has_restarted_ = true;
      std::vector<NodeId> ends;
      for (const cluster::NodeSpec& node : cluster.spec().coordinators) {
        const bool all = task.what == What::kStopControllers && !cluster::is_of_ensemble(node.id);
        if (all) ends.push_back(node.id);
      }
      if (task.node != NodeId(-1)) ends.push_back(task.node);
      if (!task.says.empty()) {
        const std::int64_t topics = task.what == What::kDeleteController ? cluster.only_in_kraft().topics : 0;
        cluster.say({.nodes = std::move(ends),
                     .what = task.says + lost(topics),
                     .topics_lost = topics,
                     .done = task.what == What::kRest});
      }
    }
    if (!work(cluster, task)) {
      has_begun_ = true;
      return;
    }
    tasks_.pop_front();
    has_begun_ = false;
    restart_.reset();
    stops_.clear();
  }
}

/// The active controller restarts last, whichever it is when a restart is due.
void Operator::put_off_active(const MigrationCluster& cluster) {
  const auto restarts = [](const Task& task) { return task.what == What::kRestartController; };
  if (!restarts(tasks_.front()) || tasks_.front().node != cluster.progress().leader) return;
  const auto end = std::ranges::find_if_not(tasks_, restarts);
  std::rotate(tasks_.begin(), tasks_.begin() + 1, end);
}

void Operator::report_kill(MigrationCluster& cluster, NodeId node, cluster::NodeRestart::Action action) {
  if (action != cluster::NodeRestart::Action::kKilled) return;
  cluster.say({.nodes = {node}, .what = "the grace period ends", .kills = true});
}

void Operator::stop(MigrationCluster& cluster, NodeId node) {
  cluster::NodeRestart& stop = stops_.try_emplace(node, node, grace_of(cluster.spec(), node)).first->second;
  if (!cluster.world().exists(node)) return cluster::shut_down(cluster, node);  // cancels a supervisor's restart
  report_kill(cluster, node, stop.advance(cluster, [] { return Duration{}; }));
}

bool Operator::restart(MigrationCluster& cluster, NodeId node) {
  if (!restart_) restart_.emplace(node, grace_of(cluster.spec(), node));
  const auto action = restart_->advance(cluster, [&] { return cluster.spec().migration.restart.sample(rng_); });
  report_kill(cluster, node, action);
  if (has_begun_ && action == cluster::NodeRestart::Action::kSignalled) {
    const std::string name = cluster::name(node, cluster.spec().naming());
    cluster.say({.nodes = {node},
                 .what = "the operator repeats the interrupted restart of " + name,
                 .is_repeated = true});
  }
  return restart_->is_done();
}

bool Operator::work(MigrationCluster& cluster, const Task& task) {
  const Time now = cluster.world().now();
  const auto for_controllers = [&](auto act) {
    for (const cluster::NodeSpec& node : cluster.spec().coordinators) {
      if (!cluster::is_of_ensemble(node.id)) act(node.id);
    }
  };
  switch (task.what) {
    case What::kRest: return true;
    case What::kWait: return now >= since_ + task.length;
    case What::kStartControllers:
      has_deprovisioned_ = false;
      if (task.anew) cluster.format_controllers();
      for_controllers([&](NodeId node) {
        if (!forgets(cluster.spec().coordinators, node)) {
          cluster.configure(node, {{keys::kMigrationEnable.name, 1}});
        }
        cluster::start_when_possible(cluster.world(), node);
      });
      return true;
    case What::kRestartBroker:
      cluster.set_mode(task.node, task.mode == Mode::kMigrating && forgets(cluster.spec().brokers, task.node)
                                      ? Mode::kZookeeper
                                      : task.mode);
      return restart(cluster, task.node) && cluster.mode(task.node) == task.mode && cluster.serves(task.node) &&
             cluster.all_in_sync();
    case What::kRestartController:
      cluster.configure(task.node, {{keys::kMigrationEnable.name, 0}});
      return restart(cluster, task.node) && cluster.progress().leader.has_value();
    case What::kStopControllers: {
      bool all = true;
      for_controllers([&](NodeId node) {
        if (!cluster.world().exists(node) && !cluster.world().awaits_restart(node)) return;
        stop(cluster, node);
        all = false;
      });
      has_deprovisioned_ = all;
      return all;
    }
    case What::kAwaitDualWrite: return cluster.writes_to_both();
    case What::kDeleteController:
      if (!has_begun_) cluster.delete_controller();
      return cluster.has_deleted();
  }
  return true;
}

}  // namespace kraftsim::migration
