// Segments are read whole: positions in them have 31 bits (Kafka: LogSegment).
#include "sim/ops/log_file.hpp"

#include <charconv>
#include <string_view>

#include <fmt/format.h>

#include "sim/support/text_file.hpp"

namespace kraftsim::tools {
namespace {

constexpr std::int64_t kLargestSegment = std::int64_t{1} << 31;

std::int64_t leading_number(std::string_view text) {
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

}  // namespace

std::string read_log_file(const std::filesystem::path& path) {
  scenario::TextFile file = scenario::read_text_file(path, kLargestSegment, "log segment");
  if (!file.error.empty()) throw FileError(fmt::format("{}: {}", path.string(), file.error));
  return std::move(file.text);
}

LogFileName name_of(const std::filesystem::path& path) {
  const std::string name = path.filename().string();
  const std::size_t dash = name.find('-');
  return {.offset = leading_number(name),
          .epoch = dash == std::string::npos ? 0 : leading_number(std::string_view(name).substr(dash + 1))};
}

}  // namespace kraftsim::tools
