// The present state of links and disks, for the measures and for models that send no messages over a link.
#include <algorithm>

#include "sim/model/world/world.hpp"

namespace kraftsim::world {

LinkCondition Network::condition(NodeId from, NodeId to) const {
  constexpr std::uint32_t kMedian = 500'000;
  constexpr std::uint32_t kTail = 999'000;
  const std::uint32_t index = links_.find(from, to);
  const bool is_known = index != PairTable<Link>::kNone;
  const LinkProfile& profile = profiles_[is_known ? links_[index].profile : 0];
  LinkCondition link{.latency = profile.latency.quantile(kMedian),
                     .bandwidth_bytes_per_s = is_known ? bandwidth(index) : profile.bandwidth_bytes_per_s,
                     .loss_millionths = profile.loss_millionths,
                     .tail_latency = profile.latency.quantile(kTail)};
  if (!is_known || links_[index].damages == 0) return link;
  for (const DamagedLink::Damage& damage : damaged_.at(index).damages) {
    link.latency += damage.what.latency.quantile(kMedian);
    link.tail_latency += damage.what.latency.quantile(kTail);
    link.loss_millionths = std::min<std::uint32_t>(link.loss_millionths + damage.what.loss_millionths, 1'000'000);
    link.unreachable = link.unreachable || damage.what.unreachable;
  }
  return link;
}

LinkQuality Network::quality(NodeId from, NodeId to) const {
  const std::uint32_t index = links_.find(from, to);
  ENSURE(index != PairTable<Link>::kNone, "only a link that was changed is reported");
  LinkQuality link{.from = from, .to = to, .own = profiles_[links_[index].profile]};
  if (links_[index].damages == 0) return link;
  for (const DamagedLink::Damage& damage : damaged_.at(index).damages) link.damages.push_back(damage.what);
  return link;
}

void World::report_reachability(NodeId from, NodeId to) {
  impairments_.reachability.push_back({from, to, is_cut(from, to), is_blocked(from, to)});
}

void World::report_disk(NodeId node) {
  const Disk& disk = at(node).disk;
  DiskState state{.node = node, .own = disk.profile(), .slowdown = disk.slowdown()};
  std::erase(stalled_, node);
  if (disk.stalled_until() > now_) {
    state.stalled_since = disk.last_working(now_);
    stalled_.push_back(node);
  }
  impairments_.disks.push_back(std::move(state));
}

Impairments World::take_impairments() {
  for (const NodeId node : std::vector(stalled_)) {
    if (disk(node).stalled_until() <= now_) report_disk(node);
  }
  return std::exchange(impairments_, {});
}

bool World::can_connect(NodeId client, NodeId server) const {
  return !network_.condition(client, server).unreachable && names_.is_current(resolver(client), server, now_);
}

}  // namespace kraftsim::world
