// What one run of an assessment shows of the metrics that have a limit.
// rows.cpp judges the readings of all runs of a failure together.
#pragma once

#include <optional>
#include <string>

#include "sim/analysis/assess/assessment.hpp"
#include "sim/analysis/assess/simulate.hpp"

namespace kraftsim::assess {

/// A run's worst value of the metric of a limit.
struct Reading {
  Limit limit;
  std::optional<std::int64_t> value{};  // none: the run has no sample
  bool is_open = false;                 // it was still growing when the failure or the run ended
  bool is_lasting = false;              // it is an outage that lasts until the failure ends

  [[nodiscard]] bool exceeds() const { return value && limit.is_exceeded_by(*value); }
  /// It has not exceeded the limit yet, and therefore cannot meet it.
  [[nodiscard]] bool is_undecided() const { return is_open && !exceeds(); }
};

/// `open_clients`: whether a client outside the failed racks was still stalled, for producers and for consumers.
[[nodiscard]] Reading reading_of(const Limit& limit, const Simulated& run, const Figures& figures,
                                 std::pair<bool, bool> open_clients);

/// "15 s" or "3".
[[nodiscard]] std::string amount_text(const measure::Metric& metric, std::int64_t value);
/// Why a reading that exceeds its limit fails. `until` says what ends a lasting outage.
[[nodiscard]] std::string breach_text(const Reading& reading, const std::string& until);

}  // namespace kraftsim::assess
