// One clause for the failed changes, and one for each setting or feature level that some node did not fit.
#include "sim/measure/upgrade_impact.hpp"

#include <fmt/format.h>

#include <map>
#include <set>

#include "sim/measure/narrative/narrative.hpp"

namespace kraftsim::measure {

std::vector<std::string> upgrade_effects(const Measures& measures) {
  std::int64_t changes = 0;
  std::int64_t failed = 0;
  std::map<std::string, std::set<NodeId>> incompatible;
  for (const Entry& entry : measures.story) {
    if (entry.kind == Kind::kAdminChange) {
      ++changes;
      failed += entry.count.value_or(0);
    }
    if (entry.kind != Kind::kIncompatibleNode) continue;
    for (const cluster::Reason& reason : entry.reasons) incompatible[reason.key].insert(entry.nodes.front());
  }
  std::vector<std::string> clauses;
  if (failed > 0) {
    clauses.push_back(fmt::format("{} of {} to finalize a feature or unregister a broker did not succeed", failed,
                                  plural(changes, "request", "requests")));
  }
  for (const auto& [key, nodes] : incompatible) {
    clauses.push_back(fmt::format("{} conflicted with the cluster over {}",
                                  cluster::names({nodes.begin(), nodes.end()}, measures.coordination), key));
  }
  return clauses;
}

}  // namespace kraftsim::measure
