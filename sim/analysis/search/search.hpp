// What the driver (driver.hpp) needs of a sweep, a comparison, a swarm, an exploration or a forecast.
// The runs of a search have fixed positions, so its result does not depend on who runs which of them, or in what order.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/analysis/experiment/sweep_plan.hpp"
#include "sim/analysis/search/results_file.hpp"
#include "sim/analysis/swarm/user_property.hpp"
#include "sim/model/kafka_engine/error.hpp"

namespace kraftsim::search {

using report::Piece;
using Pieces = std::vector<Piece>;

/// Work that has just been completed.
struct Step {
  std::uint64_t count = 0;  // in the unit of the search
  std::uint64_t failed = 0;
  std::vector<std::string> findings{};  // failures of a new kind, which should not wait for the report
  bool is_saved_at_once = false;        // otherwise it can wait to be joined with later steps
};

/// How runs are made in this process.
struct Execution {
  int jobs = 1;
  std::function<bool()> keep_going = [] { return true; };         // is called from every thread
  std::function<void(const Step&)> on_step = [](const Step&) {};  // is called by one thread at a time
  const scenario::UserProperty* property = nullptr;               // a sweep has none
  bool keeps_unsaved = false;                                     // Search::take_unsaved will be called
};

/// How the user named the scenario and the engine. Reports repeat this in their commands.
struct Invocation {
  std::string command{};              // that repeats the search
  std::string scenario_arguments{};   // " cluster.json --set /duration=20s"; empty without a scenario
  std::string kafka_home_argument{};  // " --kafka-home DIR", which a saved scenario cannot carry
  std::string build_changes{};        // " --fixed-bug NAME", which changes the results
};

/// Calls a reader with each of some saved results.
using SavedResults = std::function<void(const ResultReader&)>;

/// A plan, and the results that it has so far. One that was made from a header can only restore and report.
class Search {
 public:
  Search() = default;
  Search(const Search&) = delete;
  Search& operator=(const Search&) = delete;
  virtual ~Search() = default;

  [[nodiscard]] virtual Header header() const = 0;
  /// What progress is counted in: "runs".
  [[nodiscard]] virtual std::string unit() const = 0;
  [[nodiscard]] virtual std::uint64_t count(const Pieces& pieces) const = 0;

  /// The positions of a shard, or by default all.
  [[nodiscard]] virtual Pieces planned(report::Shard shard = {}) const = 0;
  /// Those of `wanted` that still need a result, in order.
  [[nodiscard]] virtual Pieces missing(const Pieces& wanted) const = 0;
  /// It was asked to stop at its first failure, and has one.
  [[nodiscard]] virtual bool has_stopped_at_failure() const = 0;
  /// It is meant to end with its time budget, so no run is missing then.
  [[nodiscard]] virtual bool is_open_ended() const { return false; }
  /// False if it was stopped before it could choose its runs. It then has nothing to run or to save.
  [[nodiscard]] virtual bool is_planned() const { return true; }
  /// The time budget if the user gives none.
  [[nodiscard]] virtual std::optional<kraft::Duration> default_budget() const { return std::nullopt; }
  /// Is called when no planned run is missing. Returns whether it has planned more.
  virtual bool extend() { return false; }

  /// `pieces` are missing. Returns the failure of the engine that stopped the runs, if there was one.
  virtual std::optional<external::EngineError> run(const Pieces& pieces, const Execution& execution) = 0;
  /// The results that `run` has made since the last call.
  [[nodiscard]] virtual std::vector<Document> take_unsaved() = 0;
  /// Passes all results so far, as `restore` takes them.
  virtual void save(const ResultReader& add) const = 0;
  /// Adds results that were saved by the same search. Those that it has already are ignored.
  virtual void restore(const SavedResults& results) = 0;
};

}  // namespace kraftsim::search
