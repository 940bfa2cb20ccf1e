// Seeded scenarios for the properties of reported results: small clusters with clients, in any of the three modes.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "core/base/rng.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::properties {

using scenario::Coordination;
using scenario::Document;

/// KRAFTSIM_PROPERTY_SEEDS overrides the number of scenarios in each mode.
std::uint64_t seeds(std::uint64_t by_default);
/// 1, or KRAFTSIM_PROPERTY_FIRST_SEED.
[[nodiscard]] std::uint64_t first_seed();

/// Default settings and profile, and no fault.
Document healthy_scenario(std::uint64_t seed, Coordination mode);
/// The same cluster with one to four crashes, stops, pauses, network partitions and disk stalls.
Document faulty_scenario(std::uint64_t seed, Coordination mode);
/// The same faults under a supervisor whose probes are often too short, and sometimes many brief pauses.
Document supervised_scenario(std::uint64_t seed, Coordination mode);

/// Checks `seeds(count)` generated scenarios in each mode, starting with `first_seed()`.
void for_each_case(std::uint64_t count, const std::function<Document(std::uint64_t, Coordination)>& generate,
                   const std::function<void(const Document&, Coordination, std::uint64_t)>& check);

inline scenario::Scenario read(const Document& document) {
  return scenario::read_text(scenario::text_of(document), "generated.json");
}

}  // namespace kraftsim::properties
