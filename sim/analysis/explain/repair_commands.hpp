// The command lines of Kafka's and ZooKeeper's tools for the steps of a repair.
// A value that only the real cluster has is a shell variable, such as $BOOTSTRAP.
#pragma once

#include <string>
#include <vector>

#include "sim/observe/measure/measures.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

/// Writes the commands for one cluster, which must outlive it. A command for one machine names it in a comment.
class RepairCommands {
 public:
  using Lines = std::vector<std::string>;
  using Nodes = std::vector<kraft::NodeId>;

  explicit RepairCommands(const cluster::ClusterSpec& spec) : spec_(&spec) {}

  [[nodiscard]] Lines start(const Nodes& nodes) const;
  [[nodiscard]] Lines stop(const Nodes& nodes) const;
  [[nodiscard]] Lines format(const Nodes& nodes, bool has_dynamic_quorum) const;
  [[nodiscard]] Lines add_brokers(bool has_dynamic_quorum) const;
  [[nodiscard]] Lines empty_servers(const Nodes& nodes) const;
  [[nodiscard]] Lines remove_voter(kraft::NodeId node) const;
  [[nodiscard]] Lines add_voter(kraft::NodeId node) const;
  [[nodiscard]] Lines unregister(const Nodes& brokers) const;
  /// An empty topic means the default of all brokers.
  [[nodiscard]] Lines alter(const std::string& topic, const std::string& setting) const;
  [[nodiscard]] Lines reassign() const;
  [[nodiscard]] static Lines elect_unclean();

 private:
  [[nodiscard]] Lines on(const Nodes& nodes, const std::string& of_kafka, const std::string& of_zookeeper) const;
  [[nodiscard]] const char* address(const char* first_release_with_bootstrap) const;

  const cluster::ClusterSpec* spec_;
};

inline constexpr const char* kReassignmentFile = "plan.json";
/// That file for the partitions whose replicas differ between the two states.
[[nodiscard]] Document reassignment_between(const measure::FinalState& before, const measure::FinalState& after,
                                            cluster::Naming naming);

}  // namespace kraftsim::scenario
