// The keys of the objects that become a ClusterSpec, and the types that hold their values where a spec has no member.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/cluster/spec.hpp"
#include "sim/scenario/keys.hpp"

namespace kraftsim::scenario {

inline constexpr std::int64_t kLargestSize = 1'000'000'000'000'000;  // keeps the recovery model within 64 bits

/// An entry of `cluster.topics`. The spec has no replicas yet, and its names are not checked against its count.
struct StatedTopics {
  cluster::TopicSpec spec{};
  std::optional<std::string> assignment{};
  std::optional<std::int64_t> size{};
};

void migration_keys(Keys& keys, cluster::MigrationPlan& plan);
void raft_paper_keys(Keys& keys, cluster::RaftPaperPolicy& policy);
void topics_keys(Keys& keys, StatedTopics& topics);
void create_topics_keys(Keys& keys, cluster::CreateTopicsLoad& load);
void administration_keys(Keys& keys, cluster::AdministrationLoad& load);

}  // namespace kraftsim::scenario
