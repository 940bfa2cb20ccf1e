// Makes the step and asks. Most events concern one node; what the data plane did is not for these invariants.
#include "sim/observe/check/ensemble/checker.hpp"

#include <utility>

#include "sim/model/data/data_plane.hpp"
#include "sim/observe/check/detail/ensemble/history.hpp"
#include "sim/observe/check/detail/ensemble/kafka.hpp"
#include "sim/observe/check/detail/ensemble/sessions.hpp"
#include "sim/observe/check/detail/ensemble/watches.hpp"

namespace kraftsim::check {
namespace {

using EnsembleInvariants = InvariantList<ensemble::HistoryInvariants, ensemble::SessionInvariants,
                                         ensemble::WatchInvariants, ensemble::KafkaInvariants>;

/// Not inlined, because few invariants apply to any one event.
template <class Invariant>
[[gnu::noinline]] bool is_violated_in_ensemble(std::optional<Violation>& found, const ensemble::Step& step,
                                               Invariant& invariant, EnsembleInvariants& all) {
  Broken broken = [&] {
    if constexpr (requires { invariant.check(step, all); }) {
      return invariant.check(step, all);
    } else {
      return invariant.check(step);
    }
  }();
  if (broken) found = violation_of(Invariant::kInfo, std::move(*broken));
  return broken.has_value();
}

template <class Invariant>
[[gnu::always_inline]] inline bool find_violation(std::optional<Violation>& found, const ensemble::Step& step,
                                                  Invariant& invariant, EnsembleInvariants& all) {
  return invariant.applies(step) && is_violated_in_ensemble(found, step, invariant, all);
}

template <class... Members>
[[gnu::always_inline]] inline bool find_violation(std::optional<Violation>& found, const ensemble::Step& step,
                                                  InvariantList<Members...>& list, EnsembleInvariants& all) {
  return (find_violation(found, step, static_cast<Members&>(list), all) || ...);
}

}  // namespace

std::vector<InvariantInfo> ensemble_invariants() { return EnsembleInvariants::descriptors(); }

struct EnsembleChecker::Invariants {
  EnsembleInvariants all;
};

EnsembleChecker::EnsembleChecker() : invariants_(std::in_place) {}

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
  find_violation(found, step, invariants_->all, invariants_->all);
  return found;
}

}  // namespace kraftsim::check
