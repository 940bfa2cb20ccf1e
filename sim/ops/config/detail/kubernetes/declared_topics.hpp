// Adds the topics that operator resources declare to a Deployment.
// Their replica placement is unknown, because Kafka chooses it when it creates them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/config/deployment.hpp"
#include "sim/ops/config/yaml.hpp"

namespace kraftsim::tools::operators {

struct DeclaredTopic {
  std::string name{};
  Origin origin{};
  const Yaml* partitions = nullptr;  // nullptr: the cluster's default
  const Yaml* replicas = nullptr;    // nullptr: the cluster's default
  Properties configs{};
};

/// Replaces a count of 0 with the cluster's default, and takes min.insync.replicas from the topic's configs.
void add_topic_with_defaults(Deployment::Topic topic, Deployment& deployment);

/// Call it after the nodes are added, because their settings supply the defaults. Throws FileError.
void add_declared_topics(std::vector<DeclaredTopic> topics, Deployment& deployment);

}  // namespace kraftsim::tools::operators
