// Usage is periodic once retention deletes segments, so a few such deletions show its maximum.
#include "sim/model/kraft/detail/disk_forecast.hpp"

#include <algorithm>
#include <chrono>

namespace kraftsim::kraft_host {
namespace {

using kraft::Duration;
__extension__ using WideBytes = __int128;

constexpr Duration kForecastHour = std::chrono::hours(1);
constexpr Duration kForecastHorizon = std::chrono::hours(24 * 365 * 100);
constexpr std::int64_t kForecastSteps = 200'000;
constexpr std::int64_t kCleaningsUntilSteady = 8;

/// The time in which `bytes` accumulate at a rate of `grown` per `period`, at most the horizon.
Duration time_to_grow(std::int64_t bytes, std::int64_t grown, Duration period) {
  const WideBytes nanoseconds = WideBytes{bytes} * period.count() / grown;
  return Duration(static_cast<std::int64_t>(std::min<WideBytes>(nanoseconds, kForecastHorizon.count())));
}

/// Short enough to resolve snapshots, segments and the capacity.
Duration forecast_step(const RetentionConfig& config, const cluster::DiskUsage& usage) {
  constexpr std::int64_t kStepsPerPeriod = 8;
  const std::int64_t bytes = std::min({config.bytes_between_snapshots, config.segment_bytes, usage.capacity / 10});
  Duration period = std::min(time_to_grow(bytes, usage.log_bytes_per_hour, kForecastHour), config.segment_time);
  if (config.snapshot_interval > Duration::zero()) period = std::min(period, config.snapshot_interval);
  return std::clamp<Duration>(period / kStepsPerPeriod, std::chrono::milliseconds(100), kForecastHour);
}

}  // namespace

void forecast_usage(MetadataFiles files, kraft::Time now, cluster::DiskUsage& usage) {
  const RetentionConfig config = files.config();
  const Duration step = forecast_step(config, usage);
  const auto step_bytes = std::max<std::int64_t>(
      1, static_cast<std::int64_t>(WideBytes{usage.log_bytes_per_hour} * step.count() / kForecastHour.count()));
  const std::int64_t used_before = files.used_bytes();
  const std::int64_t steady_after = files.cleanings() + kCleaningsUntilSteady;
  usage.segment_bytes = config.segment_bytes;
  std::int64_t peak = used_before;
  std::int64_t since_snapshot = 0;
  Duration last_snapshot{};
  Duration elapsed{};
  for (std::int64_t i = 0; i < kForecastSteps; ++i) {
    elapsed += step;
    files.advance(now + elapsed);
    files.append(now + elapsed, files.end_offset() + 1, step_bytes);
    since_snapshot += step_bytes;
    if (since_snapshot >= config.bytes_between_snapshots ||
        (config.snapshot_interval > Duration::zero() && elapsed - last_snapshot >= config.snapshot_interval)) {
      files.add_snapshot(now + elapsed, files.end_offset(), usage.snapshot_bytes);
      since_snapshot = 0;
      last_snapshot = elapsed;
    }
    peak = std::max(peak, files.used_bytes());
    if (peak > usage.capacity) {
      usage.full_after = elapsed;
      usage.held_by_segment = 2 * files.active_segment_bytes() > usage.capacity;
      return;
    }
    if (files.cleanings() >= steady_after) {
      usage.bounded_at = peak;
      return;
    }
  }
  // Without retention the usage grows linearly. With it, these steps were too few to tell.
  if (config.retention_bytes < 0 && config.retention_time < Duration::zero()) {
    usage.full_after =
        time_to_grow(usage.capacity - used_before, std::max<std::int64_t>(1, peak - used_before), elapsed);
  }
}

}  // namespace kraftsim::kraft_host
