// The world's reports of links and disks whose state has changed. Each states the whole new state, whichever faults
// have combined to produce it, so a reader keeps only the latest report of each link or disk.
#pragma once

#include <optional>
#include <vector>

#include "sim/model/world/profile.hpp"

namespace kraftsim::world {

/// Whether one direction of a link carries packets.
struct LinkReachability {
  NodeId from;
  NodeId to;
  bool is_cut = false;
  bool is_blocked = false;  // only for the connections that `from` has opened
};

/// How well one direction of a link carries them.
struct LinkQuality {
  NodeId from;
  NodeId to;
  LinkProfile own{};
  std::vector<LinkDamage> damages{};
};

struct DiskState {
  NodeId node;
  DiskProfile own{};
  DiskProfile slowdown{};               // what a fault adds to `own`
  std::optional<Time> stalled_since{};  // without a break; none if it completes writes
};

/// Each list is in the order of the changes.
struct Impairments {
  std::vector<LinkReachability> reachability{};
  std::vector<LinkQuality> quality{};
  std::vector<DiskState> disks{};
};

}  // namespace kraftsim::world
