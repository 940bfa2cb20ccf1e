// The candidate causes that `explain` tests: faults, settings, and the disks, links and clocks of single nodes.
// Nothing is run here; a candidate becomes a cause only if the reruns confirm it.
#pragma once

#include <vector>

#include "sim/analysis/explain/explain.hpp"
#include "sim/analysis/explain/places.hpp"

namespace kraftsim::scenario {

inline constexpr std::size_t kMostTried = 12;  // faults or links that are tested one by one
inline constexpr const char* kReleasePointer = "/kafka";

/// The items of the document's "faults", in the order of Scenario::faults.
[[nodiscard]] std::vector<Stated> fault_items(const Document& document);
/// Every fault that began before the effect ended, each by itself; if there are very many, the least likely together.
[[nodiscard]] std::vector<Tried> faults_to_try(const Document& document, const Scenario& scenario,
                                               const Explanation& explanation, const Effect& effect);
/// If several faults have caused the effect together, fixes the random times among them to those of the run. With other
/// times the faults would rarely coincide, and each would seem to have no part in the effect.
[[nodiscard]] std::vector<Change> pinned_times(const Document& document, const std::vector<Settled>& faults,
                                               const Effect& effect);
/// The items of the workload that were requested before the effect ended.
void add_operations(const Document& document, const measure::Measures& measures, const Effect& effect,
                    std::vector<Tried>& tried);
/// Each option of the clients, the migration, the supervisors and the effect's faults that differs from its default.
void add_declared_options(const Document& document, const Scenario& scenario, const Explanation& explanation,
                          const Effect& effect, std::vector<Tried>& tried);
/// Settings that are warned of, and everything else that the scenario states and that is not the default.
[[nodiscard]] std::vector<Tried> settings_to_try(const Document& document, const cluster::ClusterSpec& spec);
/// The defaults that later releases change, key by key: `text` names the tickets.
[[nodiscard]] std::vector<Tried> tickets_to_try(const Document& document, const cluster::ClusterSpec& spec);
/// The probes and start limits that ended a process in the run.
void add_supervision(const Document& document, const RunResult& run, std::vector<Tried>& tried);
/// The settings on the effect's recorded causal chain that `explanation.tried` does not cover.
[[nodiscard]] std::vector<Tried> chain_settings_to_try(const Document& document, const cluster::ClusterSpec& spec,
                                                       const Explanation& explanation, const Effect& effect);
/// If a fault targets a rack: for each role whose nodes could be spread more evenly over the racks, that placement.
void add_rack_spreads(const Document& document, const Scenario& scenario, const Effect& effect,
                      std::vector<Tried>& tried);

}  // namespace kraftsim::scenario
