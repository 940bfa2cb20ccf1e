// Each property of a link or a disk is converted into the delay that it causes by itself.
#include "sim/measure/severe_delay.hpp"

#include <chrono>
#include <cstdint>

namespace kraftsim::measure {
namespace {

constexpr kraft::Duration kSevereDelay = std::chrono::seconds(1);
constexpr std::uint32_t kP99 = 990'000;
/// At this rate, one segment in 100 is lost three times in a row, and TCP's backoff then delays it by 1.4 s.
constexpr std::uint32_t kSevereLossMillionths = 215'000;
/// Below this rate, a batch of the producer's default batch.size takes over a second.
constexpr std::int64_t kSevereBytesPerSecond = 16'384;

bool is_severe_limit(std::int64_t bytes_per_second) {
  return bytes_per_second > 0 && bytes_per_second < kSevereBytesPerSecond;
}

}  // namespace

bool delays_severely(const cluster::FaultAction& action) {
  if (const auto* const link = get_if<cluster::BadLinkFault>(&action)) {
    const world::LinkDamage& damage = link->damage;
    return damage.latency.quantile(kP99) > kSevereDelay || damage.loss_millionths >= kSevereLossMillionths ||
           is_severe_limit(damage.bandwidth_bytes_per_s);
  }
  if (const auto* const slow = get_if<cluster::SlowDiskFault>(&action)) {
    const world::DiskProfile& disk = slow->disk;
    return disk.write.quantile(kP99) + disk.fsync.quantile(kP99) > kSevereDelay ||
           is_severe_limit(disk.bandwidth_bytes_per_s);
  }
  return false;
}

}  // namespace kraftsim::measure
