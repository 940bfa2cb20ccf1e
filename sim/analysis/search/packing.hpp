// The lines of a results file after its header. Each is one document: its size, and its compressed CBOR in Base64.
// zlib's checksum shows a line that was cut or changed, and no line depends on another.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/support/document.hpp"

namespace kraftsim::search {

/// Without a line break.
[[nodiscard]] std::string packed(scenario::Document document);
/// None if the line is damaged.
[[nodiscard]] std::optional<scenario::Document> unpacked(std::string_view line);

}  // namespace kraftsim::search
