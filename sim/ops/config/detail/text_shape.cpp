// Each of the first lines that is not indented votes for a syntax.
#include "sim/ops/config/detail/text_shape.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include "sim/ops/config/detail/containers/text.hpp"
#include "sim/ops/input_text.hpp"

namespace kraftsim::tools {
namespace line_shapes {
namespace {

constexpr std::size_t kNone = std::string_view::npos;

using containers::contains_any;
using containers::is_digit;

/// Whether the line has "12:34:56".
bool has_time_of_day(std::string_view line) {
  for (std::size_t i = 2; i + 5 < line.size(); ++i) {
    if (line[i] == ':' && line[i + 3] == ':' && is_digit(line[i - 1]) && is_digit(line[i + 1]) &&
        is_digit(line[i + 2]) && is_digit(line[i + 4])) {
      return true;
    }
  }
  return false;
}

std::optional<TextShape> shape_of(std::string_view line) {
  const std::size_t key_end = line.find_first_of("=: \t");
  const std::string_view after = key_end == kNone ? std::string_view() : trim_input(line.substr(key_end));
  if (after.starts_with('=') && line.front() != '[' && line.front() != '{') return TextShape::kProperties;
  if (line.front() == '{' && contains_any(line, {"\"level\""}) && has_time_of_day(line)) return TextShape::kServerLog;
  if (!is_digit(line.front()) && line.front() != '[' && (after == ":" || after.starts_with(": "))) {
    return TextShape::kYaml;
  }
  if (contains_any(line, {"[gc]", "[gc,", "[gc ", "][safepoint", "[GC ", "[GC(", "[Full GC",
                          "CommandLine flags:", "Total time for which application threads"})) {
    return TextShape::kGcLog;
  }
  if (has_time_of_day(line) && contains_any(line, {"INFO", "WARN", "ERROR", "DEBUG", "TRACE", "FATAL"})) {
    return TextShape::kServerLog;
  }
  if (line.front() == '[' && line.ends_with(']') && !contains_any(line, {" ", ",", "\"", "{", "[]"}))
    return std::nullopt;  // INI
  if (line.starts_with("---") || line.starts_with("- ") || line.front() == '{' || line.front() == '[') {
    return TextShape::kYaml;
  }
  return std::nullopt;
}

}  // namespace
}  // namespace line_shapes

TextShape text_shape(std::string_view text) {
  constexpr int kLines = 200;
  constexpr std::size_t kLineLength = 400;
  if (text.starts_with("#!/") || text.starts_with("#! /")) return TextShape::kScript;
  std::map<TextShape, int> votes;
  std::size_t margin = line_shapes::kNone;
  for (int seen = 0; seen < kLines && !text.empty();) {
    const std::string_view whole = take_input_line(text).substr(0, kLineLength);
    const std::string_view line = trim_input(whole);
    if (line.empty() || line.front() == '#') continue;
    ++seen;
    const auto indent = static_cast<std::size_t>(line.data() - whole.data());
    margin = std::min(margin, indent);
    const std::optional<TextShape> shape = line_shapes::shape_of(line);
    const bool is_log = shape == TextShape::kServerLog || shape == TextShape::kGcLog;
    if (shape && (indent == margin || (is_log && !votes.contains(TextShape::kYaml)))) ++votes[*shape];
  }
  const auto most = std::ranges::max_element(votes, {}, [](const auto& entry) { return entry.second; });
  return most == votes.end() ? TextShape::kProperties : most->first;
}

bool is_prose(std::string_view text) {
  int balance = 0;
  while (!text.empty()) {
    std::string_view line = trim_input(take_input_line(text));
    if (line.starts_with("- ")) line.remove_prefix(2);
    if (line.empty() || line.front() == '#') continue;
    const bool is_label =
        line.front() >= 'A' && line.front() <= 'Z' && std::ranges::count(line, ' ') > 2;  // "Note: ..."
    balance += is_label || containers::contains(line, "](") || !line_shapes::shape_of(line) ? 1 : -1;
  }
  return balance > 0;
}

bool has_quorum_description(std::string_view text) {
  constexpr int kLines = 1000;
  for (int seen = 0; seen < kLines && !text.empty(); ++seen) {
    const std::string_view line = trim_input(take_input_line(text));
    if (line.starts_with("CurrentVoters:") || line.starts_with("CurrentObservers:")) return true;
    if (line.starts_with("NodeId") && line.find("LogEndOffset") != line_shapes::kNone) return true;
  }
  return false;
}

}  // namespace kraftsim::tools
