// Guesses the syntax of a text from the form of its first lines, without parsing it.
// The start of a file suffices, so a large log can be refused without reading it.
#pragma once

#include <cstdint>
#include <string_view>

namespace kraftsim::tools {

enum class TextShape : std::uint8_t { kProperties, kYaml, kServerLog, kGcLog, kScript };

[[nodiscard]] TextShape text_shape(std::string_view text);

/// Whether most lines are neither settings nor YAML keys, like the text around the code blocks of a Markdown page.
[[nodiscard]] bool is_prose(std::string_view text);

/// Whether a line belongs to the output of `kafka-metadata-quorum describe`, with --status or --replication.
[[nodiscard]] bool has_quorum_description(std::string_view text);

}  // namespace kraftsim::tools
