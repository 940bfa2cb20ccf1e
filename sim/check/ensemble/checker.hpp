// EnsembleChecker: all invariants of a cluster that ZooKeeper coordinates, after every event; a value, so that a copied
// run goes on being checked. Under KRaft there is no ensemble, and Checker judges.
#pragma once

#include <optional>
#include <vector>

#include "sim/check/ensemble/history.hpp"
#include "sim/check/ensemble/kafka.hpp"
#include "sim/check/ensemble/sessions.hpp"
#include "sim/check/ensemble/watches.hpp"

namespace kraftsim::check {

/// The cards of all of them, in the order in which they are asked.
[[nodiscard]] const std::vector<Card>& ensemble_invariants();

class EnsembleChecker {
 public:
  /// To be called after each event that the cluster handled.
  [[nodiscard]] std::optional<Violation> after_event(const zookeeper::ZookeeperCluster& cluster,
                                                     const world::Happening& happening);

 private:
  std::uint64_t steps_ = 0;
  ensemble::OneEnsembleLeader one_ensemble_leader_;
  ensemble::SameTransactions same_transactions_;
  ensemble::LeaderHasCommitted leader_has_committed_;
  ensemble::MajorityHasCommitted majority_has_committed_;
  ensemble::EphemeralsMatchSessions ephemerals_live_as_sessions_;
  ensemble::NoEarlySessionExpiry sessions_expire_of_silence_;
  ensemble::MonotonicReads clients_never_go_back_;
  ensemble::WatchesFireOnce watches_fire_once_;
  ensemble::WatchesMissNothing watches_miss_nothing_;
  ensemble::OneControllerPerEpoch one_controller_an_epoch_;
  ensemble::OldControllersWriteNothing old_controllers_write_nothing_;
  ensemble::PartitionStatesSound partition_states_sound_;
};

}  // namespace kraftsim::check
