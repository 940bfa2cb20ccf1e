// What a user chooses of an exploration: the faults, the instants and the measures.
// Together with the scenario and the seeds, this determines every run.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.hpp"

namespace kraftsim::explore {

using kraft::Duration;

struct Settings {
  std::vector<std::string> types{};  // empty: the default types that the cluster has
  // The window in which the first fault is placed, from time 0 of the scenario. It excludes `to`.
  Duration from{};
  std::optional<Duration> to{};      // none: the scenario's duration
  std::optional<Duration> length{};  // of a fault; none: derived from the cluster's timeouts
  std::optional<Duration> step{};    // faults of nodes and links are also placed this often; none: see Variant
  Duration settle = std::chrono::seconds(60);  // the time to recover, after the faults and the scenario's duration
  std::int64_t depth = 1;                      // faults per run, 1 or 2
  std::vector<std::string> metrics{};          // empty: the longest outages
  bool skips_equivalent = true;                // false only checks that skipping them loses nothing
  bool allow_known_bugs = false;
  bool stop_at_first = false;
};

}  // namespace kraftsim::explore
