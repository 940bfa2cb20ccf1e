// A stretch is open while its node is in it, and found by the node.
#include "sim/observe/measure/lanes.hpp"

#include <algorithm>
#include <utility>

namespace kraftsim::measure {

void Lanes::enter(NodeId node, std::string what, std::optional<std::int64_t> epoch, Time at) {
  const auto open = open_.find(node);
  if (open != open_.end()) {
    const Stretch& now = stretches_[open->second];
    if (now.what == what && now.epoch == epoch) return;
  }
  leave(node, at);
  open_[node] = stretches_.size();
  stretches_.push_back({.node = node, .what = std::move(what), .epoch = epoch, .from = at, .to = {}});
}

void Lanes::leave(NodeId node, Time at) {
  const auto open = open_.find(node);
  if (open == open_.end()) return;
  stretches_[open->second].to = at;
  open_.erase(open);
}

std::vector<Stretch> Lanes::since(Time began) const {
  std::vector<Stretch> result;
  for (Stretch stretch : stretches_) {
    if (stretch.to && *stretch.to <= std::max(stretch.from, began)) continue;
    stretch.from = std::max(stretch.from, began);
    result.push_back(std::move(stretch));
  }
  std::ranges::stable_sort(result, {}, &Stretch::from);
  return result;
}

}  // namespace kraftsim::measure
