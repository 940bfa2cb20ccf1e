// How often simulated consumers fetch. A limit keeps their cost independent of the number of writers.
// It follows the `every` of their entry, which states the resolution of its measurements.
#pragma once

#include <algorithm>
#include <chrono>
#include <vector>

#include "sim/model/spec/spec.hpp"

namespace kraftsim::data {

inline constexpr kraft::Duration kShortestFetchInterval = std::chrono::milliseconds(100);

/// The least time between two fetches of these consumers from one broker.
[[nodiscard]] inline kraft::Duration fetch_interval(const cluster::DataClients& consumers) {
  constexpr kraft::Duration kEveryPerStep = std::chrono::milliseconds(250);
  return kShortestFetchInterval * std::clamp<std::int64_t>(consumers.every / kEveryPerStep, 1, 3);
}

[[nodiscard]] inline kraft::Duration longest_fetch_interval(const std::vector<cluster::DataClients>& clients) {
  kraft::Duration longest = kShortestFetchInterval;
  for (const cluster::DataClients& each : clients) {
    if (each.reads) longest = std::max(longest, fetch_interval(each));
  }
  return longest;
}

}  // namespace kraftsim::data
