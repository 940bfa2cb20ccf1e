// A link that takes no new connections is as good as whole while the old one stands.
#include "sim/observe/measure/presence.hpp"

namespace kraftsim::measure {
namespace {

template <class Part> void add_or_remove(std::set<Part>& parts, Part part, bool add) {
  if (add) {
    parts.insert(part);
  } else {
    parts.erase(part);
  }
}

}  // namespace

void Presence::set(NodeId node, ProcessState state) {
  states_[node] = state;
  if (state != ProcessState::kDown) return;
  for (const Link& link : unreachable_) {
    if (link.first == node || link.second == node) lost_.insert(link);
  }
}

bool Presence::set_stalled(NodeId node, std::optional<kraft::Time> since) {
  return since ? stalled_.insert_or_assign(node, *since).second : stalled_.erase(node) > 0;
}

void Presence::set_cut(Link link, bool cut) {
  add_or_remove(cut_, link, cut);
  if (cut && unreachable_.contains(link)) lost_.insert(link);
}

void Presence::set_blocked(Link link, bool blocked) { add_or_remove(blocked_, link, blocked); }

bool Presence::set_unreachable(Link link, bool unreachable) {
  add_or_remove(unreachable_, link, unreachable);
  return !unreachable && lost_.erase(link) > 0;
}

void Presence::set_slow(Link link, bool slow) { add_or_remove(slow_links_, link, slow); }

void Presence::set_slow(NodeId node, bool slow) { add_or_remove(slow_disks_, node, slow); }

Presence Presence::without_slow_parts() const {
  Presence reduced = *this;
  reduced.cut_.insert(slow_links_.begin(), slow_links_.end());
  for (const NodeId node : slow_disks_) reduced.stalled_.try_emplace(node);
  return reduced;
}

ProcessState Presence::state(NodeId node) const {
  const auto found = states_.find(node);
  return found == states_.end() ? ProcessState::kUp : found->second;
}

}  // namespace kraftsim::measure
