// Document: a scenario as the JSON that it is, to be written and changed by programs.
//
// Swarm makes documents, shrinking edits them, and both hand them to the ordinary reader: what is replayed is
// always a file that a person could have written. It must not know what a key means.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include "core/base/time.hpp"
#include "sim/support/json_text.hpp"

namespace kraftsim::scenario {

/// Keeps the order of its keys.
using Document = nlohmann::ordered_json;

/// Document::parse, whose parser is then compiled only once. Skips comments. Throws nlohmann's exceptions.
[[nodiscard]] Document parse_document(std::string_view text);
/// The result `is_discarded` if the text is not JSON.
[[nodiscard]] Document try_parse_document(std::string_view text);

/// A value of --set: JSON, or else a string without its quotes.
[[nodiscard]] Document setting_value(const std::string& text);

/// As people lay scenario files out: what fits on a line stands on one. Ends in a newline.
[[nodiscard]] std::string text_of(const Document& document);
/// The tree that `parse_json` builds from the document's text, but without positions.
[[nodiscard]] Value tree_of(const Document& document);
/// "150ms": exact, in the largest unit that keeps it whole.
[[nodiscard]] std::string duration_value(kraft::Duration duration);

}  // namespace kraftsim::scenario
