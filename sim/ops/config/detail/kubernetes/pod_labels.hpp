// The labels of pods, including those that operators generate, and the selectors that can match them.
// A value that the input does not show, such as a cluster id, matches any selector.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/ops/config/yaml.hpp"

namespace kraftsim::tools::operators {

struct StrimziCluster;
struct StrimziPool;

/// A label has no value if the input does not show it. Empty: not even the keys are known.
using PodLabels = std::map<std::string, std::optional<std::string>>;

/// False if the LabelSelector certainly does not match.
[[nodiscard]] bool may_select(const Yaml& selector, const PodLabels& labels);

[[nodiscard]] PodLabels stated_labels(const Yaml& labels);
/// `pod` is the pod template.
[[nodiscard]] PodLabels strimzi_kafka_labels(const StrimziCluster& cluster, const StrimziPool& pool, const Yaml& pod);
[[nodiscard]] PodLabels strimzi_zookeeper_labels(const StrimziCluster& cluster);
[[nodiscard]] PodLabels confluent_labels(const Yaml& resource);

}  // namespace kraftsim::tools::operators
