// The faults that `swarm FILE` and `explore` inject into one failure domain. Each ends by itself, and none destroys a
// disk. This file decides what a fault does; fault_episodes.hpp decides when.
#pragma once

#include <string_view>
#include <vector>

#include "sim/analysis/swarm/dice.hpp"
#include "sim/analysis/swarm/failure_domains.hpp"
#include "sim/model/faults/fault.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

/// A fault type that is declared as generated.
struct DomainFaultType {
  std::string_view name;  // in a scenario
  cluster::FaultUse use;
  cluster::FaultAction blank;  // with no key stated
  bool is_requested = false;   // the user has named the types to generate

  /// A fault of this type, with random values for its other keys.
  [[nodiscard]] cluster::FaultAction generate(Dice& dice, const FailureDomain& domain, kraft::Duration length) const;
  /// The domains in which the effect of this fault is modelled.
  [[nodiscard]] std::vector<const FailureDomain*> suitable(const std::vector<FailureDomain>& domains,
                                                           const cluster::ClusterSpec& spec) const;
};

/// The object that a scenario has under the fault's name.
[[nodiscard]] Document keys_of(const cluster::FaultAction& action);
/// In the order of their ranks.
[[nodiscard]] std::vector<DomainFaultType> domain_fault_types(bool are_requested = false);

}  // namespace kraftsim::scenario
