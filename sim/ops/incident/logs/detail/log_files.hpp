// Finds the files of an incident, and unpacks those that are compressed or are archives.
// It must not know what a file contains.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace kraftsim::incident {

struct InputFile {
  std::filesystem::path path;  // "-" is standard input
  bool is_named = false;       // by the user, and not found in a directory or an archive
  std::uint64_t bytes = 0;
};
/// The files in order of name, each once. Throws tools::FileError.
[[nodiscard]] std::vector<InputFile> find_files(const std::vector<std::string>& paths);

/// Returns the next part of a file, which is valid until the next call. It is empty only at the end.
using Chunks = std::function<std::string_view()>;
/// The first part has at least this size, unless it is the whole file.
inline constexpr std::size_t kFirstChunk = 256 << 10;

struct Unpacking {
  /// Receives each plain file. The path of a member continues that of its archive: "logs.zip/node-1/server.log".
  std::function<void(const InputFile&, const Chunks&)> read;
  /// Receives the reason why all or the rest of a file was not read.
  std::function<void(const std::filesystem::path&, const std::string&)> on_problem;
  /// Receives the number of bytes of the outermost file that have been consumed, and returns whether to continue.
  std::function<bool(std::uint64_t)> on_progress;
};
/// Returns false if it was stopped. Throws tools::FileError, also if a limit is exceeded or a named file is unusable.
[[nodiscard]] bool unpack(const InputFile& file, const Unpacking& unpacking);

}  // namespace kraftsim::incident
