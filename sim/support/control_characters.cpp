// UTF-8 sorts as its code points do, so a range of characters is a range of byte strings.
#include "sim/support/control_characters.hpp"

#include <array>

namespace kraftsim::support {
namespace control_characters {
namespace {

/// Both ends are included, and have the same length.
struct Range {
  std::string_view first;
  std::string_view last;
};

constexpr std::array kMultiByteControls{
    Range{.first = "\xC2\x80", .last = "\xC2\x9F"},          // C1
    Range{.first = "\xD8\x9C", .last = "\xD8\x9C"},          // U+061C
    Range{.first = "\xE2\x80\x8E", .last = "\xE2\x80\x8F"},  // U+200E and U+200F
    // NOLINTBEGIN(misc-misleading-bidirectional): these are the characters to remove
    Range{.first = "\xE2\x80\xA8", .last = "\xE2\x80\xAE"},  // U+2028 to U+202E
    Range{.first = "\xE2\x81\xA6", .last = "\xE2\x81\xA9"},  // U+2066 to U+2069
                                                             // NOLINTEND(misc-misleading-bidirectional)
};

/// The length of the control character at the start of `text`, or 0.
std::size_t control_length(std::string_view text) {
  const auto lead = static_cast<unsigned char>(text.front());
  if (lead < 0x80) return lead < ' ' || lead == 0x7F ? 1 : 0;
  for (const Range& range : kMultiByteControls) {
    const std::string_view start = text.substr(0, range.first.size());
    if (start >= range.first && start <= range.last) return start.size();
  }
  return 0;
}

}  // namespace
}  // namespace control_characters

std::string replace_controls(std::string_view text, char replacement, std::string_view kept) {
  std::string result;
  result.reserve(text.size());
  while (!text.empty()) {
    const bool is_kept = kept.contains(text.front());
    const std::size_t length = is_kept ? 0 : control_characters::control_length(text);
    result += length == 0 ? text.front() : replacement;
    text.remove_prefix(length == 0 ? 1 : length);
  }
  return result;
}

}  // namespace kraftsim::support
