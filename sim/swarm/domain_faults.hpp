// The faults that `swarm FILE` injects into one failure domain. Each ends by itself, and none destroys a disk.
// This file decides what a fault does; fault_episodes.hpp decides when.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "sim/cluster/spec.hpp"
#include "sim/support/document.hpp"
#include "sim/swarm/dice.hpp"
#include "sim/swarm/failure_domains.hpp"

namespace kraftsim::scenario {

struct DomainFaultType {
  /// When the fault is placed on brokers. No setting makes a cluster survive a stalled data disk, so that one is only
  /// for scenarios that describe their brokers' storage.
  enum class OnBrokers : std::uint8_t { kAlways, kWithRecoveryModel };

  std::string_view name;  // in a scenario
  std::uint64_t weight = 1;
  OnBrokers on_brokers = OnBrokers::kAlways;
  /// The fault's keys, for these targets and this duration.
  Document (*generate)(Dice& dice, const Document& targets, kraft::Duration length) = nullptr;

  /// The domains in which the effect of this fault is modelled.
  [[nodiscard]] std::vector<const FailureDomain*> suitable(const std::vector<FailureDomain>& domains,
                                                           const cluster::ClusterSpec& spec) const;
};

/// The value of a fault's `node`.
[[nodiscard]] Document targets_of(const FailureDomain& domain);
[[nodiscard]] std::span<const DomainFaultType> domain_fault_types();

}  // namespace kraftsim::scenario
