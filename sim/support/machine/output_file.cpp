// A regular file is replaced by renaming a temporary file in its directory, so readers see the old or the new content.
#include "sim/support/output_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdio>
#include <cstring>
#include <mutex>
#include <utility>

#include "sim/support/detail/machine/file_kinds.hpp"
#include "sim/support/machine/input_registry.hpp"
#include "sim/support/text_file.hpp"

namespace kraftsim::scenario {
namespace {

namespace fs = std::filesystem;

constexpr mode_t kNewFileMode = 0666;  // reduced by the umask

struct Reservations {
  std::mutex mutex;
  std::vector<const OutputFile*> files;
};

Reservations& reservations() {
  static Reservations all;  // tidy: allow(static) because the files of a process are not part of a run
  return all;
}

[[noreturn]] void fail_to_write(const fs::path& path, int error = errno) {
  throw OutputError(fmt::format("'{}' cannot be written: {}", path.string(), std::strerror(error)));
}

/// Owns a file descriptor. `path` names the file in errors.
class OpenFile {
 public:
  OpenFile(int descriptor, const fs::path& path) : descriptor_(descriptor), path_(path) {
    if (descriptor_ < 0) fail_to_write(path_);
  }
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;
  ~OpenFile() {
    if (descriptor_ >= 0) ::close(descriptor_);
  }

  [[nodiscard]] int descriptor() const { return descriptor_; }
  void put(std::string_view bytes) const {
    while (!bytes.empty()) {
      const ssize_t written = ::write(descriptor_, bytes.data(), bytes.size());
      if (written < 0 && errno != EINTR) fail_to_write(path_);
      if (written > 0) bytes.remove_prefix(static_cast<std::size_t>(written));
    }
  }
  void fill(const std::function<void(const OutputFile::Sink&)>& produce) const {
    produce([this](std::string_view bytes) { put(bytes); });
  }
  /// The next `most` bytes; fewer at the end of the file.
  [[nodiscard]] std::string take(std::size_t most) const {
    std::string bytes(most, '\0');
    std::size_t size = 0;
    for (ssize_t count = -1; size < most && count != 0;) {
      count = ::read(descriptor_, bytes.data() + size, most - size);
      if (count < 0 && errno != EINTR) fail_to_write(path_);
      if (count > 0) size += static_cast<std::size_t>(count);
    }
    bytes.resize(size);
    return bytes;
  }
  void sync() const {
    if (::fsync(descriptor_) != 0 && errno != EINVAL && errno != ENOTSUP) fail_to_write(path_);
  }
  void close() {
    if (::close(std::exchange(descriptor_, -1)) != 0) fail_to_write(path_);
  }

 private:
  int descriptor_;
  fs::path path_;
};

struct ResolvedPath {
  fs::path target;
  int descriptor = -1;
};

/// Follows links, dangling ones too, but stops at /dev/fd/N: renaming over the file behind it would detach the stream.
ResolvedPath resolve_output(const fs::path& path) {
  constexpr int kMostSymlinks = 40;
  std::error_code error;
  fs::path current = fs::absolute(path, error);
  for (int links = 0; links < kMostSymlinks; ++links) {
    if (fs::equivalent(current.parent_path(), "/dev/fd", error)) {
      const std::string name = current.filename().string();
      int descriptor = -1;
      std::from_chars(name.data(), name.data() + name.size(), descriptor);
      return {current, descriptor};
    }
    if (!fs::is_symlink(current, error)) break;
    current = current.parent_path() / fs::read_symlink(current, error);
  }
  const fs::path target = fs::weakly_canonical(current, error);
  return {error ? current : target.has_filename() ? target : target.parent_path()};
}

bool is_redirected_to(int descriptor, const fs::path& path) {
  struct stat stream{};
  struct stat file{};
  return ::fstat(descriptor, &stream) == 0 && ::stat(path.c_str(), &file) == 0 && S_ISREG(file.st_mode) &&
         stream.st_dev == file.st_dev && stream.st_ino == file.st_ino;
}

/// Whether `file` is `other`, or a directory on the way to it.
bool is_prefix_of(const fs::path& file, const fs::path& other) {
  return std::mismatch(file.begin(), file.end(), other.begin(), other.end()).first == file.end();
}

constexpr std::size_t kInspectedBytes = kMaxScenarioBytes + 1;

/// Unlike the functions of text_file.hpp, this does not make the file an input.
OpenFile open_to_inspect(const fs::path& path) { return {::open(path.c_str(), O_RDONLY | O_CLOEXEC), path}; }

bool have_same_content(const fs::path& one, const fs::path& other) {
  const OpenFile first = open_to_inspect(one);
  const OpenFile second = open_to_inspect(other);
  for (;;) {
    const std::string piece = first.take(kInspectedBytes);
    if (piece != second.take(kInspectedBytes)) return false;
    if (piece.empty()) return true;
  }
}

/// ".N.bak" with the lowest N that is free for all `paths`.
std::string free_backup_suffix(const std::vector<fs::path>& paths) {
  for (int number = 1;; ++number) {
    std::string suffix = fmt::format(".{}.bak", number);
    std::error_code error;
    const auto is_taken = [&](const fs::path& path) {
      return fs::exists(fs::symlink_status(path.string() + suffix, error));
    };
    if (std::ranges::none_of(paths, is_taken)) return suffix;
  }
}

void copy_to_backup(const fs::path& path, const std::string& suffix) {
  const std::string copy = path.string() + suffix;
  std::error_code error;
  if (!fs::copy_file(path, copy, error)) fail_to_write(copy, error.value());
  fmt::print(stderr, "note: replacing {}; the previous version is kept as a backup in {}\n", path.string(), copy);
}

enum class OldContent : std::uint8_t { kInspect, kDiscard };

void replace_atomically(const fs::path& target, const fs::path& path, OldContent old_content,
                        const std::function<void(const OutputFile::Sink&)>& produce) {
  struct stat old{};
  const bool replaces = ::stat(target.c_str(), &old) == 0;
  fs::path temporary;
  int descriptor = -1;
  for (int attempt = 0; descriptor < 0; ++attempt) {
    temporary = target.parent_path() / fmt::format(".kraftsim-{}-{}.tmp", ::getpid(), attempt);
    descriptor = ::open(temporary.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, replaces ? 0600 : kNewFileMode);
    if (descriptor < 0 && errno != EEXIST) fail_to_write(path);
  }
  try {
    OpenFile file(descriptor, path);
    file.fill(produce);
    if (replaces) {
      // Both can fail for lack of privilege or of support by the file system. The file then stays private.
      [[maybe_unused]] const int owner = ::fchown(descriptor, old.st_uid, old.st_gid);
      ::fchmod(descriptor, old.st_mode & 07777);
    }
    file.sync();
    file.close();
    if (replaces && old_content == OldContent::kInspect &&
        needs_backup(target, open_to_inspect(target).take(kInspectedBytes)) && !have_same_content(target, temporary)) {
      copy_to_backup(path, free_backup_suffix({path}));
    }
    if (::rename(temporary.c_str(), target.c_str()) != 0) fail_to_write(path);
  } catch (...) {
    ::unlink(temporary.c_str());
    throw;
  }
}

}  // namespace

OutputFile::OutputFile(fs::path path, std::string option, Mode mode)
    : path_(std::move(path)), option_(std::move(option)), mode_(mode) {
  if (path_.empty() && mode_ != Mode::kDirectory) refuse("expected a file name");
  const ResolvedPath resolved = resolve_output(path_.empty() ? "." : path_);
  target_ = resolved.target;
  descriptor_ = resolved.descriptor;
  expect_not_input();
  expect_writable();
  if (!option_.empty() && mode_ != Mode::kDirectory && is_node_data(target_)) {
    refuse("this is a Kafka or ZooKeeper data file; name another file");
  }
  const bool is_shareable = is_stream();
  if (!is_shareable && (is_redirected_to(STDOUT_FILENO, target_) || is_redirected_to(STDERR_FILENO, target_))) {
    refuse("standard output or standard error is redirected to the same file; name another file");
  }
  const std::lock_guard lock(reservations().mutex);
  for (const OutputFile* other : reservations().files) {
    std::error_code error;
    const bool collides = (mode_ != Mode::kDirectory && is_prefix_of(target_, other->target_)) ||
                          (other->mode_ != Mode::kDirectory && is_prefix_of(other->target_, target_)) ||
                          fs::equivalent(target_, other->target_, error);
    if (!collides || is_shareable) continue;
    refuse(fmt::format("it is also the output {}{}'{}'; give each output its own path", other->option_,
                       other->option_.empty() ? "" : " ", other->path_.string()));
  }
  reservations().files.push_back(this);
}

OutputFile::~OutputFile() {
  const std::lock_guard lock(reservations().mutex);
  std::erase(reservations().files, this);
}

void OutputFile::refuse(std::string_view reason) const {
  if (option_.empty()) throw OutputError(fmt::format("'{}' cannot be written: {}", path_.string(), reason));
  throw OutputRefused(fmt::format("{} {}: {}", option_, path_.string(), reason));
}

void OutputFile::expect_not_input() const {
  if (mode_ == Mode::kDirectory) return;
  const auto input = input_protecting(target_);
  if (!input) return;
  refuse(input->is_directory
             ? fmt::format("it is inside the input directory '{}'; name a file outside it", input->path.string())
             : fmt::format("it would overwrite the input '{}'; name another file", input->path.string()));
}

void OutputFile::expect_no_output_is_input() {
  const std::lock_guard lock(reservations().mutex);
  for (const OutputFile* file : reservations().files) {
    if (file->mode_ != Mode::kAppend) file->expect_not_input();
  }
}

void OutputFile::expect_writable() const {
  if (descriptor_ >= 0) {
    if (::fcntl(descriptor_, F_GETFD) < 0) refuse("this file descriptor is not open");
    return;
  }
  std::error_code error;
  const fs::file_status status = fs::status(target_, error);
  if (error == std::errc::too_many_symbolic_link_levels || error == std::errc::filename_too_long) {
    refuse(error.message());
  }
  if (mode_ != Mode::kDirectory) {
    if (fs::is_directory(status) || !path_.has_filename()) refuse("expected a file, got a directory");
    // The permission bits are checked too, because access() always succeeds for root.
    constexpr fs::perms kAnyWrite = fs::perms::owner_write | fs::perms::group_write | fs::perms::others_write;
    if (fs::exists(status) && ((status.permissions() & kAnyWrite) == fs::perms::none ||  //
                               ::access(target_.c_str(), W_OK) != 0)) {
      refuse("the file is read-only");
    }
    if (fs::is_other(status) || (mode_ == Mode::kAppend && fs::exists(status))) return;
  }
  fs::path directory = mode_ == Mode::kDirectory ? target_ : target_.parent_path();
  if (mode_ == Mode::kInNewTree || mode_ == Mode::kDirectory) {
    while (!fs::exists(directory, error) && directory.has_relative_path()) directory = directory.parent_path();
  }
  if (!fs::exists(directory, error)) refuse(fmt::format("directory '{}' does not exist", directory.string()));
  if (!fs::is_directory(directory, error)) refuse(fmt::format("'{}' is not a directory", directory.string()));
  if (::access(directory.c_str(), W_OK) != 0) {
    refuse(fmt::format("cannot create a file in '{}': {}", directory.string(), std::strerror(errno)));
  }
}

bool OutputFile::has_content() const {
  std::error_code error;
  return descriptor_ < 0 && fs::is_regular_file(target_, error) && fs::file_size(target_, error) > 0;
}

std::string OutputFile::beginning(std::size_t most) const {
  return has_content() ? open_to_inspect(target_).take(most) : std::string();
}

bool OutputFile::is_stream() const {
  std::error_code error;
  return descriptor_ >= 0 || fs::is_other(target_, error);
}

void OutputFile::write(std::string_view content) const {
  write([&](const Sink& sink) { sink(content); });
}

void OutputFile::write(const std::function<void(const Sink&)>& produce) const {
  expect_no_output_is_input();
  std::error_code error;
  if (mode_ == Mode::kInNewTree) fs::create_directories(target_.parent_path(), error);
  if (error) fail_to_write(path_, error.value());
  if (mode_ != Mode::kAppend && !is_stream()) {
    return replace_atomically(target_, path_, is_backed_up_ ? OldContent::kDiscard : OldContent::kInspect, produce);
  }
  std::fflush(stdout);  // the descriptor may be a copy of it
  OpenFile file(descriptor_ >= 0 ? ::dup(descriptor_)
                                 : ::open(target_.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, kNewFileMode),
                path_);
  file.fill(produce);
  file.close();
}

void OutputFile::drop_incomplete_line() const {
  if (!has_content()) return;
  const OpenFile file(::open(target_.c_str(), O_RDWR | O_CLOEXEC), path_);
  off_t size = ::lseek(file.descriptor(), 0, SEEK_END);
  for (char last = '\0'; size > 0; --size) {
    if (::pread(file.descriptor(), &last, 1, size - 1) != 1) fail_to_write(path_);
    if (last == '\n') break;
  }
  if (::ftruncate(file.descriptor(), size) != 0) fail_to_write(path_);
}

void OutputFiles::add(fs::path path, std::string content, std::string option, OutputFile::Mode mode) {
  files_.emplace_back(std::move(path), std::move(option), mode);
  contents_.push_back(std::move(content));
}

void OutputFiles::back_up(Redirect redirect) {
  std::vector<fs::path> paths;
  for (const OutputFile& file : files_) paths.push_back(file.path());
  const std::string suffix = free_backup_suffix(paths);
  for (OutputFile& file : files_) {
    if (!file.has_content()) continue;
    copy_to_backup(file.path(), suffix);
    file.is_backed_up_ = true;
    const std::string text = open_to_inspect(file.path()).take(kInspectedBytes);
    for (const fs::path& other : paths) {
      const std::string adjusted = redirect(text, file.path(), other, suffix);
      if (adjusted == text) continue;
      const fs::path copy = file.path().string() + suffix;
      replace_atomically(fs::absolute(copy), copy, OldContent::kDiscard,
                         [&](const OutputFile::Sink& sink) { sink(adjusted); });
      fmt::print(stderr, "note: {} now refers to {}{}; any other scenario that names {} gets the new topics\n",
                 copy.string(), other.string(), suffix, other.string());
    }
  }
}

void OutputFiles::write() const {
  auto content = contents_.begin();
  for (const OutputFile& file : files_) file.write(*content++);
}

}  // namespace kraftsim::scenario
