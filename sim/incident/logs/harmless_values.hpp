// Hides the values in a logged message unless their form shows that they are harmless.
// Any message can quote a credential, so a list of secret keys is not enough.
#pragma once

#include <string>
#include <string_view>

namespace kraftsim::incident {

/// Keeps the prose, numbers, addresses, paths, constants, and the names of classes, settings and partitions.
/// Other quoted or assigned values, and words that look random, become "<hidden>".
[[nodiscard]] std::string with_harmless_values(std::string_view text);

}  // namespace kraftsim::incident
