// A given scenario as one document for each metadata mode, to which a search adds its faults.
// A document needs no option of the command line: overrides, the engine and its release are written into it.
#pragma once

#include <string>
#include <string_view>

#include "sim/scenario/reader.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

/// The reader must have accepted `text` with these options. Side files remain relative to `path`.
[[nodiscard]] Document mode_document(std::string_view text, const std::string& path, ReadOptions options,
                                     Coordination coordination);

}  // namespace kraftsim::scenario
