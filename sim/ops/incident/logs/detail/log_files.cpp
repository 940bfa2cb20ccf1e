// Each layer of compression or archive pulls chunks from the one around it, so nothing is written to disk. No exception
// may pass through libarchive: a layer that fails ends its data, and the failure is reported afterwards.
#include "sim/ops/incident/logs/detail/log_files.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <fmt/format.h>
#include <zlib.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <clocale>
#include <cstdio>
#include <memory>
#include <set>
#include <utility>

#include "sim/ops/log_file.hpp"
#include "sim/support/machine/input_registry.hpp"

namespace kraftsim::incident {
namespace {

namespace fs = std::filesystem;
using namespace std::string_view_literals;

constexpr std::size_t kMostFiles = 100'000;
constexpr int kMostLayers = 6;  // three nested .tar.gz files
constexpr int kGibibyteShift = 30;
constexpr std::uint64_t kMostUnpacked = std::uint64_t{64} << kGibibyteShift;  // of one file, over all its layers

constexpr std::string_view kGzipSignature = "\x1F\x8B";

bool is_archive(std::string_view start) {
  constexpr std::size_t kTarSignatureAt = 257;
  const std::string_view signature = start.substr(std::min(start.size(), kTarSignatureAt), 6);
  return start.starts_with("PK\x03\x04") || signature == "ustar\0"sv || signature == "ustar ";
}

/// Empty if it is none that is known.
std::string_view unsupported_format(std::string_view start) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 6> kSignatures{{{"\x28\xB5\x2F\xFD", "zstd"},
                                                                                      {"\xFD\x37zXZ", "xz"},
                                                                                      {"BZh9", "bzip2"},
                                                                                      {"\x04\x22\x4D\x18", "LZ4"},
                                                                                      {"7z\xBC\xAF", "7-Zip"},
                                                                                      {"Rar!\x1A", "RAR"}}};
  for (const auto& [signature, name] : kSignatures) {
    if (start.starts_with(signature)) return name;
  }
  return {};
}

/// Decompresses one or more concatenated gzip streams.
class Inflater {
 public:
  explicit Inflater(Chunks input) : input_(std::move(input)) {
    constexpr int kGzipWindow = MAX_WBITS + 16;
    is_corrupt_ = inflateInit2(&stream_, kGzipWindow) != Z_OK;
  }
  Inflater(const Inflater&) = delete;
  Inflater& operator=(const Inflater&) = delete;
  ~Inflater() { inflateEnd(&stream_); }

  [[nodiscard]] bool is_corrupt() const { return is_corrupt_; }

  std::string_view next() {
    // tidy: allow(pointer-cast) because zlib takes unsigned bytes
    stream_.next_out = reinterpret_cast<Bytef*>(output_.data());
    stream_.avail_out = static_cast<uInt>(output_.size());
    while (!is_corrupt_ && stream_.avail_out > 0) {
      if (stream_.avail_in == 0) {
        const std::string_view chunk = input_();
        // tidy: allow(pointer-cast) because zlib takes unsigned bytes
        stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(chunk.data()));  // zlib does not write to it
        stream_.avail_in = static_cast<uInt>(chunk.size());
      }
      if (is_between_streams_ && (stream_.avail_in == 0 || *stream_.next_in == 0)) break;  // zeros are padding
      const int status = inflate(&stream_, Z_NO_FLUSH);
      is_between_streams_ = status == Z_STREAM_END;
      is_corrupt_ = (is_between_streams_ ? inflateReset(&stream_) : status) != Z_OK;
    }
    return {output_.data(), output_.size() - stream_.avail_out};
  }

 private:
  Chunks input_;
  z_stream stream_{};
  std::string output_ = std::string(kFirstChunk, '\0');
  bool is_between_streams_ = false;
  bool is_corrupt_ = false;
};

/// Unpacks one file that is on disk.
/// libarchive converts a name to the character set of the thread's locale, and drops it if that fails.
int read_header(archive* reader, archive_entry*& entry, std::string& name) {
  const locale_t utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  const locale_t previous = uselocale(utf8);  // without that locale, this changes nothing
  const int status = archive_read_next_header(reader, &entry);
  const char* const found = status == ARCHIVE_OK || status == ARCHIVE_WARN ? archive_entry_pathname(entry) : nullptr;
  uselocale(previous);
  if (utf8 != nullptr) freelocale(utf8);
  name = found != nullptr ? found : "(unnamed member)";  // a number would be taken for a node id
  return status;
}

class Unpacker {
 public:
  explicit Unpacker(const Unpacking& unpacking) : unpacking_(unpacking) {}

  bool read_file(const InputFile& file) {
    const auto unreadable = [&](int code) {
      return tools::FileError(
          fmt::format("{}: cannot be read: {}", file.path.string(), std::generic_category().message(code)));
    };
    const std::unique_ptr<std::FILE, int (*)(std::FILE*)> opened(
        // tidy: allow(file-write) because it only reads
        file.path == "-" ? nullptr : std::fopen(file.path.c_str(), "rb"), std::fclose);
    std::FILE* const input = file.path == "-" ? stdin : opened.get();
    if (input == nullptr) throw unreadable(errno);
    scenario::register_input_file(file.path);
    std::string buffer(kFirstChunk, '\0');
    int error = 0;
    const Chunks chunks = [&] {
      if (error != 0 || std::feof(input) != 0) return std::string_view();
      const std::size_t size = std::fread(buffer.data(), 1, buffer.size(), input);
      if (std::ferror(input) != 0) error = errno;
      consumed_ += size;
      return std::string_view(buffer).substr(0, size);
    };
    read_layer(file, chunks, 0);
    if (error != 0) throw unreadable(error);
    if (unpacked_ > kMostUnpacked) {
      throw tools::FileError(fmt::format("{}: expected at most {} GiB after unpacking; extract the relevant files",
                                         file.path.string(), kMostUnpacked >> kGibibyteShift));
    }
    return !is_stopped_;
  }

 private:
  [[nodiscard]] bool has_ended() const { return is_stopped_ || unpacked_ > kMostUnpacked; }

  void refuse(const InputFile& file, const std::string& problem) const {
    if (has_ended()) return;
    if (file.is_named) throw tools::FileError(fmt::format("{}: {}", file.path.string(), problem));
    unpacking_.on_problem(file.path, problem);
  }

  void read_layer(const InputFile& file, const Chunks& input, int depth) {
    const auto pull = [&] {
      is_stopped_ = is_stopped_ || !unpacking_.on_progress(consumed_);
      const std::string_view chunk = has_ended() ? std::string_view() : input();
      if (depth > 0) unpacked_ += chunk.size();
      return chunk;
    };
    std::string start;
    for (std::string_view chunk; start.size() < kFirstChunk && !(chunk = pull()).empty();) start += chunk;
    bool is_first = true;
    const Chunks chunks = [&] {
      if (std::exchange(is_first, false)) return std::string_view(start);
      return start.size() < kFirstChunk ? std::string_view() : pull();
    };
    const bool is_gzip = start.starts_with(kGzipSignature);
    if (const std::string_view format = unsupported_format(start); !format.empty()) {
      refuse(file, fmt::format("expected text, gzip, zip or tar, got {}; extract it first", format));
    } else if (!is_gzip && !is_archive(start)) {
      unpacking_.read(file, chunks);
    } else if (depth == kMostLayers) {
      refuse(file, fmt::format("expected at most {} layers of archives and compression", kMostLayers));
    } else if (is_gzip) {
      Inflater inflater(chunks);
      read_layer(file, [&] { return inflater.next(); }, depth + 1);
      if (inflater.is_corrupt())
        unpacking_.on_problem(file.path, "the gzip data is incomplete or corrupt; only its start was read");
    } else {
      read_archive(file, chunks, depth);
    }
  }

  void read_archive(const InputFile& file, Chunks input, int depth) {
    const std::unique_ptr<archive, int (*)(archive*)> reader(archive_read_new(), archive_read_free);
    archive_read_support_format_tar(reader.get());
    archive_read_support_format_zip_streamable(reader.get());
    const auto supply = [](archive*, void* chunks, const void** data) {
      const std::string_view chunk = (*static_cast<Chunks*>(chunks))();
      *data = chunk.data();
      return static_cast<la_ssize_t>(chunk.size());
    };
    const auto failure = [&](std::string_view consequence) {
      const char* const reason = archive_error_string(reader.get());
      return fmt::format("the archive is incomplete, corrupt or encrypted ({}); {}",
                         reason != nullptr ? reason : "no detail", consequence);
    };
    std::string buffer(kFirstChunk, '\0');
    int status = archive_read_open(reader.get(), &input, nullptr, supply, nullptr);
    for (archive_entry* entry = nullptr; status >= ARCHIVE_WARN && !has_ended();) {
      std::string member;
      status = read_header(reader.get(), entry, member);
      if (status == ARCHIVE_EOF) return;
      if (status < ARCHIVE_WARN || archive_entry_filetype(entry) != AE_IFREG) continue;
      if (++members_ > kMostFiles)
        throw tools::FileError(fmt::format("{}: expected at most {} files in it", file.path.string(), kMostFiles));
      const fs::path path = file.path / fs::path(member).lexically_normal().relative_path();
      la_ssize_t size = 1;
      const Chunks chunks = [&] {
        if (size > 0) size = archive_read_data(reader.get(), buffer.data(), buffer.size());
        return std::string_view(buffer).substr(0, static_cast<std::size_t>(std::max<la_ssize_t>(size, 0)));
      };
      read_layer({path}, chunks, depth + 1);
      if (size < 0) unpacking_.on_problem(path, failure("the rest of this file was not read"));
    }
    unpacking_.on_problem(file.path, failure("its remaining files were not read"));
  }

  const Unpacking& unpacking_;
  std::uint64_t consumed_ = 0;
  std::uint64_t unpacked_ = 0;
  std::size_t members_ = 0;
  bool is_stopped_ = false;
};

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

bool unpack(const InputFile& file, const Unpacking& unpacking) { return Unpacker(unpacking).read_file(file); }

}  // namespace kraftsim::incident
