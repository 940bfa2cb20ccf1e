// Read piece by piece, until there is more than the limit: neither a file of 100 MB nor a pipe without end is taken in
// whole, and the size that a file system claims is not believed.
#include "sim/support/text_file.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>

#include <fmt/format.h>

#include "sim/support/machine/input_registry.hpp"

namespace kraftsim::scenario {

TextFile read_text_file(const std::filesystem::path& path, std::int64_t most, std::string_view kind) {
  const auto failed = [](std::string error) { return TextFile{.text = {}, .error = std::move(error)}; };
  std::error_code none;
  const std::filesystem::file_type type = std::filesystem::status(path, none).type();
  if (type == std::filesystem::file_type::directory) {
    return {.text = {}, .error = "expected a file, got a directory", .is_folder = true};
  }
  std::ifstream in(path, std::ios::binary);
  if (!in) {
    TextFile file = failed(fmt::format("cannot be opened: {}", std::strerror(errno)));
    file.is_there = type != std::filesystem::file_type::not_found;
    return file;
  }
  register_input_file(path);
  TextFile file;
  while (in && file.text.size() <= static_cast<std::size_t>(most)) {
    constexpr std::size_t kPiece = 1U << 16U;
    const std::size_t had = file.text.size();
    file.text.resize(had + kPiece);
    in.read(file.text.data() + had, kPiece);
    file.text.resize(had + static_cast<std::size_t>(in.gcount()));
  }
  if (in.bad()) return failed("cannot be read");
  if (file.text.size() > static_cast<std::size_t>(most)) {
    return failed(fmt::format("exceeds the limit of {} MiB for a {}", most >> 20, kind));
  }
  return file;
}

std::string read_lines(const std::filesystem::path& path,
                       const std::function<bool(std::string_view line, bool complete)>& each) {
  std::ifstream in(path, std::ios::binary);
  if (!in) return std::strerror(errno);
  register_input_file(path);
  for (std::string line; std::getline(in, line) && each(line, !in.eof());) {
  }
  return in.bad() ? std::strerror(errno) : "";
}

std::vector<std::string> json_files(const std::filesystem::path& folder) {
  std::vector<std::string> names;
  std::error_code none;
  for (const auto& entry : std::filesystem::directory_iterator(folder, none)) {
    if (entry.path().extension() == ".json") names.push_back(entry.path().filename().string());
  }
  std::sort(names.begin(), names.end());
  return names;
}

}  // namespace kraftsim::scenario
