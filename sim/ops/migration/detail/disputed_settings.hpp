// Settings on which the brokers' configurations disagree. A generated file leaves their value to the operator.
// Generated lines are compared, so that values derived from a broker's settings are covered as well.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace kraftsim::tools {

/// Whether the key describes a node's own certificate, and is therefore expected to differ.
[[nodiscard]] bool is_own_certificate(std::string_view key);

/// Lists are compared in any order. An empty value stands for a key that is not set.
[[nodiscard]] bool is_same_value(std::string_view key, const std::string& one, const std::string& other);

/// `text` and `variants` are generated properties files, one variant for each broker. A line whose value is not the
/// same in all of them gets a comment, and the value "..." unless it is about the node's own certificate.
[[nodiscard]] std::string mark_disputed(const std::string& text, const std::vector<std::string>& variants);

}  // namespace kraftsim::tools
