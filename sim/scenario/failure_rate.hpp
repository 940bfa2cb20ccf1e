// FailureRate: an entry of "failure_rates", which says how often a fault occurs on each node or rack, in the
// site or in the cluster. Occurrences are independent of each other, as in a Poisson process.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/model/faults/fault.hpp"

namespace kraftsim::scenario {

inline constexpr kraft::Duration kYear = std::chrono::days(365);

/// The fault ends by itself. It lacks its first target, unless the rate is for the whole cluster.
struct FailureRate {
  enum class Each : std::uint8_t { kBrokers, kCoordinators, kControllers, kZookeeper, kNodes, kRacks, kSite, kCluster };
  static constexpr std::array<std::string_view, 8> kEachNames{"brokers", "coordinators", "controllers", "zookeeper",
                                                              "nodes",   "racks",        "site",        "cluster"};

  std::string name;
  std::string source;
  Each each{};
  double per_year = 0;  // on one unit
  cluster::FaultAction action;
  std::size_t racks = 0;  // of a site: so many fail together; 0: all of its nodes do
};

/// "4/year" as occurrences per year; none unless it is a number of at least 0 with a known unit.
[[nodiscard]] std::optional<double> occurrences_per_year(const std::string& text);

/// Gives the fault the targets that it leaves open: `unit` for the first, and all nodes for the other end of a link.
[[nodiscard]] cluster::FaultAction with_targets(cluster::FaultAction action, const std::vector<cluster::Target>& unit);
[[nodiscard]] cluster::FaultAction with_length(cluster::FaultAction action, kraft::Duration length);
/// The first list of targets that the fault states; empty if it states none.
[[nodiscard]] std::vector<cluster::Target> first_targets(cluster::FaultAction action);

}  // namespace kraftsim::scenario
