// Finding a profile: beside the scenario, else built in. A profile's name can reach no file outside of the folder
// that is meant.
#include "sim/scenario/profiles.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "sim/scenario/built_in.hpp"
#include "sim/support/text_file.hpp"

namespace kraftsim::scenario {
namespace {

/// Names are file names without surprises: no folders, nothing hidden.
bool is_name(std::string_view name) {
  return !name.empty() && name.front() != '.' && std::all_of(name.begin(), name.end(), [](char c) {
    const bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    return letter || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.';
  });
}

}  // namespace

std::optional<Source> find_profile(std::string_view name, const std::optional<std::filesystem::path>& folder) {
  if (!is_name(name)) return {};
  if (folder) {
    const std::filesystem::path path = *folder / "profiles" / fmt::format("{}.json", name);
    if (TextFile file = read_text_file(path); file.error.empty()) return Source{path.string(), std::move(file.text)};
  }
  const BuiltIn* found = find(built_in_profiles(), name);
  if (found == nullptr) return {};
  return Source{fmt::format("built-in profile {}", name), std::string(found->text)};
}

std::vector<std::string> profile_names(const std::optional<std::filesystem::path>& folder) {
  std::set<std::string> names;
  for (const BuiltIn& profile : built_in_profiles()) names.emplace(profile.name);
  if (!folder) return {names.begin(), names.end()};
  for (const std::string& file : json_files(*folder / "profiles")) {
    names.insert(std::filesystem::path(file).stem().string());
  }
  return {names.begin(), names.end()};
}

}  // namespace kraftsim::scenario
