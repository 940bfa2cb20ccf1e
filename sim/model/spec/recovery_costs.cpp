// The formulas use saturating integer arithmetic.
#include "sim/model/spec/recovery_costs.hpp"

#include <algorithm>
#include <limits>

#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::cluster {

std::int64_t scaled(std::int64_t value, std::int64_t times, std::int64_t over) {
  __extension__ using Wide = __int128;
  return static_cast<std::int64_t>(std::min<Wide>(Wide{value} * times / over, kSaturated));
}

RecoveryConfig recovery_config(const ConfigValues& values) {
  return {.threads = keys::kNumRecoveryThreadsPerDataDir.number(values),
          .fetchers = keys::kNumReplicaFetchers.number(values),
          .segment_bytes = keys::kLogSegmentBytes.number(values),
          .receive_buffer = keys::kReplicaSocketReceiveBufferBytes.number(values),
          .send_buffer = keys::kSocketSendBufferBytes.number(values)};
}

std::int64_t bytes_to_recover(const RecoveryConfig& config, std::int64_t size, std::int64_t rate) {
  if (size <= config.segment_bytes) return size;
  // The recovery point advances when a segment is rolled, and is checkpointed every 60 s
  // (log.flush.offset.checkpoint.interval.ms). On average the checkpoint is 30 s old, and its segment was half full.
  constexpr std::int64_t kCheckpointAgeSeconds = 30;
  return std::min(size, config.segment_bytes / 2 + kCheckpointAgeSeconds * rate);
}

LogLoading plan_loading(const RecoverySpec& spec, const RecoveryConfig& config, const LoadingConditions& conditions,
                        LogLoading work) {
  const std::int64_t per_dir = std::min<std::int64_t>(config.threads, spec.disk_concurrency);
  const std::int64_t threads = std::clamp<std::int64_t>(work.logs, 1, per_dir * conditions.log_dirs);
  const Duration per_log = work.unclean ? spec.log_recovery : spec.log_load;
  const std::int64_t each = scaled(per_log.count(), conditions.cpu_percent, 100) + conditions.disk_delay.count();
  const std::int64_t opening = scaled(each, work.logs, threads);
  const std::int64_t validation =
      std::max<std::int64_t>(1, scaled(spec.recovery_rate, threads * 100, conditions.cpu_percent));
  const std::int64_t reading = scaled(work.bytes, kNanosPerSecond, std::min(validation, conditions.disk_bandwidth));
  work.threads = config.threads;
  work.disk_bandwidth = conditions.disk_bandwidth;
  work.expected = Duration(std::min(opening + reading, kSaturated));
  if (reading > opening && conditions.disk_bandwidth <= validation) {
    work.limit = LogLoading::Limit::kDiskBandwidth;
  } else {
    work.limit = per_dir < config.threads ? LogLoading::Limit::kDiskConcurrency : LogLoading::Limit::kThreads;
  }
  return work;
}

std::int64_t RecoveryConfig::receive_window() const {
  constexpr std::int64_t kAutotuned = std::int64_t{3} << 20;  // half of Linux's default net.ipv4.tcp_rmem maximum
  return receive_buffer > 0 ? receive_buffer : kAutotuned;
}

std::int64_t RecoveryConfig::send_window() const {
  constexpr std::int64_t kAutotuned = std::int64_t{4} << 20;  // Linux's default net.ipv4.tcp_wmem maximum
  return send_buffer > 0 ? 2 * send_buffer : kAutotuned;
}

std::int64_t window_rate(std::int64_t window, Duration round_trip) {
  if (round_trip == Duration{}) return kSaturated;
  return std::max<std::int64_t>(1, scaled(window, kNanosPerSecond, round_trip.count()));
}

}  // namespace kraftsim::cluster
