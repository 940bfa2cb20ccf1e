// Reads one column of durations from a table: CSV, TSV or one number per line. The column, its unit and its decimal
// mark are taken from the file only if they are unambiguous.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <vector>

#include "sim/ops/calibrate/detail/quantity.hpp"
#include "sim/ops/calibrate/detail/samples.hpp"
#include "sim/ops/calibrate/detail/table_layout.hpp"
#include "sim/ops/text_lines.hpp"
#include "sim/ops/utf8_text.hpp"
#include "sim/support/json_text.hpp"

namespace kraftsim::tools::measurements {
namespace {

constexpr std::string_view kRoundTripWords = "rtt ping roundtrip trip";
constexpr std::string_view kFsyncWords = "fsync fdatasync sync flush";
constexpr std::string_view kLatencyWords = "latency lat duration delay";
constexpr std::string_view kOtherWords =
    "seq sequence id index no nr timestamp ts epoch date ttl bytes size count port loss jitter timeout interval";
constexpr std::string_view kStatisticWords = "total sum average avg mean median min max minimum maximum stddev mdev";
constexpr std::string_view kWeightWords = "count counts cnt frequency freq occurrences hits weight samples anzahl";
constexpr std::string_view kRankWords = "percentile percentiles quantile pct percent cumulative cdf bucket bin le";

/// "rttMs (µs)" has the words rtt, ms and µs.
std::vector<std::string> header_words(std::string_view header) {
  std::vector<std::string> words(1);
  char previous = ' ';
  for (const char c : header) {
    const bool is_in_word = lines::is_letter(c) || lines::is_digit(c) || c == '\'' || (c & 0x80) != 0;
    const bool starts_word = c >= 'A' && c <= 'Z' && previous >= 'a' && previous <= 'z';
    if ((!is_in_word || starts_word) && !words.back().empty()) words.emplace_back();
    if (is_in_word) words.back() += c;
    previous = c;
  }
  for (std::string& word : words) word = ascii_lower(word);
  return words;
}

bool is_among(std::string_view word, std::string_view vocabulary) {
  while (!vocabulary.empty()) {
    if (lines::take_until(vocabulary, ' ') == word) return true;
  }
  return false;
}

bool has_word(std::string_view header, std::string_view vocabulary) {
  return std::ranges::any_of(header_words(header), [&](const std::string& word) { return is_among(word, vocabulary); });
}

/// "avg" or "p99": a column of these holds summaries, not samples.
bool names_statistic(std::string_view header) {
  return std::ranges::any_of(header_words(header), [](const std::string& word) {
    return is_among(word, kStatisticWords) || (word.size() > 1 && word[0] == 'p' && lines::is_digit(word[1]));
  });
}

/// Nothing if the header names no unit, or several. The "s" in "(s)" counts, and the one in "ops/s" does not.
std::optional<double> header_unit(std::string_view header) {
  std::set<double> units;
  for (const std::string& word : header_words(header.substr(0, header.find("/s")))) {
    if (const auto unit = nanoseconds_per(word)) units.insert(*unit);
  }
  return units.size() == 1 ? std::optional(*units.begin()) : std::nullopt;
}

class TableReader {
 public:
  TableReader(const InputText& file, Measure measure, const TableOptions& options)
      : file_(file), measure_(measure), options_(options), layout_(find_layout(file, !options.column.empty())) {}

  Samples read() {
    if (layout_.first_rows.empty()) return {.count = 0};
    column_ = options_.column.empty() ? evident_column() : chosen_column();
    expect_individual_samples();
    const std::string_view name = layout_.header.cell(column_);
    default_unit_ = header_unit(name);
    if (!default_unit_) default_unit_ = nanoseconds_per(options_.unit);
    for (std::size_t column = 0; column < layout_.header.cells.size(); ++column) {
      if (is_among(ascii_lower(layout_.header.cells[column]), "unit units")) unit_column_ = column;
    }
    for_each_value([&](const TableRow&, const Quantity& value) { marks_.insert(value.marks); });
    Samples samples;
    const std::int64_t skipped = for_each_value(
        [&](const TableRow& row, const Quantity& value) { samples.times.push_back(duration_of(row, value)); });
    samples.count = std::ssize(samples.times);
    if (!name.empty()) samples.notes.push_back(fmt::format("Read the column '{}'.", scenario::shown(name)));
    if (skipped > 0) samples.notes.push_back(fmt::format("Rows without a sample were skipped: {}.", skipped));
    if (layout_.titles > 0)
      samples.notes.push_back(fmt::format("Rows above the data were skipped: {}.", layout_.titles));
    warn_of_implausible(samples);
    if (!options_.unit.empty() && default_unit_ != nanoseconds_per(options_.unit)) {
      samples.warnings.push_back(fmt::format("the unit in the header is used instead of --unit {}.", options_.unit));
    }
    return samples;
  }

 private:
  [[noreturn]] void refuse_columns(std::string_view problem) const {
    constexpr std::size_t kMaxListed = 20;
    std::vector<std::string> names;
    for (const std::size_t column : layout_.numeric) {
      const std::string_view name = layout_.header.cell(column);
      names.push_back(name.empty() ? std::to_string(column + 1)
                                   : fmt::format("{} '{}'", column + 1, scenario::shown(name)));
    }
    if (names.size() > kMaxListed) names.resize(kMaxListed);
    throw lines::error(file_, layout_.header.cells.empty() ? layout_.first_rows.front().line : layout_.header.line,
                       fmt::format("{}; choose one of the numeric columns with --{}-column: {}", problem,
                                   measure_ == Measure::kRoundTrip ? "rtt" : "fsync", fmt::join(names, ", ")));
  }

  [[nodiscard]] std::size_t chosen_column() const {
    const std::vector<std::string>& names = layout_.header.cells;
    const std::string wanted = ascii_lower(to_valid_utf8(options_.column));
    const auto matches = [&](const std::string& name) { return ascii_lower(name) == wanted; };
    if (std::ranges::count_if(names, matches) == 1) {
      return static_cast<std::size_t>(std::ranges::find_if(names, matches) - names.begin());
    }
    const std::size_t position = parse_integer<std::size_t>(options_.column).value_or(0);
    if (std::ranges::find(layout_.numeric, position - 1) != layout_.numeric.end()) return position - 1;
    refuse_columns(fmt::format("'{}' does not identify a column", scenario::shown(options_.column)));
  }

  [[nodiscard]] std::vector<double> first_numbers(std::size_t column) const {
    std::vector<double> numbers;
    for (const TableRow& row : layout_.first_rows) {
      if (const auto value = parse_quantity(row.cell(column))) numbers.push_back(value->number);
    }
    return numbers;
  }

  /// A counter or a clock.
  [[nodiscard]] bool is_increasing(std::size_t column) const {
    const std::vector<double> numbers = first_numbers(column);
    return numbers.size() > 2 && std::ranges::is_sorted(numbers) && numbers.front() < numbers.back();
  }

  /// Whether a column says how often each value occurred. A "count" that is constant or numbers the rows does not.
  [[nodiscard]] bool holds_weights(std::size_t column) const {
    if (!has_word(layout_.header.cell(column), kWeightWords)) return false;
    const std::vector<double> numbers = first_numbers(column);
    std::set<double> steps;
    for (std::size_t i = 1; i < numbers.size(); ++i) steps.insert(numbers[i] - numbers[i - 1]);
    // The values of a histogram are usually sorted; choosing the column accepts one whose values are not.
    if (!is_increasing(column_) && !options_.column.empty()) return false;
    return steps.size() > 1 || (steps.size() == 1 && *steps.begin() != 0 && *steps.begin() != 1);
  }

  /// Whether a column names percentiles or buckets, in its header or in cells such as "p99" and "99%".
  [[nodiscard]] bool holds_ranks(std::size_t column) const {
    const auto labels = std::ranges::count_if(layout_.first_rows, [&](const TableRow& row) {
      const std::string_view cell = row.cell(column);
      return cell.ends_with('%') || cell.ends_with("th") || names_statistic(cell);
    });
    return is_increasing(column_) &&
           (has_word(layout_.header.cell(column), kRankWords) || labels * 2 > std::ssize(layout_.first_rows));
  }

  void expect_individual_samples() const {
    const TableRow& first = layout_.first_rows.front();
    for (std::size_t column = 0; column < first.cells.size(); ++column) {
      if (!holds_ranks(column) && (column == column_ || !holds_weights(column))) continue;
      throw lines::error(file_, first.line,
                         fmt::format("expected one sample per row, found a histogram or a table of "
                                     "percentiles (see column {}); supply the individual measurements",
                                     column + 1));
    }
  }

  void warn_of_implausible(Samples& samples) const {
    if (samples.times.empty()) return;
    if (layout_.numeric.size() > 1 && is_increasing(column_) && std::ranges::is_sorted(samples.times)) {
      samples.warnings.emplace_back(
          "the values are sorted. Each row is read as one sample, which is wrong for a "
          "histogram or a table of percentiles.");
    }
    std::vector<kraft::Duration> times = samples.times;
    const auto median = times.begin() + std::ssize(times) / 2;
    std::ranges::nth_element(times, median);
    const bool is_short = *median < std::chrono::microseconds(2);
    if (!is_short && *median <= std::chrono::seconds(10)) return;
    samples.warnings.push_back(fmt::format("the median is {}, which is implausible; check the column and its unit.",
                                           is_short ? "below 2 us" : "above 10 s"));
  }

  /// Suggests the units that give a median between 10 us and 300 ms.
  [[nodiscard]] std::string unit_advice() const {
    std::vector<double> numbers = first_numbers(column_);
    std::ranges::sort(numbers);
    std::vector<std::string_view> units;
    for (const std::string_view unit : {"ns", "us", "ms", "s"}) {
      const double median = numbers.empty() ? 0 : numbers[numbers.size() / 2] * nanoseconds_per(unit).value_or(0);
      if (median >= 1e4 && median <= 3e8) units.push_back(unit);
    }
    if (units.empty()) return "name it with --unit";
    return fmt::format("the values are plausible with --unit {}", fmt::join(units, " or --unit "));
  }

  /// Higher for a column that is more likely to hold the samples; 0 if it does not.
  [[nodiscard]] int rank(std::size_t column) const {
    const std::string_view name = layout_.header.cell(column);
    const bool is_round_trip = measure_ == Measure::kRoundTrip;
    const bool names_measure = has_word(name, is_round_trip ? kRoundTripWords : kFsyncWords);
    const bool names_latency = names_measure || has_word(name, kLatencyWords);
    const bool has_unit = header_unit(name) || std::ranges::any_of(layout_.first_rows, [&](const TableRow& row) {
                            return parse_quantity(row.cell(column)).value_or(Quantity{}).unit.has_value();
                          });
    if (has_word(name, kOtherWords) || names_statistic(name)) return 0;
    if (!names_measure && has_word(name, is_round_trip ? kFsyncWords : kRoundTripWords)) return 0;
    if (layout_.numeric.size() > 1 && is_increasing(column) && !(names_latency && has_unit)) return 0;
    if (names_measure) return 3;
    if (names_latency || has_unit) return 2;
    return !name.empty() || layout_.numeric.size() == 1 ? 1 : 0;
  }

  [[nodiscard]] std::size_t evident_column() const {
    if (layout_.numeric.empty()) return 0;  // its first cell is reported
    if (layout_.delimiter == '\n') return 0;
    std::vector<int> ranks;
    ranks.reserve(layout_.numeric.size());
    for (const std::size_t column : layout_.numeric) ranks.push_back(rank(column));
    const auto best = std::ranges::max_element(ranks);
    const bool excludes_latency = std::ranges::any_of(layout_.numeric, [&](std::size_t column) {
      const std::string_view name = layout_.header.cell(column);
      return has_word(name, kRoundTripWords) || has_word(name, kFsyncWords) || has_word(name, kLatencyWords);
    });
    if (*best == 0 || std::ranges::count(ranks, *best) > 1 || (*best == 1 && excludes_latency)) {
      refuse_columns("cannot tell which column holds the individual samples");
    }
    return layout_.numeric[static_cast<std::size_t>(best - ranks.begin())];
  }

  /// Returns the number of rows that have no sample.
  template <class Visit> std::int64_t for_each_value(Visit visit) const {
    std::size_t width = layout_.header.cells.size();
    if (width == 0) width = layout_.first_rows[layout_.first_rows.size() / 2].cells.size();
    std::int64_t skipped = 0;
    RowReader reader(file_, layout_.delimiter);
    while (const auto row = reader.next()) {
      if (row->line < layout_.first_rows.front().line) continue;
      const std::string_view cell = row->cell(column_);
      const auto value = parse_quantity(cell);
      const bool is_footer = column_ > 0 && is_among(header_words(row->cells.front()).front(), kStatisticWords);
      if (is_missing_value(cell) || is_failed_sample(cell) || is_footer || row->cells == layout_.header.cells) {
        ++skipped;
      } else if (!value) {
        fail(*row, "is not a duration; expected one per line, such as 0.25ms");
      } else if (row->cells.size() > width && layout_.delimiter == ',') {
        throw lines::error(
            file_, row->line,
            fmt::format("expected {} cells, found {}; quote numbers that contain a comma", width, row->cells.size()));
      } else {
        visit(*row, *value);
      }
    }
    return skipped;
  }

  [[noreturn]] void fail(const TableRow& row, std::string_view problem) const {
    throw lines::error(file_, row.line, fmt::format("'{}' {}", scenario::shown(row.cell(column_)), problem));
  }

  /// Whether the mark in "1,234" or "1.234" groups thousands, judging by the other cells of the column.
  [[nodiscard]] bool groups_thousands(const TableRow& row, Quantity::Marks marks) const {
    using enum Quantity::Marks;
    const bool has_decimal_point = marks_.contains(kDecimalPoint) || marks_.contains(kGroupingComma);
    const bool has_decimal_comma = marks_.contains(kDecimalComma) || marks_.contains(kGroupingPoint);
    if (marks == kEitherComma) {
      if (marks_.contains(kGroupingComma) && !has_decimal_comma) return true;
      // Spreadsheets separate cells with semicolons where the comma is the decimal mark.
      const bool has_semicolons = layout_.delimiter == ';' && !marks_.contains(kEitherPoint);
      if (!has_decimal_point && (has_decimal_comma || has_semicolons)) return false;
    } else if (marks == kEitherPoint) {
      if (!has_decimal_comma) return false;
      if (marks_.contains(kGroupingPoint) && !has_decimal_point) return true;
    } else {
      return false;
    }
    fail(row, "could have a decimal mark or a thousands separator; write it with a decimal point and no separators");
  }

  [[nodiscard]] kraft::Duration duration_of(const TableRow& row, const Quantity& value) const {
    std::optional<double> unit = value.unit;
    if (!unit && unit_column_) unit = nanoseconds_per(ascii_lower(row.cell(*unit_column_)));
    if (!unit) unit = default_unit_;
    if (!unit) fail(row, "has no unit; " + unit_advice());
    const auto time = to_duration(value.number * (groups_thousands(row, value.marks) ? 1e3 : 1), *unit);
    if (!time) fail(row, "is too long for a latency; check the column and its unit");
    return *time;
  }

  const InputText& file_;
  Measure measure_;
  const TableOptions& options_;
  TableLayout layout_;
  std::size_t column_ = 0;
  std::optional<std::size_t> unit_column_;
  std::optional<double> default_unit_;
  std::set<Quantity::Marks> marks_;
};

}  // namespace

Samples parse_table(const InputText& file, Measure measure, const TableOptions& options) {
  return TableReader(file, measure, options).read();
}

}  // namespace kraftsim::tools::measurements
