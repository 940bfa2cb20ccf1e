// regcomp copies what is repeated, and takes exponential time for back references, for many anchors, and for a
// loop with many ways to match nothing. Patterns are therefore measured before it sees them.
#include "sim/ops/config/detail/containers/pattern.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <clocale>

#include "sim/ops/config/properties.hpp"

namespace kraftsim::tools::containers {
namespace patterns {
namespace {

constexpr std::size_t kLargest = 500;
constexpr std::size_t kMostAnchors = 6;
constexpr std::size_t kMostRepeatedChoices = 12;
#ifdef REG_ENHANCED
constexpr int kGnuSyntax = REG_ENHANCED;
#else
constexpr int kGnuSyntax = 0;
#endif

/// While it exists, the thread has the C locale of a container, also in a Python process.
class CLocale {
 public:
  CLocale() = default;
  CLocale(const CLocale&) = delete;
  CLocale& operator=(const CLocale&) = delete;
  ~CLocale() {
    uselocale(previous_);
    freelocale(own_);
  }

 private:
  locale_t own_ = newlocale(LC_ALL_MASK, "C", nullptr);
  locale_t previous_ = uselocale(own_);
};

/// At least the size of the pattern with its repetitions written out. None if it is not to be compiled.
std::optional<std::size_t> expanded_size(std::string_view source) {
  std::size_t size = 0;
  std::size_t anchors = 0;
  std::size_t choices = 0;
  char previous = '\0';
  for (std::size_t i = 0; i < source.size(); ++i) {
    const bool is_escaped = source[i] == '\\' && i + 1 < source.size();
    const char c = source[is_escaped ? ++i : i];
    if (is_escaped && (is_name_character(c) || contains("<>`'", {&c, 1})) && !contains("sSwW", {&c, 1})) return {};
    std::size_t copies = c == '+' ? 2 : 1;
    bool may_be_none = false;
    if (c == '{') {
      const std::string_view bounds = source.substr(i + 1, source.find_first_not_of("0123456789,", i + 1) - i - 1);
      may_be_none = bounds.starts_with(',') || bounds.starts_with('0');
      for (const std::string& bound : split_at(bounds, ",")) {
        if (!bound.empty())
          copies = std::max<std::size_t>(copies, to_number<std::uint8_t>(bound).value_or(UINT8_MAX) + 2U);
      }
    }
    const bool repeats_more = contains(")}*+?", {&previous, 1});  // than one character
    size = repeats_more ? size * copies + 1 : size + copies;
    if (contains("|?*{", {&c, 1})) choices += repeats_more || !may_be_none ? 1 : copies;
    if (repeats_more && contains("*+{", {&c, 1})) {
      anchors *= copies;
      choices *= copies;
      if (choices > kMostRepeatedChoices) return {};
    }
    const bool is_inside = i > 0 && i + 1 < source.size();
    if (is_inside && !is_escaped && (c == '$' || (c == '^' && previous != '['))) ++anchors;
    if (size > kLargest || anchors > kMostAnchors) return {};
    previous = c;
  }
  return size;
}

}  // namespace
}  // namespace patterns

std::optional<Pattern> Pattern::compile(std::string_view source, Syntax syntax, WorkLimit& work) {
  work.spend(source.size());
  const std::optional<std::size_t> size = patterns::expanded_size(source);
  if (!size) return std::nullopt;
  work.spend(*size * *size);
  const patterns::CLocale locale;
  auto compiled = std::make_unique<regex_t>();
  const int flags = (syntax == Syntax::kExtended ? REG_EXTENDED : 0) | patterns::kGnuSyntax;
  if (regcomp(compiled.get(), std::string(source).c_str(), flags) != 0) return std::nullopt;
  const auto release = [](regex_t* each) {
    regfree(each);
    delete each;
  };
  return Pattern({compiled.release(), release}, *size);
}

std::optional<Pattern::Groups> Pattern::search(std::string_view text, WorkLimit& work, std::size_t from) const {
  if (from > text.size()) return std::nullopt;
  text.remove_prefix(from);
  constexpr std::size_t kStepsPerUnit = 32;  // a match is tried at every position, and can read on to the end
  work.spend((text.size() + 1) * (1 + (text.size() + 2 * size_) / kStepsPerUnit));
  const patterns::CLocale locale;
  std::vector<regmatch_t> found(compiled_->re_nsub + 1);
  if (regexec(compiled_.get(), std::string(text).c_str(), found.size(), found.data(), from > 0 ? REG_NOTBOL : 0) != 0) {
    return std::nullopt;
  }
  Groups groups;
  for (const auto [start, end] : found) {
    groups.push_back(start < 0 ? std::string_view()
                               : text.substr(static_cast<std::size_t>(start), static_cast<std::size_t>(end - start)));
  }
  return groups;
}

bool matches_glob(std::string_view text, std::string_view glob, WorkLimit& work) {
  work.spend((text.size() + 1) * (glob.size() + 1));
  const patterns::CLocale locale;
  return fnmatch(std::string(glob).c_str(), std::string(text).c_str(), 0) == 0;
}

std::string quote_pattern(std::string_view text) {
  std::string quoted;
  for (const char c : text) {
    if (contains("\\*?[.^$+(){|", {&c, 1})) quoted += '\\';
    quoted += c;
  }
  return quoted;
}

}  // namespace kraftsim::tools::containers
