// Reads the fsync latencies in fio's text or JSON output. fio reports them since version 3.5; its other latencies
// (slat, clat and lat) are those of the writes, and are never used.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <sstream>
#include <vector>

#include <nlohmann/json.hpp>

#include "sim/ops/calibrate/detail/quantity.hpp"
#include "sim/ops/calibrate/detail/samples.hpp"
#include "sim/ops/text_lines.hpp"

namespace kraftsim::tools::measurements {
namespace {

constexpr std::uint32_t kMaximumQuantile = 1'000'000;

/// The fsync latencies of one job or reporting group.
struct SyncReport {
  int line = 0;
  std::optional<kraft::Duration> min{};
  std::optional<kraft::Duration> max{};
  std::optional<std::int64_t> count{};
  std::map<std::uint32_t, kraft::Duration> percentiles{};  // by millionths
  bool is_in_milliseconds = false;
};

void add_percentile(SyncReport& report, std::optional<double> percent, std::optional<kraft::Duration> time,
                    const InputText& file, int line) {
  if (!percent || *percent > 100 || !time) {
    throw lines::error(file, line, "expected a percentile and its latency, found an invalid or truncated entry");
  }
  report.percentiles[static_cast<std::uint32_t>(std::lround(*percent * 1e4))] = *time;
}

/// "600" or "5729.7k", up to the next comma.
std::optional<kraft::Duration> abbreviated_time(std::string_view text, double unit) {
  text = lines::trim(lines::take_until(text, ','));
  const std::string_view digits = leading_number(text);
  const std::string_view suffix = text.substr(digits.size());
  const auto number = parse_decimal(digits);
  if (!number) return {};
  if (suffix.empty()) return to_duration(*number, unit);
  if (suffix == "k" || suffix == "K") return to_duration(*number * 1e3, unit);
  return suffix == "M" ? to_duration(*number * 1e6, unit) : std::nullopt;
}

/// From "issued rwts: total=0,10029,0,10028 short=0,0,0,0". Some versions count fdatasync calls as short reads.
std::optional<std::int64_t> issued_syncs(std::string_view line) {
  const std::string_view totals = leading_number(lines::after(line, "total="));
  if (std::ranges::count(totals, ',') != 3) return {};
  const std::int64_t syncs = parse_integer<std::int64_t>(totals.substr(totals.rfind(',') + 1)).value_or(0);
  if (syncs > 0) return syncs;
  std::string_view shorts = lines::after(line, "short=");
  const std::int64_t datasyncs = parse_integer<std::int64_t>(lines::take_until(shorts, ',')).value_or(0);
  return datasyncs > 0 ? std::optional(datasyncs) : std::nullopt;
}

std::vector<SyncReport> text_reports(const InputText& file) {
  std::vector<SyncReport> reports;
  double percentile_unit = 0;  // not 0 within the table of sync percentiles
  const auto unit_after = [](std::string_view line, std::string_view label) {
    std::string_view rest = lines::after(line, label);
    return nanoseconds_per(lines::take_until(rest, ')'));
  };
  bool is_same_job = false;
  lines::for_each(file, [&](std::string_view line, int number) {
    if (percentile_unit > 0 && (lines::contains(line, "th=[") || line.starts_with('|'))) {
      for (std::size_t at = line.find("th=["); at != lines::kNowhere; at = line.find("th=[")) {
        const auto percent = parse_decimal(trailing_number(line.substr(0, at)));
        line.remove_prefix(at + 4);
        const bool is_closed = lines::contains(line, "]");
        const auto time = abbreviated_time(lines::take_until(line, ']'), percentile_unit);
        add_percentile(reports.back(), percent, is_closed ? time : std::nullopt, file, number);
      }
      return;
    }
    percentile_unit = 0;
    if (const auto unit = unit_after(line, "sync (")) {
      reports.push_back({.line = number,
                         .min = abbreviated_time(lines::after(line, "min="), *unit),
                         .max = abbreviated_time(lines::after(line, "max="), *unit)});
      is_same_job = true;
    } else if (const auto table_unit = unit_after(line, "sync percentiles (")) {
      if (!is_same_job) reports.push_back({.line = number});
      percentile_unit = *table_unit;
      reports.back().is_in_milliseconds = *table_unit >= 1e6;
    } else if (is_same_job && lines::contains(line, "issued rwts:")) {
      reports.back().count = issued_syncs(line);
      is_same_job = false;
    }
  });
  return reports;
}

/// Moves a member out of an object, since copying recurses. A null value if there is no such member.
nlohmann::json take_member(nlohmann::json& object, const char* key) {
  const auto found = object.find(key);
  if (found == object.end()) return nullptr;
  return std::move(*found);
}

std::optional<kraft::Duration> json_time(const nlohmann::json& nanoseconds) {
  return nanoseconds.is_number() ? to_duration(nanoseconds.get<double>(), 1) : std::nullopt;
}

/// The document starts at `line`. Warnings may precede and follow it.
std::vector<SyncReport> json_reports(const InputText& file, int line) {
  std::string_view text = file.text;
  for (int skipped = file.first_line; skipped < line; ++skipped) lines::take_until(text, '\n');
  std::istringstream stream{std::string(text)};
  nlohmann::json document;
  try {
    stream >> document;
  } catch (const nlohmann::json::exception&) {
    throw lines::error(file, line, "expected a JSON object; the file is truncated or invalid");
  }
  for (std::string rest; std::getline(stream, rest);) {
    if (rest.starts_with('{')) {
      throw lines::error(file, line, "expected one fio report, found several; run fio without --status-interval");
    }
  }
  std::vector<SyncReport> reports;
  for (nlohmann::json& job : take_member(document, document.contains("jobs") ? "jobs" : "client_stats")) {
    nlohmann::json sync = take_member(job, "sync");
    nlohmann::json latency = take_member(sync, "lat_ns");
    SyncReport report{
        .line = line, .min = json_time(take_member(latency, "min")), .max = json_time(take_member(latency, "max"))};
    const bool has_count = latency.contains("N");  // older versions have only total_ios
    const nlohmann::json count = has_count ? take_member(latency, "N") : take_member(sync, "total_ios");
    if (count.is_number_integer() && count.get<std::int64_t>() > 0) report.count = count.get<std::int64_t>();
    if (!report.count && (has_count || report.max.value_or(kraft::Duration{}) == kraft::Duration{})) continue;
    if (const nlohmann::json percentiles = take_member(latency, "percentile"); percentiles.is_object()) {
      for (const auto& [percent, time] : percentiles.items()) {
        add_percentile(report, parse_decimal(percent), json_time(time), file, line);
      }
    }
    reports.push_back(std::move(report));
  }
  return reports;
}

Samples summarize(const SyncReport& report, const InputText& file) {
  if (!report.min || !report.max || *report.min > *report.max) {
    throw lines::error(file, report.line,
                       "expected the min and max of the fsync latencies, found an incomplete report; supply the "
                       "complete output of fio");
  }
  // Interpolating across a missing median or tail would invent most of the distribution.
  const auto middle = report.percentiles.lower_bound(250'000);
  if (middle == report.percentiles.end() || middle->first > 750'000 || report.percentiles.rbegin()->first < 900'000) {
    throw lines::error(file, report.line,
                       "expected fsync percentiles from the median to at least the 90th, found fewer; supply the "
                       "complete output of fio with its default percentile_list");
  }
  Samples samples{.summary = {{0, *report.min}}, .count = report.count};
  for (const auto& [millionths, time] : report.percentiles) {
    // For a percentile that is too rare for the number of samples, fio prints the maximum.
    const bool is_too_rare = report.count && static_cast<double>(*report.count) * (1e6 - millionths) < 1e6;
    if (millionths == 0 || millionths == kMaximumQuantile || is_too_rare) continue;
    // Percentiles come from histogram buckets, so they can lie just outside the exact range.
    samples.summary.push_back({millionths, std::clamp(time, samples.summary.back().value, *report.max)});
  }
  samples.summary.push_back({kMaximumQuantile, *report.max});
  if (report.is_in_milliseconds) {
    samples.notes.emplace_back("fio rounded the percentiles to milliseconds; --output-format=json is more precise.");
  }
  if (middle->second < std::chrono::microseconds(5)) {
    samples.warnings.emplace_back(
        "the median fsync takes less than 5 us, so it did not wait for a disk. Run fio with --ioengine=sync, in a "
        "directory on the disk that Kafka uses.");
  }
  return samples;
}

}  // namespace

bool is_fio_output(const InputText& file) {
  return lines::any_of(file, [](std::string_view line) {
    const auto marks = {"(groupid=", "sec): min=", " percentiles (", ";fio-", "ioengine=", "\"fio version\""};
    return !line.starts_with('#') &&
           std::ranges::any_of(marks, [&](const char* mark) { return lines::contains(line, mark); });
  });
}

std::optional<Samples> parse_fio(const InputText& file) {
  int json_line = 0;
  lines::for_each(file, [&](std::string_view line, int number) {
    if (json_line == 0 && line.starts_with('{')) json_line = number;
  });
  if (json_line == 0 && !is_fio_output(file)) return {};
  const std::vector<SyncReport> reports = json_line > 0 ? json_reports(file, json_line) : text_reports(file);
  if (reports.empty()) {
    throw lines::error(file, json_line,
                       "no fsync latencies found, and write latencies are not a substitute; run fio 3.5 or later with "
                       "--fdatasync=1 and the normal or json output format");
  }
  if (reports.size() > 1) {
    throw lines::error(file, reports[1].line,
                       fmt::format("found {} jobs with fsyncs, whose percentiles cannot be merged; run fio with "
                                   "--group_reporting, or one job",
                                   reports.size()));
  }
  return summarize(reports.front(), file);
}

}  // namespace kraftsim::tools::measurements
