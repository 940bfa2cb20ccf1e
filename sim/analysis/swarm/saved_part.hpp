// A part of a swarm as a document, for the file of `swarm --save`, an executor's result and a pickle.
// Members and enumerators are stored by name. What all parts of a swarm have in common is not stored.
#pragma once

#include <string>
#include <string_view>

#include "sim/analysis/swarm/swarm_parts.hpp"

namespace kraftsim::scenario {

[[nodiscard]] Document saved_part(const SwarmPart& part);
/// Throws std::exception for any other document.
[[nodiscard]] SwarmPart parse_part(const Document& json);

[[nodiscard]] Document saved_failure(const SwarmFailure& failure);
[[nodiscard]] SwarmFailure parse_failure(const Document& json);

/// The metadata mode with this name. Throws std::invalid_argument.
[[nodiscard]] Coordination mode_named(std::string_view name);
/// The engine with this name. Throws std::invalid_argument.
[[nodiscard]] SwarmEngine swarm_engine_named(std::string_view name);

}  // namespace kraftsim::scenario
