// The files that an import writes: the scenario, and the checkpoint next to it.
// `import`, `assess` and their Python functions name and write them in the same way.
#pragma once

#include <filesystem>
#include <string>

#include "sim/ops/import/import.hpp"
#include "sim/support/output_file.hpp"

namespace kraftsim::tools {

/// The checkpoint that belongs to the scenario file `path`.
[[nodiscard]] std::filesystem::path checkpoint_next_to(const std::filesystem::path& path);

/// Reserves the files of a scenario that is to be saved as `path`. `option` names the path in errors, and may be empty.
void add_imported_files(scenario::OutputFiles& files, const Imported& imported, const std::filesystem::path& path,
                        const std::string& option);

}  // namespace kraftsim::tools
