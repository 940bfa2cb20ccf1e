// Reads the values of Kafka Helm charts, given as files or inside the resources of deployment tools.
// Templates are not rendered, so each supported chart has a reader that generates its nodes.
#pragma once

#include <optional>
#include <string_view>

#include "sim/ops/config/detail/kubernetes/resources.hpp"

namespace kraftsim::tools::operators {

inline constexpr std::string_view kSupplyRenderedChart =
    "supply the output of `helm template` or `helm get manifest`, or of `helm get values --all`";

/// Merges as Helm does: maps key by key, while any other value replaces the earlier one.
void merge_values(Yaml& base, const Yaml& overrides);
/// Where the values turn `persistence` off, if they do.
[[nodiscard]] std::optional<Origin> ephemeral_storage(const Yaml& values);

/// From "26.4.2", "26.x", "~26.4" or "^26.4.2"; nothing for a range that can span major versions.
[[nodiscard]] std::optional<int> pinned_major(std::string_view version);

/// The values of Bitnami's Kafka chart. Throws FileError if they do not determine the cluster.
void read_bitnami_chart(const Yaml& values, std::optional<int> chart_major, Deployment& deployment);
/// The values of Confluent's cp-kafka chart, with those of the cp-zookeeper chart that it uses.
void read_confluent_chart(const Yaml& kafka, const Yaml& zookeeper, Deployment& deployment);

/// Whether it is an Argo CD Application, a Flux HelmRelease or a k3s HelmChart that installs a chart named kafka.
[[nodiscard]] bool is_kafka_release(const Resource& resource, const ResourceSet& resources);
void read_kafka_release(const Resource& resource, const ResourceSet& resources, Deployment& deployment);

}  // namespace kraftsim::tools::operators
