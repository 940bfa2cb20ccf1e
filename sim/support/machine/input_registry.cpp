// Inputs are stored by canonical path and compared by inode at the time of the write, which also finds hard links.
#include "sim/support/machine/input_registry.hpp"

#include <map>
#include <mutex>

#include "sim/support/text_file.hpp"

namespace kraftsim::scenario {
namespace {

namespace fs = std::filesystem;

struct InputRegistry {
  std::mutex mutex;
  std::map<fs::path, fs::path> files;  // the original spelling, by canonical path
  std::map<std::pair<fs::path, DirectoryUse>, fs::path> directories;
};

InputRegistry& input_registry() {
  static InputRegistry registry;  // tidy: allow(static) because the files of a process are not part of a run
  return registry;
}

bool contains_path(const fs::path& directory, const fs::path& target) {
  const fs::path relative = target.lexically_relative(directory);
  return !relative.empty() && *relative.begin() != "..";
}

}  // namespace

void register_input_file(const fs::path& path) {
  std::error_code error;
  const fs::path canonical = fs::canonical(path, error);
  if (error || !fs::is_regular_file(canonical, error)) return;
  const std::lock_guard lock(input_registry().mutex);
  input_registry().files.emplace(canonical, path);
}

void register_input_directory(const fs::path& path, DirectoryUse use) {
  std::error_code error;
  const fs::path canonical = fs::canonical(path, error);
  if (error) return;
  const std::lock_guard lock(input_registry().mutex);
  input_registry().directories.emplace(std::pair(canonical, use), path);
}

void forget_inputs() {
  const std::lock_guard lock(input_registry().mutex);
  input_registry().files.clear();
  input_registry().directories.clear();
}

void forget_input(const fs::path& path) {
  std::error_code error;
  const fs::path canonical = fs::canonical(path, error);
  const std::lock_guard lock(input_registry().mutex);
  input_registry().files.erase(canonical);
}

std::optional<ProtectingInput> input_protecting(const fs::path& target) {
  std::error_code error;
  const bool exists = fs::is_regular_file(target, error);
  const std::lock_guard lock(input_registry().mutex);
  if (exists) {
    for (const auto& [canonical, spelling] : input_registry().files) {
      if (fs::equivalent(canonical, target, error)) return ProtectingInput{spelling, false};
    }
  }
  for (const auto& [key, spelling] : input_registry().directories) {
    const auto& [canonical, use] = key;
    const bool would_be_read = use == DirectoryUse::kSegments && target.parent_path() == canonical;
    if (would_be_read || (exists && contains_path(canonical, target))) return ProtectingInput{spelling, true};
  }
  return std::nullopt;
}

}  // namespace kraftsim::scenario
