// Validates declared topics and completes them with the cluster's defaults.
#include "sim/ops/config/detail/kubernetes/declared_topics.hpp"

#include <limits>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"

namespace kraftsim::tools::operators {
namespace {

constexpr std::int32_t kMaxPartitions = std::numeric_limits<std::int32_t>::max();
constexpr std::int32_t kMaxReplicationFactor = std::numeric_limits<std::int16_t>::max();

std::int32_t positive_setting(const Properties& settings, std::string_view key, std::int32_t max) {
  const Yaml value{.kind = Yaml::Kind::kText, .origin = settings.origin(key), .text = settings.value(key)};
  return integer_of(value, key, 1, max);
}

std::int32_t cluster_default(std::string_view key, std::int32_t max, Deployment& deployment) {
  if (deployment.nodes.empty()) {
    deployment.assume(fmt::format("{} is 1 for topics that leave it to the cluster", key));
    return 1;
  }
  const Properties& settings = deployment.nodes.front().settings;
  if (has_placeholder(settings.value(key))) {
    deployment.assume(
        fmt::format("{} is only known at run time; 1 is used for topics that leave it to the cluster", key));
    return 1;
  }
  return settings.contains(key) ? positive_setting(settings, key, max) : 1;
}

}  // namespace

void add_topic_with_defaults(Deployment::Topic topic, Deployment& deployment) {
  if (topic.partitions == 0) topic.partitions = cluster_default("num.partitions", kMaxPartitions, deployment);
  if (topic.replicas == 0)
    topic.replicas = cluster_default(keys::kDefaultReplicationFactor.name, kMaxReplicationFactor, deployment);
  if (const std::string key = keys::kMinInsyncReplicas.name; topic.configs.contains(key)) {
    topic.min_insync = positive_setting(topic.configs, key, kMaxReplicationFactor);
    topic.configs.erase(key);
  }
  deployment.topics.push_back(std::move(topic));
}

void add_declared_topics(std::vector<DeclaredTopic> topics, Deployment& deployment) {
  const auto count = [](const Yaml* value, std::string_view name, std::int32_t max) {
    return value == nullptr || value->text == "-1" ? 0 : integer_of(*value, name, 1, max);
  };
  std::set<std::string> names;
  std::vector<std::string> repeated;
  for (DeclaredTopic& declared : topics) {
    if (!declared.name.empty() && !names.insert(declared.name).second) {
      repeated.push_back(declared.name);
      continue;
    }
    add_topic_with_defaults({.partitions = count(declared.partitions, "partitions", kMaxPartitions),
                             .replicas = count(declared.replicas, "replicas", kMaxReplicationFactor),
                             .name = std::move(declared.name),
                             .origin = std::move(declared.origin),
                             .configs = std::move(declared.configs)},
                            deployment);
  }
  if (!repeated.empty()) deployment.ignore("further declarations of the same topic", name_list(repeated));
}

}  // namespace kraftsim::tools::operators
