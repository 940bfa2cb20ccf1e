// Knows every checker, so that the code that lists invariants need not.
#include "sim/check/card.hpp"

#include <utility>

#include "sim/check/checker.hpp"
#include "sim/check/data/data_promises.hpp"
#include "sim/check/ensemble/checker.hpp"
#include "sim/check/liveness/liveness.hpp"
#include "sim/check/metadata/linearizability.hpp"
#include "sim/check/migration/checker.hpp"
#include "sim/check/engine_findings.hpp"
#include "sim/check/replication/replication_checker.hpp"

namespace kraftsim::check {

Violation violation_of(const Card& card, std::string detail) {
  return {.invariant = card.name, .detail = std::move(detail), .kind = card.kind, .assumptions = card.assumptions};
}

std::vector<Card> promises() {
  std::vector<Card> cards{kAssertion};
  const auto add = [&cards](const auto& more) { cards.insert(cards.end(), more.begin(), more.end()); };
  add(invariants());
  add(ensemble_invariants());
  add(migration_invariants());
  add(ClientHistory::kInvariants);
  add(DataPromises::kInvariants);
  add(engine_invariants());
  add(replication_invariants());
  add(liveness_demands());
  return cards;
}

}  // namespace kraftsim::check
