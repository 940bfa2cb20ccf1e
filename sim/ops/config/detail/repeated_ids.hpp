// Interprets a properties text that sets the node's id more than once. It is either several concatenated files, or one
// file with later overrides, of which Kafka uses the last.
#pragma once

#include <vector>

#include "sim/ops/config/origin.hpp"
#include "sim/ops/input_text.hpp"

namespace kraftsim::tools {

struct ConcatenatedFiles {
  std::vector<InputText> parts{};  // empty if the text is one file
  std::vector<Note> notes{};
};

/// Throws FileError if the text appears to configure several nodes, but cannot be divided reliably.
[[nodiscard]] ConcatenatedFiles split_at_repeated_ids(const InputText& file);

}  // namespace kraftsim::tools
