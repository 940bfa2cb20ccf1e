// A person's own file comes first, whatever its name is.
#include "sim/scenario/built_in.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "sim/scenario/reader.hpp"
#include "sim/support/suggest.hpp"
#include "sim/support/text_file.hpp"

namespace kraftsim::scenario {
namespace {

namespace fs = std::filesystem;

/// What was probably meant by the path of a file that is not there: one beside it, or a built-in scenario.
std::string meant_by(const fs::path& path) {
  const fs::path folder = path.has_parent_path() ? path.parent_path() : fs::path(".");
  std::string meant = nearest(path.filename().string(), json_files(folder));
  if (!meant.empty()) return (path.parent_path() / meant).string();
  std::vector<std::string> names;
  for (const BuiltIn& scenario : built_in_scenarios()) names.emplace_back(scenario.name);
  return nearest(path.extension() == ".json" ? path.stem().string() : path.filename().string(), names);
}

const TextFile& standard_input() {
  // tidy: allow(static) because a pipe can be read only once, and a command may ask for its scenario again
  static const TextFile kInput = read_text_file("/dev/stdin");
  return kInput;
}

}  // namespace

const BuiltIn* find(const std::vector<BuiltIn>& all, std::string_view name) {
  const auto found = std::ranges::find(all, name, &BuiltIn::name);
  return found == all.end() ? nullptr : &*found;
}

std::string scenario_text(const std::string& path) {
  TextFile file = path == kStandardInput ? standard_input() : read_text_file(path);
  if (!file.is_there || file.is_folder) {
    if (const BuiltIn* scenario = find(built_in_scenarios(), path)) return std::string(scenario->text);
  }
  if (!file.is_there) {
    throw ScenarioError({{path, 0, 0, {}, "no such file or built-in scenario", meant_by(path)}});
  }
  if (!file.error.empty()) throw ScenarioError({{path, 0, 0, {}, std::move(file.error), {}}});
  return std::move(file.text);
}

}  // namespace kraftsim::scenario
