// Locates the engine's cache, and locks, publishes and deletes its entries.
#include "sim/model/kafka_engine/machine/cache.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>

#include <cerrno>
#include <fstream>
#include <utility>

namespace kraftsim::external {
namespace {

[[noreturn]] void throw_cache_errno(const std::filesystem::path& path) {
  throw std::filesystem::filesystem_error("engine cache", path, std::error_code(errno, std::generic_category()));
}

}  // namespace

std::filesystem::path cache_directory() {
  std::filesystem::path directory;
  if (const auto named = environment_variable(kCacheVariable)) {
    directory = *named;
  } else if (const auto caches = environment_variable("XDG_CACHE_HOME"); caches && caches->starts_with('/')) {
    directory = *caches + "/kraftsim/engines";
  } else if (const auto home = environment_variable("HOME")) {
    directory = *home + "/.cache/kraftsim/engines";
  } else {
    throw EngineError(EngineError::Kind::kUnavailable,
                      fmt::format("HOME is not set; set {} to a directory for the engine's files", kCacheVariable));
  }
  std::error_code error;
  const std::filesystem::path absolute = std::filesystem::absolute(directory, error);
  return error ? directory : absolute;
}

CacheEntry::CacheEntry(std::filesystem::path target, const ProgressLine& progress)
    : target_(std::move(target)), staging_(target_.string() + ".partial") {
  std::filesystem::create_directories(target_.parent_path());
  const std::filesystem::path lock_file = target_.string() + ".lock";
  lock_ = Descriptor(::open(lock_file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666));
  if (!lock_.is_open()) throw_cache_errno(lock_file);
  for (bool is_reported = false; ::flock(lock_.number(), LOCK_EX | LOCK_NB) != 0; is_reported = true) {
    if (errno != EWOULDBLOCK && errno != EINTR) throw_cache_errno(lock_file);
    if (!is_reported && progress)
      progress(fmt::format("waiting for another process that is writing {}", target_.string()));
    ::poll(nullptr, 0, static_cast<int>(kInterruptCheckInterval.count()));
    throw_if_interrupted();
  }
  std::filesystem::remove_all(staging_);
  std::filesystem::create_directory(staging_);
}

CacheEntry::~CacheEntry() {
  discard_cache_path(staging_);
  ::flock(lock_.number(), LOCK_UN);  // the child of a fork() may share the descriptor
}

void CacheEntry::publish() const {
  std::filesystem::remove_all(target_);
  std::filesystem::rename(staging_, target_);
}

bool CacheEntry::remove_target() const {
  if (!std::filesystem::exists(target_)) return false;
  std::filesystem::rename(target_, staging_ / "removed");
  std::filesystem::remove_all(staging_);
  return true;
}

void write_cache_file(const std::filesystem::path& path, std::string_view content) {
  std::filesystem::create_directories(path.parent_path());
  std::ofstream file(path, std::ios::binary);
  file << content;
  file.close();
  if (!file) throw_cache_errno(path);
}

void discard_cache_path(const std::filesystem::path& path) {
  std::error_code ignored;
  std::filesystem::remove_all(path, ignored);
}

}  // namespace kraftsim::external
