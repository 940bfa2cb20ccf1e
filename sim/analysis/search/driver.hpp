// The course of any search: its shard, its results file, resumption, merging, the time budget and interruption.
// The command and Python only supply the options, show the progress and present the result.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "sim/analysis/search/search.hpp"
#include "sim/run/pass_rule.hpp"
#include "sim/support/deadline.hpp"
#include "sim/support/output_file.hpp"

namespace kraftsim::search {

/// What a user chooses of a search's course. None of it changes the result of a run.
struct DriverSettings {
  report::Shard shard{};
  std::optional<kraft::Duration> budget{};  // of wall-clock time; none: the default of the search
  double max_inconclusive = 0;
};

/// With a results file, every result that the search has gained through this object is in that file after each call.
/// Functions that read results throw ResultsError, and leave all files unchanged, if those are of another search.
class Driver {
 public:
  /// The search must outlive it. The budget begins now. Throws OptionError.
  Driver(Search& search, const DriverSettings& settings);

  /// The search's header, with the settings that a merge takes over.
  [[nodiscard]] Header header() const;
  /// Restores the results in the file, or writes its header, and appends to it until `close`.
  void save_to(const scenario::OutputFile& file);
  /// Restores the results of these files.
  void add_files(const std::vector<std::string>& paths);
  /// Restores packed results of this search that another process or an earlier call has made.
  void add_lines(const std::vector<std::string>& lines);
  /// About damaged lines in the files that were read.
  [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }

  /// The pieces of the shard, and those of them that have no result.
  [[nodiscard]] Pieces planned() const { return search_->planned(settings_.shard); }
  [[nodiscard]] Pieces missing() const { return search_->missing(planned()); }
  /// What remains of the budget; none without one.
  [[nodiscard]] std::optional<kraft::Duration> time_left() const { return deadline_.time_left(); }
  /// Runs missing pieces until `execution.keep_going` returns false, the budget ends or the engine fails.
  void run(const Pieces& pieces, const Execution& execution);
  /// Whether the search was complete and has now planned more runs, as a sweep with a target precision does.
  bool extend() { return missing().empty() && !search_->has_stopped_at_failure() && search_->extend(); }
  /// Records why runs that were made elsewhere have stopped.
  void stop(scenario::Ending cause) { cause_ = cause; }
  /// Stops using the results file. Throws OutputError if a result could not be saved.
  void close();

  [[nodiscard]] const std::optional<external::EngineError>& engine_error() const { return engine_error_; }
  /// With the ending of the shard, as it is now.
  [[nodiscard]] scenario::PassRule rule() const;

 private:
  using Clock = std::chrono::steady_clock;  // tidy: allow(wall-clock) because it only decides when to save

  LastLine restore(const Header& saved);
  /// Calls the function, and returns whether there is a results file that lacks some of what it has restored.
  bool gains_from(const std::function<void()>& restore_results) const;
  /// These append to the results file, if there is one. A failure is reported by `close`.
  void append(const std::string& line);
  void append_unsaved();

  Search* search_;
  DriverSettings settings_;
  scenario::Deadline deadline_;
  const scenario::OutputFile* file_ = nullptr;
  std::string write_error_;
  std::vector<std::string> warnings_;
  std::optional<external::EngineError> engine_error_;
  scenario::Ending cause_ = scenario::Ending::kPartsMissing;  // of missing runs
};

/// The settings that a header has stored.
[[nodiscard]] DriverSettings saved_settings(const Header& header);

}  // namespace kraftsim::search
