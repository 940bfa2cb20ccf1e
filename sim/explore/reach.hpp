// Whether the placements of a fault type can test a limit. A slow disk that is placed only on controllers shows
// nothing about a limit on producers.
#pragma once

#include <set>
#include <string_view>
#include <utility>

#include "sim/scenario/scenario.hpp"

namespace kraftsim::explore {

/// The roles of the nodes on which each fault type has been placed.
class Reach {
 public:
  /// `type` must outlive this object. A client counts for nothing.
  void add(std::string_view type, kraft::NodeId node);
  void add(const Reach& other) { reached_.insert(other.reached_.begin(), other.reached_.end()); }

  /// Whether the type has reached a node that the limit concerns.
  [[nodiscard]] bool tests(std::string_view type, const scenario::Expectation& limit, cluster::Coordination mode) const;

 private:
  std::set<std::pair<std::string_view, bool>> reached_;  // a type, and whether the node is a broker
};

}  // namespace kraftsim::explore
