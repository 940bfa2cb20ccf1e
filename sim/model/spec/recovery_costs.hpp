// The broker settings that affect recovery, and the formulas for the work of loading logs. The simulation and the
// estimates of time limits share them.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/model/spec/recovery_facts.hpp"
#include "sim/model/spec/recovery_spec.hpp"

namespace kraftsim::cluster {

inline constexpr std::int64_t kNanosPerSecond = 1'000'000'000;
/// Sizes, rates and durations saturate here, so that a few of them can be added without overflow.
inline constexpr std::int64_t kSaturated = 1'000'000'000'000'000'000;

/// value * times / over, at most kSaturated. No argument is negative, and `over` is positive.
[[nodiscard]] std::int64_t scaled(std::int64_t value, std::int64_t times, std::int64_t over = 1);

struct RecoveryConfig {
  std::int64_t threads = 0;  // per log directory
  std::int64_t fetchers = 0;
  std::int64_t segment_bytes = 0;
  std::int64_t receive_buffer = 0;  // not positive: the operating system sizes it
  std::int64_t send_buffer = 0;     // likewise

  /// The unacknowledged bytes that each buffer allows.
  [[nodiscard]] std::int64_t receive_window() const;
  [[nodiscard]] std::int64_t send_window() const;
};
[[nodiscard]] RecoveryConfig recovery_config(const ConfigValues& values);

/// The expected bytes that Kafka validates in a log of `size` bytes after an unclean shutdown: every segment from the
/// one that holds the checkpointed recovery point (LogLoader.recoverLog). The log grows by `rate` per second.
[[nodiscard]] std::int64_t bytes_to_recover(const RecoveryConfig& config, std::int64_t size, std::int64_t rate);

/// What faults and shared machines make of a broker's hardware.
struct LoadingConditions {
  std::int64_t log_dirs = 1;
  std::int64_t disk_bandwidth = 0;  // of all log directories
  Duration disk_delay{};            // added to each log
  std::int64_t cpu_percent = 100;
};
/// Completes `work`, of which `unclean`, `logs` and `bytes` are set.
[[nodiscard]] LogLoading plan_loading(const RecoverySpec& spec, const RecoveryConfig& config,
                                      const LoadingConditions& conditions, LogLoading work);

/// The bytes per second that one fetcher thread can receive over a connection with this round-trip time.
[[nodiscard]] std::int64_t window_rate(std::int64_t window, Duration round_trip);

}  // namespace kraftsim::cluster
