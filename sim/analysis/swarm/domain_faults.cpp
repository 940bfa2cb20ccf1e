// The generated types, their order and their keys all follow from the declarations in sim/model/faults.
#include "sim/analysis/swarm/domain_faults.hpp"

#include <algorithm>
#include <optional>
#include <string>

#include "core/base/check.hpp"
#include "sim/scenario/failure_rate.hpp"
#include "sim/scenario/fault_text.hpp"

namespace kraftsim::scenario {

cluster::FaultAction DomainFaultType::generate(Dice& dice, const FailureDomain& domain, kraft::Duration length) const {
  std::vector<cluster::Target> targets;
  for (const std::string& text : domain.targets) {
    const std::optional<cluster::Target> target = cluster::parse_target(text);
    ENSURE(target.has_value(), "a failure domain has valid targets");
    targets.push_back(*target);  // NOLINT(bugprone-unchecked-optional-access): ENSURE has checked it
  }
  cluster::FaultAction action = with_length(with_targets(blank, targets), length);
  randomize(action, dice.rng());
  return action;
}

std::vector<const FailureDomain*> DomainFaultType::suitable(const std::vector<FailureDomain>& domains,
                                                            const cluster::ClusterSpec& spec) const {
  using cluster::OnBrokers;
  const bool has_topics = !spec.topics.empty() || !spec.workload.create_topics.empty();
  const bool on_named_brokers = use.on_brokers == OnBrokers::kOnRequest && is_requested;
  std::vector<const FailureDomain*> found;
  for (const FailureDomain& domain : domains) {
    if (use.on_brokers == OnBrokers::kAlways || !domain.has_brokers || !has_topics ||
        (on_named_brokers && !domain.has_unnamed_brokers)) {
      found.push_back(&domain);
    }
  }
  return found;
}

Document keys_of(const cluster::FaultAction& action) {
  return parse_document(to_json({.action = action})).at(std::string(info_of(action).name));
}

std::vector<DomainFaultType> domain_fault_types(bool are_requested) {
  std::vector<DomainFaultType> types;
  for (const cluster::FaultAction& kind : cluster::fault_kinds()) {
    if (!use_of(kind).is_generated()) continue;
    types.push_back({.name = info_of(kind).name, .use = use_of(kind), .blank = kind, .is_requested = are_requested});
  }
  const auto rank = [](const DomainFaultType& type) { return type.use.rank; };
  std::ranges::sort(types, {}, rank);
  ENSURE(std::ranges::adjacent_find(types, {}, rank) == types.end(), "each generated fault type has its own rank");
  return types;
}

}  // namespace kraftsim::scenario
