// Converts encodings and line endings, and removes what a terminal or a Markdown page adds to a file's text.
#include "sim/ops/input_text.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/ops/detail/shell_prompt.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/support/text_file.hpp"

namespace kraftsim::tools {
namespace input_decoding {
namespace {

using namespace std::string_view_literals;
using Mark = InputText::Mark;

constexpr std::size_t kNone = std::string_view::npos;
constexpr std::size_t kSampleBytes = 4096;
constexpr char kEscape = '\x1B';

struct Encoding {
  Mark mark = Mark::kNone;
  std::size_t mark_bytes = 0;
  std::size_t unit_bytes = 1;
  bool is_big_endian = false;
};

std::uint32_t unit_at(std::string_view bytes, std::size_t offset, const Encoding& encoding) {
  std::uint32_t unit = 0;
  for (std::size_t i = 0; i < encoding.unit_bytes; ++i) {
    const std::size_t index = encoding.is_big_endian ? i : encoding.unit_bytes - 1 - i;
    unit = unit << 8U | static_cast<unsigned char>(bytes[offset + index]);
  }
  return unit;
}

bool is_control(std::uint32_t code) { return code < ' ' && (code < '\a' || code > '\r') && code != kEscape; }

/// Whether nine tenths of the first code units are printable ASCII.
bool is_mostly_ascii(std::string_view bytes, const Encoding& encoding) {
  const std::size_t units = std::min(bytes.size(), kSampleBytes) / encoding.unit_bytes;
  std::size_t ascii = 0;
  for (std::size_t i = 0; i < units; ++i) {
    const std::uint32_t unit = unit_at(bytes, i * encoding.unit_bytes, encoding);
    if (unit < 0x7F && !is_control(unit)) ++ascii;
  }
  return units >= 2 && ascii * 10 >= units * 9;
}

Encoding encoding_of(std::string_view bytes) {
  if (bytes.starts_with("\xEF\xBB\xBF")) return {Mark::kUtf8, 3, 1, false};
  if (bytes.starts_with("\xFF\xFE\0\0"sv)) return {Mark::kUtf32, 4, 4, false};
  if (bytes.starts_with("\0\0\xFE\xFF"sv)) return {Mark::kUtf32, 4, 4, true};
  if (bytes.starts_with("\xFF\xFE")) return {Mark::kUtf16, 2, 2, false};
  if (bytes.starts_with("\xFE\xFF")) return {Mark::kUtf16, 2, 2, true};
  if (bytes.substr(0, kSampleBytes).find('\0') == kNone) return {};
  for (const bool is_big_endian : {false, true}) {
    for (const Encoding& wide : {Encoding{Mark::kUtf16, 0, 2, is_big_endian}, {Mark::kUtf32, 0, 4, is_big_endian}}) {
      if (is_mostly_ascii(bytes, wide)) return wide;
    }
  }
  return {};
}

/// An incomplete unit at the end is dropped, and an invalid one becomes U+FFFD.
std::string wide_to_utf8(std::string_view bytes, const Encoding& encoding) {
  constexpr std::uint32_t kHigh = 0xD800;
  constexpr std::uint32_t kLow = 0xDC00;
  constexpr std::uint32_t kCount = 0x400;  // of each kind of surrogate
  const std::size_t step = encoding.unit_bytes;
  std::string text;
  text.reserve(bytes.size() / step);
  for (std::size_t i = encoding.mark_bytes; i + step <= bytes.size(); i += step) {
    std::uint32_t code = unit_at(bytes, i, encoding);
    if (code - kHigh < kCount && i + 2 * step <= bytes.size() && unit_at(bytes, i + step, encoding) - kLow < kCount) {
      i += step;
      code = 0x10000 + (code - kHigh) * kCount + (unit_at(bytes, i, encoding) - kLow);
    }
    append_code_point(text, code - kHigh < 2 * kCount || code > 0x10FFFF ? 0xFFFD : code);
  }
  return text;
}

/// The length of the control sequence (ECMA-48) at the start of `text`: a colour, or the title of a window.
std::size_t control_sequence_length(std::string_view text) {
  text = text.substr(0, 256);
  if (text.starts_with("\x1B(B")) return 3;
  if (text.starts_with("\x1B[")) {
    const std::size_t last = text.find_first_not_of("0123456789;:?", 2);
    return last != kNone && text[last] >= '@' && text[last] <= '~' ? last + 1 : 0;
  }
  const std::size_t bell = text.starts_with("\x1B]") ? text.find_first_of("\a\n") : kNone;
  return bell != kNone && text[bell] == '\a' ? bell + 1 : 0;
}

void normalise_characters(std::string& text) {
  if (text.find('\r') == kNone && text.find(kEscape) == kNone) return;
  std::size_t out = 0;
  for (std::size_t in = 0; in < text.size();) {
    const std::size_t skip = text[in] == kEscape ? control_sequence_length(std::string_view(text).substr(in)) : 0;
    if (skip > 0) {
      in += skip;
    } else if (text[in] == '\r') {
      text[out++] = '\n';
      in += text[in + 1] == '\n' ? 2U : 1U;
    } else {
      text[out++] = text[in++];
    }
  }
  text.resize(out);
}

bool is_fence(std::string_view line) {
  return (line.starts_with("```") || line.starts_with("~~~")) &&
         line.find_first_of("`=", line.find_first_not_of('`')) == kNone;
}

/// Empties the lines of prompts, their commands and fences, in place.
void remove_prompts(InputText& file) {
  constexpr std::size_t kMinDistinctPrompt = 6;
  std::string& text = file.text;
  std::string prompt;  // the latest: it follows the last line of a file that has no final line ending
  std::size_t out = 0;
  bool command_continues = false;
  bool value_continues = false;
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t before = rest.size();
    const std::string_view line = take_input_line(rest);
    const bool has_ending = before > line.size();
    std::size_t keep = line.size();
    if (const std::size_t length = command_continues || value_continues ? 0 : shell_prompt_length(line); length > 0) {
      if (length >= kMinDistinctPrompt) prompt = line.substr(0, length);
      keep = 0;
    } else if (command_continues || is_fence(line)) {
      keep = 0;
    } else if (!prompt.empty()) {
      keep = std::min(line.find(prompt), keep);
    }
    const bool is_cut = keep < line.size();
    if (is_cut) file.breaks.push_back(out + keep);
    const bool continues = line.ends_with('\\') || (is_cut && line.ends_with(" `"));  // PowerShell uses "`"
    command_continues = is_cut && continues;
    value_continues = !is_cut && continues;
    if (!value_continues && is_commented_kafka_command(line)) keep = 0;
    const std::string_view kept = line.substr(0, keep);
    std::char_traits<char>::move(text.data() + out, kept.data(), kept.size());
    out += keep;
    if (has_ending) text[out++] = '\n';
  }
  text.resize(out);
}

}  // namespace
}  // namespace input_decoding

std::string_view take_input_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(line.size() + 1, text.size()));
  return line;
}

std::string_view trim_input(std::string_view text) {
  while (!text.empty() && static_cast<unsigned char>(text.front()) <= ' ') text.remove_prefix(1);
  while (!text.empty() && static_cast<unsigned char>(text.back()) <= ' ') text.remove_suffix(1);
  return text;
}

void append_code_point(std::string& utf8, std::uint32_t code) {
  constexpr std::uint32_t kLeadBits[] = {0x00, 0xC0, 0xE0, 0xF0};
  unsigned more = code < 0x80 ? 0U : code < 0x800 ? 1U : code < 0x10000 ? 2U : 3U;
  utf8 += static_cast<char>(kLeadBits[more] | code >> (6 * more));
  while (more-- > 0) utf8 += static_cast<char>(0x80U | (code >> (6 * more) & 0x3FU));
}

bool is_input_text(std::string_view bytes) {
  bytes = bytes.substr(0, input_decoding::kSampleBytes);
  const input_decoding::Encoding encoding = input_decoding::encoding_of(bytes);
  std::size_t controls = 0;
  for (std::size_t i = encoding.mark_bytes; i + encoding.unit_bytes <= bytes.size(); i += encoding.unit_bytes) {
    const std::uint32_t unit = input_decoding::unit_at(bytes, i, encoding);
    if (unit == 0) return false;
    if (input_decoding::is_control(unit)) ++controls;
  }
  return controls <= 2 + bytes.size() / 32;
}

InputText decode_input(std::string name, std::string bytes) {
  if (!is_input_text(bytes)) throw FileError(name + ": expected text, found binary data");
  const input_decoding::Encoding encoding = input_decoding::encoding_of(bytes);
  InputText file{.name = std::move(name), .mark = encoding.mark};
  if (encoding.unit_bytes > 1) {
    file.text = input_decoding::wide_to_utf8(bytes, encoding);
  } else {
    file.text = std::move(bytes);
    file.text.erase(0, encoding.mark_bytes);
  }
  input_decoding::normalise_characters(file.text);
  if (const std::size_t nul = file.text.find('\0'); nul != std::string::npos) {
    const auto line = std::ranges::count(std::string_view(file.text).substr(0, nul), '\n') + 1;
    throw FileError(fmt::format("{}:{}: expected text, found a NUL character", file.name, line));
  }
  input_decoding::remove_prompts(file);
  return file;
}

InputText read_input(const std::filesystem::path& path, std::int64_t max_bytes, std::string_view kind) {
  scenario::TextFile file = scenario::read_text_file(path, max_bytes, kind);
  if (!file.error.empty()) throw FileError(fmt::format("{}: {}", path.string(), file.error));
  return decode_input(path.string(), std::move(file.text));
}

std::vector<InputText> sections_of(const InputText& file) {
  std::vector<InputText> sections;
  std::size_t begin = 0;
  int line = file.first_line;
  for (std::size_t i = 0; i <= file.breaks.size(); ++i) {
    const std::size_t end = i < file.breaks.size() ? file.breaks[i] : file.text.size();
    const std::string_view text = std::string_view(file.text).substr(begin, end - begin);
    if (!trim_input(text).empty()) {
      sections.push_back({.name = file.name, .text = std::string(text), .mark = file.mark, .first_line = line});
    }
    line += static_cast<int>(std::ranges::count(text, '\n'));
    begin = end;
  }
  return sections;
}

}  // namespace kraftsim::tools
