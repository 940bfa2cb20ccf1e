// Decides when a branch has shown all that its faults cause, so that it can end.
// The checks at the end of a run, such as liveness, follow in any case.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/explore/stepping.hpp"

namespace kraftsim::explore {

/// What a cluster has not finished.
enum class Unsettled : std::uint8_t { kQuorum, kBrokers, kOutage, kOperations, kMigration };
/// "the migration had not completed".
[[nodiscard]] std::string_view describe(Unsettled unsettled);

/// The time of the workload's last operation. A load without an end does not count.
[[nodiscard]] Duration last_planned_operation(const cluster::ClusterSpec& spec);

struct Settled {
  Duration at{};
  std::optional<Unsettled> pending{};  // only if `at` is the limit
};

/// Advances the run until it has settled, at least to `earliest` and at most to `limit`. Its duration must be longer.
[[nodiscard]] Settled run_until_settled(scenario::Run& run, const cluster::ClusterSpec& spec, Duration earliest,
                                        Duration limit, Stepper& stepper);

}  // namespace kraftsim::explore
