// Makes the step and asks. Most events concern one node; what the data plane did is not for these invariants.
#include "sim/check/ensemble/checker.hpp"

#include <utility>

#include "sim/data/data_plane.hpp"

namespace kraftsim::check {
namespace {

/// Not inlined, because few invariants apply to any one event.
template <class Invariant, class... Others>
[[gnu::noinline]] bool is_violated_in_ensemble(std::optional<Violation>& found, const ensemble::Step& step,
                                               Invariant& invariant, Others&... others) {
  Broken broken = invariant.check(step, others...);
  if (broken) found = violation_of(Invariant::kCard, std::move(*broken));
  return broken.has_value();
}

}  // namespace

const std::vector<Card>& ensemble_invariants() {
  using namespace ensemble;
  // tidy: allow(static) because it is a constant table.
  static const std::vector<Card> kCards = {
      OneEnsembleLeader::kCard,        SameTransactions::kCard,     LeaderHasCommitted::kCard,
      MajorityHasCommitted::kCard,     EphemeralsMatchSessions::kCard, NoEarlySessionExpiry::kCard,
      MonotonicReads::kCard,       WatchesFireOnce::kCard,      WatchesMissNothing::kCard,
      OneControllerPerEpoch::kCard,     OldControllersWriteNothing::kCard, PartitionStatesSound::kCard,
  };
  return kCards;
}

std::optional<Violation> EnsembleChecker::after_event(const zookeeper::ZookeeperCluster& cluster,
                                                      const world::Happening& happening) {
  const auto* arrived = get_if<world::Arrived>(&happening.what);
  if (arrived != nullptr && cluster::channel::is_data(arrived->channel)) return std::nullopt;
  if (arrived != nullptr && !zookeeper::carries_packets(*arrived)) arrived = nullptr;
  const NodeId node = visit(
      []<class What>(const What& what) {
        if constexpr (requires { what.node; }) {
          return what.node;
        } else {
          return NodeId(-1);
        }
      },
      happening.what);
  // Empty servers serve no session, so they add nothing to the history.
  if (!cluster.wiped().empty() && cluster.servers().contains(node) && cluster.server(node).is_empty() &&
      cluster.server(node).is_leader()) {
    return std::nullopt;
  }
  const ensemble::Step step(cluster, ++steps_, arrived, node);
  std::optional<Violation> found;
  const auto ask = [&](auto& invariant, auto&... others) {
    return invariant.applies(step) && is_violated_in_ensemble(found, step, invariant, others...);
  };
  static_cast<void>(
      ask(one_ensemble_leader_) || ask(same_transactions_) || ask(leader_has_committed_, same_transactions_) ||
      ask(majority_has_committed_) || ask(ephemerals_live_as_sessions_) || ask(sessions_expire_of_silence_) ||
      ask(clients_never_go_back_) || ask(watches_fire_once_) || ask(watches_miss_nothing_, watches_fire_once_) ||
      ask(one_controller_an_epoch_) || ask(old_controllers_write_nothing_) || ask(partition_states_sound_));
  return found;
}

}  // namespace kraftsim::check
