// Selects and escapes the lines of a child process's output that an error message quotes.
#include "sim/model/kafka_engine/detail/machine/output_excerpt.hpp"

#include <algorithm>
#include <deque>

#include <fmt/format.h>

namespace kraftsim::external {
namespace excerpts {
namespace {

constexpr std::size_t kLines = 20;
constexpr std::size_t kColumns = 800;
constexpr int kFramesPerException = 4;

std::string printable(std::string_view line) {
  std::string text;
  for (const char c : line.substr(0, kColumns)) {
    if (c == '\t') {
      text += "  ";
    } else if (c >= ' ' && c <= '~') {
      text += c;
    } else if (c != '\r') {
      text += fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
    }
  }
  return line.size() > kColumns ? text + "..." : text;
}

}  // namespace
}  // namespace excerpts

std::string output_excerpt(std::string_view output) {
  std::deque<std::string_view> lines;
  int frames = 0;
  while (!output.empty()) {
    const std::string_view line = output.substr(0, output.find('\n'));
    output.remove_prefix(std::min(line.size() + 1, output.size()));
    frames = line.starts_with("\tat ") ? frames + 1 : 0;
    if (frames > excerpts::kFramesPerException || line.find_first_not_of(" \t\r") == std::string_view::npos) continue;
    lines.push_back(line);
    if (lines.size() > excerpts::kLines) lines.pop_front();
  }
  std::string text;
  for (const std::string_view line : lines) text += "\n  " + excerpts::printable(line);
  return text;
}

}  // namespace kraftsim::external
