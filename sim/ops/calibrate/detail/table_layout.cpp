// Finds the delimiter, the header and the data rows of a table, and splits it into cells.
#include "sim/ops/calibrate/detail/table_layout.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "sim/ops/calibrate/detail/quantity.hpp"
#include "sim/ops/text_lines.hpp"
#include "sim/ops/utf8_text.hpp"

namespace kraftsim::tools::measurements {
namespace {

constexpr std::size_t kSampledRows = 200;
constexpr std::size_t kMaxTableColumns = 1'000;

/// The first lines that have a digit and are not comments.
std::vector<std::string_view> sample_lines(const InputText& file) {
  std::vector<std::string_view> sample;
  for (std::string_view rest = file.text; !rest.empty() && sample.size() < kSampledRows;) {
    const std::string_view line = lines::take_until(rest, '\n');
    if (!lines::trim(line).starts_with('#') && std::ranges::any_of(line, lines::is_digit)) sample.push_back(line);
  }
  return sample;
}

bool has_unquoted(std::string_view line, char delimiter) {
  bool is_quoted = false;
  return std::ranges::any_of(line, [&](char c) {
    if (c == '"') is_quoted = !is_quoted;
    return c == delimiter && !is_quoted;
  });
}

/// Lines such as "7,623" are one number with a decimal comma, or two columns.
char resolve_commas(const InputText& file, const std::vector<std::string_view>& sample, bool has_chosen_column) {
  std::string_view header;
  std::string_view rest = file.text;
  int number = file.first_line;
  for (; !rest.empty(); ++number) {
    const std::string_view line = lines::trim(lines::take_until(rest, '\n'));
    if (parse_quantity(line)) break;
    if (!line.empty() && !line.starts_with('#')) header = line;
  }
  // A title such as "Latency, ms" has a space after its comma.
  if (has_unquoted(header, ',') && !lines::contains(header, ", ")) return ',';
  std::optional<std::int64_t> previous;
  std::size_t rises = 0;
  for (std::string_view line : sample) {
    const auto whole = parse_integer<std::int64_t>(lines::trim(lines::take_until(line, ',')));
    if (whole && previous && *whole > *previous) ++rises;
    previous = whole;
  }
  const bool starts_with_counter = sample.size() > 2 && rises * 4 >= (sample.size() - 1) * 3;
  if (!starts_with_counter && !has_unquoted(header, ',')) return '\n';
  if (has_chosen_column || (starts_with_counter && has_unquoted(header, ','))) return ',';
  if (nanoseconds_per(ascii_lower(lines::trim(lines::after(header, ","))))) return '\n';
  throw lines::error(file, number,
                     "the comma could be a decimal comma or separate two columns; add a header such as 'rtt_ms' or "
                     "'seq,rtt_ms', or write a decimal point");
}

char find_delimiter(const InputText& file, bool has_chosen_column) {
  const std::vector<std::string_view> sample = sample_lines(file);
  const auto most = [&](auto holds) {
    return 2 * static_cast<std::size_t>(std::ranges::count_if(sample, holds)) > sample.size();
  };
  for (const char delimiter : {';', '\t', '|'}) {
    if (most([&](std::string_view line) { return has_unquoted(line, delimiter); })) return delimiter;
  }
  const bool has_commas = most([](std::string_view line) { return has_unquoted(line, ','); });
  if (most([](std::string_view line) { return parse_quantity(lines::trim(line)).has_value(); })) {
    return has_commas ? resolve_commas(file, sample, has_chosen_column) : '\n';
  }
  const bool has_spaced_numbers = most([](std::string_view line) {
    line = lines::trim(line);
    const std::size_t space = line.rfind(' ');
    return space != lines::kNowhere && !lines::contains(line.substr(0, space), ",") &&
           parse_quantity(line.substr(space + 1));
  });
  if (has_commas && !has_spaced_numbers) return ',';
  // "2025-03-04 10:00:00,7" has two columns if its header has, and a decimal comma otherwise.
  if (has_commas && lines::any_of(file, [](std::string_view line) {
        return has_unquoted(line, ',') && std::ranges::none_of(line, lines::is_digit);
      })) {
    return ',';
  }
  return most([](std::string_view line) { return has_unquoted(lines::trim(line), ' '); }) ? ' ' : '\n';
}

bool is_negative(std::string_view cell) { return lines::consume(cell, "-") && parse_quantity(cell); }

bool is_name(std::string_view cell) { return !is_missing_value(cell) && !is_negative(cell) && !parse_quantity(cell); }

/// The header can be a comment: "# time,rtt_ms".
TableRow commented_header(const InputText& file, char delimiter, const TableRow& first) {
  InputText comment{.name = file.name};
  std::string_view rest = file.text;
  for (int number = file.first_line; number < first.line; ++number) {
    std::string_view line = lines::trim(lines::take_until(rest, '\n'));
    if (lines::consume(line, "#") && !lines::contains(line, "\"")) {
      comment.text = line;
      comment.first_line = number;
    }
  }
  TableRow row = RowReader(comment, delimiter).next().value_or(TableRow{});
  return row.cells.size() == first.cells.size() && std::ranges::all_of(row.cells, is_name) ? row : TableRow{};
}

}  // namespace

bool is_missing_value(std::string_view cell) {
  constexpr std::array<std::string_view, 7> kMarkers{"", "-", "na", "n/a", "#n/a", "nan", "null"};
  return std::ranges::find(kMarkers, ascii_lower(cell)) != kMarkers.end();
}

bool is_failed_sample(std::string_view cell) {
  constexpr std::array<std::string_view, 13> kWords{"*",         "err",     "error",      "fail", "failed",
                                                    "inf",       "loss",    "lost",       "none", "request timed out",
                                                    "timed out", "timeout", "unreachable"};
  return is_negative(cell) || std::ranges::find(kWords, ascii_lower(cell)) != kWords.end();
}

std::string RowReader::read_cell() {
  const std::string_view blanks = delimiter_ == '\t' ? " " : " \t";
  rest_.remove_prefix(std::min(rest_.size(), rest_.find_first_not_of(blanks)));
  std::string cell;
  if (lines::consume(rest_, "\"")) {
    while (true) {
      if (!lines::contains(rest_, "\"")) throw lines::error(file_, line_, "expected a closing quote, found none");
      cell += lines::take_until(rest_, '"');
      if (!lines::consume(rest_, "\"")) break;
      cell += '"';
    }
    line_ += static_cast<int>(std::ranges::count(cell, '\n'));
  }
  const auto end = std::ranges::find_if(
      rest_, [&](char c) { return c == delimiter_ || c == '\n' || (delimiter_ == ' ' && c == '\t'); });
  cell.append(rest_.begin(), end);
  rest_.remove_prefix(static_cast<std::size_t>(end - rest_.begin()));
  return to_valid_utf8(lines::trim(cell));
}

std::optional<TableRow> RowReader::next() {
  while (!rest_.empty()) {
    TableRow row{.line = line_};
    std::string_view following = rest_;
    const std::string_view line = lines::trim(lines::take_until(following, '\n'));
    // "#,rtt" is a header, and "sep=;" is a hint for Excel. Markdown and SQL clients draw rules.
    const bool is_comment = line.starts_with('#') && (delimiter_ == ' ' || line.find(delimiter_) != 1);
    const bool is_rule = line.find_first_not_of("-+=|: ") == lines::kNowhere;
    if (line.empty() || line.starts_with("sep=") || ((is_comment || is_rule) && !is_missing_value(line))) {
      rest_ = following;
      ++line_;
      continue;
    }
    for (bool has_more = true; has_more;) {
      std::string cell = read_cell();
      if (delimiter_ == ' ' && !row.cells.empty() && nanoseconds_per(cell) && !is_name(row.cells.back())) {
        row.cells.back() += cell;
      } else {
        row.cells.push_back(std::move(cell));
      }
      if (row.cells.size() > kMaxTableColumns) {
        throw lines::error(file_, row.line, fmt::format("expected at most {} columns, found more", kMaxTableColumns));
      }
      has_more = !rest_.empty() && rest_.front() != '\n';
      if (!rest_.empty()) rest_.remove_prefix(1);
    }
    ++line_;
    while (!row.cells.empty() && row.cells.back().empty()) row.cells.pop_back();
    if (!row.cells.empty()) return row;
  }
  return {};
}

TableLayout find_layout(const InputText& file, bool has_chosen_column) {
  TableLayout layout{.delimiter = find_delimiter(file, has_chosen_column)};
  std::vector<TableRow> rows;
  std::map<std::size_t, std::size_t> numbers;  // by column
  RowReader reader(file, layout.delimiter);
  while (rows.size() < kSampledRows) {
    auto row = reader.next();
    if (!row) break;
    for (std::size_t column = 0; column < row->cells.size(); ++column) {
      if (parse_quantity(row->cells[column])) ++numbers[column];
    }
    rows.push_back(std::move(*row));
  }
  for (const auto& [column, count] : numbers) {
    if (count * 4 >= rows.size()) layout.numeric.push_back(column);
  }
  const auto names_all = [&](const TableRow& row) {
    return std::ranges::all_of(layout.numeric, [&](std::size_t column) {
      // pandas leaves its index column unnamed.
      return is_name(row.cell(column)) || (column == 0 && row.cells.size() > 1 && row.cells[0].empty());
    });
  };
  const auto has_no_sample = [&](const TableRow& row) {
    const auto is_absent = [&](std::size_t column) {
      return is_failed_sample(row.cell(column)) || is_missing_value(row.cell(column));
    };
    return std::ranges::all_of(layout.numeric, is_absent) &&
           std::ranges::any_of(layout.numeric, [&](std::size_t column) { return !row.cell(column).empty(); });
  };
  const auto is_data = [&](const TableRow& row) {
    if (has_no_sample(row)) return true;
    return std::ranges::none_of(layout.numeric, [&](std::size_t column) { return is_name(row.cell(column)); }) &&
           std::ranges::any_of(layout.numeric,
                               [&](std::size_t column) { return parse_quantity(row.cell(column)).has_value(); });
  };
  auto data = std::ranges::find_if(rows, is_data);
  if (data == rows.end()) data = rows.begin();
  // The header is the last row of names before the data; a row of units may follow it. Rows above it are titles.
  const auto first_data = data;
  // A row that starts with the same label as the data, such as a host name, is data too.
  const auto has_label = [&](const TableRow& row) {
    return !row.cells[0].empty() && std::any_of(first_data, rows.end(), [&](const TableRow& later) {
      return later.cells[0] == row.cells[0] && is_data(later);
    });
  };
  std::size_t header_rows = 0;
  for (auto row = rows.begin(); row != first_data; ++row) {
    const auto is_unit = [](const std::string& cell) {
      const std::size_t bracket = cell.starts_with('(') || cell.starts_with('[') ? 1 : 0;
      return nanoseconds_per(std::string_view(cell).substr(bracket, cell.size() - 2 * bracket)).has_value();
    };
    const auto is_unit_or_empty = [&](const std::string& cell) { return cell.empty() || is_unit(cell); };
    if (!layout.header.cells.empty() && std::ranges::all_of(row->cells, is_unit_or_empty)) {
      for (std::size_t column = 0; column < layout.header.cells.size(); ++column) {
        if (!row->cell(column).empty()) layout.header.cells[column].append(" ").append(row->cell(column));
      }
      ++header_rows;
    } else if (names_all(*row) && !has_label(*row) &&
               (layout.header.cells.empty() || !lines::is_digit(row->cells[0][0]))) {
      layout.header = *row;
      header_rows = 1;
    } else {
      continue;
    }
    data = row + 1;
  }
  layout.titles = static_cast<std::size_t>(data - rows.begin()) - header_rows;
  layout.first_rows.assign(std::make_move_iterator(data), std::make_move_iterator(rows.end()));
  if (layout.header.cells.empty() && !layout.first_rows.empty() && layout.delimiter != '\n') {
    layout.header = commented_header(file, layout.delimiter, layout.first_rows.front());
  }
  return layout;
}

}  // namespace kraftsim::tools::measurements
