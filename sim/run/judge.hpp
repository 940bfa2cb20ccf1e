// Judge: whether a run kept its promises. It asks the invariants after every event, keeps what clients were told until
// it can be said whether that fits together, and knows when a fault is to blame and not the code.
#pragma once

#include <optional>
#include <string>

#include "core/base/boxed.hpp"
#include "sim/model/cluster.hpp"
#include "sim/run/run.hpp"
#include "sim/observe/check/finding.hpp"

namespace kraftsim::check {
class CommittedHistory;
class KnownBugDetector;
struct Violation;
}

namespace kraftsim::scenario {

class Judge {
 public:
  /// `spec` must outlive it.
  explicit Judge(const cluster::ClusterSpec& spec);

  void after_event(const model::Cluster& cluster, const world::Happening& happening);
  /// The next two are for KRaft only, whose committed history says what answers were right.
  void asked(const cluster::Operation& operation, Time now);
  void answered(const cluster::OperationDone& done, Time at, const model::Cluster& cluster);
  /// What was observed, under either coordination.
  void observed(const cluster::Fact& fact, const model::Cluster& cluster);
  /// The run is over: unless a safety violation ended it, whether what clients saw fits together.
  void at_the_end(const model::Cluster& cluster);

  /// Applies the exemptions. A safety violation ends the run, unless it is an allowed loss. A liveness violation does
  /// not, so that it cannot hide a later loss. The verdict comes from the first event that is not exempt.
  void violated(const check::Violation& violation, const model::Cluster& cluster);
  /// Precedes `assertion_failed` if the cluster was handling an event.
  void failed_to_handle(const world::Happening& event, const model::Cluster& cluster);
  void assertion_failed(std::string detail, const model::Cluster& cluster);
  void end() { over_ = true; }
  /// The remaining checks cannot be made. An earlier violation still decides the verdict.
  void end_inconclusive(ReasonCode code, std::string detail);

  [[nodiscard]] bool over() const { return over_; }
  /// The promise that was broken and how, "ElectionSafety: ..."; empty: none was.
  [[nodiscard]] std::string broken() const { return invariant_ ? *invariant_ + ": " + detail_ : std::string(); }
  /// Under KRaft, what was committed so far.
  [[nodiscard]] const check::CommittedHistory& committed() const;
  [[nodiscard]] check::KnownBugDetector& known_bugs();
  /// See ReplicationChecker::pending_recovery. None with native replication.
  [[nodiscard]] std::optional<check::Finding> pending_replication(const std::vector<cluster::NodeId>& healed);
  /// A violation that ends the run even if a known bug explains it.
  void violated(const check::Finding& finding, const model::Cluster& cluster);
  /// Fills in the verdict and what belongs to it; times as the world has them.
  void report(RunResult& result) const;

 private:
  [[nodiscard]] bool judges() const { return spec_->coordination == Coordination::kKraft; }

  struct Checkers;  // what sim/observe/check remembers of the run, to judge it by

  const cluster::ClusterSpec* spec_;
  kraft::Boxed<Checkers> checkers_;
  bool over_ = false;
  bool safety_violated_ = false;  // even if exempt: the checkers' histories are no longer valid
  bool verdict_is_of_safety_ = false;
  Verdict verdict_ = Verdict::kHeld;
  std::optional<std::string> invariant_;
  std::string detail_;
  InconclusiveReason reason_;
  Time violated_at_{};
};

}  // namespace kraftsim::scenario
