// zlib reads plain and compressed files alike. UTF-16 is reduced to ASCII, which is all that the patterns need.
#include "sim/incident/logs/log_files.hpp"

#include <fmt/format.h>
#include <unistd.h>
#include <zlib.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>
#include <optional>
#include <set>

#include "sim/ops/log_file.hpp"
#include "sim/support/machine/input_registry.hpp"

namespace kraftsim::incident {
namespace {

namespace fs = std::filesystem;
using namespace std::string_view_literals;

constexpr std::size_t kMostFiles = 100'000;
constexpr std::size_t kLongestLine = 64 << 10;
constexpr unsigned kChunk = 256 << 10;

bool is_other_archive(std::string_view start) {
  constexpr std::array kSignatures{"PK\x03\x04"sv, "\x28\xB5\x2F\xFD"sv, "\xFD\x37zXZ"sv, "BZh9"sv,
                                   "\x04\x22\x4D\x18"sv};
  constexpr std::size_t kTarSignatureAt = 257;
  return std::ranges::any_of(kSignatures, [&](std::string_view signature) { return start.starts_with(signature); }) ||
         start.substr(std::min(start.size(), kTarSignatureAt)).starts_with("ustar");
}

/// A log that was rotated by copying and truncating begins with a run of zero bytes.
bool is_binary(std::string_view start) {
  start.remove_prefix(std::min(start.size(), start.find_first_not_of('\0')));
  return std::ranges::count_if(start.substr(0, 256), [](char c) { return static_cast<unsigned char>(c) < '\t'; }) > 2;
}

/// Passes on the complete lines of `text`, and leaves the start of the last one in it.
void take_lines(std::string& text, char separator, const std::function<void(std::string_view)>& each) {
  std::string_view rest = text;
  for (std::size_t end = rest.find(separator); end != std::string_view::npos; end = rest.find(separator)) {
    std::string_view line = rest.substr(0, std::min(end, kLongestLine));
    while (line.ends_with('\r')) line.remove_suffix(1);
    each(line);
    rest.remove_prefix(end + 1);
  }
  text = std::string(rest.substr(0, kLongestLine));
}

}  // namespace

std::vector<InputFile> find_files(const std::vector<std::string>& paths) {
  std::vector<InputFile> files;
  std::set<fs::path> seen;
  const auto add = [&](const fs::path& path, bool is_named) {
    std::error_code error;
    const fs::path resolved = fs::canonical(path, error);
    if (!seen.insert(error ? path : resolved).second) return;
    if (files.size() == kMostFiles)
      throw tools::FileError(fmt::format("{}: expected at most {} files in all", path.string(), kMostFiles));
    const std::uint64_t bytes = fs::file_size(path, error);
    files.push_back({path, is_named, error ? 0 : bytes});
  };
  for (const std::string& path : paths) {
    std::error_code error;
    if (!fs::is_directory(path, error)) {
      add(path, true);
      continue;
    }
    for (fs::recursive_directory_iterator entry(path, fs::directory_options::follow_directory_symlink, error), end;
         !error && entry != end; entry.increment(error)) {
      std::error_code ignored;
      if (entry->is_regular_file(ignored)) {
        add(entry->path(), false);
      } else if (entry->path().filename().string().starts_with('.') ||
                 !seen.insert(fs::canonical(entry->path(), ignored)).second) {
        entry.disable_recursion_pending();
      }
    }
    if (error) throw tools::FileError(fmt::format("{}: cannot be read: {}", path, error.message()));
  }
  std::ranges::sort(files, {}, &InputFile::path);
  return files;
}

ReadResult stream_lines(const InputFile& file, const std::function<void(std::string_view)>& each,
                        const ReadProgress& progress) {
  const auto unreadable = [&] {
    return tools::FileError(
        fmt::format("{}: cannot be read: {}", file.path.string(), std::generic_category().message(errno)));
  };
  const std::unique_ptr<gzFile_s, int (*)(gzFile)> input(
      file.path == "-" ? gzdopen(dup(STDIN_FILENO), "rb") : gzopen(file.path.c_str(), "rb"), gzclose);
  if (!input) throw unreadable();
  scenario::register_input_file(file.path);
  gzbuffer(input.get(), kChunk);
  std::string chunk;
  std::string text;
  std::optional<char> separator;
  int status = Z_OK;
  for (bool is_first = true;; is_first = false) {
    chunk.resize(kChunk);
    chunk.resize(static_cast<std::size_t>(std::max(0, gzread(input.get(), chunk.data(), kChunk))));
    if (status == Z_OK) gzerror(input.get(), &status);  // since zlib 1.3.2, the next read clears a truncation error
    if (chunk.empty()) break;
    if (is_first) {
      const bool is_wide = chunk.starts_with("\xFF\xFE") || chunk.starts_with("\xFE\xFF");
      if (is_other_archive(chunk)) return ReadResult::kOtherArchive;
      if (!is_wide && is_binary(chunk)) return ReadResult::kBinary;
      chunk.erase(0, is_wide ? 2 : chunk.starts_with("\xEF\xBB\xBF") ? 3 : 0);
    }
    if (chunk.find('\0') != std::string::npos) std::erase(chunk, '\0');
    if (!separator && chunk.find_first_of("\r\n") != std::string::npos)
      separator = chunk.find('\n') == std::string::npos ? '\r' : '\n';
    take_lines(text += chunk, separator.value_or('\n'), each);
    if (!progress(static_cast<std::uint64_t>(std::max<z_off_t>(0, gzoffset(input.get()))))) return ReadResult::kStopped;
  }
  if (status == Z_ERRNO) throw unreadable();
  if (!text.empty()) take_lines(text += '\n', '\n', each);
  return status == Z_OK ? ReadResult::kComplete : ReadResult::kTruncated;
}

}  // namespace kraftsim::incident
