// The directory that holds installed releases and compiled hosts, and the only code of the engine that changes files.
// An entry is assembled in a staging directory under a lock and then renamed, so it is either complete or absent.
//
//   engine-4.4.0/jars/         Kafka's jars
//   engine-4.4.0/host-HASH/    the host, compiled for these jars by one version of kraftsim
//   kafka-home/host-HASH/      the host, compiled for the jars of a Kafka directory
//   jacoco-VERSION/jars/       the coverage agent and its library
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "sim/model/kafka_engine/error.hpp"
#include "sim/model/kafka_engine/machine/descriptor.hpp"
#include "sim/model/kafka_engine/machine/environment.hpp"
#include "sim/model/kafka_engine/machine/installation.hpp"

namespace kraftsim::external {

/// An absolute path, which need not exist.
[[nodiscard]] std::filesystem::path cache_directory();

/// The exclusive right, among threads and processes, to create or delete one directory of the cache.
class CacheEntry {
 public:
  /// Waits for the lock, and removes what an interrupted holder has left.
  CacheEntry(std::filesystem::path target, const ProgressLine& progress);
  CacheEntry(const CacheEntry&) = delete;
  CacheEntry& operator=(const CacheEntry&) = delete;
  CacheEntry(CacheEntry&&) = delete;
  CacheEntry& operator=(CacheEntry&&) = delete;
  ~CacheEntry();

  /// An empty directory, which is deleted unless it is published.
  [[nodiscard]] const std::filesystem::path& staging() const { return staging_; }
  /// Replaces the target with the staging directory.
  void publish() const;
  /// Returns false if the target did not exist.
  bool remove_target() const;

 private:
  std::filesystem::path target_;
  std::filesystem::path staging_;
  Descriptor lock_;
};

/// Creates missing parent directories.
void write_cache_file(const std::filesystem::path& path, std::string_view content);
/// Deletes a directory if it can.
void discard_cache_path(const std::filesystem::path& path);

/// Calls `work`, and reports a file system error as an EngineError.
template <class Work> auto with_file_errors_reported(const Work& work) {
  try {
    return work();
  } catch (const std::filesystem::filesystem_error& error) {
    const bool is_in_cache = error.path1().string().starts_with(cache_directory().string());
    throw EngineError(
        EngineError::Kind::kUnavailable,
        fmt::format("cannot use '{}': {}{}", error.path1().string(), error.code().message(),
                    is_in_cache ? fmt::format("\nSet {} to keep the engine's files elsewhere.", kCacheVariable) : ""));
  }
}

}  // namespace kraftsim::external
