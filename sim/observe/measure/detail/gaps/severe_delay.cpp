// Each property of a link or a disk is converted into the delay that it causes by itself.
#include "sim/observe/measure/detail/gaps/severe_delay.hpp"

#include <chrono>
#include <cstdint>

namespace kraftsim::measure {
namespace {

/// A KRaft commit that takes this long is late.
constexpr kraft::Duration kSevereDelay = std::chrono::milliseconds(500);
constexpr std::uint32_t kP99 = 990'000;
/// At this rate, one segment in 100 is lost three times in a row, and TCP's backoff then delays it by 1.4 s.
constexpr std::uint32_t kSevereLossMillionths = 215'000;
/// Below this rate, a batch of the producer's default batch.size takes over a second.
constexpr std::int64_t kSevereBytesPerSecond = 16'384;

}  // namespace

bool limits_severely(std::int64_t bytes_per_second) {
  return bytes_per_second > 0 && bytes_per_second < kSevereBytesPerSecond;
}

bool delays_appends(const world::DiskProfile& disk) {
  return disk.write.quantile(kP99) >= std::chrono::milliseconds(10);
}

bool delays_severely(const world::LinkProfile& link) {
  return 2 * link.latency.quantile(kP99) > kSevereDelay || link.loss_millionths >= kSevereLossMillionths ||
         limits_severely(link.bandwidth_bytes_per_s);
}

bool delays_severely(const world::DiskProfile& disk) {
  return disk.write.quantile(kP99) + disk.fsync.quantile(kP99) > kSevereDelay ||
         limits_severely(disk.bandwidth_bytes_per_s);
}

bool delays_severely(const world::LinkDamage& damage) {
  return delays_severely(world::LinkProfile{damage.latency, damage.bandwidth_bytes_per_s, damage.loss_millionths});
}

bool delays_severely(const cluster::FaultAction& action) {
  if (const world::LinkDamage* const damage = cluster::link_damage(action)) return delays_severely(*damage);
  const world::DiskProfile* const slowdown = cluster::disk_slowdown(action);
  return slowdown != nullptr && delays_severely(*slowdown);
}

}  // namespace kraftsim::measure
