// The effects of the disk faults, and the descriptions of corruption.
#include "sim/model/faults/fault_disk.hpp"

#include <fmt/format.h>

#include "sim/model/faults/detail/fault_context.hpp"

namespace kraftsim::cluster {
namespace {

constexpr std::string_view kFiles[] = {"log", "latest snapshot", "quorum-state file"};

}  // namespace

std::string DamageFault::text() const {
  constexpr std::string_view kNames[] = {"bit rot", "lost write", "misdirected write"};
  std::string said = fmt::format("{} in the {} of {}", kNames[static_cast<std::size_t>(damage)],
                                 kFiles[static_cast<std::size_t>(file)], line(node));
  for (const std::int64_t offset : offsets) said += fmt::format(" @{}", offset);
  if (byte) said += fmt::format(" byte {}", *byte);
  if (bit) said += fmt::format(" bit {}", *bit);
  return said;
}

std::string DamageFault::told(const Telling& of) const {
  return of.disks("has", "have") + fmt::format(" undetected corruption in the {}",
                                               kFiles[static_cast<std::size_t>(file)]);
}

void SlowDiskFault::randomize(kraft::Rng& rng) {
  const Duration fsync = random_milliseconds(rng, std::chrono::milliseconds(20), std::chrono::seconds(1));
  disk.fsync = engine::Quantiles(fsync);
  disk.write = engine::Quantiles(fsync / 10);  // a broker's appends never wait for an fsync
}

void SlowDiskFault::set(ControlPlane& plane, NodeId node, const SlowDiskFault* to) {
  plane.world().slow_disk(node, to == nullptr ? nothing_extra() : to->disk);
}

void StallDiskFault::strike(FaultContext& context) const {
  context.each(node, [&](NodeId each) { context.world().stall_disk(each, length.fixed()); });
}

void FailDiskFault::set(ControlPlane& plane, NodeId node, const FailDiskFault* to) {
  plane.world().fail_disk(node, to == nullptr ? world::DiskError::kNone : to->error);
  if (to != nullptr) plane.disk_failed(node);
  world::World& world = plane.world();
  if (to == nullptr && world.lacks_disk(node) && !world.is_supervised(node) && world.may_start(node)) world.start(node);
}

void FailLogDirFault::strike(FaultContext& context) const {
  context.each(node, [&](NodeId each) { return context.plane().fail_log_dir(each, directory); });
}

void LyingFsyncFault::set(ControlPlane& plane, NodeId node, const LyingFsyncFault* to) {
  plane.lie_about_fsync(node, to != nullptr);
}

void DamageFault::strike(FaultContext& context) {
  context.each(node, [&](NodeId each) { return context.plane().damage_disk(each, *this, context.rng()); });
}

}  // namespace kraftsim::cluster
