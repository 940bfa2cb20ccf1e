// Condition: what a fault can wait for: a value of one of Kafka's metrics, or a state of some nodes.
// This is data only. sim/run/condition_wait.hpp evaluates it against a running cluster.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "sim/model/spec/target.hpp"

namespace kraftsim::cluster {

enum class NodeCondition : std::uint8_t {
  kDown,
  kRunning,
  kPaused,
  kListening,
  kFenced,
  kUnfenced,
  kInSync,
  kOutOfSync,
  kActiveController,
  kCaughtUp,
};
/// The names in a scenario, in the order of the enumeration.
inline constexpr auto kNodeConditions =
    std::to_array<std::string_view>({"down", "running", "paused", "listening", "fenced", "unfenced", "in_sync",
                                     "out_of_sync", "active_controller", "caught_up"});

struct Condition {
  std::vector<Target> nodes{};
  std::optional<NodeCondition> state{};  // of all `nodes`; none: the condition is on `metric`
  std::string metric{};                  // its short name, such as "UnderReplicatedPartitions"
  std::optional<std::int64_t> below{};
  std::optional<std::int64_t> above{};
  std::optional<std::int64_t> equals{};
  kraft::Duration holds_for{};
  kraft::Duration delay{};    // from the end of the wait to the fault
  kraft::Duration timeout{};  // zero: none
  bool inject_on_timeout = false;

  [[nodiscard]] bool accepts(std::int64_t value) const {
    return (!below || value < *below) && (!above || value > *above) && (!equals || value == *equals);
  }
  friend bool operator==(const Condition&, const Condition&) = default;
};

/// "UnderReplicatedPartitions below 1 for 5s", "broker:1 in_sync".
[[nodiscard]] std::string line(const Condition& condition);

}  // namespace kraftsim::cluster
