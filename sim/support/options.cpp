// Values are checked here only for their form. The search that uses them checks their ranges.
// Every value survives `set(text())`, so a printed command repeats its search exactly.
#include "sim/support/options.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/support/document.hpp"
#include "sim/support/duration_text.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::scenario {
namespace {

std::int64_t option_integer(const Option& option, std::string_view text) {
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error == std::errc() && end == text.data() + text.size()) return value;
  throw OptionError(option.flag, fmt::format("expected an integer, got '{}'", text));
}

double option_fraction(const Option& option, const std::string& text) {
  char* end = nullptr;
  const double percent = std::strtod(text.c_str(), &end);
  const bool has_unit = std::string_view(end) == "%" || text == "0";
  if (end != text.c_str() && has_unit && percent >= 0 && percent <= 100) return percent / 100;
  throw OptionError(option.flag, fmt::format("expected a percentage from 0% to 100%, got '{}'", text));
}

kraft::Duration option_duration(const Option& option, std::string_view text) {
  const auto parsed = parse_duration(text == "0" ? "0s" : text);
  if (!parsed.value) throw OptionError(option.flag, parsed.error);
  return *parsed.value;
}

void append_elements(std::string_view text, std::vector<std::string>& list) {
  for (std::size_t begin = 0; begin <= text.size(); begin += list.back().size() + 1) {
    list.emplace_back(text.substr(begin, text.find(',', begin) - begin));
  }
}

}  // namespace

std::string Option::python_keyword() const {
  std::string name(keyword.empty() ? flag : keyword);
  std::ranges::replace(name, '-', '_');
  return name;
}

std::string Option::text() const {
  return visit(kraft::overloaded{
                   [](const bool* on) { return std::string(*on ? "true" : ""); },
                   [](const std::int64_t* number) { return std::to_string(*number); },
                   [](const double* fraction) { return fmt::format("{:g}%", 100 * *fraction); },
                   [](const kraft::Duration* length) { return duration_value(*length); },
                   [](const std::optional<kraft::Duration>* length) { return *length ? duration_value(**length) : ""; },
                   [](const std::vector<std::string>* list) { return fmt::format("{}", fmt::join(*list, ",")); }},
               target);
}

void Option::set(std::string_view value) const {
  visit(kraft::overloaded{[&](bool* on) { *on = value == "true"; },
                          [&](std::int64_t* number) { *number = option_integer(*this, value); },
                          [&](double* fraction) { *fraction = option_fraction(*this, std::string(value)); },
                          [&](kraft::Duration* length) { *length = option_duration(*this, value); },
                          [&](std::optional<kraft::Duration>* length) { *length = option_duration(*this, value); },
                          [&](std::vector<std::string>* list) {
                            splits ? append_elements(value, *list) : list->push_back(std::string(value));
                          }},
        target);
}

std::vector<std::pair<std::string, std::optional<std::string>>> changed_options(const OptionTable& given,
                                                                                const OptionTable& defaults) {
  ENSURE_EQ(given.size(), defaults.size());
  std::vector<std::pair<std::string, std::optional<std::string>>> changed;
  for (std::size_t i = 0; i < given.size(); ++i) {
    const Option& option = given[i];
    if (option.text() == defaults[i].text()) continue;
    const std::vector<std::string> values =
        option.is_repeated ? *get<std::vector<std::string>*>(option.target) : std::vector{option.text()};
    for (const std::string& value : values)
      changed.emplace_back(option.flag, option.value_name.empty() ? std::nullopt : std::optional(value));
  }
  return changed;
}

std::string options_text(const OptionTable& given, const OptionTable& defaults) {
  std::string text;
  for (const auto& [flag, value] : changed_options(given, defaults))
    text += " --" + flag + (value ? " " + shell_word(*value) : "");
  return text;
}

Option stop_at_first_option(bool& value) { return {"fail-fast", &value, "", "stop at the first run that fails"}; }

Option allow_known_bugs_option(bool& value) {
  return {"allow-known-bugs", &value, "", "fail and stop only on violations that no known Kafka bug explains"};
}

Option max_inconclusive_option(double& value) {
  return {"max-inconclusive", &value, "PERCENT",
          "pass even if up to this fraction of the runs is inconclusive; at least one run must pass"};
}

}  // namespace kraftsim::scenario
