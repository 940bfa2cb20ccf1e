// The partitions that have had an unclean leader election while unclean.leader.election.enable was set.
// An unclean election without that setting is not recorded, so a loss that follows it is still a violation.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "sim/model/cluster.hpp"

namespace kraftsim::check {

class UncleanElections {
 public:
  void observe(const cluster::LeadersElected& elected, const model::Cluster& cluster, const cluster::ClusterSpec& spec);
  [[nodiscard]] bool explain(const cluster::RecordsLost& lost, const model::Cluster& cluster,
                             const cluster::ClusterSpec& spec) const;

 private:
  std::set<std::pair<std::string, std::int32_t>> partitions_;  // topic name and partition index
};

}  // namespace kraftsim::check
