// The schedule of a failure, derived from the cluster's timeouts.
// A failure lasts until the brokers and controllers have had time for every reaction. Clients can need longer.
#pragma once

#include <chrono>

#include "sim/model/spec/keys/catalog.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/run/failure_end.hpp"

namespace kraftsim::assess {

using kraft::Duration;
using scenario::kLongestFailure;

/// Clients have written and read by then.
inline constexpr Duration kFailureStart = std::chrono::seconds(5);
/// In a shorter absence, an outage that needs the node's return could not be told from a leader election.
inline constexpr Duration kShortestRestart = std::chrono::seconds(5);
inline constexpr Duration kLongestRecovery = std::chrono::hours(6);

struct Timing {
  Duration detection{};    // until a controller has been elected and has fenced a silent broker
  Duration failure{};      // the length of each failure
  bool is_capped = false;  // the timeouts ask for more than kLongestFailure
  Duration recovery{};     // the limit of the wait for recovery, and of each wait of a rolling restart
  Duration noise{};        // the longest outage that the scenario's background GC pauses can cause
};
[[nodiscard]] Timing derive_timing(const cluster::ClusterSpec& spec);
/// Of the scenario's background GC pauses.
[[nodiscard]] Duration longest_pause(const cluster::ClusterSpec& spec);

}  // namespace kraftsim::assess
