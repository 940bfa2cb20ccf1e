// What a user chooses of an exploration: the faults, the instants and the measures.
// Together with the scenario and the seeds, this determines every run.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "sim/support/options.hpp"

namespace kraftsim::explore {

using kraft::Duration;

struct Settings {
  std::vector<std::string> types{};  // empty: the default types that the cluster has
  // The window in which the first fault is placed, from time 0 of the scenario. It excludes `to`.
  Duration from{};
  std::optional<Duration> to{};                // none: the scenario's duration
  std::optional<Duration> length{};            // of a fault; none: derived from the cluster's timeouts and the limits
  std::optional<Duration> step{};              // faults of nodes and links are also placed this often; none: 10 ms
  Duration settle = std::chrono::seconds(60);  // the time to recover, after the faults and the scenario's duration
  std::int64_t depth = 1;                      // faults per run, 1 or 2
  std::vector<std::string> metrics{};          // empty: the losses, outages and recoveries
  bool keeps_equivalent = false;               // true only checks that skipping them loses nothing
  bool allow_known_bugs = false;
  bool stop_at_first = false;
};

/// The values of Settings::types, and those that are placed by default, for the help.
[[nodiscard]] std::string fault_types_help();

/// The options of `kraftsim explore` and of `kraftsim.explore`.
[[nodiscard]] inline scenario::OptionTable options_of(Settings& settings) {
  return {
      {"faults", &settings.types, "TYPE,...", "place only these of " + fault_types_help()},
      {"from", &settings.from, "TIME", "start of the window for the first fault", "start"},
      {"to", &settings.to, "TIME", "end of that window (default: the scenario's duration)", "end"},
      {"length", &settings.length, "DURATION",
       "how long a fault lasts (default: until it is detected, and longer if a limit needs that)"},
      {"step", &settings.step, "DURATION", "place faults this often between events (default: 10ms)"},
      {"settle", &settings.settle, "DURATION", "simulated time to recover, beyond the faults and the duration"},
      {"depth", &settings.depth, "N", "with 2, also place a second fault during the recovery from the first"},
      {.flag = "metric",
       .target = &settings.metrics,
       .value_name = "NAME",
       .help = "report the worst instant for this metric; may be repeated (default: each loss, outage and recovery)",
       .keyword = "metrics",
       .is_repeated = true},
      {"keep-equivalent", &settings.keeps_equivalent, "",
       "also run the placements that find a node or link in the same state"},
      scenario::allow_known_bugs_option(settings.allow_known_bugs),
      scenario::stop_at_first_option(settings.stop_at_first),
  };
}

}  // namespace kraftsim::explore
