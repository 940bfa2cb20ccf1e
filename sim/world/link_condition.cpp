// The present properties of a link, for models that treat bytes as quantities and send no messages over it.
#include <algorithm>

#include "sim/world/world.hpp"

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

bool World::can_connect(NodeId client, NodeId server) const {
  return !network_.condition(client, server).unreachable && names_.is_current(resolver(client), server, now_);
}

}  // namespace kraftsim::world
