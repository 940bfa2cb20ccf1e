// Adds recovery times, disk limits, supervision, DNS, upgrades, rolling restarts, located clients and reassignments to
// a generated scenario.
// Each mechanism has its own random stream, so changing one leaves the others and the base scenario as they are.
#pragma once

#include <cstdint>

#include "core/base/time.hpp"
#include "sim/analysis/swarm/dice.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

/// The generated scenario that is being extended.
struct GeneratedScenario {
  Document& document;
  cluster::Coordination coordination;  // kKraft or kZookeeper
  std::int64_t coordinators;           // voters or ZooKeeper servers
  std::int64_t brokers;                // may be 0
  /// The quorum's fetch timeout, or the ZooKeeper session timeout. Generated durations are multiples of it.
  kraft::Duration timeout;
  /// Faults start before this time. In ZooKeeper mode the run continues afterwards, and must be live once they end.
  kraft::Duration horizon;
};

/// Extends one scenario in four. The caller sorts the faults afterwards.
void draw_operations(std::uint64_t seed, const GeneratedScenario& scenario);

// Each is called for half of the extended scenarios, in this order, and may leave a scenario unchanged.
void draw_recovery(Dice& dice, const GeneratedScenario& scenario);
void draw_storage(Dice& dice, const GeneratedScenario& scenario);
void draw_supervision(Dice& dice, const GeneratedScenario& scenario);
void draw_dns(Dice& dice, const GeneratedScenario& scenario);
void draw_roll(Dice& dice, const GeneratedScenario& scenario);
void draw_releases(Dice& dice, const GeneratedScenario& scenario);
void draw_clients(Dice& dice, const GeneratedScenario& scenario);
void draw_partition_changes(Dice& dice, const GeneratedScenario& scenario);
void draw_operator_actions(Dice& dice, const GeneratedScenario& scenario);

/// Adds a topic if there is none. False if the scenario cannot have producers.
[[nodiscard]] bool provide_topics(Dice& dice, const GeneratedScenario& scenario);

}  // namespace kraftsim::scenario
