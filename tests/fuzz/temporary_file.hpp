// Passes a fuzzer's input to a reader that takes a path.
#pragma once

#include <unistd.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>

namespace kraftsim::fuzz {

/// A temporary file that holds one input until it is destroyed. A process has at most one at a time.
class TemporaryFile {
 public:
  TemporaryFile(const std::uint8_t* data, std::size_t size, const std::string& extension)
      : path_(std::filesystem::temp_directory_path() / ("kraftsim-fuzz-" + std::to_string(getpid()) + extension)) {
    std::ofstream(path_, std::ios::binary) << std::string(data, data + size);
  }
  TemporaryFile(const TemporaryFile&) = delete;
  TemporaryFile& operator=(const TemporaryFile&) = delete;
  ~TemporaryFile() {
    std::error_code ignored;
    std::filesystem::remove(path_, ignored);
  }

  [[nodiscard]] std::string path() const { return path_.string(); }

 private:
  std::filesystem::path path_;
};

}  // namespace kraftsim::fuzz
