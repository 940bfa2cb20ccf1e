// Compares the outcomes of one step on the native controller and on Kafka's, apart from the known differences.
// The differential test and the invariant DecisionsMatchModel share it.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "sim/model/kafka_engine/differential/known_differences.hpp"

namespace kraft::differential {

enum class Agreement : std::uint8_t { kSameState, kDiverged, kUnexplained };

/// `on_difference` receives the name of each known difference that is present.
[[nodiscard]] Agreement compare(Comparison comparison, const std::function<void(std::string_view)>& on_difference = {});

/// The response, and then one line for each record.
[[nodiscard]] std::string describe(std::string_view side, const Outcome& outcome);

}  // namespace kraft::differential
