// Matches violations against the signatures of the known Kafka bugs, and records the hits of a run.
//
// A signature describes the cause of a bug, and applies only to an affected release. Any other violation is left as it
// is. Native nodes have only the deadlock of two voters, which is a property of the protocol, and the bugs that are
// marked KnownBug::is_native.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/node/message.hpp"
#include "sim/model/kafka_engine/build_changes.hpp"
#include "sim/observe/check/committed_history.hpp"
#include "sim/observe/check/known_bug_hit.hpp"
#include "sim/observe/check/known_bugs.hpp"
#include "sim/observe/check/known_bugs/leader_history.hpp"
#include "sim/observe/check/known_bugs/leader_search.hpp"
#include "sim/observe/check/known_bugs/voter_scan.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

class KnownBugDetector {
 public:
  /// To be called when an external node starts. `release` is as its engine reports it.
  void set_build(std::size_t node, std::string release, external::BuildChanges changes = {});

  /// Whether any build of the run has had the bug. A native run has the bugs that no release has fixed.
  [[nodiscard]] bool applies(KnownBugId bug) const;
  /// Whether the node's running or last process has it.
  [[nodiscard]] bool applies(KnownBugId bug, std::size_t node) const;
  /// Makes the bug the cause of a violation that ends the run, if it applies.
  void attribute(KnownBugId bug, Violation& violation, Time now);
  /// For a violation that has the bug's signature: true if the run can continue.
  [[nodiscard]] bool tolerates(KnownBugId bug, Violation& violation, Time now);

  /// To be called for every step of a node on an external engine, before the invariants are checked.
  void observe(const Step& step);
  /// True if a known bug caused the violation and the run can continue. If a known bug caused it and safety is
  /// affected, adds the name of the bug to the violation.
  [[nodiscard]] bool tolerates(Violation& violation, const Step& step, const CommittedHistory& committed);

  /// Whether a controller with this bug wrote the last record of the node's image. It may be another node's.
  [[nodiscard]] bool is_written_with(KnownBugId bug, const Step& step) const;

  /// To be called when the node's controller has handled this request.
  void observe_deletion(const kraft::node::DeleteTopicsRequest& request, const Step& step,
                        const CommittedHistory& committed);
  /// True if a known bug caused the deletion of this topic to be rejected although the topic existed.
  [[nodiscard]] bool tolerates_rejected_deletion(const std::string& topic, const Violation& violation);

  /// True if a known bug halted the node's last process at its start, and will halt every later one.
  [[nodiscard]] bool cannot_start(std::size_t node) const;
  /// True if the node is an observer that still follows a leader after its fetch timeout.
  [[nodiscard]] bool rejects_pre_votes(std::size_t node) const;
  /// True if the node has stopped searching for a leader without asking its bootstrap servers.
  [[nodiscard]] bool ignores_bootstrap_servers(std::size_t node) const;
  /// The bug that keeps this node from catching up with `leader`. `knows_no_voter`: no voter of its log is reachable.
  [[nodiscard]] std::optional<KnownBugId> explain_lag(std::size_t node, kraft::raft::LeaderAndEpoch leader,
                                                      bool knows_no_voter) const;

  /// Counts an occurrence after which the run continues.
  void record(KnownBugId bug, const Violation& violation, Time now);
  [[nodiscard]] const std::vector<KnownBugHit>& hits() const { return hits_; }

 private:
  struct Build {
    std::string release{};
    external::BuildChanges changes{};

    [[nodiscard]] bool has(KnownBugId bug) const;
  };
  /// Of a node's running process, or of its last one.
  struct Process {
    VoterScan scan{};
    LeaderSearch search{};
    LeaderHistory history{};
    kraft::raft::Role role{};
    kraft::raft::LeaderAndEpoch leader{};
    bool cannot_start = false;
    bool is_voter = false;
    bool is_only_voter = false;
    bool leader_is_bootstrap_server = false;
  };
  struct Match {
    KnownBugId bug{};
    bool violates_safety = false;
    bool is_new = true;  // false if an invariant has found the same occurrence again
  };

  [[nodiscard]] const Process* process(std::size_t node) const;
  [[nodiscard]] std::optional<Match> match(const Violation& violation, const Step& step,
                                           const CommittedHistory& committed) const;
  [[nodiscard]] std::optional<Match> match_unsynced_commit(const Step& step, const CommittedHistory& committed) const;
  [[nodiscard]] static std::optional<KnownBugId> match_busy_loop(const Step& step, const Process& process);
  [[nodiscard]] bool matches_fenced_leader(const Step& step) const;
  KnownBugHit& hit_of(KnownBugId bug, const Violation& violation, Time now);

  std::vector<Build> builds_;                         // one for each start of an external node
  std::map<std::size_t, std::size_t> build_of_node_;  // indexes in `builds_`
  std::map<Epoch, std::size_t> build_of_writer_;      // of each epoch that Kafka's controller has led
  std::vector<std::optional<Process>> processes_;     // by the index of the node; empty for a native node
  std::map<std::string, Time> stale_lookups_;         // the topics that a lagging controller did not find, and when
  std::vector<KnownBugHit> hits_;
};

}  // namespace kraftsim::check
