// The results file of a swarm (results_file.hpp), and the report that `swarm` and `merge` both print.
// The header has all that the report needs, so merging needs neither the scenario nor a Kafka engine.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/cli/results_file.hpp"
#include "sim/report/swarm.hpp"
#include "sim/swarm/swarm_parts.hpp"

namespace kraftsim::cli {

/// The file that a swarm resumes from and appends to. Runs are collected, and written as a few parts by `flush`.
class SwarmResultsFile {
 public:
  /// `parts` has no runs yet, and receives those of the file. `generator` is equal for swarms whose seeds give the same
  /// runs, as far as `parts` does not state it. Throws OutputError if the file belongs to another swarm.
  SwarmResultsFile(const OutputFile& file, const report::SwarmFacts& facts, const std::string& generator,
                   scenario::SwarmParts& parts);

  void add(const scenario::SwarmPart& part) { unsaved_.add(part); }
  /// Does not throw; see close().
  void flush();
  /// Throws OutputError if a part could not be written.
  void close() const { file_.close(); }

 private:
  scenario::SwarmParts unsaved_;
  ResultsFile file_;
};

/// The parts in some files, and what their header states.
struct MergedSwarm {
  report::SwarmFacts facts;
  scenario::SwarmParts parts;
};
/// Throws OutputError.
[[nodiscard]] MergedSwarm merge_swarm_files(const std::vector<std::string>& paths);

/// Prints the result as --format asks, and writes it to `junit` and as annotations for GitHub Actions.
void print_swarm(const report::SwarmFacts& facts, const scenario::SwarmResult& result, const Arguments& arguments,
                 const std::optional<OutputFile>& junit);

}  // namespace kraftsim::cli
