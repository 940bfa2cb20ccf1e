// The candidate causes that `explain` tests: faults, settings, and the disks, links and clocks of single nodes.
// Nothing is run here; a candidate becomes a cause only if the reruns confirm it.
#pragma once

#include <optional>
#include <vector>

#include "sim/explain/explain.hpp"

namespace kraftsim::scenario {

[[nodiscard]] std::vector<Settled> faults_of(const RunResult& run);
/// Whether the fault began before the effect ended.
[[nodiscard]] bool may_cause(const Settled& fault, const Effect& effect);
/// Every fault that may be a cause, each by itself; if there are very many, the least likely ones together.
[[nodiscard]] std::vector<Tried> faults_to_try(const std::vector<Settled>& faults, const Effect& effect,
                                               Coordination coordination);
/// Settings that are warned of; then every other one that the scenario states and that is not Kafka's or ZooKeeper's
/// default, wherever it stands.
[[nodiscard]] std::vector<Tried> settings_to_try(const Document& document, const cluster::ClusterSpec& spec);
/// The scenario's release, if a later one does something otherwise.
[[nodiscard]] std::optional<Tried> release_to_try(const Document& document, Coordination coordination);
/// What later releases do otherwise than the scenario's, setting by setting: `text` names the tickets.
[[nodiscard]] std::vector<Tried> tickets_to_try(const Document& document, Coordination coordination);
/// The hardware that the scenario states: disks, processors, clocks, links, packet loss and recorded GC pauses.
[[nodiscard]] std::vector<Tried> surroundings_to_try(const Document& document, const cluster::ClusterSpec& spec);
/// The timeouts that the effect waited out and that the scenario leaves at their defaults. Each is halved, or
/// quadrupled if a process exited because of it.
[[nodiscard]] std::vector<Tried> defaults_to_try(const Document& document, const cluster::ClusterSpec& spec,
                                                 const RunResult& run, const Effect& effect);
/// The controller that was active when the effect began, if the scenario gives it settings or links of its own.
[[nodiscard]] std::optional<cluster::NodeId> distinguished_controller(const Document& document, const RunResult& run,
                                                                      const Effect& effect);

/// With the setting's other value.
[[nodiscard]] Document with(const Document& document, const Tried& setting);

}  // namespace kraftsim::scenario
