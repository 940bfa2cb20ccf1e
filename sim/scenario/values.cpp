// Reading values, and the words for each way in which they can be wrong. Messages say what was found, what is wanted,
// and, where one unit or digit would do, what was probably meant.
#include "sim/scenario/values.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/model/spec/fault_words.hpp"
#include "sim/model/spec/versions.hpp"
#include "sim/scenario/names.hpp"
#include "sim/support/duration_text.hpp"

namespace kraftsim::scenario {
namespace {

using engine::Quantiles;
using kraft::Duration;

constexpr Duration kLongest = std::chrono::hours(24 * 3650);  // sums of a few of these cannot overflow

std::optional<std::int64_t> whole_number(const Value& value) {
  if (value.kind != Value::Kind::kInteger) return {};
  std::int64_t number = 0;
  const char* end = value.text.data() + value.text.size();
  const auto [stop, error] = std::from_chars(value.text.data(), end, number);
  if (error != std::errc() || stop != end) return {};
  return number;
}

std::string limits(std::int64_t min, std::int64_t max) {
  if (min == max) return fmt::format("equal to {}", min);
  if (max == std::numeric_limits<std::int64_t>::max()) return fmt::format("of at least {}", min);
  return fmt::format("from {} to {}", min, max);
}

bool is_number(const Value& value) {
  return value.kind == Value::Kind::kInteger || value.kind == Value::Kind::kDecimal;
}

}  // namespace

std::nullopt_t ValueReader::bad(const Value& value, Pointer pointer, std::string message,
                                std::string suggestion) const {
  if (problems_ != nullptr) problems_->add(value.place, pointer, std::move(message), std::move(suggestion));
  return std::nullopt;
}

std::optional<std::string> ValueReader::text(const Value& value, Pointer pointer) const {
  if (value.kind == Value::Kind::kString) {
    const auto is_control = [](char c) { return (c >= 0 && c < ' ' && c != '\n' && c != '\t') || c == '\x7f'; };
    if (std::ranges::none_of(value.text, is_control)) return value.text;
    return bad(value, pointer, fmt::format("expected text without control characters, got \"{}\"", shown(value.text)));
  }
  return bad(value, pointer, fmt::format("expected a string, got {}", describe(value)));
}

std::optional<bool> ValueReader::boolean(const Value& value, Pointer pointer) const {
  if (value.kind == Value::Kind::kBoolean) return value.text == "true";
  return bad(value, pointer, fmt::format("expected true or false, got {}", describe(value)));
}

std::optional<std::int64_t> ValueReader::integer(const Value& value, Pointer pointer, std::int64_t min,
                                                 std::int64_t max, std::string_view why_max) const {
  if (value.kind != Value::Kind::kInteger) {
    return bad(value, pointer, fmt::format("expected an integer {1}, got {0}", describe(value), limits(min, max)));
  }
  const auto number = whole_number(value);
  if (number && *number >= min && *number <= max) return number;
  std::string message = fmt::format("expected an integer {1}, got {0}", shown(value.text), limits(min, max));
  if (!why_max.empty() && number > max) message += fmt::format(": {}", why_max);
  return bad(value, pointer, std::move(message));
}

std::optional<Duration> ValueReader::duration(const Value& value, Pointer pointer, Duration least) const {
  if (is_number(value)) {
    return bad(value, pointer, fmt::format("expected a duration with a unit, such as \"150ms\", got {}",
                                           describe(value)));
  }
  if (value.kind != Value::Kind::kString) {
    return bad(value, pointer, fmt::format("expected a duration such as \"150ms\", got {}", describe(value)));
  }
  auto parsed = parse_duration(shown(value.text));
  if (!parsed.value) return bad(value, pointer, std::move(parsed.error), std::move(parsed.suggestion));
  if (*parsed.value < least) {
    const std::string bound = least > Duration(1) ? "of at least " + kraft::line(least) : "greater than 0";
    return bad(value, pointer, fmt::format("expected a duration {}, got '{}'", bound, value.text));
  }
  if (*parsed.value > kLongest) {
    return bad(value, pointer, fmt::format("expected a duration of at most {1}, got '{0}'", value.text,
                                           kraft::line(kLongest)));
  }
  return parsed.value;
}

std::optional<ValueReader::Range> ValueReader::range(const Value& value, Pointer pointer) const {
  if (value.kind != Value::Kind::kArray || value.items.size() != 2) {
    return bad(value, pointer, fmt::format("expected a range such as [\"150ms\", \"300ms\"], got {}",
                                           describe(value)));
  }
  const auto low = duration(value.items[0], pointer_to(pointer, 0U));
  const auto high = duration(value.items[1], pointer_to(pointer, 1U));
  if (!low || !high) return {};
  if (*low > *high) {
    return bad(value, pointer, fmt::format("expected the lower bound first, got {} before {}", kraft::line(*low),
                                           kraft::line(*high)));
  }
  return Range{*low, *high};
}

std::optional<Quantiles> ValueReader::span(const Value& value, Pointer pointer) const {
  if (value.kind == Value::Kind::kObject) return latency(value, pointer);
  const auto constant = duration(value, pointer, Duration(1));
  return constant ? std::optional(Quantiles(*constant)) : std::nullopt;
}

std::optional<Quantiles> ValueReader::latency(const Value& value, Pointer pointer) const {
  if (value.kind != Value::Kind::kObject) {
    const auto constant = duration(value, pointer);
    return constant ? std::optional(Quantiles(*constant)) : std::nullopt;
  }
  if (const Value* uniform = value.find("uniform"); uniform != nullptr) {
    if (value.members.size() != 1) {
      return bad(value, pointer, "\"uniform\" cannot be combined with quantiles; remove one or the other");
    }
    const auto ends = range(*uniform, pointer_to(pointer, "uniform"));
    if (!ends) return {};
    return ends->low == ends->high ? Quantiles(ends->low) : Quantiles::uniform(ends->low, ends->high);
  }
  return quantiles(value, pointer);
}

std::optional<Quantiles> ValueReader::quantiles(const Value& value, Pointer pointer) const {
  struct Stated {
    Duration length;
    const Member* member;
  };
  std::multimap<std::uint32_t, Stated> stated;  // by millionths; equal ones in the order of the text
  bool good = true;
  for (const Member& member : value.members) {
    const std::string at = pointer_to(pointer, member.name);
    const auto millionths = parse_quantile_name(member.name);
    if (!millionths) {
      good = false;
      if (problems_ != nullptr) {
        problems_->add_unknown(member.name_place, at,
                               fmt::format("expected a quantile such as \"p50\", \"p99\" or \"p99.9\", or \"uniform\", "
                                           "got '{}'",
                                           shown(member.name)),
                               member.name, {"uniform"});
      }
      continue;
    }
    const auto length = duration(member.value, at);
    if (length) stated.emplace(*millionths, Stated{*length, &member});
    good = good && length.has_value();
  }
  if (value.members.empty()) {
    return bad(value, pointer, "expected at least one quantile, as in {\"p50\": \"0.25ms\", \"p99\": \"1.5ms\"}");
  }
  std::vector<Quantiles::Point> points;
  for (const auto& [millionths, next] : stated) {
    const std::string at = pointer_to(pointer, next.member->name);
    if (!points.empty() && millionths == points.back().millionths) {
      bad(next.member->value, at, fmt::format("{} is specified twice", next.member->name));
      good = false;
    } else if (!points.empty() && next.length < points.back().value) {
      bad(next.member->value, at, fmt::format("expected at least {1}, the value of a lower quantile, got {0}",
                                              kraft::line(next.length),
                                              kraft::line(points.back().value)));
      good = false;
    } else {
      points.push_back({millionths, next.length});
    }
  }
  if (!good) return {};
  return Quantiles::from_points(std::move(points));
}

std::optional<std::uint32_t> ValueReader::fraction(const Value& value, Pointer pointer) const {
  if (!is_number(value)) {
    return bad(value, pointer, fmt::format("expected a fraction between 0 and 1, such as 0.001, got {}",
                                           describe(value)));
  }
  auto parsed = parse_fraction(shown(value.text));
  if (!parsed.value) return bad(value, pointer, std::move(parsed.error));
  return parsed.value;
}

std::optional<std::int64_t> ValueReader::rate(const Value& value, Pointer pointer) const {
  if (value.kind != Value::Kind::kString) {
    return bad(value, pointer, fmt::format("expected a rate such as \"100Mbit/s\", got {}",
                                           describe(value)));
  }
  auto parsed = parse_rate(shown(value.text));
  if (!parsed.value) return bad(value, pointer, std::move(parsed.error), std::move(parsed.suggestion));
  if (*parsed.value == 0) return bad(value, pointer, "expected a rate greater than 0; omit the key for no limit");
  return parsed.value;
}

std::optional<std::int64_t> ValueReader::size(const Value& value, Pointer pointer, std::int64_t min,
                                              std::int64_t max) const {
  if (value.kind != Value::Kind::kString) {
    return bad(value, pointer, fmt::format("expected a size such as \"10GB\", got {}", describe(value)));
  }
  auto parsed = parse_size(shown(value.text));
  if (!parsed.value) return bad(value, pointer, std::move(parsed.error), std::move(parsed.suggestion));
  if (*parsed.value >= min && *parsed.value <= max) return parsed.value;
  const bool small = *parsed.value < min;
  return bad(value, pointer,
             fmt::format("expected a size of at {} {}, got '{}'", small ? "least" : "most",
                         cluster::about_bytes(small ? min : max), shown(value.text)));
}

std::optional<cluster::Target> ValueReader::target(const Value& value, Pointer pointer) const {
  if (value.kind != Value::Kind::kString) {
    return bad(value, pointer, fmt::format("expected a node such as \"controller:1\", got {}", describe(value)));
  }
  if (const auto target = cluster::parse_target(value.text)) return target;
  return bad(value, pointer, fmt::format("unknown node '{}'; the valid forms are {}", shown(value.text),
                                         fmt::join(cluster::target_names(), " ")),
             nearest_target(value.text));
}

std::optional<std::string> ValueReader::choice(const Value& value, Pointer pointer, const Field& field) const {
  const bool known =
      std::ranges::count(field.choices, value.text) + std::ranges::count(field.synonyms, value.text) > 0 ||
      (field.accepts_patch_releases && cluster::is_release(value.text));
  // A release and acks may be written as numbers.
  if ((value.kind == Value::Kind::kString || is_number(value)) && known) return value.text;
  if (problems_ != nullptr) {
    const std::vector<std::string> names(field.choices.begin(), field.choices.end());
    std::string message =
        fmt::format("expected one of {}{}, got {}", fmt::join(names, ", "),
                    field.accepts_patch_releases ? ", or a patch release such as \"3.9.2\"" : "", describe(value));
    problems_->add_unknown(value.place, pointer, std::move(message), value.text, names);
  }
  return {};
}

std::optional<std::int64_t> ValueReader::config(const Value& value, Pointer pointer,
                                                const cluster::ConfigKey& key) const {
  if (key.is_text()) {
    if (value.kind == Value::Kind::kString) return value.text.empty() ? 0 : 1;
    return bad(value, pointer, fmt::format("expected a string, got {}", describe(value)));
  }
  if (!key.choices.empty()) {
    const auto choice = std::ranges::find(key.choices, value.text);
    if (value.kind == Value::Kind::kString && choice != key.choices.end()) return choice - key.choices.begin();
    return bad(value, pointer,
               fmt::format("expected \"{}\", got {}", fmt::join(key.choices, "\" or \""), describe(value)));
  }
  const bool is_switch = key.min == 0 && key.max == 1;
  if (is_switch && value.kind == Value::Kind::kBoolean) return value.text == "true" ? 1 : 0;
  if (key.is_boolean() && value.kind != Value::Kind::kInteger) {
    return bad(value, pointer, fmt::format("expected true or false without quotes, got {}", describe(value)));
  }
  if (value.kind == Value::Kind::kString) {
    std::string meant;
    if (const auto length = parse_duration(shown(value.text));
        length.value && key.declared->type == keys::Type::kMilliseconds) {
      meant = std::to_string(length.value->count() / 1'000'000);
    }
    return bad(value, pointer, fmt::format("expected a number in the key's own unit, got {}", describe(value)), meant);
  }
  return integer(value, pointer, key.min, key.max);
}

}  // namespace kraftsim::scenario
