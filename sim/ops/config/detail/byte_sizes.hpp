// Parses the sizes of volumes, heaps and memory limits.
// A suffix such as "G" is binary for the JVM and Docker, but decimal for Kubernetes.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace kraftsim::tools {

/// The bytes of a size as the JVM and Docker write it, such as "512m" or "1.5GB". Nothing unless it is positive.
[[nodiscard]] std::optional<std::int64_t> binary_size(std::string_view text);

/// The bytes of a Kubernetes quantity, such as "10Gi". Nothing if it has an exponent or a suffix for fractions.
[[nodiscard]] std::optional<std::int64_t> quantity_bytes(std::string_view text);

}  // namespace kraftsim::tools
