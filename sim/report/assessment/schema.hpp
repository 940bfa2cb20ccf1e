// The JSON Schema of an assessment's result, which result_schema() includes.
// It refers to the definitions "build", "seed", "digest", "value", and to those that it adds itself.
#pragma once

#include "sim/support/document.hpp"

namespace kraftsim::report {

/// Returns the schema of the result object, and adds its parts to `definitions`.
[[nodiscard]] scenario::Document assessment_schema(scenario::Document& definitions);

}  // namespace kraftsim::report
