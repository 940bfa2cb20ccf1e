// Deployment: what people write to set a cluster up, as the settings of its nodes: .properties files, docker-compose
// files, Strimzi's resources. It must not know what a setting means.
#pragma once

#include <cstdint>
#include <filesystem>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/ops/config/properties.hpp"
#include "sim/ops/config/yaml.hpp"

namespace kraftsim::tools {

struct Deployment {
  struct Node {
    std::string from;  // "server.properties", "compose.yaml: kafka-1"
    Properties settings;
    bool is_whole = false;  // Kafka reads them as they are: no image and no operator adds to them
  };
  struct Topic {
    std::int64_t partitions = 1;
    std::int64_t replicas = 1;
    std::int64_t min_insync = 0;  // min.insync.replicas; 0: it has none of its own
  };
  std::vector<Node> nodes{};
  std::set<std::string> releases{};  // of Kafka, "3.9", where the files tell
  bool has_all_nodes = false;        // .properties files are samples, the others name every node
  std::vector<Topic> topics{};
  std::vector<std::string> notes{};  // what was assumed or left aside; a sentence each
};

/// It is a file of settings by its name.
[[nodiscard]] bool is_deployment(const std::filesystem::path& path);
/// All of one cluster: resources of Strimzi's may be spread over files, and a later docker-compose file adds to the one
/// before it. Throws FileError.
[[nodiscard]] Deployment read_deployment(const std::vector<std::filesystem::path>& paths);

/// "3.9" of an image, "apache/kafka:3.9.1"; Confluent's have numbers of their own. Empty: it does not tell.
[[nodiscard]] std::string release_in(std::string_view image);

/// Docker Compose: the services that run a Kafka node, by the variables that apache/kafka and Confluent's images read.
void read_compose(const std::vector<std::pair<std::filesystem::path, Yaml>>& files, Deployment& deployment);
/// Strimzi: Kafka, its KafkaNodePools, and KafkaTopics.
void read_strimzi(const std::vector<Yaml>& resources, Deployment& deployment);

}  // namespace kraftsim::tools
