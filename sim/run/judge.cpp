// Who broke what, unless a disk did.
#include "sim/run/judge.hpp"

#include <algorithm>
#include <utility>

#include "sim/check/assumptions.hpp"
#include "sim/check/checker.hpp"
#include "sim/check/data/data_promises.hpp"
#include "sim/check/ensemble/checker.hpp"
#include "sim/check/metadata/linearizability.hpp"
#include "sim/check/migration/checker.hpp"
#include "sim/kraft/kraft_cluster.hpp"
#include "sim/migration/cluster.hpp"

namespace kraftsim::scenario {
namespace {

bool of_one_process(std::string_view invariant) {
  const auto is_it = [&](const check::Card& card) { return card.of_one_process && card.name == invariant; };
  return std::ranges::any_of(check::invariants(), is_it);
}

}  // namespace

struct Judge::Promises {
  check::Checker kraft;
  check::EnsembleChecker ensemble;  // ZooKeeper
  check::MigrationChecker migration;
  int quorum = 1;  // of a cluster that moves: a new one has a history of its own
  check::ClientHistory clients;
  check::DataPromises data;

  /// Out of line, because the temporary checker needs a large stack frame.
  [[gnu::noinline]] void restart_kraft() { kraft = {}; }
};

Judge::Judge(const cluster::ClusterSpec& spec) : spec_(&spec), promises_(std::in_place) {}

const check::CommittedHistory& Judge::committed() const { return promises_->kraft.committed(); }

check::KnownBugDetector& Judge::known_bugs() { return promises_->kraft.known_bugs(); }

void Judge::after_event(const cluster::ControlPlane& plane, const world::Happening& happening) {
  const auto holds = [&](const std::optional<check::Violation>& broken) {
    if (broken) violated(*broken, plane);
    return !broken;
  };
  if (judges()) {
    holds(promises_->kraft.after_event(static_cast<const kraft_host::KraftCluster&>(plane), happening));
  } else if (spec_->coordination == cluster::Coordination::kMigration) {
    const auto& cluster = static_cast<const migration::MigrationCluster&>(plane);
    if (std::exchange(promises_->quorum, cluster.quorums()) != cluster.quorums()) promises_->restart_kraft();
    if (holds(promises_->kraft.after_event(cluster.kraft_part(), happening)) &&
        holds(promises_->ensemble.after_event(cluster.zookeeper_part(), happening))) {
      holds(promises_->migration.after_event(cluster));
    }
  } else {
    holds(promises_->ensemble.after_event(static_cast<const zookeeper::ZookeeperCluster&>(plane), happening));
  }
}

void Judge::asked(const cluster::Operation& operation, Time now) {
  if (judges()) promises_->clients.call(operation, now);
}

void Judge::answered(const cluster::OperationDone& done, Time at, const cluster::ControlPlane& plane) {
  if (!judges()) return;
  const auto broken = promises_->clients.answer(done.operation, done.error, at, committed());
  if (broken) violated(*broken, plane);
}

void Judge::observed(const cluster::Fact& fact, const cluster::ControlPlane& plane) {
  if (const auto broken = promises_->data.judge(fact)) violated(*broken, plane);
}

void Judge::at_the_end(const cluster::ControlPlane& plane) {
  if (verdict_ != Verdict::kHeld) return;
  if (const auto broken = promises_->migration.at_the_end()) violated(*broken, plane);
  if (!judges() || verdict_ != Verdict::kHeld) return;
  const auto broken = promises_->clients.judge(committed(), [&](const auto& topic, const auto& violation) {
    return known_bugs().tolerates_rejected_deletion(topic, violation);
  });
  if (broken) violated(*broken, plane);
}

void Judge::end(Verdict verdict, std::string detail) {
  verdict_ = verdict;
  detail_ = std::move(detail);
  over_ = true;
}

std::optional<std::string> Judge::exemption(const std::string& invariant, const cluster::ControlPlane& plane) const {
  // The signature of a known bug identifies its cause within one process.
  if (of_one_process(invariant) || promises_->kraft.known_bugs().found_safety_violation()) return std::nullopt;
  if (invariant == check::NoFatalFault::kCard.name) return check::assertion_exemption(plane, *spec_);
  const auto broken = check::broken_assumption(plane, *spec_);
  return broken ? std::optional(broken->message) : std::nullopt;
}

[[gnu::cold]] void Judge::violated(const check::Violation& violation, const cluster::ControlPlane& plane) {
  violated(violation.invariant, violation.detail, plane);
}

void Judge::violated(std::string invariant, std::string detail, const cluster::ControlPlane& plane) {
  violated_at_ = plane.world().now();
  if (const auto excuse = exemption(invariant, plane)) {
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
  result.known_bugs = promises_->kraft.known_bugs().hits();
}

}  // namespace kraftsim::scenario
