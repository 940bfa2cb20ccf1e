// Recognises the shell prompts in text that was copied from a terminal.
// It does not know the format of the text between them.
#pragma once

#include <cstddef>
#include <string_view>

namespace kraftsim::tools {

/// The length of the prompt with which `line` begins, up to its "$", "#", "%" or ">"; 0 if it has none. A prompt is
/// never indented, and no line of a properties file, YAML file or script that Kafka's users write has such a form.
[[nodiscard]] std::size_t shell_prompt_length(std::string_view line);

/// Whether the line is one of Kafka's tools after a bare "#", which is either root's prompt or a comment.
[[nodiscard]] bool is_commented_kafka_command(std::string_view line);

}  // namespace kraftsim::tools
