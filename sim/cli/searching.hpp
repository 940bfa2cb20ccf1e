// A search on the command line: the options, progress, Ctrl-C and exit code that `sweep`, `swarm`, `explore` and
// `merge` have in common. sim/analysis/search/driver.hpp has its course.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/analysis/search/driver.hpp"
#include "sim/cli/command.hpp"

namespace kraftsim::cli {

/// --max-inconclusive.
void add_conclusion_options(Options& options);
/// That, --save and --shard.
void add_search_options(Options& options);
/// The value of --max-inconclusive, or else `fallback`.
[[nodiscard]] double max_inconclusive(const Arguments& arguments, double fallback = 0);
/// `path` is that of the given scenario, if there is one.
[[nodiscard]] search::Invocation invocation_of(const Arguments& arguments, const std::optional<std::string>& path);

/// Names the damaged lines of results files on stderr.
void warn_of_damage(const search::Driver& driver);

/// Drives a search as the options ask. The arguments must outlive it.
class SearchCommand {
 public:
  /// Reserves the file of --save, so it is constructed before any long work.
  explicit SearchCommand(const Arguments& arguments);

  /// Restores the saved results of the search, which must outlive this object.
  void start(search::Search& search);
  /// False after Ctrl-C or the end of --for, which began when this object was constructed.
  [[nodiscard]] bool keep_going() const;
  [[nodiscard]] const scenario::Deadline& deadline() const { return deadline_; }
  /// Runs what is missing, while it may. `answer` gives the provisional answer, or nothing if there is none yet.
  void run(const std::function<std::string()>& answer = {});

  [[nodiscard]] scenario::PassRule rule() const { return driver_.value().rule(); }
  [[nodiscard]] const std::optional<external::EngineError>& engine_error() const {
    return driver_.value().engine_error();
  }
  /// Call this after the report. Says why runs are missing, and returns the exit code of a search with this verdict.
  /// Throws OutputError if the file of --save is incomplete.
  [[nodiscard]] int finish(scenario::Verdict verdict);

 private:
  const Arguments* arguments_;
  scenario::Deadline deadline_;
  std::optional<OutputFile> file_;
  search::Search* search_ = nullptr;
  std::optional<search::Driver> driver_;
  std::uint64_t done_ = 0;  // by this process, in the unit of the search
  std::uint64_t planned_ = 0;
};

}  // namespace kraftsim::cli
