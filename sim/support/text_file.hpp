// Reading a whole file, with a reason when it cannot be. Exceptions of the standard streams are not used: the
// reasons become messages beside those about a file's content.
//
// Whoever reads scenarios brings these functions: the command and Python those of machine/, a web page its own, which
// finds no file. Every file that is read here is protected from being overwritten (output_file.hpp).
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace kraftsim::scenario {

/// Files above this are refused unread.
inline constexpr std::int64_t kMaxScenarioBytes = 4 << 20;

struct TextFile {
  std::string text;
  std::string error;     // empty: it was read
  bool is_there = true;  // false: there is no such file
  bool is_folder = false;
};
/// Refuses more than `most` bytes, since no `kind` of file has so many.
[[nodiscard]] TextFile read_text_file(const std::filesystem::path& path, std::int64_t most = kMaxScenarioBytes,
                                      std::string_view kind = "scenario");
/// Calls `each` with every line, without its line break, until it returns false. `complete` is false for a last line
/// that has no line break. Returns the reason if the file cannot be read, otherwise an empty string.
[[nodiscard]] std::string read_lines(const std::filesystem::path& path,
                                     const std::function<bool(std::string_view line, bool complete)>& each);

enum class DirectoryUse : std::uint8_t {
  kNodeData,  // a node's data directory: no existing file below it may be replaced
  kSegments,  // its files are found by name, so no file may be added to it either
};
/// Protects the files of an input directory that are not read.
void register_input_directory(const std::filesystem::path& path, DirectoryUse use);

/// The names of the files in a folder that end in ".json", sorted; none if it cannot be read.
[[nodiscard]] std::vector<std::string> json_files(const std::filesystem::path& folder);

}  // namespace kraftsim::scenario
