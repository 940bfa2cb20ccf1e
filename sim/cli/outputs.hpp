// The outputs that every command with a verdict has: --format, --table, --html and --junit.
// It knows no command: each hands it a report::Result.
#pragma once

#include <chrono>
#include <optional>

#include "sim/cli/command.hpp"
#include "sim/report/data/result.hpp"

namespace kraftsim::cli {

/// Those options, --verbose, --quiet and --color. `formats` is as for add_format_option.
void add_output_options(Options& options, std::size_t formats = 4);

/// Writes one result. The arguments must outlive it.
class Outputs {
 public:
  /// Reserves the files and checks --table, so it is constructed after the inputs are read and before long work.
  /// `has_run_tables`: the command itself prints the tables of the catalogue.
  Outputs(const Arguments& arguments, const report::Layout& layout, bool has_run_tables = false);

  /// Prints the result, or `instead` if it is given, and writes the files. Returns the exit code of its verdict.
  /// Throws OutputError.
  int write(report::Result result, const std::optional<std::string>& instead = std::nullopt) const;
  [[nodiscard]] bool has_page() const { return page_.has_value(); }
  /// Whether the result is printed as text.
  [[nodiscard]] bool prints_text() const;

 private:
  using Clock = std::chrono::steady_clock;  // tidy: allow(wall-clock) because it only measures the command

  const Arguments* arguments_;
  std::optional<OutputFile> page_;
  std::optional<OutputFile> junit_;
  Clock::time_point began_ = Clock::now();
};

/// The table of the catalogue that --table names; null if it names none.
[[nodiscard]] const measure::TableCard* run_table(const Arguments& arguments);

}  // namespace kraftsim::cli
