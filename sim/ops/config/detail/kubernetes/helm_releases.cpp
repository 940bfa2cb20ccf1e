// Reads the inline values with which Argo CD, Flux or k3s installs Bitnami's Kafka chart.
#include <algorithm>

#include <fmt/format.h>

#include "sim/ops/config/detail/kubernetes/bitnami.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/helm.hpp"
#include "sim/ops/config/input_format.hpp"
#include "sim/ops/limits.hpp"

namespace kraftsim::tools::operators {
namespace {

struct ChartReference {
  std::string name{};
  std::string repository{};
  std::string version{};
  const Yaml* values = nullptr;      // a map or YAML text
  const Yaml* parameters = nullptr;  // as with --set
  const Yaml* external_values = nullptr;
};

bool is_kafka_chart(const std::string& name) { return name == "kafka" || name.ends_with("/kafka"); }

const Yaml* non_empty(const Yaml& parent, FieldPath path) {
  return is_set(parent, path) ? field(parent, path) : nullptr;
}

ChartReference argo_chart(const Yaml& source) {
  const Yaml& helm = section(source, {"helm"});
  const std::string repository = source.text_at({"repoURL"});
  const bool is_from_git = is_set(source, {"path"}) && !repository.starts_with("oci://");
  return {.name = is_from_git ? (source.text_at({"path"}) == "bitnami/kafka" ? "kafka" : "")
                              : text_or(source, {"chart"}, repository),
          .repository = repository,
          .version = is_from_git ? "" : source.text_at({"targetRevision"}),
          .values = &section(helm, {is_set(helm, {"valuesObject"}) ? "valuesObject" : "values"}),
          .parameters = field(helm, {"parameters"}),
          .external_values = non_empty(helm, {"valueFiles"})};
}

ChartReference chart_reference(const Resource& resource, const ResourceSet& resources) {
  const Yaml& spec = section(*resource.yaml, {"spec"});
  if (resource.group == "argoproj.io" && resource.kind == "Application") {
    for (const Yaml& source : section(spec, {"sources"}).items) {
      if (ChartReference chart = argo_chart(source); is_kafka_chart(chart.name)) return chart;
    }
    return argo_chart(section(spec, {"source"}));
  }
  if (resource.group.ends_with("fluxcd.io") && resource.kind == "HelmRelease") {
    // Flux 1 has the reference in spec.chart, and Flux 2 in spec.chart.spec or a resource of its own.
    const auto source = [&](const Yaml& reference) -> const Yaml& {
      const Resource* found = resources.find(kFluxSourceGroup, reference.text_at({"kind"}), reference.text_at({"name"}),
                                             text_or(reference, {"namespace"}, resource.name_space));
      return found == nullptr ? kAbsentValue : section(*found->yaml, {"spec"});
    };
    const Yaml& own = is_set(spec, {"chart", "spec"}) ? section(spec, {"chart", "spec"}) : section(spec, {"chart"});
    const Yaml& chart = own.entries.empty() ? source(section(spec, {"chartRef"})) : own;
    return {.name = text_or(chart, {"chart"},
                            text_or(chart, {"name"}, text_or(chart, {"url"}, spec.text_at({"chartRef", "name"})))),
            .repository = text_or(chart, {"sourceRef", "name"}, chart.text_at({"repository"})) + " " +
                          source(section(chart, {"sourceRef"})).text_at({"url"}),
            .version = text_or(chart, {"version"}, text_or(chart, {"ref", "semver"}, chart.text_at({"ref", "tag"}))),
            .values = &section(spec, {"values"}),
            .external_values = non_empty(spec, {"valuesFrom"})};
  }
  if (resource.group == "helm.cattle.io" && resource.kind == "HelmChart") {
    return {.name = spec.text_at({"chart"}),
            .repository = spec.text_at({"repo"}),
            .version = spec.text_at({"version"}),
            .values = &section(spec, {"valuesContent"}),
            .parameters = field(spec, {"set"})};
  }
  return {};
}

void set_parameter(Yaml& values, std::string_view path, const Yaml& value) {
  if (contains(path, "[") || contains(path, "\\") || std::ranges::count(path, '.') >= kMaxNesting) {
    reject(value.origin, "expected a Helm parameter with a plain dotted name; supply the output of `helm template`");
  }
  Yaml* parent = &values;
  for (std::size_t start = 0; start <= path.size();) {
    const std::size_t dot = std::min(path.find('.', start), path.size());
    if (parent->kind != Yaml::Kind::kMap) *parent = {.kind = Yaml::Kind::kMap, .origin = value.origin};
    parent = &parent->entries[std::string(path.substr(start, dot - start))];
    start = dot + 1;
  }
  *parent = value;
}

}  // namespace

std::optional<int> pinned_major(std::string_view version) {
  version.remove_prefix(std::min(version.find_first_not_of("~^v= "), version.size()));
  if (version.find_first_of(" |") != std::string_view::npos) return std::nullopt;
  return to_number<int>(version.substr(0, version.find('.')));
}

bool is_kafka_release(const Resource& resource, const ResourceSet& resources) {
  return is_kafka_chart(chart_reference(resource, resources).name);
}

void read_kafka_release(const Resource& resource, const ResourceSet& resources, Deployment& deployment) {
  const ChartReference chart = chart_reference(resource, resources);
  if (chart.external_values != nullptr) {
    reject(chart.external_values->origin,
           fmt::format("{} takes values from other files or resources; {}", resource.title(), kSupplyRenderedChart));
  }
  Yaml values{.kind = Yaml::Kind::kMap, .origin = resource.origin()};
  if (chart.values->kind == Yaml::Kind::kMap) values = *chart.values;
  if (chart.values->kind == Yaml::Kind::kText) {
    for (const Yaml& document : parse_yaml(embedded_text(*chart.values))) {
      if (document.kind != Yaml::Kind::kNothing) merge_values(values, document);
    }
  }
  if (chart.parameters != nullptr) {
    for (const Yaml& item : chart.parameters->items)
      set_parameter(values, item.text_at({"name"}), section(item, {"value"}));
    for (const auto& [name, value] : chart.parameters->entries) set_parameter(values, name, value);
  }
  const bool is_from_bitnami = contains(chart.repository + chart.name, "bitnami");
  if (values.kind != Yaml::Kind::kMap ||
      (!is_from_bitnami && !(fits_bitnami_chart(values) && has_bitnami_kafka_key(values)))) {
    reject(resource.origin(), fmt::format("{} installs a Kafka chart that is not recognisably Bitnami's; supply the "
                                          "output of `helm template` or `helm get manifest`. For a running cluster, {}",
                                          resource.title(), kSupplyResolvedSettings));
  }
  // A repackaged chart has its own version numbers.
  read_bitnami_chart(values, is_from_bitnami ? pinned_major(chart.version) : std::nullopt, deployment);
}

}  // namespace kraftsim::tools::operators
