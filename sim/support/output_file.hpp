// The only way to write a file. A command reserves each output before it starts long work, and writes it afterwards.
// An output is refused if it is a file that this process has read (text_file.hpp), another output, read-only, or
// the data of a Kafka node. Other files that cannot be generated again are backed up (file_kinds.hpp).
//
// Implemented in machine/; the WebAssembly build writes no files.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <list>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace kraftsim::scenario {

/// A result cannot be written.
class OutputError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// The user must name another path. Nothing was written.
class OutputRefused : public OutputError {
 public:
  using OutputError::OutputError;
};

class OutputFile {
 public:
  enum class Mode : std::uint8_t {
    kReplace,    // the parent directory must exist
    kInNewTree,  // as kReplace; missing parent directories are created by the write
    kAppend,     // a log of lines; the command may read it after it has reserved it
    kDirectory,  // reserves a directory for files that are written with kInNewTree
  };
  /// Receives the content piece by piece.
  using Sink = std::function<void(std::string_view)>;

  /// `option` names the path in errors: "--html". Throws OutputRefused, or OutputError if there is no `option`.
  OutputFile(std::filesystem::path path, std::string option, Mode mode = Mode::kReplace);
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;
  ~OutputFile();

  /// Replaces a regular file atomically and keeps its permissions; with kAppend, appends to it. Symbolic links are
  /// followed. Devices, pipes and /dev/stdout are written in place. Throws if any reserved output has become an input.
  /// A backup is named on standard error.
  void write(const std::function<void(const Sink&)>& produce) const;
  void write(std::string_view content) const;
  /// For kAppend: removes a last line that has no line break, which a killed writer leaves behind.
  void drop_incomplete_line() const;

  [[nodiscard]] const std::filesystem::path& path() const { return path_; }
  /// Whether it is a regular file that is not empty.
  [[nodiscard]] bool has_content() const;
  /// Its present content, up to `most` bytes; empty without `has_content`. This does not make the file an input.
  [[nodiscard]] std::string beginning(std::size_t most) const;
  /// Whether it is a device, a pipe or a file descriptor.
  [[nodiscard]] bool is_stream() const;

 private:
  friend class OutputFiles;
  [[noreturn]] void refuse(std::string_view reason) const;
  void expect_writable() const;
  void expect_not_input() const;
  static void expect_no_output_is_input();

  std::filesystem::path path_;    // as the user wrote it
  std::filesystem::path target_;  // absolute, with links resolved
  std::string option_;
  Mode mode_;
  int descriptor_ = -1;  // of this process, if the path names one
  bool is_backed_up_ = false;
};

/// Reserves all files, then writes them in order.
class OutputFiles {
 public:
  void add(std::filesystem::path path, std::string content, std::string option = {},
           OutputFile::Mode mode = OutputFile::Mode::kInNewTree);
  /// Returns the text of the file at `path`, with `suffix` appended to any reference to `other`.
  using Redirect = std::string (*)(std::string text, const std::filesystem::path& path,
                                   const std::filesystem::path& other, const std::string& suffix);
  /// Copies each file that would be replaced to NAME.N.bak, with the lowest N that is free for all of them.
  /// Through `redirect`, the backup of a scenario refers to the backup of its checkpoint.
  void back_up(Redirect redirect);
  void write() const;

 private:
  std::list<OutputFile> files_;
  std::vector<std::string> contents_;
};

}  // namespace kraftsim::scenario
