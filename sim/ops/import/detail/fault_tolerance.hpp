// Finds the settings with which a cluster cannot survive the loss of one node, pod or rack.
// The checks take an outline of the cluster, so any command that can fill one can use them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/config/deployment.hpp"
#include "sim/ops/quorum/problem.hpp"

namespace kraftsim::tools {

/// Facts only: a count or a rack that is merely assumed is left out, and its checks are skipped.
struct ClusterOutline {
  bool uses_zookeeper = false;
  std::optional<std::int32_t> release{};  // as cluster::version_number
  std::optional<std::size_t> voters{};    // KRaft voters, or voting ZooKeeper servers
  std::optional<std::size_t> brokers{};
  std::vector<std::string> voter_racks{};              // of every voter, "" if unknown; or empty
  std::map<std::int32_t, std::string> broker_racks{};  // of every broker, or empty
  std::vector<Origin> ephemeral_voters{};              // where their storage is declared
  Properties broker_settings{};                        // dynamic defaults included
  bool has_broker_settings = false;                    // an absent key has Kafka's default
  std::span<const Deployment::Topic> topics{};
  std::span<const Deployment::ApplicationTopics> application_topics{};  // empty if `topics` lists all that exist
};

/// Whether it is the topic of consumer offsets or of transactions.
[[nodiscard]] bool is_internal_topic(std::string_view name);

/// Warnings, and problems for settings that fail without any failure. A message has no names but those of topics and
/// racks.
[[nodiscard]] std::vector<Problem> find_single_points_of_failure(const ClusterOutline& cluster);

}  // namespace kraftsim::tools
