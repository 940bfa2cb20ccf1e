// Numbers, ping and fio. A column of numbers is one a line; blank lines and those that begin with # are left out.
#include "sim/ops/calibrate/samples.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <optional>
#include <sstream>
#include <string_view>

#include "sim/ops/log_file.hpp"
#include "sim/support/document.hpp"
#include "sim/support/json_text.hpp"
#include "sim/support/text_file.hpp"

namespace kraftsim::tools {
namespace {

using kraft::Duration;
using scenario::Document;

constexpr std::int64_t kMostBytes = std::int64_t{256} << 20;
constexpr double kLongestNs = 1e15;  // eleven days

std::string read(const std::filesystem::path& path) {
  scenario::TextFile file = scenario::read_text_file(path, kMostBytes, "sample file");
  if (!file.error.empty()) throw FileError(fmt::format("{}: {}", path.string(), file.error));
  return std::move(file.text);
}

std::string_view stripped(std::string_view text) {
  constexpr std::string_view kSpace = " \t\r";
  const std::size_t first = text.find_first_not_of(kSpace);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(kSpace) + 1 - first);
}

std::optional<double> nanoseconds_in(std::string_view unit) {
  constexpr std::array<std::pair<std::string_view, double>, 4> kUnits{
      {{"ns", 1}, {"us", 1e3}, {"ms", 1e6}, {"s", 1e9}}};
  const auto found = std::ranges::find(kUnits, unit, &std::pair<std::string_view, double>::first);
  return found == kUnits.end() ? std::nullopt : std::optional(found->second);
}

/// "0.25 ms", "0.25ms", or "0.25" in `unit`. What was measured is rounded: nobody measures parts of nanoseconds.
std::optional<Duration> time_in(std::string_view text, std::string_view unit) {
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc()) return {};
  const std::string_view own = stripped({end, static_cast<std::size_t>(text.data() + text.size() - end)});
  const auto factor = nanoseconds_in(own.empty() ? unit : own);
  if (!factor || !(number >= 0) || number * *factor > kLongestNs) return {};
  return Duration(std::llround(number * *factor));
}

Samples numbers(const std::filesystem::path& path, const std::string& text, const std::string& unit) {
  Samples samples;
  std::istringstream lines(text);
  std::string line;
  for (int number = 1; std::getline(lines, line); ++number) {
    const std::string_view word = stripped(line);
    if (word.empty() || word.front() == '#') continue;
    const auto time = time_in(word, unit);
    if (!time) {
      const bool lacks_unit = unit.empty() && time_in(word, "ms");
      throw FileError(fmt::format("{}:{}: '{}' {}", path.string(), number, scenario::shown(word),
                                  lacks_unit ? "has no unit; use --unit ms if all values are in milliseconds"
                                             : "is not a duration; expected one per line, such as 0.25ms"));
    }
    samples.times.push_back(*time);
  }
  samples.count = std::ssize(samples.times);
  return samples;
}

/// The number that stands before `words`, as in "998 received".
std::optional<std::int64_t> number_before(std::string_view line, std::string_view words) {
  const std::size_t at = line.find(words);
  if (at == std::string_view::npos) return {};
  const std::string_view before = stripped(line.substr(0, at));
  const std::size_t digits = before.find_last_not_of("0123456789") + 1;
  std::int64_t number = 0;
  const auto result = std::from_chars(before.data() + digits, before.data() + before.size(), number);
  return result.ec == std::errc() ? std::optional(number) : std::nullopt;
}

}  // namespace

Samples read_round_trips(const std::filesystem::path& path, const std::string& unit) {
  const std::string text = read(path);
  const auto time_at = [](std::string_view line) {
    return std::min(line.find("time="), line.find("time<"));  // "<": less than Windows can tell
  };
  if (time_at(text) == std::string::npos) {
    if (text.find("PING ") == std::string::npos && text.find("ping ") == std::string::npos) {
      return numbers(path, text, unit);
    }
    throw FileError(fmt::format("{}: no round-trip times found; run ping with LC_ALL=C and without -q", path.string()));
  }
  Samples samples;
  std::int64_t below_1_ms = 0;
  std::optional<std::int64_t> first;  // icmp_seq of the replies
  std::int64_t last = 0;
  std::istringstream lines(text);
  std::string line;
  for (int number = 1; std::getline(lines, line); ++number) {
    const std::size_t at = time_at(line);
    if (at != std::string::npos && line.find("DUP!") == std::string::npos) {
      std::string_view rest = std::string_view(line).substr(at + 5);
      const std::size_t unit_at = rest.find_first_not_of("0123456789.,");
      const std::size_t unit_end = rest.find_first_not_of(' ', unit_at);
      rest = rest.substr(0, unit_end == std::string_view::npos ? unit_end : rest.find_first_of(" \r", unit_end));
      const auto time = time_in(rest, {});
      if (!time) {
        throw FileError(fmt::format("{}:{}: expected a round-trip time such as 'time=0.25 ms'", path.string(), number));
      }
      samples.times.push_back(*time);
      if (const auto sequence = line.find("icmp_seq="); sequence != std::string::npos) {
        last = std::strtoll(line.c_str() + sequence + std::string_view("icmp_seq=").size(), nullptr, 10);
        first = std::min(first.value_or(last), last);
      }
      if (line[at + 4] == '<') ++below_1_ms;
    }
    const auto sent = number_before(line, " packets transmitted");
    auto received = number_before(line, " received");
    if (!received) received = number_before(line, " packets received");
    if (!sent || !received || *received < 0) continue;
    // The last one was still under way if somebody ended ping. They are counted from 0 or from 1.
    const bool under_way = first && last < *sent - 1 + std::min<std::int64_t>(*first, 1);
    const std::int64_t lost = *sent - *received - (under_way ? 1 : 0);
    if (lost <= 0) continue;
    samples.lost_millionths = static_cast<std::uint32_t>(lost * 1'000'000 / *sent);
    samples.note = fmt::format("{} of {} pings received no reply; the loss is split equally between both directions.",
                               lost, *sent);
  }
  if (below_1_ms > 0) {
    samples.note += fmt::format("{}{} replies were reported as \"<1ms\" by Windows and are counted as 1 ms.",
                                samples.note.empty() ? "" : " ", below_1_ms);
  }
  samples.count = std::ssize(samples.times);
  return samples;
}

Samples read_syncs(const std::filesystem::path& path, const std::string& unit) {
  const std::string text = read(path);
  const std::size_t begin = text.find('{');  // fio may have said something before
  if (begin == std::string::npos) return numbers(path, text, unit);
  const auto line = 1 + std::count(text.begin(), text.begin() + static_cast<std::ptrdiff_t>(begin), '\n');
  const auto refuse = [&](std::string_view why) {
    return FileError(fmt::format("{}:{}: {}", path.string(), line, why));
  };
  const Document report = Document::parse(std::string_view(text).substr(begin), nullptr, false);
  if (!report.is_object()) throw refuse("expected a JSON object; the file is truncated or invalid");
  std::vector<Document> with_syncs;
  for (const Document& job : report.value("jobs", Document::array())) {
    const Document times = job.value("/sync/lat_ns"_json_pointer, Document::object());
    if (times.value("N", 0) > 0 && times.contains("percentile")) with_syncs.push_back(times);
  }
  if (with_syncs.size() > 1) {
    throw refuse(
        fmt::format("found {} jobs with fsyncs, whose percentiles cannot be merged; run fio with "
                    "--group_reporting, or one job",
                    with_syncs.size()));
  }
  for (const Document& times : with_syncs) {
    Samples samples;
    samples.count = times["N"].get<std::int64_t>();
    const auto add = [&](double percent, const Document& ns) {
      const auto millionths = static_cast<std::uint32_t>(std::lround(percent * 1e4));
      // What fio prints for fewer samples than it takes is its longest.
      if (static_cast<double>(samples.count) * (1e6 - millionths) < 1e6 && millionths < 1'000'000) return;
      const Duration time(ns.get<std::int64_t>());
      if (!samples.summary.empty() && samples.summary.back().value > time) return;
      samples.summary.push_back({millionths, time});
    };
    add(0, times.at("min"));
    for (const auto& [percent, ns] : times["percentile"].items()) add(std::strtod(percent.c_str(), nullptr), ns);
    add(100, times.at("max"));
    return samples;
  }
  throw refuse("no fsync latencies found; run fio with --fdatasync=1 --output-format=json");
}

}  // namespace kraftsim::tools
