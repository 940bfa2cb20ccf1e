// The results file of an exploration (results_file.hpp), and the report that `explore` and `merge` both print.
// The header has the whole plan, so merging needs neither the scenario nor a Kafka engine.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/cli/results_file.hpp"
#include "sim/report/exploration/report.hpp"

namespace kraftsim::cli {

/// The file that an exploration resumes from and appends to. Parts are collected, and joined when `flush` writes them.
class ExplorationFile {
 public:
  /// `parts` has no runs yet, and receives those of the file. Throws OutputError if it is of another exploration.
  ExplorationFile(const OutputFile& file, const explore::Plan& plan, const std::string& command, explore::Parts& parts);

  void add(const explore::Part& part) { unsaved_.add(part); }
  /// Does not throw; see close().
  void flush();
  /// Throws OutputError if a part could not be written.
  void close() const { file_.close(); }

 private:
  explore::Parts unsaved_;
  ResultsFile file_;
};

/// Throws OutputError.
[[nodiscard]] report::exploration::Report merge_exploration_files(const std::vector<std::string>& paths);

/// Prints the report as --format asks, and writes the given files.
void print_exploration(const report::exploration::Report& report, const Arguments& arguments,
                       const std::optional<OutputFile>& junit, const std::optional<OutputFile>& page);

}  // namespace kraftsim::cli
