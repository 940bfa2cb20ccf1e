// Sources: the Kubernetes API reference (LabelSelector), Strimzi's Labels, and the examples of Confluent for
// Kubernetes.
#include "sim/ops/config/detail/kubernetes/pod_labels.hpp"

#include <algorithm>
#include <initializer_list>
#include <span>
#include <utility>

#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/strimzi.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::operators {
namespace pod_labels {
namespace {

/// None for a template or a variable.
std::optional<std::string> literal(const std::string& text) {
  return text.find_first_of("{$") == std::string::npos ? std::optional(text) : std::nullopt;
}

bool may_satisfy(const PodLabels& labels, const std::string& key, const std::string& operation,
                 std::span<const Yaml> values) {
  const auto label = labels.find(key);
  if (label == labels.end()) return operation == "NotIn" || operation == "DoesNotExist";
  if (operation != "In" && operation != "NotIn") return operation == "Exists";
  const auto is_unknown = [](const Yaml& value) { return !literal(value.text); };
  if (!label->second || std::ranges::any_of(values, is_unknown)) return true;
  const bool is_listed = std::ranges::count(values, *label->second, &Yaml::text) > 0;
  return is_listed == (operation == "In");
}

/// A later map overrides an earlier one.
PodLabels with_stated(PodLabels labels, std::initializer_list<const Yaml*> maps) {
  for (const Yaml* map : maps) {
    if (!map->text.empty()) return {};  // a template
    for (const auto& [key, value] : map->entries) labels[key] = literal(value.text);
  }
  return labels;
}

/// The pods inherit the labels of `resource`, unless the operator sets them.
PodLabels with_inherited(PodLabels labels, const Yaml& resource) {
  labels.merge(stated_labels(section(resource, {"metadata", "labels"})));
  return labels;
}

PodLabels strimzi_labels(const StrimziCluster& cluster, const std::string& component, const std::string& pod_set) {
  return with_inherited({{"app.kubernetes.io/instance", cluster.name},
                         {"app.kubernetes.io/managed-by", "strimzi-cluster-operator"},
                         {"app.kubernetes.io/name", component},
                         {"app.kubernetes.io/part-of", "strimzi-" + cluster.name},
                         {"strimzi.io/cluster", cluster.name},
                         {"strimzi.io/component-type", component},
                         {"strimzi.io/controller", "strimzipodset"},
                         {"strimzi.io/controller-name", cluster.name + "-" + pod_set},
                         {"strimzi.io/kind", "Kafka"},
                         {"strimzi.io/name", cluster.name + "-" + component}},
                        *cluster.kafka);
}

}  // namespace
}  // namespace pod_labels

bool may_select(const Yaml& selector, const PodLabels& labels) {
  if (labels.empty()) return true;
  const auto has_label = [&](const auto& entry) {
    return pod_labels::may_satisfy(labels, entry.first, "In", std::span(&entry.second, 1));
  };
  const auto holds = [&](const Yaml& expression) {
    return pod_labels::may_satisfy(labels, expression.text_at({"key"}), expression.text_at({"operator"}),
                                   section(expression, {"values"}).items);
  };
  return std::ranges::all_of(section(selector, {"matchLabels"}).entries, has_label) &&
         std::ranges::all_of(section(selector, {"matchExpressions"}).items, holds);
}

PodLabels stated_labels(const Yaml& labels) { return pod_labels::with_stated({}, {&labels}); }

PodLabels strimzi_kafka_labels(const StrimziCluster& cluster, const StrimziPool& pool, const Yaml& pod) {
  PodLabels labels = pod_labels::strimzi_labels(cluster, "kafka", pool.name);
  labels["strimzi.io/pool-name"] = pool.name;
  labels["strimzi.io/broker-role"] = pool.is_broker ? "true" : "false";
  labels["strimzi.io/controller-role"] = pool.is_controller ? "true" : "false";
  return pod_labels::with_stated(pod_labels::with_inherited(std::move(labels), *pool.resource->yaml),
                                 {&section(pod, {"metadata", "labels"})});
}

PodLabels strimzi_zookeeper_labels(const StrimziCluster& cluster) {
  return pod_labels::with_stated(
      pod_labels::strimzi_labels(cluster, "zookeeper", "zookeeper"),
      {&section(*cluster.kafka, {"spec", "zookeeper", "template", "pod", "metadata", "labels"})});
}

PodLabels confluent_labels(const Yaml& resource) {
  const std::string type = support::lower(resource.text_at({"kind"}));
  const PodLabels generated{{"app", pod_labels::literal(resource.text_at({"metadata", "name"}))},
                            {"clusterId", std::nullopt},
                            {"confluent-platform", "true"},
                            {"platform.confluent.io/type", type},
                            {"type", type}};
  return pod_labels::with_stated(generated, {&section(resource, {"spec", "podTemplate", "labels"})});
}

}  // namespace kraftsim::tools::operators
