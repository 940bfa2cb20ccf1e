// The files of a metadata log: their bytes, and what their names say. It must not know what the bytes mean: that is
// core/protocol's.
#pragma once

#include <cstdint>
#include <filesystem>
#include <stdexcept>
#include <string>

namespace kraftsim::tools {

/// A file cannot be used: which, where in it, and why.
class FileError : public std::runtime_error {
 public:
  enum class Cause : std::uint8_t {
    kOther,       // missing, inaccessible or of the wrong kind
    kCorruptLog,  // a file in __cluster_metadata-0 was read and is invalid
    kNewer,       // the format is newer than this kraftsim
  };
  explicit FileError(const std::string& what, Cause cause = Cause::kOther) : std::runtime_error(what), cause_(cause) {}
  [[nodiscard]] Cause cause() const { return cause_; }

 private:
  Cause cause_;
};

/// Throws FileError.
[[nodiscard]] std::string read_log_file(const std::filesystem::path& path);

/// "00000000000000003109-0000000001.checkpoint" is the snapshot that ends at offset 3109 in epoch 1, and
/// "00000000000000000790.log" begins at offset 790. What a name does not say is 0.
struct LogFileName {
  std::int64_t offset = 0;
  std::int64_t epoch = 0;
};
[[nodiscard]] LogFileName name_of(const std::filesystem::path& path);

}  // namespace kraftsim::tools
