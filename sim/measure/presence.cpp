// A link that takes no new connections is as good as whole while the old one stands.
#include "sim/measure/presence.hpp"

namespace kraftsim::measure {
namespace {

template <class Part> void add_or_remove(std::multiset<Part>& parts, Part part, bool add) {
  if (add) {
    parts.insert(part);
  } else if (const auto found = parts.find(part); found != parts.end()) {
    parts.erase(found);
  }
}

}  // namespace

void Presence::set(NodeId node, ProcessState state) {
  states_[node] = state;
  if (state != ProcessState::kDown) return;
  for (const auto& [link, faults] : unreachable_) {
    if (link.first == node || link.second == node) lost_.insert(link);
  }
}

void Presence::set_stalled(NodeId node, bool stalled) { add_or_remove(stalled_, node, stalled); }

void Presence::set_cut(Link link, bool cut) {
  if (!cut) {
    cut_.erase(link);
    return;
  }
  cut_.insert(link);
  if (unreachable_.contains(link)) lost_.insert(link);
}

void Presence::set_blocked(Link link, bool blocked) {
  if (blocked) {
    blocked_.insert(link);
  } else {
    blocked_.erase(link);
  }
}

void Presence::set_unreachable(Link link, bool unreachable) {
  if (unreachable) {
    ++unreachable_[link];
  } else if (--unreachable_[link] == 0) {
    unreachable_.erase(link);
    lost_.erase(link);
  }
}

void Presence::set_slow(Link link, bool slow) { add_or_remove(slow_links_, link, slow); }

void Presence::set_slow(NodeId node, bool slow) { add_or_remove(slow_disks_, node, slow); }

Presence Presence::without_slow_parts() const {
  Presence reduced = *this;
  reduced.cut_.insert(slow_links_.begin(), slow_links_.end());
  reduced.stalled_.insert(slow_disks_.begin(), slow_disks_.end());
  return reduced;
}

ProcessState Presence::state(NodeId node) const {
  const auto found = states_.find(node);
  return found == states_.end() ? ProcessState::kUp : found->second;
}

}  // namespace kraftsim::measure
