// Lanes: what each node was, one stretch after the other: follower, candidate, leader; or paused and down. It must not
// know what the words mean.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/observe/measure/measures.hpp"

namespace kraftsim::measure {

class Lanes {
 public:
  /// From now on the node is that, and no longer what it was.
  void enter(NodeId node, std::string what, std::optional<std::int64_t> epoch, Time at);
  /// It is nothing of the kind any more.
  void leave(NodeId node, Time at);

  /// In order of their beginnings, without those that lasted no time. What began before `began` is cut there.
  [[nodiscard]] std::vector<Stretch> since(Time began) const;

 private:
  std::vector<Stretch> stretches_;
  std::map<NodeId, std::size_t> open_;  // the place in stretches_ of what each node is
};

}  // namespace kraftsim::measure
