// Command: who is the active controller, and whether it can commit. A leader that is paused, or cut off from the
// majority whose acknowledgements it needs, commands nothing, whatever it believes; so the time without a controller
// counts from the moment of the fault and not from when the leader gives up. A KRaft controller also commits a
// NoOpRecord at a fixed interval, so whatever else keeps it from committing shows as a late commit.
//
// Under ZooKeeper the active controller is a broker, and needs an ensemble with a leader and a quorum that it reaches.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/time.hpp"
#include "sim/model/spec/quorum_mistakes.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/observe/measure/entry.hpp"
#include "sim/observe/measure/presence.hpp"

namespace kraftsim::measure {

/// Nobody could commit.
struct Outage {
  Time from{};
  std::optional<Time> to;              // none: nobody could at the end
  std::optional<NodeId> before;        // the controller until then
  std::map<std::string, Duration> why;  // what kept everybody from it, and for how long; the rest is elections
  std::int64_t attempts = 0;           // to win an election
  Duration no_majority{};              // for so long none could come about
  bool one_voter = false;              // there was no more than one in the end
  bool provisional = false;            // it ended so shortly before the run did that it may yet continue
};

class Command {
 public:
  explicit Command(const cluster::ClusterSpec& spec);

  void set_active(std::optional<NodeId> controller, const Presence& presence, Time at);
  void set_voters(std::vector<NodeId> voters, const Presence& presence, Time at);
  /// The nodes' voter lists and cluster ids are as in this spec.
  void set_files(const cluster::ClusterSpec& spec, const Presence& presence, Time at);
  /// Where each voter is known with its disk (kraft.version 1): this one has a new one, and votes no more.
  void disk_replaced(NodeId voter, const Presence& presence, Time at);
  /// ZooKeeper: the server that leads the ensemble, or none.
  void set_ensemble_leader(std::optional<NodeId> server, const Presence& presence, Time at);
  /// Processes or links have changed.
  void look(const Presence& presence, Time at);
  /// Some controllers get these settings.
  void configured(const cluster::ConfigValues& config);
  /// The active controller has committed. Returns whether that ends an outage.
  bool committed(const Presence& presence, Time at);
  /// The wait for the next commit counts from here, unless that commit is due already.
  void fault_started(Time at);
  /// The controller was not simulated until now, so it owes no commit.
  void skipped_until(Time at);
  /// Begins an outage, backdated to the start of the wait, if the next commit is late. Returns whether it has.
  bool notice_late_commit(const Presence& presence, Time at) { return at > late_after_ && begin_late(presence, at); }
  /// A voter stands for election.
  void stands();
  /// Counts up to the end of the run.
  void finish(Time end);

  [[nodiscard]] const std::optional<NodeId>& active() const { return active_; }
  [[nodiscard]] bool is_voter(NodeId node) const { return std::ranges::count(voters_, node) > 0; }
  /// A majority of the voters is running and connected.
  [[nodiscard]] bool could_elect() const { return majority_; }
  /// The active controller writes NoOpRecords often enough for its commits to show every outage.
  [[nodiscard]] bool measures_commits() const;
  [[nodiscard]] bool is_late() const { return is_late_; }
  /// At some time, a controller whose commits are not measured could commit only over a slow link or disk.
  [[nodiscard]] bool needed_slow_parts() const { return needed_slow_parts_; }
  /// The broker runs, and reaches the nodes that keep its session alive.
  [[nodiscard]] bool keeps_session(NodeId broker, const Presence& presence) const;
  [[nodiscard]] const std::set<NodeId>& replaced_disks() const { return strangers_; }
  /// Since when nobody could commit, if so.
  [[nodiscard]] std::optional<Time> lost_since() const;
  /// Since when the ZooKeeper ensemble has had no leader with a quorum, if so.
  [[nodiscard]] std::optional<Time> ensemble_lost_since() const { return ensemble_lost_; }
  [[nodiscard]] const std::vector<Term>& terms() const { return terms_; }
  /// In order of time; the last one may be under way.
  [[nodiscard]] const std::vector<Outage>& outages() const { return outages_; }

 private:
  void follow(cluster::Coordination coordination);
  void await_commit(Time from);
  bool begin_late(const Presence& presence, Time at);
  [[nodiscard]] bool is_unproven(Time at) const;
  [[nodiscard]] bool can_commit(const Presence& presence) const;
  [[nodiscard]] bool has_majority(NodeId leader, const Presence& presence) const;
  [[nodiscard]] bool could_have_majority(const Presence& presence) const;
  [[nodiscard]] std::string why_nobody(const Presence& presence) const;
  [[nodiscard]] std::string no_majority(const Presence& presence) const;
  [[nodiscard]] cluster::Naming naming() const { return {mode_, ids_}; }
  void count_reason(Time until);

  cluster::Coordination mode_;          // of the scenario
  cluster::NodeIds ids_;
  cluster::Coordination coordination_;  // whose rules hold at present
  std::vector<NodeId> moving_voters_{};  // of a cluster that moves: of both kinds
  std::vector<NodeId> voters_;  // ZooKeeper: the ensemble
  std::vector<NodeId> first_voters_;
  std::set<NodeId> strangers_;  // of the voters, those with a new disk
  std::vector<cluster::Problem> mistakes_;     // in the nodes' files
  std::set<std::pair<NodeId, NodeId>> apart_;  // by those: a candidate, and a voter that its requests do not reach
  std::optional<NodeId> ensemble_leader_;
  std::optional<Time> ensemble_lost_;
  std::optional<NodeId> active_;
  std::vector<Term> terms_;
  std::vector<Outage> outages_;
  bool lost_ = true;
  // The same leader could commit again but has not yet: if it resigns first, the outage has gone on all the time.
  bool unproven_ = false;
  std::string why_;    // nobody can commit since the last look; empty if there is no reason but that nobody is elected
  bool majority_ = true;  // one could come about since then
  bool needed_slow_parts_ = false;
  Time looked_{};
  // ---- the wait for a KRaft controller's next commit ----
  Duration idle_interval_{};  // the longest that any controller has had; Duration::max() without NoOpRecords
  Duration linger_{};         // likewise
  Time committed_at_{};
  Time waits_since_{};
  Time late_after_ = kraft::kNever;  // never during an outage
  bool is_late_ = false;             // until the controller commits or is replaced
};

}  // namespace kraftsim::measure
