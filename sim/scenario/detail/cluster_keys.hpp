// The keys of the objects that become a ClusterSpec, and the types that hold their values where a spec has no member.
// They do not depend on the metadata mode; cluster_builder.hpp applies them to each.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/model/spec/spec.hpp"
#include "sim/scenario/detail/keys.hpp"

namespace kraftsim::scenario {

inline constexpr std::int64_t kLargestSize = 1'000'000'000'000'000;  // keeps the recovery model within 64 bits

/// An entry of `cluster.topics`. The spec has no replicas yet, and its names are not checked against its count.
struct StatedTopics {
  cluster::TopicSpec spec{};
  std::optional<std::string> assignment{};
  std::optional<std::int64_t> size{};
};

/// `cluster.controllers`, `cluster.zookeeper` or `cluster.brokers`.
struct StatedRole {
  cluster::NodeSpec node{};  // what all its nodes have, without the configuration
  const Value* config = nullptr;
  std::int32_t count = 0;
  std::vector<std::string> racks{};
  std::int32_t observers = 0;
  std::int16_t kraft_version = 0;
};

/// An entry of `cluster.nodes`, on top of the node's role. The optional members apply only in KRaft mode.
struct StatedNode {
  cluster::NodeSpec node{};
  const Value* config = nullptr;
  std::optional<std::string> engine{};
  std::optional<std::string> voters{};
  std::optional<std::string> cluster_id{};
};

/// The offset of a node's clock, and its drift in parts per million.
using StatedClock = std::pair<kraft::Duration, std::int32_t>;

struct StatedMachine {
  cluster::MachineSpec spec{};  // without its nodes, which depend on the metadata mode
  std::vector<cluster::Target> nodes{};
};

struct StatedCluster {
  StatedRole controllers{};
  StatedRole zookeeper{};
  StatedRole brokers{};
  kraft::Duration uptime{};
  bool combined = false;
  std::string metadata_version{};
  std::vector<StatedMachine> machines{};
  const Value* nodes = nullptr;
};

void cluster_keys(Keys& keys, StatedCluster& cluster);
void controllers_keys(Keys& keys, StatedRole& role);
void zookeeper_keys(Keys& keys, StatedRole& role);
void brokers_keys(Keys& keys, StatedRole& role);
void node_keys(Keys& keys, StatedNode& stated);
void clock_keys(Keys& keys, StatedClock& clock);
void machine_keys(Keys& keys, StatedMachine& machine);
void migration_keys(Keys& keys, cluster::MigrationPlan& plan);
void raft_paper_keys(Keys& keys, cluster::RaftPaperPolicy& policy);
void topics_keys(Keys& keys, StatedTopics& topics);
void create_topics_keys(Keys& keys, cluster::CreateTopicsLoad& load);
void administration_keys(Keys& keys, cluster::AdministrationLoad& load);

}  // namespace kraftsim::scenario
