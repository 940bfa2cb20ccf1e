// The file of --save, for a sweep, a swarm or an exploration: a header line of JSON, then appended lines of results.
// Results of different simulators are never mixed, but any later build can report on a file.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "sim/cli/command.hpp"
#include "sim/run/seed_list.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::cli {

enum class ResultsKind : std::uint8_t { kSweep, kSwarm, kExploration };

/// What every header states.
struct ResultsOrigin {
  ResultsKind kind = ResultsKind::kSweep;
  int format = 0;
  std::string build;      // "0.1.0 b66ebc8e770b"
  std::string simulator;  // report::simulator_id(); in format 1, the build

  [[nodiscard]] static ResultsOrigin of_this_build(ResultsKind kind);
  /// The first keys of a header.
  [[nodiscard]] scenario::Document header() const;
};

/// These throw OutputError with the file and the line, also for what a callback throws.
[[nodiscard]] ResultsOrigin read_origin(const std::string& path);
void read_header(const std::string& path, const std::function<void(const scenario::Document&)>& parse);
using ResultReader = std::function<void(std::string_view line)>;
void read_results(const std::string& path, const ResultReader& add);

/// Throws OutputError unless the two files can be merged, as far as their origins show.
void expect_same_origin(const std::string& first_path, const std::string& path);

/// The file that a command resumes from and appends to.
class ResultsFile {
 public:
  /// Writes the header if the file is new. Otherwise calls `expect_same_plan` with its path, and `add` with each
  /// result. Throws OutputError, and leaves the file unchanged, if it is of another kind or another simulator.
  ResultsFile(const OutputFile& file, const scenario::Document& header,
              const std::function<void(const std::string& path)>& expect_same_plan, const ResultReader& add);
  /// Does not throw, because worker threads call it; see close().
  void append(const std::string& line);
  /// Throws OutputError if a line could not be written.
  void close() const;

 private:
  const OutputFile& file_;
  std::string error_;
};

/// JSON on one line, without a line break.
[[nodiscard]] std::string one_line(const scenario::Document& json);
/// The first and the last seed of each range.
[[nodiscard]] scenario::Document saved_seeds(const scenario::SeedList& seeds);
[[nodiscard]] scenario::SeedList parse_saved_seeds(const scenario::Document& json);

}  // namespace kraftsim::cli
