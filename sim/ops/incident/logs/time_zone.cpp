// The supported standard libraries have no std::chrono::tzdb, so a named zone is sampled once from the C library.
#include "sim/ops/incident/logs/time_zone.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <ctime>
#include <filesystem>

#include "sim/ops/bad_request.hpp"
#include "sim/ops/text_lines.hpp"

namespace kraftsim::incident {
namespace {

using tools::lines::is_digit;

/// The number at `position`, or -1.
int digits_at(std::string_view text, std::size_t position, std::size_t count) {
  if (position + count > text.size()) return -1;
  int number = 0;
  for (const char c : text.substr(position, count)) {
    if (!is_digit(c)) return -1;
    number = 10 * number + (c - '0');
  }
  return number;
}

/// Removes "Z", "+02:00" or "+0200" from `text`.
std::optional<Millis> take_offset(std::string_view& text) {
  if (tools::lines::consume(text, "Z")) return 0;
  if (!text.starts_with('+') && !text.starts_with('-')) return std::nullopt;
  const std::size_t minutes_at = text.size() > 3 && text[3] == ':' ? 4 : 3;
  const int hours = digits_at(text, 1, 2);
  const int minutes = digits_at(text, minutes_at, 2);
  if (hours < 0 || hours > 14 || minutes < 0 || minutes > 59) return std::nullopt;
  const Millis offset = (text.front() == '-' ? -1 : 1) * (hours * kHour + minutes * kMinute);
  text.remove_prefix(minutes_at + 2);
  return offset;
}

std::string calendar_text(Millis time, char separator) {
  const auto day = std::chrono::floor<std::chrono::days>(std::chrono::milliseconds(time));
  const std::chrono::year_month_day date{std::chrono::sys_days(day)};
  const Millis rest = time - day.count() * kDay;
  return fmt::format("{:04}-{:02}-{:02}{}{:02}:{:02}:{:02}.{:03}", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()), separator, rest / kHour,
                     rest / kMinute % 60, rest / kSecond % 60, rest % kSecond);
}

Millis system_offset(Millis utc) {
  const std::time_t seconds = utc / kSecond;
  std::tm local{};
  localtime_r(&seconds, &local);
  return local.tm_gmtoff * kSecond;
}

// NOLINTBEGIN(concurrency-mt-unsafe): see TimeZone's constructor.
std::vector<std::pair<Millis, Millis>> sample_zone(const std::string& name) {
  constexpr Millis kFrom = 10'950 * kDay;  // 1999
  constexpr Millis kTo = 47'490 * kDay;    // 2100
  constexpr Millis kStep = 15 * kMinute;   // offsets change at multiples of it
  const char* const variable = std::getenv("TZ");
  const std::optional<std::string> previous = variable == nullptr ? std::nullopt : std::optional<std::string>(variable);
  setenv("TZ", name.c_str(), 1);
  tzset();
  std::vector<std::pair<Millis, Millis>> offsets{{0, system_offset(kFrom)}};
  for (Millis day = kFrom; day < kTo; day += kDay) {
    const Millis offset = system_offset(day + kDay);
    if (offset == offsets.back().second) continue;
    Millis change = day;
    while (system_offset(change) != offset) change += kStep;
    offsets.emplace_back(change, offset);
  }
  unsetenv("TZ");
  if (previous) setenv("TZ", previous->c_str(), 1);
  tzset();
  return offsets;
}
// NOLINTEND(concurrency-mt-unsafe)

}  // namespace

std::optional<Timestamp> parse_timestamp(std::string_view text) {
  constexpr std::size_t kLength = 19;
  if (text.size() < kLength || !text.starts_with("20") || (text[4] != '-' && text[4] != '/') || text[7] != text[4] ||
      (text[10] != ' ' && text[10] != 'T') || text[13] != ':' || text[16] != ':')
    return std::nullopt;
  const int year = digits_at(text, 0, 4);
  const int month = digits_at(text, 5, 2);
  const int day = digits_at(text, 8, 2);
  const int hour = digits_at(text, 11, 2);
  const int minute = digits_at(text, 14, 2);
  const int second = digits_at(text, 17, 2);
  if (std::min({year, month, day, hour, minute, second}) < 0 || hour > 23 || minute > 59 || second > 60)
    return std::nullopt;
  const std::chrono::year_month_day date = std::chrono::year(year) / month / day;
  if (!date.ok()) return std::nullopt;
  Timestamp stamp{.local = std::chrono::sys_days(date).time_since_epoch().count() * kDay + hour * kHour +
                           minute * kMinute + second * kSecond};
  std::string_view rest = text.substr(kLength);
  stamp.has_fraction = rest.size() > 1 && (rest[0] == ',' || rest[0] == '.') && is_digit(rest[1]);
  if (stamp.has_fraction) {
    rest.remove_prefix(1);
    for (Millis unit = 100; !rest.empty() && is_digit(rest.front()); unit /= 10, rest.remove_prefix(1))
      stamp.local += unit * (rest.front() - '0');
  }
  stamp.offset = take_offset(rest);
  stamp.length = text.size() - rest.size();
  return stamp;
}

TimeZone::TimeZone(const std::string& name) : name_(name) {
  if (name == "UTC") return;
  std::string_view rest = name;
  if (const std::optional<Millis> offset = take_offset(rest); offset && rest.empty()) {
    offsets_ = {{0, *offset}};
    return;
  }
  std::error_code ignored;
  if (name.contains('.') || !std::filesystem::is_regular_file("/usr/share/zoneinfo/" + name, ignored)) {
    throw tools::BadRequest(fmt::format(
        "time-zone: expected an offset such as +02:00 or a name in /usr/share/zoneinfo such as Europe/Berlin, got '{}'",
        name));
  }
  offsets_ = sample_zone(name);
}

Millis TimeZone::offset_at(Millis utc) const {
  const auto next = std::ranges::upper_bound(offsets_, utc, {}, &std::pair<Millis, Millis>::first);
  return (next == offsets_.begin() ? next : std::prev(next))->second;
}

Millis TimeZone::to_utc(const Timestamp& stamp, Millis near) const {
  if (stamp.offset) return stamp.local - *stamp.offset;
  const Millis before = stamp.local - offset_at(stamp.local - kDay);
  const Millis after = stamp.local - offset_at(stamp.local + kDay);
  const auto fits = [&](Millis utc) { return utc + offset_at(utc) == stamp.local; };
  if (before == after || !fits(after)) return before;
  return fits(before) && std::abs(before - near) <= std::abs(after - near) ? before : after;
}

std::string TimeZone::text(Millis utc) const { return calendar_text(utc + offset_at(utc), ' '); }

std::string iso_text(Millis utc) { return calendar_text(utc, 'T') + 'Z'; }

Millis parse_time_option(std::string_view option, const std::string& text, const TimeZone& zone) {
  for (const char* omitted : {"", ":00", " 00:00:00"}) {
    const std::string whole = text + omitted;
    const std::optional<Timestamp> stamp = parse_timestamp(whole);
    if (stamp && stamp->length == whole.size()) return zone.to_utc(*stamp);
  }
  throw tools::BadRequest(
      fmt::format("{}: expected a time such as \"2026-12-27 00:09\" or 2026-12-27T00:09:01Z, got '{}'", option, text));
}

}  // namespace kraftsim::incident
