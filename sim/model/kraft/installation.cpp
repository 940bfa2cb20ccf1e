// The feature levels with which a cluster begins.
#include "sim/model/kraft/installation.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/metadata/feature_control.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/spec/versions.hpp"

namespace kraftsim::kraft_host {

namespace {

using kraft::metadata::is_default_at;

}  // namespace

std::int16_t initial_metadata_version(const cluster::ClusterSpec& spec) {
  using kraft::metadata::metadata_version_level;
  if (!spec.metadata_version.empty()) return metadata_version_level(spec.metadata_version);
  if (!cluster::tracks_releases(spec)) return kraft::metadata::kDefaultMetadataVersion;
  return newest_common_metadata_version(spec);
}

std::int16_t newest_common_metadata_version(const cluster::ClusterSpec& spec) {
  using kraft::metadata::metadata_version_level;
  std::int16_t level = kraft::metadata::kNewestMetadataVersion;
  for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
    for (const cluster::NodeSpec& node : *nodes) {
      level = std::min(level, metadata_version_level(node.release.empty() ? spec.release : node.release));
    }
  }
  return level;
}

bool starts_with_elr(const cluster::ClusterSpec& spec, const cluster::NodeSpec& controller) {
  const keys::Declaration& elr = keys::kEligibleLeaderReplicasVersion;
  if (controller.config.contains(elr.name) || !cluster::tracks_releases(spec)) return elr.enabled(controller.config);
  return is_default_at(elr.name, initial_metadata_version(spec));
}

bool has_consumer_protocol(const cluster::ClusterSpec& spec) {
  return !cluster::is_before(spec.release, "4.0") && is_default_at("group.version", initial_metadata_version(spec));
}

bool release_enables_elr(std::string_view version) {
  return is_default_at(keys::kEligibleLeaderReplicasVersion.name, kraft::metadata::metadata_version_level(version));
}

std::int32_t brokers_min_isr(const cluster::ClusterSpec& spec) {
  if (spec.brokers.empty()) return spec.role_min_isr;
  const auto value = [](const cluster::NodeSpec& broker) { return keys::kMinInsyncReplicas.number(broker.config); };
  const auto [lowest, highest] = std::ranges::minmax_element(spec.brokers, {}, value);
  return value(*lowest) == value(*highest) ? static_cast<std::int32_t>(value(*lowest)) : spec.role_min_isr;
}

/// A scenario with ELR that sets it only on the brokers means the whole cluster. Kafka's controller would use 1, so the
/// reader warns and `import` writes the controller's value explicitly. A combined node has one file.
std::int32_t controller_min_isr(const cluster::ClusterSpec& spec, const cluster::NodeSpec& controller) {
  const keys::Declaration& key = keys::kMinInsyncReplicas;
  if (controller.config.contains(key.name)) return static_cast<std::int32_t>(key.number(controller.config));
  if (const auto partner = cluster::partner_of(spec, controller.id)) {
    return static_cast<std::int32_t>(
        key.number(std::ranges::find(spec.brokers, *partner, &cluster::NodeSpec::id)->config));
  }
  return starts_with_elr(spec, controller) ? brokers_min_isr(spec) : static_cast<std::int32_t>(key.number({}));
}

}  // namespace kraftsim::kraft_host
