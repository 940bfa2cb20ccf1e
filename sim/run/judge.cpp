// Passes events to the checkers, and turns their violations into a verdict.
#include "sim/run/judge.hpp"

#include <utility>
#include <vector>

#include "sim/model/kraft/kraft_cluster.hpp"
#include "sim/model/migration/cluster.hpp"
#include "sim/observe/check/broken_assumptions.hpp"
#include "sim/observe/check/checker.hpp"
#include "sim/observe/check/data/data_invariants.hpp"
#include "sim/observe/check/engine_findings.hpp"
#include "sim/observe/check/ensemble/checker.hpp"
#include "sim/observe/check/metadata/linearizability.hpp"
#include "sim/observe/check/migration/checker.hpp"
#include "sim/observe/check/replication/replication_checker.hpp"

namespace kraftsim::scenario {

struct Judge::Checkers {
  check::Checker kraft;
  check::EnsembleChecker ensemble;  // ZooKeeper
  check::MigrationChecker migration;
  int quorum = 1;  // of a cluster that moves: a new one has a history of its own
  check::ClientHistory clients;
  check::DataInvariants data;
  check::ReplicationChecker replication;
  std::vector<check::BrokenAssumption> broken_for_failed_event;

  /// Out of line, because the temporary checker needs a large stack frame.
  [[gnu::noinline]] void restart_kraft() { kraft = {}; }
};

Judge::Judge(const cluster::ClusterSpec& spec) : spec_(&spec), checkers_(std::in_place) {}

const check::CommittedHistory& Judge::committed() const { return checkers_->kraft.committed(); }

check::KnownBugDetector& Judge::known_bugs() { return checkers_->kraft.known_bugs(); }

void Judge::after_event(const model::Cluster& cluster, const world::Happening& happening) {
  const auto holds = [&](const std::optional<check::Violation>& broken) {
    if (broken) violated(*broken, cluster);
    return !broken;
  };
  if (judges()) {
    const auto& kraft = *cluster.kraft();
    if (!holds(checkers_->kraft.after_event(kraft, happening))) return;
    if (!kraft.engine().incidents().findings.empty() &&
        !holds(check::check_engine_findings(kraft, checkers_->replication, known_bugs()))) {
      return;
    }
    if (!spec_->kafka_replication) return;
    const auto finding = checkers_->replication.after_event(kraft.engine().replica_updates(), committed());
    if (finding) violated(*finding, cluster);
  } else if (spec_->coordination == cluster::Coordination::kMigration) {
    const auto& migration = *cluster.migration();
    if (std::exchange(checkers_->quorum, migration.quorums()) != migration.quorums()) checkers_->restart_kraft();
    if (holds(checkers_->kraft.after_event(*cluster.kraft(), happening)) &&
        holds(checkers_->ensemble.after_event(*cluster.zookeeper(), happening))) {
      std::optional<check::Violation> violation = checkers_->migration.after_event(migration);
      const auto bug = violation ? checkers_->migration.signature(*violation, migration) : std::nullopt;
      // A known bug ends the run, and is never the second violation, so that it cannot hide an unexplained one.
      if (bug && verdict_ != Verdict::kViolated) {
        known_bugs().attribute(*bug, *violation, cluster.world().now());
        end();
      }
      holds(violation);
    }
  } else {
    holds(checkers_->ensemble.after_event(*cluster.zookeeper(), happening));
  }
}

[[gnu::cold]] void Judge::violated(const check::Finding& finding, const model::Cluster& cluster) {
  check::Violation violation = check::violation_of(*finding.info, finding.detail);
  if (finding.signature) known_bugs().attribute(*finding.signature, violation, cluster.world().now());
  violated(violation, cluster);
}

std::optional<check::Finding> Judge::pending_replication(const std::vector<cluster::NodeId>& healed) {
  return checkers_->replication.pending_recovery(healed);
}

void Judge::asked(const cluster::Operation& operation, Time now) {
  if (judges()) checkers_->clients.call(operation, now);
}

void Judge::answered(const cluster::OperationDone& done, Time at, const model::Cluster& cluster) {
  if (!judges()) return;
  const auto broken = checkers_->clients.answer(done.operation, done.error, at, committed());
  if (broken) violated(*broken, cluster);
}

void Judge::observed(const cluster::Fact& fact, const model::Cluster& cluster) {
  if (const auto broken = checkers_->data.judge(fact, cluster, *spec_)) violated(*broken, cluster);
}

void Judge::at_the_end(const model::Cluster& cluster) {
  if (safety_violated_) return;
  if (const auto broken = checkers_->migration.at_the_end()) violated(*broken, cluster);
  if (!judges() || safety_violated_) return;
  const auto broken = checkers_->clients.judge(committed(), [&](const auto& topic, const auto& violation) {
    return known_bugs().tolerates_rejected_deletion(topic, violation);
  });
  if (broken) violated(*broken, cluster);
}

void Judge::end_inconclusive(ReasonCode code, std::string detail) {
  end();
  if (verdict_ != Verdict::kHeld) return;
  verdict_ = Verdict::kInconclusive;
  detail_ = std::move(detail);
  reason_ = {code};
}

void Judge::failed_to_handle(const world::Happening& event, const model::Cluster& cluster) {
  checkers_->broken_for_failed_event =
      check::broken_for_event(event, cluster, *spec_, checkers_->data.returned_leader());
}

void Judge::assertion_failed(std::string detail, const model::Cluster& cluster) {
  check::Violation violation = check::violation_of(check::kAssertion, std::move(detail));
  violation.broken_locally = checkers_->broken_for_failed_event;
  violated(violation, cluster);
}

[[gnu::cold]] void Judge::violated(const check::Violation& violation, const model::Cluster& cluster) {
  std::vector<check::BrokenAssumption> broken = check::broken_assumptions(cluster, *spec_);
  broken.insert(broken.end(), violation.broken_locally.begin(), violation.broken_locally.end());
  const auto exemption = check::exemption(violation.assumptions, broken);
  if (exemption && exemption->effect == check::Exemption::Effect::kDataLoss) return;

  const Verdict verdict = exemption ? Verdict::kInconclusive : Verdict::kViolated;
  const std::string sequel = "; then " + violation.invariant + ": " + violation.detail;
  // One event can violate several safety invariants. The last of them is reported, unless that weakens the verdict.
  const bool is_worse = verdict_ == Verdict::kHeld || (!exemption && verdict_ == Verdict::kInconclusive);
  if (is_worse || (verdict == verdict_ && verdict_is_of_safety_)) {
    verdict_ = verdict;
    violated_at_ = cluster.world().now();
    if (!exemption) invariant_ = violation.invariant;
    reason_ = {};
    if (exemption) reason_ = {ReasonCode::kExemption, check::assumption_names({exemption->assumption})};
    detail_ = exemption ? exemption->message + sequel : violation.detail;
    verdict_is_of_safety_ = violation.kind != check::InvariantKind::kLiveness;
  } else if (!safety_violated_) {
    detail_ += sequel;
  }
  if (violation.kind == check::InvariantKind::kLiveness) return;
  safety_violated_ = true;
  end();
}

void Judge::report(RunResult& result) const {
  result.verdict = verdict_;
  result.invariant = invariant_;
  result.detail = detail_;
  result.reason = reason_;
  result.violated_at = violated_at_;
  result.markers = checkers_->kraft.markers();
  result.known_bugs = checkers_->kraft.known_bugs().hits();
}

}  // namespace kraftsim::scenario
