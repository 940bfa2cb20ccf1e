// The outline of a run: what the JSON result of a sweep needs of it beside its samples.
// Python stores it with the run's other values, because it does not keep the run itself.
#pragma once

#include <nlohmann/json.hpp>

#include "sim/run/run.hpp"

namespace kraftsim::python {

[[nodiscard]] nlohmann::json encode_outline(const scenario::RunResult& run);
/// The run has neither its mode, seed and digest, nor any measure but the kinds and durations of its events.
[[nodiscard]] scenario::RunResult decode_outline(const nlohmann::json& json);

}  // namespace kraftsim::python
