// Who broke what, unless a disk did.
#include "sim/run/judge.hpp"

#include <algorithm>
#include <utility>

#include "sim/check/checker.hpp"
#include "sim/check/data/data_promises.hpp"
#include "sim/check/ensemble/checker.hpp"
#include "sim/check/metadata/linearizability.hpp"
#include "sim/check/migration/checker.hpp"
#include "sim/cluster/quorum_mistakes.hpp"
#include "sim/kraft/kraft_cluster.hpp"
#include "sim/migration/cluster.hpp"

namespace kraftsim::scenario {
namespace {

bool of_one_process(std::string_view invariant) {
  const auto is_it = [&](const check::Card& card) { return card.of_one_process && card.name == invariant; };
  return std::ranges::any_of(check::invariants(), is_it);
}

bool voters_may_change(const cluster::ClusterSpec& spec) {
  return spec.kraft_version > 0 || !spec.workload.quorum_changes.empty();
}

}  // namespace

std::optional<std::string> durability_lost(const cluster::ControlPlane& plane, const cluster::ClusterSpec& spec) {
  if (cluster::disagree_about_voters(spec)) {
    std::string why;
    for (const cluster::Problem& mistake : cluster::mistakes_in_files(spec)) {
      why += (why.empty() ? "" : "; ") + line(mistake);
    }
    return why;
  }
  // Whoever begins a move anew with the /migration of the last one writes over what ZooKeeper has.
  if (spec.coordination == cluster::Coordination::kMigration && spec.migration.forget_migration &&
      static_cast<const migration::MigrationCluster&>(plane).quorums() > 1) {
    return "unrecoverable by design: the roll-back left /migration behind, and the new quorum took it for its own";
  }
  if (const std::vector<cluster::NodeId> misled = plane.misled(); !misled.empty()) {
    return "unrecoverable by design: " + cluster::names(misled, spec.coordination) +
           " took for whole what was damaged on " + (misled.size() == 1 ? "its disk" : "their disks");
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
  return "unrecoverable by design: of " + std::to_string(voters) + " voters, " +
         cluster::names(forgetful, spec.coordination) + " lost what " +
         (forgetful.size() == 1 ? "its disk" : "their disks") + " had called durable";
}

struct Judge::Promises {
  check::Checker kraft;
  check::EnsembleChecker ensemble;  // ZooKeeper
  check::MigrationChecker migration;
  int quorum = 1;  // of a cluster that moves: a new one has a history of its own
  check::ClientHistory clients;
  check::DataPromises data;
};

Judge::Judge(const cluster::ClusterSpec& spec) : spec_(&spec), promises_(std::in_place) {}

const check::CommittedHistory& Judge::committed() const { return promises_->kraft.committed(); }

void Judge::after_event(const cluster::ControlPlane& plane, const world::Happening& happening) {
  std::optional<check::Violation> broken;
  if (spec_->coordination == cluster::Coordination::kMigration) {
    const auto& cluster = static_cast<const migration::MigrationCluster&>(plane);
    if (std::exchange(promises_->quorum, cluster.quorums()) != cluster.quorums()) promises_->kraft = {};
    broken = promises_->kraft.after_event(cluster.kraft_part(), happening);
    if (!broken) broken = promises_->ensemble.after_event(cluster.zookeeper_part(), happening);
    if (!broken) broken = promises_->migration.after_event(cluster);
  } else if (judges()) {
    broken = promises_->kraft.after_event(static_cast<const kraft_host::KraftCluster&>(plane), happening);
  } else {
    broken = promises_->ensemble.after_event(static_cast<const zookeeper::ZookeeperCluster&>(plane), happening);
  }
  if (broken) violated(broken->invariant, broken->detail, plane);
}

void Judge::asked(const cluster::Operation& operation, Time now) {
  if (judges()) promises_->clients.call(operation, now);
}

void Judge::answered(const cluster::OperationDone& done, Time at, const cluster::ControlPlane& plane) {
  if (!judges()) return;
  const auto broken = promises_->clients.answer(done.operation, done.error, at, committed());
  if (broken) violated(broken->invariant, broken->detail, plane);
}

void Judge::observed(const cluster::Fact& fact, const cluster::ControlPlane& plane) {
  if (const auto broken = promises_->data.judge(fact)) violated(broken->invariant, broken->detail, plane);
}

void Judge::at_the_end(const cluster::ControlPlane& plane) {
  if (verdict_ != Verdict::kHeld) return;
  if (const auto broken = promises_->migration.at_the_end()) violated(broken->invariant, broken->detail, plane);
  if (!judges() || verdict_ != Verdict::kHeld) return;
  if (const auto broken = promises_->clients.judge(committed())) violated(broken->invariant, broken->detail, plane);
}

void Judge::end(Verdict verdict, std::string detail) {
  verdict_ = verdict;
  detail_ = std::move(detail);
  over_ = true;
}

void Judge::violated(std::string invariant, std::string detail, const cluster::ControlPlane& plane) {
  violated_at_ = plane.world().now();
  if (const auto excuse = durability_lost(plane, *spec_); excuse && !of_one_process(invariant)) {
    end(Verdict::kInconclusive, *excuse + "; then " + invariant + ": " + detail);
    return;
  }
  invariant_ = std::move(invariant);
  end(Verdict::kViolated, std::move(detail));
}

void Judge::report(RunResult& result) const {
  result.verdict = verdict_;
  result.invariant = invariant_;
  result.detail = detail_;
  result.violated_at = violated_at_;
  result.markers = promises_->kraft.markers();
}

}  // namespace kraftsim::scenario
