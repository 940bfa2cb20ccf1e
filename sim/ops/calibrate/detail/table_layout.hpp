// Finds the delimiter, the header and the data rows of a table, and splits it into cells (RFC 4180).
// It does not choose the column of samples; table.cpp does.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/input_text.hpp"

namespace kraftsim::tools::measurements {

struct TableRow {
  std::vector<std::string> cells{};  // unquoted and trimmed, without the empty cells at the end
  int line = 0;

  /// Empty beyond the last cell.
  [[nodiscard]] std::string_view cell(std::size_t column) const {
    return column < cells.size() ? std::string_view(cells[column]) : std::string_view();
  }
};

/// Whether a cell is empty or has a marker such as "NaN" in place of a sample.
[[nodiscard]] bool is_missing_value(std::string_view cell);

/// Whether a cell reports a failed measurement: a negative number, or a word such as "error".
[[nodiscard]] bool is_failed_sample(std::string_view cell);

/// Reads rows one at a time, skipping empty rows and comments.
class RowReader {
 public:
  /// `delimiter` is '\n' for a single column, and ' ' for any white space.
  RowReader(const InputText& file, char delimiter)
      : file_(file), rest_(file.text), line_(file.first_line), delimiter_(delimiter) {}
  /// Throws FileError for a quote that is not closed, or too many columns.
  [[nodiscard]] std::optional<TableRow> next();

 private:
  std::string read_cell();

  const InputText& file_;
  std::string_view rest_;
  int line_;
  char delimiter_;
};

struct TableLayout {
  char delimiter = '\n';
  TableRow header{};                   // no cells if there is none
  std::vector<std::size_t> numeric{};  // the columns that hold numbers
  std::vector<TableRow> first_rows{};  // of the data
  std::size_t titles = 0;              // the rows above the data, other than the header
};

/// Throws FileError if commas could be delimiters as well as decimal marks. Choosing a column makes them delimiters.
[[nodiscard]] TableLayout find_layout(const InputText& file, bool has_chosen_column);

}  // namespace kraftsim::tools::measurements
