// The table of metrics: one row per number that can be asked for by name. `list metrics`, expectations, the columns of
// sweeps and the CSV are all read off this table, so that they cannot disagree.
//
// A metric has one value for each thing of its kind: each failover, batch, operation, or the run. What did not happen
// has none. Where Kafka has a metric for the same thing its name is given, and where Kafka's
// measures less (its election latency starts anew with every round), what ours adds is said.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/spec.hpp"
#include "sim/measure/measures.hpp"
#include "sim/measure/unknown.hpp"
#include "sim/stats/censored.hpp"
#include "sim/stats/statistics.hpp"

namespace kraftsim::measure {

enum class Unit : std::uint8_t {
  kNone,  // an epoch, a place in a list
  kNanoseconds,
  kPartitionNanoseconds,
  kCount,
};
[[nodiscard]] std::string line(Unit unit);  // "", "ns", "partition ns", "count"

struct Metric {
  using Getter = std::optional<std::int64_t> (*)(const Measures& measures, std::size_t which);

  std::string_view name;
  Unit unit;
  std::string_view per;    // "failover", "batch", "operation", "run": what one value stands for (tables.hpp)
  std::string_view what;
  std::string_view kafka;  // Kafka's own name of it; empty where it has none
  Getter value;
  std::optional<cluster::Coordination> only{};  // under which there is such a thing; none: under both
  bool more_is_better = false;
  Getter so_far = nullptr;  // a lower bound, if the value was still growing at the end (lower_bounds.hpp)
  std::string_view alias_of{};  // of a deprecated name: data formats keep it, reports for people omit it
  Subject subject = Subject::kOther;
  Input input = Input::kNone;

  [[nodiscard]] constexpr Metric open_if(Getter lower_bound, Subject measured = Subject::kOther) const {
    Metric metric = about(measured);
    metric.so_far = lower_bound;
    return metric;
  }
  [[nodiscard]] constexpr Metric about(Subject measured) const {
    Metric metric = *this;
    metric.subject = measured;
    return metric;
  }
  [[nodiscard]] constexpr Metric needs(Input needed) const {
    Metric metric = *this;
    metric.input = needed;
    return metric;
  }
  /// The same metric under a name that an earlier release used.
  [[nodiscard]] constexpr Metric deprecated_as(std::string_view old_name, std::string_view note) const {
    Metric metric = *this;
    metric.alias_of = name;
    metric.name = old_name;
    metric.what = note;
    return metric;
  }
  /// If false, `observed` gives the values of `samples`, and none of them is open.
  [[nodiscard]] constexpr bool can_be_open() const { return so_far != nullptr; }
  /// False for a saved result of a release that did not store this metric.
  [[nodiscard]] bool recorded(const Measures& measures) const;
  /// The value of one row. Unlike `value`, it exists for a wait that had not ended, and says if it is a lower bound.
  [[nodiscard]] std::optional<Sample> sample(const Measures& measures, std::size_t which) const;
  /// The samples of all rows, in order.
  [[nodiscard]] std::vector<Sample> observed(const Measures& measures) const;
  /// Every value that there is, in order.
  [[nodiscard]] std::vector<std::int64_t> samples(const Measures& measures) const;
  /// Those that designs are compared by. Of failovers where something was struck, only what a fault led to: a design
  /// that replaces healthy controllers all the time would look quick by them.
  [[nodiscard]] std::vector<std::int64_t> compared(const Measures& measures) const;
};

[[nodiscard]] std::span<const Metric> metrics();
/// Whether designs are compared by this failover of a run; see Metric::compared.
[[nodiscard]] bool is_compared(const Measures& measures, const Failover& failover);
/// nullptr if there is none of that name. A deprecated name gives the metric that replaces it.
[[nodiscard]] const Metric* find_metric(std::string_view name);
/// The samples of commit_latency of one time, as against the faults.
[[nodiscard]] Sorted commit_latency(const Measures& measures, When when);
/// The metric that a phase is reported as.
[[nodiscard]] const Metric& phase_metric(Phase phase);

}  // namespace kraftsim::measure
