// Merges Helm values files, and finds the values of a supported Kafka chart in them.
#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "sim/ops/config/detail/kubernetes/bitnami.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/helm.hpp"
#include "sim/ops/config/detail/readers.hpp"
#include "sim/ops/config/input_format.hpp"
#include "sim/ops/limits.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools {
namespace operators {
namespace {

/// Other charts have these keys too, so they count only under the name kafka.
bool has_cluster_shape(const Yaml& values) {
  return field(values, {"controller", "replicaCount"}) != nullptr ||
         field(values, {"broker", "replicaCount"}) != nullptr ||
         field(values, {"zookeeper", "replicaCount"}) != nullptr ||
         (field(values, {"replicaCount"}) != nullptr && !section(values, {"zookeeper"}).entries.empty()) ||
         is_set(values, {"externalZookeeper", "servers"});
}

bool is_bitnami_values(const Yaml& values, bool is_named_kafka) {
  return fits_bitnami_chart(values) && (has_bitnami_kafka_key(values) || (is_named_kafka && has_cluster_shape(values)));
}

/// kafka.yaml, kafka-values.yaml, values-kafka.yaml or kafka/values.yaml, but not kafka-ui-values.yaml.
bool is_file_named_kafka(const std::filesystem::path& path) {
  std::string name = support::lower(path.stem().string());
  if (name.starts_with("values") && !contains(name, "kafka"))
    name = support::lower(path.parent_path().filename().string());
  for (const std::string_view word : {"values", "helm", "bitnami", "config"}) {
    if (const std::size_t at = name.find(word); at != std::string::npos) name.erase(at, word.size());
  }
  std::erase_if(name, [](char c) { return c == '-' || c == '_' || c == '.'; });
  return name == "kafka";
}

struct Subchart {
  std::string key{};
  const Yaml* values = nullptr;
};

/// An umbrella chart has the values of a subchart under its name or alias.
void find_subcharts(const Yaml& parent, const std::string& prefix, int depth, std::vector<Subchart>& found) {
  constexpr int kMaxDepth = 2;
  for (const auto& [key, values] : parent.entries) {
    if (values.entries.empty() || key == "controller" || key == "broker") continue;
    const bool is_named_kafka = key == "kafka";
    const bool has_nodes = has_cluster_shape(values) || field(values, {"replicaCount"}) != nullptr;
    if (is_bitnami_values(values, is_named_kafka) && (is_named_kafka || has_nodes)) {
      found.push_back({prefix + key, &values});
    } else if (depth < kMaxDepth) {
      find_subcharts(values, prefix + key + ".", depth + 1, found);
    }
  }
}

bool is_enabled(const Yaml& values) { return support::lower(values.text_at({"enabled"})) != "false"; }

[[noreturn]] void reject_disabled(const Yaml& values, std::string_view key) {
  reject(values.origin, fmt::format("{}.enabled is false, so these values deploy no Kafka cluster", key));
}

[[noreturn]] void reject_unknown_chart(const Yaml& values) {
  reject(
      values.origin,
      fmt::format(
          "these Helm values are not recognisably those of Bitnami's Kafka chart or of cp-helm-charts; if their chart "
          "deploys Kafka, {}. For a running cluster, {}",
          kSupplyRenderedChart, kSupplyResolvedSettings));
}

/// The major version to which the Chart.yaml next to the values pins Bitnami's chart under this name or alias.
std::optional<int> dependency_major(const Subchart& subchart, Deployment& deployment) {
  const auto path = std::filesystem::path(subchart.values->origin.source).replace_filename("Chart.yaml");
  if (std::error_code error; !std::filesystem::is_regular_file(path, error)) return std::nullopt;
  std::vector<DuplicateYamlKey> accepted;
  for (const Yaml& chart : parse_yaml(read_input(path, kMaxSettingsBytes, "Chart.yaml"), accepted)) {
    for (const Yaml& each : section(chart, {"dependencies"}).items) {
      if (text_or(each, {"alias"}, each.text_at({"name"})) != subchart.key ||
          !contains(each.text_at({"repository"}), "bitnami"))
        continue;
      deployment.files.emplace_back(path.string(), format_name(InputFormat::kHelmChart));
      return pinned_major(each.text_at({"version"}));
    }
  }
  return std::nullopt;
}

bool read_subchart(const Yaml& values, Deployment& deployment) {
  std::vector<Subchart> subcharts;
  find_subcharts(values, "", 1, subcharts);
  if (subcharts.empty()) return false;
  const Subchart first = subcharts.front();
  std::erase_if(subcharts, [](const Subchart& subchart) { return !is_enabled(*subchart.values); });
  if (subcharts.empty()) reject_disabled(*first.values, first.key);
  if (subcharts.size() > 1) reject_two_clusters(subcharts[1].values->origin, subcharts[0].key, subcharts[1].key);
  deployment.assume("the umbrella chart has no other defaults for its Kafka subchart", subcharts[0].key,
                    subcharts[0].values->origin);
  read_bitnami_chart(*subcharts[0].values, dependency_major(subcharts[0], deployment), deployment);
  return true;
}

bool has_helm_keys(const Yaml& values) {
  const auto has = [&](std::string_view key) { return field(values, {key}) != nullptr; };
  return has_bitnami_kafka_key(values) || has_cluster_shape(values) || field(values, {"image", "tag"}) != nullptr ||
         field(values, {"image", "repository"}) != nullptr ||
         std::ranges::any_of(FieldPath{"cp-kafka", "cp-zookeeper", "replicaCount", "fullnameOverride", "imageTag",
                                       "extraConfig", "extraConfigYaml", "overrideConfiguration", "extraEnvVars",
                                       "configurationOverrides", "watchNamespaces", "watchAnyNamespace"},
                             has);
}

}  // namespace

std::optional<Origin> ephemeral_storage(const Yaml& values) {
  if (boolean_at(values, {"persistence", "enabled"}).value_or(true)) return std::nullopt;
  return section(values, {"persistence", "enabled"}).origin;
}

void merge_values(Yaml& base, const Yaml& overrides) {
  if (base.kind != Yaml::Kind::kMap || overrides.kind != Yaml::Kind::kMap) {
    base = overrides;
    return;
  }
  for (const auto& [key, value] : overrides.entries) merge_values(base.entries[key], value);
}

}  // namespace operators

bool is_helm_values(const Yaml& document) {
  using namespace operators;
  if (is_kubernetes_resource(document)) return false;
  const bool is_override =
      (is_set(document, {"controller"}) || is_set(document, {"broker"})) && fits_bitnami_chart(document);
  return is_override || has_helm_keys(document) ||
         std::ranges::any_of(document.entries, [](const auto& entry) { return has_helm_keys(entry.second); });
}

bool identifies_kafka_chart(const Yaml& values) {
  using namespace operators;
  std::vector<Subchart> subcharts;
  find_subcharts(values, "", 1, subcharts);
  return !subcharts.empty() || field(values, {"cp-kafka"}) != nullptr || field(values, {"cp-zookeeper"}) != nullptr ||
         is_bitnami_values(values, is_file_named_kafka(values.origin.source));
}

void read_helm_values(const std::vector<Yaml>& documents, Deployment& deployment) {
  using namespace operators;
  Yaml values;
  for (const Yaml& document : documents) merge_values(values, document);
  // `helm get values` prints a heading, which YAML reads as a key.
  std::erase_if(values.entries, [](const auto& entry) { return entry.first.ends_with(" VALUES"); });

  if (const Yaml* kafka = field(values, {"cp-kafka"})) {
    if (!is_enabled(*kafka)) reject_disabled(*kafka, "cp-kafka");
    return read_confluent_chart(*kafka, section(values, {"cp-zookeeper"}), deployment);
  }
  if (field(values, {"brokers"}) != nullptr && field(values, {"cp-zookeeper"}) != nullptr) {
    return read_confluent_chart(values, section(values, {"cp-zookeeper"}), deployment);
  }

  const auto is_named_kafka = [](const Yaml& document) { return is_file_named_kafka(document.origin.source); };
  const bool is_own_chart = is_bitnami_values(values, std::ranges::any_of(documents, is_named_kafka));
  if ((!is_own_chart || is_set(values, {"kafka"})) && read_subchart(values, deployment)) return;
  if (!is_own_chart) reject_unknown_chart(values);
  for (const Yaml& document : documents) {
    if (documents.size() > 1 && !fits_bitnami_chart(document)) reject_unknown_chart(document);
  }
  read_bitnami_chart(values, std::nullopt, deployment);
}

}  // namespace kraftsim::tools
