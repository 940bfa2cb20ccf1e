// Result: what some runs of an exploration have shown. Its size does not grow with their number, and the results of
// consecutive runs can be appended in any grouping. Times are nanoseconds from time 0 of the scenario.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/analysis/swarm/swarm.hpp"

namespace kraftsim::explore {

/// One run, and the scenario that replays it.
struct Example {
  std::uint64_t seed = 0;
  std::vector<std::string> faults{};  // each with its time; empty: the scenario as it was given
  std::string scenario{};             // JSON
};

/// Runs that have something in common, and the first of them.
struct Occurrences {
  std::uint64_t runs = 0;
  std::string text{};
  Example first{};
  scenario::InconclusiveReason reason{};  // only of inconclusive runs
};

/// Consecutive placements of one fault that fail. A fault of a single message has no width.
struct FailingWindow {
  std::uint64_t seed = 0;
  std::string after{};  // at depth 2, the first fault with its time
  std::int64_t from_ns = 0;
  std::int64_t to_ns = 0;
};

/// The placements of one fault that fail for one cause.
struct FailingFault {
  static constexpr std::size_t kMostWindows = 20;

  std::uint64_t placements = 0;
  std::int64_t width_ns = 0;           // of all windows
  std::vector<FailingWindow> windows;  // the first ones
  bool has_more_windows = false;
};

/// The runs that fail for one cause.
struct FailureGroup {
  scenario::SwarmFailure first;
  std::vector<std::string> first_faults;       // as Example::faults
  std::uint64_t placements = 0;                // without the runs that have no placed fault
  std::map<std::string, FailingFault> faults;  // by the label of the last fault
};

/// The value of a metric after a single fault.
struct Point {
  std::int64_t at_ns = 0;
  std::int64_t value = 0;
  bool is_lower_bound = false;
  std::string fault{};
  bool lasts = false;  // until the failure ends
};

/// The maximum of one metric in one metadata mode.
struct Worst {
  static constexpr std::int64_t kIntervals = 300;  // into which a plot divides the window

  /// The interval of a time within a window.
  [[nodiscard]] static std::int64_t interval_of(std::int64_t at_ns, std::int64_t from_ns, std::int64_t to_ns) {
    return (at_ns - from_ns) / ((to_ns - from_ns) / kIntervals + 1);
  }

  std::uint64_t runs = 0;          // that have a value
  std::uint64_t lower_bounds = 0;  // those in which the true value may be larger
  std::int64_t value = 0;
  Example example;  // the first run with that value
  /// By fault type and interval, the largest value. That can be of an earlier placement, which stands for equivalent
  /// ones in the whole interval.
  std::map<std::string, std::map<std::int64_t, Point>> series;
  // ---- the value grew until the failure ended, so a longer fault would give a larger one ----
  bool example_lasts = false;
  std::uint64_t lasting = 0;                 // runs
  std::vector<std::string> first_lasting{};  // the faults of the first, as Example::faults

  [[nodiscard]] bool is_lower_bound() const { return lower_bounds > 0 || lasting > 0; }
};

struct Result {
  std::uint64_t baselines = 0;  // runs without a placed fault, one for each seed and mode
  std::uint64_t first_placements = 0;
  std::uint64_t second_placements = 0;
  std::uint64_t recoveries = 0;  // first placements after which all second ones have been run
  std::uint64_t passed = 0;      // placements
  std::uint64_t events = 0;
  std::uint64_t digest = 0;                                   // of all runs, whatever their order
  std::map<std::string, std::uint64_t> by_type;               // placements, by the type of the last fault
  std::map<std::string, FailureGroup> failures;               // by a key that identifies the cause
  std::map<std::string, Occurrences> inconclusive;            // by reason
  std::map<std::string, Occurrences> known_bugs;              // by name, including those that fail no run
  std::map<std::string, Occurrences> passed_with;             // by what went wrong in runs that passed
  std::map<std::string, Occurrences> not_modelled;            // by mechanism
  std::map<std::string, std::uint64_t> decided;               // by expectation, the runs that had a value for it
  std::map<std::string, std::map<std::string, Worst>> worst;  // by metadata mode and metric

  /// Adds the runs at later positions.
  void append(const Result& later);

  [[nodiscard]] std::uint64_t placements() const { return first_placements + second_placements; }
  [[nodiscard]] std::uint64_t failed() const;
  [[nodiscard]] bool has_fatal_failure(bool allow_known_bugs) const;
};

/// Counts a failing placement, which must not precede the earlier ones.
void add_window(FailingFault& fault, const FailingWindow& window);
/// Keeps the larger value, and of equal ones the earlier.
void add_point(std::map<std::int64_t, Point>& points, std::int64_t interval, const Point& point);

}  // namespace kraftsim::explore
