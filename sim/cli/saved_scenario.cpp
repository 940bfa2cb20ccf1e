// A copy of the profile is written first, so that a scenario never exists without it.
#include "sim/cli/saved_scenario.hpp"

#include "sim/cli/command.hpp"
#include "sim/scenario/side_files.hpp"

namespace kraftsim::cli {

std::string write_found(const std::filesystem::path& path, const std::string& text) {
  OutputFile(path, {}, OutputFile::Mode::kInNewTree).write(text);
  return path.string();
}

std::string write_found_scenario(scenario::Document& document, const std::optional<std::string>& source,
                                 const std::filesystem::path& path) {
  if (const auto profile = source ? scenario::relocate(document, *source, path) : std::nullopt) {
    write_found(profile->path, profile->text);
  }
  return write_found(path, scenario::text_of(document));
}

}  // namespace kraftsim::cli
