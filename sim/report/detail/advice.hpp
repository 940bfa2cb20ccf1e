// What a user can change to turn an inconclusive result into an answer.
// Every report and Python's `check` print it beside the reason.
#pragma once

#include <string>
#include <string_view>

namespace kraftsim::report {

/// `code` is that of a VerdictReason. The sentence is empty unless it names a scenario::ReasonCode.
[[nodiscard]] std::string advice_for(std::string_view code);

}  // namespace kraftsim::report
