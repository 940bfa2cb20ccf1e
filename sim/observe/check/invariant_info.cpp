// Knows every checker, so that the code that lists invariants need not.
#include "sim/observe/check/invariant_info.hpp"

#include <utility>

#include "sim/observe/check/checker.hpp"
#include "sim/observe/check/data/data_invariants.hpp"
#include "sim/observe/check/ensemble/checker.hpp"
#include "sim/observe/check/liveness/liveness.hpp"
#include "sim/observe/check/metadata/linearizability.hpp"
#include "sim/observe/check/migration/checker.hpp"
#include "sim/observe/check/engine_findings.hpp"
#include "sim/observe/check/replication/replication_checker.hpp"

namespace kraftsim::check {

Violation violation_of(const InvariantInfo& info, std::string detail) {
  return {.invariant = info.name, .detail = std::move(detail), .kind = info.kind, .assumptions = info.assumptions};
}

std::vector<InvariantInfo> all_invariants() {
  std::vector<InvariantInfo> infos{kAssertion};
  const auto add = [&infos](const auto& more) { infos.insert(infos.end(), more.begin(), more.end()); };
  add(invariants());
  add(ensemble_invariants());
  add(migration_invariants());
  add(ClientHistory::kInvariants);
  add(DataInvariants::kInvariants);
  add(engine_invariants());
  add(replication_invariants());
  add(liveness_demands());
  return infos;
}

}  // namespace kraftsim::check
