// Any bytes are either unpacked, with the path of each member below that of the archive, or refused with FileError.
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <string>

#include "sim/ops/incident/logs/detail/log_files.hpp"
#include "sim/ops/log_file.hpp"
#include "tests/fuzz/temporary_file.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's entry point
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace incident = kraftsim::incident;
  constexpr int kMostChunks = 200;  // a few bytes can unpack to gigabytes
  const kraftsim::fuzz::TemporaryFile archive(data, size, "");
  const std::string path = archive.path();
  int pulled = 0;
  const incident::Unpacking unpacking{.read =
                                          [&](const incident::InputFile& file, const incident::Chunks& chunks) {
                                            if (!file.path.string().starts_with(path)) std::abort();
                                            std::string copy;  // lets AddressSanitizer check each chunk
                                            do {
                                              copy = chunks();
                                            } while (!copy.empty());
                                          },
                                      .on_problem =
                                          [](const std::filesystem::path&, const std::string& problem) {
                                            if (problem.empty()) std::abort();
                                          },
                                      .on_progress = [&](std::uint64_t) { return ++pulled < kMostChunks; }};
  try {
    static_cast<void>(incident::unpack({.path = path, .is_named = size % 2 == 0, .bytes = size}, unpacking));
  } catch (const kraftsim::tools::FileError&) {  // NOLINT(bugprone-empty-catch): a refusal is a valid outcome
  }
  return 0;
}
