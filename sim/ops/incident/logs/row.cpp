// The names are those of Log4j, Logstash, ECS, Docker, the journal, Splunk, Elastic, Loki, CloudWatch, Datadog and
// Google Cloud Logging. A JSON line is scanned, not parsed: only a few fields matter, and the line may have been cut.
#include "sim/ops/incident/logs/row.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "sim/ops/text_lines.hpp"

namespace kraftsim::incident {
namespace {

using namespace tools::lines;

constexpr int kDeepestField = 7;
constexpr int kRankStep = kDeepestField + 1;
constexpr int kRawRank = 3;
constexpr int kHostRank = 2;
constexpr std::size_t kLongestSource = 160;

struct KnownName {
  std::string_view name;  // in lower case, without '@', '_' and '-'
  FieldName meaning;
};
// clang-format off
constexpr KnownName kFieldNames[] = {
    {"message", {Field::kMessage, 2}}, {"msg", {Field::kMessage, 2}}, {"content", {Field::kMessage, 1}},
    {"body", {Field::kMessage, 1}}, {"log", {Field::kMessage, kRawRank}}, {"line", {Field::kMessage, kRawRank}},
    {"textpayload", {Field::kMessage, kRawRank}}, {"logmessage", {Field::kMessage, kRawRank}},
    {"raw", {Field::kMessage, kRawRank + 1}},
    {"timestamp", {Field::kTime, 2}}, {"time", {Field::kTime, 1}}, {"ts", {Field::kTime, 2}},
    {"tsns", {Field::kTime, 2}}, {"instant", {Field::kTime, 2}}, {"timemillis", {Field::kTime, 2}},
    {"realtimetimestamp", {Field::kTime, 2}}, {"date", {Field::kTime, 1}}, {"timegenerated", {Field::kTime, 1}},
    {"level", {Field::kLevel, 2}}, {"loglevel", {Field::kLevel, 2}}, {"severity", {Field::kLevel, 1}},
    {"status", {Field::kLevel, 1}}, {"logger", {Field::kLogger, 1}}, {"loggername", {Field::kLogger, 1}},
    {"stacktrace", {Field::kTrace, 2}}, {"extendedstacktrace", {Field::kTrace, 2}}, {"exception", {Field::kTrace, 1}},
    {"thrown", {Field::kTrace, 1}}, {"throwable", {Field::kTrace, 1}},
    {"exceptionclass", {Field::kExceptionClass, 1}}, {"exceptionmessage", {Field::kExceptionMessage, 1}},
    {"pod", {Field::kSource, 6}}, {"podname", {Field::kSource, 6}}, {"logstream", {Field::kSource, 5}},
    {"logstreamname", {Field::kSource, 5}}, {"container", {Field::kSource, 3}}, {"containername", {Field::kSource, 3}},
    {"host", {Field::kSource, kHostRank}}, {"hostname", {Field::kSource, kHostRank}},
    {"sourcehost", {Field::kSource, kHostRank}}, {"instance", {Field::kSource, 1}}, {"node", {Field::kSource, 1}},
    {"computer", {Field::kSource, 1}}, {"server", {Field::kSource, 1}},
    {"filepath", {Field::kFile, 2}}, {"filename", {Field::kFile, 2}}, {"source", {Field::kFile, 1}},
};

/// A name that means something else in one product, or in one enclosing object.
struct QualifiedName {
  std::string_view parent;  // empty: any
  std::string_view key;
  FieldName meaning;
};
constexpr QualifiedName kQualifiedNames[] = {
    // The journal, and the log group of CloudWatch Logs Insights.
    {"", "MESSAGE", {Field::kMessage, kRawRank}}, {"", "@log", {}},
    // Filebeat's Kafka module: kafka.log.*
    {"log", "component", {Field::kContext, 1}}, {"log", "class", {Field::kLogger, 1}},
    {"trace", "class", {Field::kExceptionClass, 1}}, {"trace", "message", {Field::kExceptionMessage, 1}},
};
// clang-format on

std::string_view last_segment(std::string_view path) { return path.substr(path.rfind('.') + 1); }

/// The end of the string that begins at `opening`; the size of the text if it is cut.
std::size_t closing_quote(std::string_view text, std::size_t opening) {
  for (std::size_t at = text.find('"', opening + 1); at != kNowhere; at = text.find('"', at + 1)) {
    const std::size_t backslashes = at - 1 - text.find_last_not_of('\\', at - 1);
    if (backslashes % 2 == 0) return at;
  }
  return text.size();
}

/// The length of the JSON value at the start of `text`.
std::size_t value_length(std::string_view text) {
  int depth = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '"') {
      i = closing_quote(text, i);
      if (depth == 0) return std::min(text.size(), i + 1);
    } else if (c == '{' || c == '[') {
      ++depth;
    } else if ((c == '}' || c == ']' || c == ',') && depth == 0) {
      return i;
    } else if (c == '}' || c == ']') {
      --depth;
    }
  }
  return text.size();
}

std::string_view unquoted(std::string_view value) {
  if (consume(value, "\"") && value.ends_with('"')) value.remove_suffix(1);
  return value;
}

std::string_view unescaped(std::string_view text, std::string& buffer) {
  if (text.find('\\') == kNowhere) return text;
  buffer.clear();
  while (!text.empty()) {
    buffer += take_until(text, '\\');
    if (text.empty()) break;
    const char kind = text.front();
    text.remove_prefix(1);
    unsigned code = static_cast<unsigned char>(kind == 'n' || kind == 'r' ? '\n' : kind == 't' ? '\t' : kind);
    if (kind == 'u' && text.size() >= 4) {
      const std::string_view digits = text.substr(0, 4);
      std::from_chars(digits.data(), digits.data() + digits.size(), code, 16);
      text.remove_prefix(4);
    }
    buffer += code < 0x80 ? static_cast<char>(code) : '?';
  }
  return buffer;
}

std::int64_t leading_integer(std::string_view text) {
  text = trim(text);
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

/// Kibana's "Dec 27, 2026 @ 00:09:01.247".
std::optional<Timestamp> kibana_time(std::string_view value) {
  constexpr std::string_view kMonths = "JanFebMarAprMayJunJulAugSepOctNovDec";
  const std::size_t month = kMonths.find(value.substr(0, 3));
  if (month == kNowhere || !contains(value, " @ ")) return std::nullopt;
  return parse_timestamp(fmt::format("{}-{:02}-{:02} {}", leading_integer(after(value, ",")), month / 3 + 1,
                                     leading_integer(value.substr(3)), after(value, " @ ")));
}

/// An ISO 8601 text, Log4j's "instant", or a number of seconds or their fractions since the epoch.
std::optional<Timestamp> json_time(std::string_view value) {
  constexpr Millis kYear2000 = 946'684'800'000;
  constexpr Millis kYear2100 = 4'102'444'800'000;
  if (const std::optional<Timestamp> stamp = parse_timestamp(value)) return stamp;
  if (const std::optional<Timestamp> stamp = kibana_time(value)) return stamp;
  const auto field = [&](std::string_view name) { return leading_integer(after(after(value, name), ":")); };
  Millis time = value.starts_with('{') ? field("epochSecond") : leading_integer(value);
  if (time > 0 && time < kYear2100 / kSecond) {
    const std::string fraction = std::string(after(value, ".").substr(0, 3)) + "000";
    time = time * kSecond + field("nanoOfSecond") / 1'000'000 + leading_integer(fraction.substr(0, 3));
  }
  while (time >= kYear2100) time /= 1000;
  if (time < kYear2000) return std::nullopt;
  return Timestamp{.local = time, .offset = 0, .has_fraction = true};
}

void scan_object(std::string_view text, std::string_view parent, int depth, Row& row, std::string& buffer) {
  for (text = trim(text.substr(1)); text.starts_with('"'); text = trim(text)) {
    const std::size_t key_length = value_length(text);
    const std::string_view key = unquoted(text.substr(0, key_length));
    text = trim(after(text.substr(key_length), ":"));
    const std::size_t length = value_length(text);
    std::string_view value = text.substr(0, length);
    text = after(text.substr(length), ",");
    const FieldName name = field_named(parent, key);
    if (value.starts_with("[\"")) value = value.substr(1, value_length(value.substr(1)));
    if (value.starts_with('{') && name.field != Field::kTime) {
      if (depth < kDeepestField) scan_object(value, key, depth + 1, row, buffer);
    } else if (name.rank > 0 && (value.starts_with('"') || name.field == Field::kTime)) {
      row.set(name, unescaped(unquoted(value), buffer), depth);
    }
  }
}

}  // namespace

FieldName field_named(std::string_view parent, std::string_view key) {
  if (contains(key, ".")) parent = key.substr(0, key.rfind('.'));
  parent = last_segment(parent);
  key = last_segment(key);
  for (const QualifiedName& each : kQualifiedNames) {
    if (each.key == key && (each.parent.empty() || each.parent == parent)) return each.meaning;
  }
  if (parent == "error" || parent == "thrown" || parent == "exception" || parent == "cause" || parent == "throwable") {
    if (key == "message") return {Field::kExceptionMessage, parent == "cause" ? 2 : 1};
    if (key == "name" || key == "type" || key == "className")
      return {Field::kExceptionClass, parent == "cause" ? 2 : 1};
  }
  std::array<char, 32> letters{};
  std::size_t size = 0;
  for (const std::string_view part : {key == "name" || key == "path" ? parent : std::string_view(), key}) {
    for (const char c : part) {
      if (is_letter(c) && size < letters.size()) letters.at(size++) = static_cast<char>(c | ('a' ^ 'A'));
    }
  }
  const auto* const known = std::ranges::find(kFieldNames, std::string_view(letters.data(), size), &KnownName::name);
  return known != std::end(kFieldNames) ? known->meaning : FieldName{};
}

void Row::clear() {
  for (Slot& each : slots_) {
    each.value.clear();
    each.rank = 0;
  }
  stamp_.reset();
}

void Row::set(FieldName name, std::string_view value, int depth) {
  Slot& kept = slots_.at(static_cast<std::size_t>(name.field));
  const int rank = name.rank * kRankStep - std::min(depth, kDeepestField);
  if (rank <= kept.rank || (value.empty() && name.field != Field::kMessage)) return;
  if (name.field == Field::kTime) {
    const std::optional<Timestamp> stamp = json_time(value);
    if (!stamp) return;
    stamp_ = stamp;
  }
  kept.value = value;
  kept.rank = rank;
}

void Row::add_nested(const Row& nested) {
  for (std::size_t i = 0; i < slots_.size(); ++i) {
    const Slot& theirs = nested.slots_.at(i);
    if (theirs.rank - 1 <= slots_.at(i).rank) continue;
    slots_.at(i) = {theirs.value, theirs.rank - 1};
    if (static_cast<Field>(i) == Field::kTime) stamp_ = nested.stamp_;
  }
}

bool Row::is_raw() const { return slot(Field::kMessage).rank > (kRawRank - 1) * kRankStep; }

std::string Row::source() const {
  const std::string_view name = get(Field::kSource).substr(0, kLongestSource);
  const std::string_view file = get(Field::kFile).substr(0, kLongestSource);
  // One host can run several nodes, each with its own directory of logs.
  if (slot(Field::kSource).rank > kHostRank * kRankStep || !contains(file, "/")) return std::string(name);
  return fmt::format("{}{}{}", file.substr(0, file.rfind('/')), name.empty() ? "" : " on ", name);
}

void scan_json(std::string_view text, Row& row) {
  std::string buffer;
  scan_object(text, {}, 0, row, buffer);
}

}  // namespace kraftsim::incident
