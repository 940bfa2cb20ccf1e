// The rates that a forecast adds to those of a scenario, and their description.
// docs/forecast.md derives the defaults from their sources.
#pragma once

#include "sim/analysis/forecast/plan.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/scenario/failure_rate.hpp"

namespace kraftsim::forecast {

using scenario::FailureRate;

/// The value of "failure_rates" for a scenario that has none.
[[nodiscard]] std::string default_rates();
inline constexpr Duration kDefaultRepairTime = std::chrono::hours(1);  // it applies only with them

/// A recording of pauses, divided by how a forecast simulates them.
struct DividedPauses {
  std::optional<FailureRate> rare{};  // long, and too rare for the runs without a failure
  std::string frequent{};             // the others, as the value of "pauses"; empty if there are none
};
/// `processes` replay the recording.
[[nodiscard]] DividedPauses divide_pauses(const std::vector<cluster::PauseSpec>& recording, std::size_t processes);

[[nodiscard]] std::string name_of(const FailureRate& rate);
/// An item of the report's "rates".
[[nodiscard]] Document describe(const FailureRate& rate);

}  // namespace kraftsim::forecast
