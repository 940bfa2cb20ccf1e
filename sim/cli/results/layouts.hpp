// The layouts of the results of all commands, for the schema and for a front end that has kept only a result's JSON.
// It is a module of its own, because the results come from both libraries.
#pragma once

#include <string>
#include <vector>

#include "sim/report/data/layout.hpp"

namespace kraftsim::results {

[[nodiscard]] std::vector<report::Layout> layouts();
/// The JSON Schema of every result.
[[nodiscard]] std::string schema_text();

}  // namespace kraftsim::results
