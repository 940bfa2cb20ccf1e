// Separates files that a tool has joined into one text, with a header above each or a name before each line.
// Every part keeps the line numbers of the whole text.
#pragma once

#include <vector>

#include "sim/ops/input_text.hpp"

namespace kraftsim::tools {

/// Replaces the headers of head, tail, more, Ansible and pssh with breaks.
void break_at_file_headers(InputText& file);

/// The properties of each name in the output of grep ("FILE:key=value") or pdsh ("HOST: key=value"); nothing for other
/// text. Throws FileError if only some settings have a name.
[[nodiscard]] std::vector<InputText> split_by_line_prefix(const InputText& file);

}  // namespace kraftsim::tools
