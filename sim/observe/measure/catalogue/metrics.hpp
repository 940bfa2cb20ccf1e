// The catalogue of metrics: one row per number that can be asked for by name. Expectations, tables and every report
// choose their metrics by querying it (queries.hpp), so that they cannot disagree.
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

#include "sim/model/spec/spec.hpp"
#include "sim/observe/measure/measures.hpp"
#include "sim/support/stats/censored.hpp"
#include "sim/support/stats/statistics.hpp"

namespace kraftsim::measure {

enum class Unit : std::uint8_t {
  kNone,  // an epoch, a place in a list
  kNanoseconds,
  kPartitionNanoseconds,
  kCount,
  kBytes,
  kPartsPerMillion,
};
[[nodiscard]] std::string line(Unit unit);  // "", "ns", "partition ns", "count", "bytes", "ppm"
[[nodiscard]] constexpr bool is_time(Unit unit) {
  return unit == Unit::kNanoseconds || unit == Unit::kPartitionNanoseconds;
}

/// What a metric means to an operator. The first three are harm, in order of severity.
enum class Role : std::uint8_t {
  kLoss,        // data or requests that were lost, failed or repeated
  kOutage,      // something was unavailable
  kRecovery,    // the time or the work until the cluster is healthy again
  kLatency,     // of metadata writes, and of records
  kDiagnostic,  // it explains the others, and is shown only on request
};
[[nodiscard]] std::string line(Role role);  // "outage"

/// What a run must contain for a metric's value to be evidence. Without it the value is 0, whatever happened.
enum class Input : std::uint8_t { kNone, kTopics, kOperations };

/// How a metric derives from the one that Metric::parent names.
enum class Derivation : std::uint8_t {
  kNone,
  kTotal,  // the sum of the outages of which that one is the longest
  kStage,  // one of the parts that add up to that latency
};

/// The clients whose records a metric measures, separately for each entry of the workload.
enum class ClientRole : std::uint8_t { kNone, kProducers, kConsumers };

struct Metric {
  using Getter = std::optional<std::int64_t> (*)(const Measures& measures, std::size_t which);

  std::string_view name;
  std::string_view title;  // in reports and plots
  Role role;
  Subject subject;            // which gaps of the model hide it
  std::optional<Kind> event;  // the events that it measures, which `explain` and `shrink` follow
  Unit unit;
  std::string_view per;  // "failover", "batch", "operation", "run": what one value stands for (tables.hpp)
  std::string_view what;
  std::string_view kafka;  // Kafka's own name of it; empty where it has none
  Getter value;

  // ---- set by the methods below ----
  std::optional<cluster::Coordination> only{};  // under which there is such a thing; none: under both
  bool more_is_better = false;
  Getter so_far = nullptr;  // a lower bound, if the value was still growing at the end (lower_bounds.hpp)
  Input input = Input::kNone;
  Derivation derivation = Derivation::kNone;
  std::string_view parent{};
  ClientRole clients = ClientRole::kNone;
  Getter client = nullptr;  // the index of a row's clients in Data::clients, if `clients` names a role
  Getter failed = nullptr;  // has a value if the row's record failed, so that it exceeds every limit

  constexpr Metric(std::string_view its_name, std::string_view its_title, Role its_role, Subject its_subject,
                   std::optional<Kind> its_event, Unit its_unit, std::string_view one_value_per,
                   std::string_view description, std::string_view kafka_name, Getter its_value)
      : name(its_name),
        title(its_title),
        role(its_role),
        subject(its_subject),
        event(its_event),
        unit(its_unit),
        per(one_value_per),
        what(description),
        kafka(kafka_name),
        value(its_value) {}

 private:
  // Clang needs this definition before those of the constexpr functions that call it.
  template <class Member, class Value> [[nodiscard]] constexpr Metric with(Member Metric::* member, Value set) const {
    Metric changed = *this;
    changed.*member = set;
    return changed;
  }

 public:
  [[nodiscard]] constexpr Metric only_in(cluster::Coordination mode) const { return with(&Metric::only, mode); }
  [[nodiscard]] constexpr Metric maximised() const { return with(&Metric::more_is_better, true); }
  [[nodiscard]] constexpr Metric open_if(Getter lower_bound) const { return with(&Metric::so_far, lower_bound); }
  [[nodiscard]] constexpr Metric needs(Input needed) const { return with(&Metric::input, needed); }
  [[nodiscard]] constexpr Metric of_each(ClientRole role_of_clients, Getter client_of_row) const {
    return with(&Metric::clients, role_of_clients).with(&Metric::client, client_of_row);
  }
  [[nodiscard]] constexpr Metric never_if(Getter has_failed) const { return with(&Metric::failed, has_failed); }
  [[nodiscard]] constexpr Metric total_of(std::string_view longest) const {
    return with(&Metric::derivation, Derivation::kTotal).with(&Metric::parent, longest);
  }
  [[nodiscard]] constexpr Metric stage_of(std::string_view latency) const {
    return with(&Metric::derivation, Derivation::kStage).with(&Metric::parent, latency);
  }

  [[nodiscard]] constexpr bool is_harm() const { return role <= Role::kRecovery; }
  [[nodiscard]] constexpr bool is_outage_duration() const { return role == Role::kOutage && is_time(unit); }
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
/// nullptr if there is none of that name.
[[nodiscard]] const Metric* find_metric(std::string_view name);
/// The samples of commit_latency of one time, as against the faults.
[[nodiscard]] Sorted commit_latency(const Measures& measures, When when);
/// The metric that a phase is reported as.
[[nodiscard]] const Metric& phase_metric(Phase phase);

}  // namespace kraftsim::measure
