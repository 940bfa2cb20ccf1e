// Names and reserves the files of an imported scenario.
#include "sim/ops/import/import_files.hpp"

#include <fmt/format.h>

namespace kraftsim::tools {

std::filesystem::path checkpoint_next_to(const std::filesystem::path& path) {
  return std::filesystem::path(path).replace_extension(".checkpoint");
}

void add_imported_files(scenario::OutputFiles& files, const Imported& imported, const std::filesystem::path& path,
                        const std::string& option) {
  if (!imported.checkpoint.empty()) {
    files.add(checkpoint_next_to(path), imported.checkpoint,
              option.empty() ? "" : fmt::format("{} {} also writes", option, path.string()));
  }
  files.add(path, imported.scenario, option);
}

}  // namespace kraftsim::tools
