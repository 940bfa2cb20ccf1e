// Sources: Helm's "Chart Hooks" and "Labels and Annotations", and the API references of Argo CD, Flux and k3s.
// A file that is not recognised as values is refused too, with more general advice.
#include "sim/ops/config/detail/kubernetes/helm.hpp"

#include <algorithm>
#include <ranges>
#include <string>
#include <string_view>

#include "sim/ops/config/detail/kubernetes/fields.hpp"

namespace kraftsim::tools::operators {
namespace helm {
namespace {

bool has_usual_key(const Yaml& values) {
  const auto has = [&](std::string_view key) { return field(values, {key}) != nullptr; };
  return is_set(values, {"image", "tag"}) || is_set(values, {"image", "repository"}) ||
         is_set(values, {"listeners", "client"}) || is_set(values, {"provisioning", "topics"}) ||
         std::ranges::any_of(
             FieldPath{"cp-kafka", "cp-zookeeper", "kraft", "replicaCount", "fullnameOverride", "imageTag",
                       "extraConfig", "extraConfigYaml", "overrideConfiguration", "extraEnvVars",
                       "configurationOverrides", "watchNamespaces", "watchAnyNamespace"},
             has);
}

/// An umbrella chart has the values of a subchart under its name, and a chart has those of each role under theirs.
bool has_usual_key_within(const Yaml& values, int depth) {
  const auto has_it = [&](const Yaml& part) { return has_usual_key_within(part, depth - 1); };
  return has_usual_key(values) || (depth > 0 && std::ranges::any_of(std::views::values(values.entries), has_it));
}

bool names_kafka_chart(const Yaml& source) {
  return std::ranges::any_of(FieldPath{"chart", "name", "path", "repoURL", "url"}, [&](std::string_view key) {
    const std::string name = "/" + source.text_at({key});
    return name.ends_with("/kafka") || name.ends_with("/cp-kafka") || name.ends_with("/cp-helm-charts");
  });
}

}  // namespace
}  // namespace helm

bool is_helm_values(const Yaml& document) { return helm::has_usual_key_within(document, 2); }

bool installs_kafka_chart(const Resource& resource) {
  const Yaml& spec = section(*resource.yaml, {"spec"});
  if (resource.group == "argoproj.io" && resource.kind == "Application") {
    return helm::names_kafka_chart(section(spec, {"source"})) ||
           std::ranges::any_of(section(spec, {"sources"}).items, helm::names_kafka_chart);
  }
  if (!resource.group.ends_with("fluxcd.io") && resource.group != "helm.cattle.io") return false;
  return helm::names_kafka_chart(spec) || helm::names_kafka_chart(section(spec, {"chart"})) ||
         helm::names_kafka_chart(section(spec, {"chart", "spec"})) ||
         helm::names_kafka_chart(section(spec, {"chartRef"}));
}

/// Helm 2 named these events test-success and test-failure.
bool is_test_hook(const Resource& resource) {
  const std::string events = resource.annotation("helm.sh/hook");
  return contains(events, "test") && !contains(events, "install") && !contains(events, "upgrade");
}

bool is_rendered_by_helm(const Resource& resource) {
  return resource.label("app.kubernetes.io/managed-by") == "Helm" || resource.label("heritage") == "Helm";
}

}  // namespace kraftsim::tools::operators
