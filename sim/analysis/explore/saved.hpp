// A plan and a part of an exploration as JSON, for the file of --save, an executor and a pickle.
// Members are stored by name.
#pragma once

#include <string>
#include <string_view>

#include "sim/analysis/explore/plan.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::explore {

[[nodiscard]] scenario::Document saved_plan(const Plan& plan);
[[nodiscard]] scenario::Document saved_part(const Part& part);

/// These throw std::exception for anything else.
[[nodiscard]] Plan parse_plan(const scenario::Document& json);
[[nodiscard]] Part parse_part(const scenario::Document& json);

}  // namespace kraftsim::explore
