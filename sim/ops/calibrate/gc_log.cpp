// Logs of the JVM's garbage collectors. Java 9 and later end each pause with a line that has its length; Java 8 begins
// it with a line that may go on over others, until its bracket is closed.
#include <fmt/format.h>

#include <charconv>
#include <cmath>
#include <ctime>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>

#include "sim/ops/calibrate/samples.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/support/text_file.hpp"

namespace kraftsim::tools {
namespace {

using kraft::Duration;

constexpr std::int64_t kLargestLog = std::int64_t{256} << 20;
constexpr std::string_view kStopped = "Total time for which application threads were stopped: ";

Duration seconds(double number) { return Duration(std::llround(number * 1e9)); }

/// The number at the front; what follows it goes to `rest`.
std::optional<double> number_at(std::string_view text, std::string_view* rest = nullptr) {
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || !(std::abs(number) < 1e12)) return {};
  if (rest != nullptr) *rest = {end, static_cast<std::size_t>(text.data() + text.size() - end)};
  return number;
}

/// "2026-12-23T19:21:39.661+0000". The zone is left out: only differences count.
std::optional<Duration> date(std::string_view text) {
  constexpr std::string_view kForm = "0000-00-00T00:00:00.000";
  if (text.size() < kForm.size()) return {};
  const auto number = [&](std::size_t at, std::size_t digits) {
    int value = -1;
    const auto result = std::from_chars(text.data() + at, text.data() + at + digits, value);
    return result.ec == std::errc() && result.ptr == text.data() + at + digits ? value : -1;
  };
  if (text[4] != '-' || text[10] != 'T' || text[13] != ':') return {};
  const int year = number(0, 4);
  const int month = number(5, 2);
  const int day = number(8, 2);
  const int parts[] = {number(11, 2), number(14, 2), number(17, 2), number(20, 3)};
  if (year < 0 || month < 1 || month > 12 || day < 1 || *std::ranges::min_element(parts) < 0) return {};
  const auto days = std::chrono::sys_days(std::chrono::year(year) / month / day).time_since_epoch();
  return std::chrono::hours(24) * days.count() + std::chrono::hours(parts[0]) + std::chrono::minutes(parts[1]) +
         std::chrono::seconds(parts[2]) + std::chrono::milliseconds(parts[3]);
}

class GcLog {
 public:
  explicit GcLog(std::string path) : path_(std::move(path)) {}

  void read(const std::string& text) {
    std::istringstream lines(text);
    std::string line;
    for (number_ = 1; std::getline(lines, line); ++number_) {
      if (!open_.empty()) {
        go_on(line);
      } else if (line.starts_with('[')) {
        unified(line);
      } else {
        java_8(line);
      }
    }
  }

  std::vector<LoggedPause> stops;        // of all of the application's threads, for whatever reason
  std::vector<LoggedPause> collections;  // stops for garbage

 private:
  /// "[2026-12-23T19:21:39.800+0000][gc          ] GC(0) Pause Young (Normal) … 15.650ms".
  void unified(std::string_view line) {
    std::optional<Duration> stamp;
    std::string_view message = line;
    while (message.starts_with('[')) {
      const std::size_t end = message.find(']');
      if (end == std::string_view::npos) return;
      if (!stamp) stamp = unified_stamp(message.substr(1, end - 1));
      message.remove_prefix(end + 1);
    }
    constexpr std::string_view kTotal = "Total: ";
    if (message.find("Safepoint \"") != std::string_view::npos) {  // since Java 13
      const std::size_t total = message.rfind(kTotal);
      if (total == std::string_view::npos) return;
      if (const auto ns = number_at(message.substr(total + kTotal.size()))) add_ended(stops, stamp, seconds(*ns / 1e9));
    } else if (const std::size_t stopped = message.find(kStopped); stopped != std::string_view::npos) {
      if (const auto s = number_at(message.substr(stopped + kStopped.size()))) add_ended(stops, stamp, seconds(*s));
    } else if (message.find("GC(") != std::string_view::npos && message.find(" Pause ") != std::string_view::npos) {
      while (message.ends_with('\r')) message.remove_suffix(1);
      if (!message.ends_with("ms")) return;  // its beginning
      if (const auto ms = number_at(message.substr(message.rfind(' ') + 1))) {
        add_ended(collections, stamp, seconds(*ms / 1e3));
      }
    }
  }

  /// The time, or the JVM's age in seconds, milliseconds or nanoseconds: "0.208s".
  static std::optional<Duration> unified_stamp(std::string_view text) {
    if (const auto time = date(text)) return time;
    std::string_view unit;
    const auto number = number_at(text, &unit);
    if (!number) return {};
    if (unit == "s") return seconds(*number);
    if (unit == "ms") return seconds(*number / 1e3);
    if (unit == "ns") return seconds(*number / 1e9);
    return {};
  }

  /// "2026-12-23T19:22:01.863+0000: 0.274: [GC pause (G1 Evacuation Pause) (young), 0.0218686 secs]", with either stamp
  /// or both.
  void java_8(std::string_view line) {
    std::optional<Duration> stamp = date(line);
    std::string_view message = line;
    if (stamp) message.remove_prefix(std::min(message.size(), line.find(": ") + 2));
    std::string_view rest;
    if (const auto age = number_at(message, &rest); age && rest.starts_with(": ")) {
      stamp = seconds(*age);
      message = rest.substr(2);
    }
    if (message.starts_with(kStopped)) {
      if (const auto s = number_at(message.substr(kStopped.size()))) add_ended(stops, stamp, seconds(*s));
      return;
    }
    const bool is_pause = (message.starts_with("[GC ") && !message.starts_with("[GC concurrent")) ||
                          message.starts_with("[Full GC");
    if (!is_pause) return;
    begins_ = stamp;
    go_on(message);
  }

  /// A record ends where its first bracket is closed; its own length is the last within it.
  void go_on(std::string_view line) {
    constexpr std::size_t kLongest = 10'000;
    open_ += line;
    open_ += '\n';
    int depth = 0;
    std::size_t end = 0;
    for (; end < open_.size(); ++end) {
      if (open_[end] == '[') ++depth;
      if (open_[end] == ']' && --depth == 0) break;
    }
    if (depth > 0) {
      if (open_.size() > kLongest) open_.clear();  // cut short: the process died, or something else wrote into it
      return;
    }
    const std::string record = std::exchange(open_, {}).substr(0, end);
    const std::size_t comma = record.rfind(", ");
    std::string_view rest;
    const auto length = comma == std::string::npos ? std::nullopt
                                                   : number_at(std::string_view(record).substr(comma + 2), &rest);
    if (length && rest.starts_with(" secs")) add(collections, begins_, seconds(*length));
  }

  void add_ended(std::vector<LoggedPause>& to, std::optional<Duration> ended, Duration length) {
    add(to, ended ? std::optional(*ended - length) : std::nullopt, length);
  }

  void add(std::vector<LoggedPause>& to, std::optional<Duration> begins, Duration length) {
    if (!begins) {
      throw FileError(fmt::format("{}:{}: this pause has no timestamp; enable the JVM log decorator time or uptime",
                                  path_, number_));
    }
    // Stamps are exact to a millisecond, or to when the line was written.
    constexpr Duration kSlack = std::chrono::seconds(1);
    if (!to.empty() && *begins + length + kSlack < to.back().begins) {
      throw FileError(fmt::format(
          "{}:{}: the timestamp decreases, as if another process's log starts here; provide the log of one process",
          path_, number_));
    }
    to.push_back({*begins, length});
  }

  std::string path_;
  int number_ = 0;
  std::string open_;                // of Java 8: a record whose bracket is not closed yet
  std::optional<Duration> begins_;  // when it does
};

}  // namespace

std::vector<LoggedPause> read_pauses(const std::filesystem::path& path) {
  const scenario::TextFile file = scenario::read_text_file(path, kLargestLog, "GC log");
  if (!file.error.empty()) throw FileError(fmt::format("{}: {}", path.string(), file.error));
  GcLog log(path.string());
  log.read(file.text);
  if (!log.stops.empty()) return std::move(log.stops);
  if (!log.collections.empty()) return std::move(log.collections);
  throw FileError(path.string() +
                  ": no GC pauses found; Java 9 and later log them with "
                  "-Xlog:gc*:file=…, Java 8 with -Xloggc:…");
}

}  // namespace kraftsim::tools
