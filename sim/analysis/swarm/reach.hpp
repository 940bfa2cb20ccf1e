// Whether the generated faults of a type can test a limit. A slow disk that is injected only into controllers shows
// nothing about a limit on producers.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

/// The roles of the nodes that each fault type of a swarm or an exploration reaches.
class Reach {
 public:
  /// `type` must outlive this object. A client counts for nothing.
  void add(std::string_view type, kraft::NodeId node);
  void add(std::string_view type, bool is_broker) { reached_.emplace(type, is_broker); }
  void add(const Reach& other) { reached_.insert(other.reached_.begin(), other.reached_.end()); }

  [[nodiscard]] bool has_broker(std::string_view type) const { return reached_.contains({type, true}); }
  /// One `untested_text` for each of the types and each limit of a single run whose nodes that type does not reach.
  [[nodiscard]] std::vector<std::string> untested(const std::vector<std::string>& types, const Scenario& scenario,
                                                  Coordination mode) const;

 private:
  [[nodiscard]] bool tests(std::string_view type, const Expectation& limit, Coordination mode) const;

  std::set<std::pair<std::string_view, bool>> reached_;  // a type, and whether the node is a broker
};

/// "slow_disk for records_lost at most 0 (kraft)".
[[nodiscard]] std::string untested_text(std::string_view type, std::string_view limit, Coordination mode);

}  // namespace kraftsim::scenario
