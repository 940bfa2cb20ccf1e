// Records where a replica has sent its Fetch requests since a leader last answered one.
// The signatures of the liveness bugs, and those that depend on the fetch timer, are stated in these terms.
#pragma once

#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

class LeaderSearch {
 public:
  /// Follows a step of a running process.
  void observe(const Step& step);

  /// The node has been a follower for a fetch timeout without a response from its leader, or the leader has resigned.
  [[nodiscard]] bool fetch_timer_expired() const { return fetch_timer_expired_; }
  /// The node has had its present role and epoch for this long.
  [[nodiscard]] bool has_waited(kraft::Duration timeout) const { return has_elapsed(role_since_, timeout); }
  /// The node still has the role and epoch with which its process started.
  [[nodiscard]] bool in_initial_state() const { return in_initial_state_; }
  /// It had the opportunity to ask a bootstrap server for the leader, and has asked none.
  [[nodiscard]] bool ignores_bootstrap_servers() const { return had_opportunity_ && !asked_bootstrap_server_; }
  /// Since its fetch timer expired, it has repeatedly asked bootstrap servers and not its leader.
  [[nodiscard]] bool ignores_leader() const { return fetches_past_leader_ >= kRepeatedly; }
  /// Its FetchSnapshot requests have repeatedly failed with UNKNOWN_SERVER_ERROR, and no fetch has succeeded since.
  [[nodiscard]] bool retries_failed_snapshot() const { return failed_snapshot_fetches_ >= kRepeatedly; }
  /// Since its last Fetch, it has repeatedly asked its leader to change the voter set.
  [[nodiscard]] bool retries_voter_change() const { return voter_changes_since_fetch_ >= kRepeatedly; }
  /// Its last Fetch went to the leader while the one before awaited a bootstrap server, and the update timer was due.
  [[nodiscard]] bool fetched_on_update_timer() const { return fetched_on_update_timer_; }

 private:
  static constexpr int kRepeatedly = 3;

  [[nodiscard]] bool has_elapsed(Time since, kraft::Duration timeout) const;
  void note_fetch(const Message& fetch, const NodeView& node);

  Time clock_{};  // the latest reading of the node's clock, because Kafka's timers do not run backwards
  Time role_since_{};
  Time fetch_timer_since_{};
  kraft::CorrelationId last_fetch_{};
  Time last_fetch_at_{};
  bool fetch_timer_expired_ = false;
  bool leader_resigned_ = false;  // EndQuorumEpoch replaces the fetch timeout by a backoff, which may be zero
  bool in_initial_state_ = true;
  bool had_opportunity_ = false;
  bool asked_bootstrap_server_ = false;
  bool fetched_on_update_timer_ = false;
  bool asked_other_last_ = false;
  bool awaits_leader_ = false;  // its last Fetch went to its leader and has had no response
  int fetches_past_leader_ = 0;
  int failed_snapshot_fetches_ = 0;
  int voter_changes_since_fetch_ = 0;
};

}  // namespace kraftsim::check
