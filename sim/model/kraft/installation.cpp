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

/// A scenario with ELR that sets it only on the brokers means the whole cluster. Kafka's controller would use 1, so the
/// reader warns and `import` writes the controller's value explicitly. A combined node has one file.
std::int32_t controller_min_isr(const cluster::ClusterSpec& spec, const cluster::NodeSpec& controller) {
  const bool of_brokers = !controller.config.contains(keys::kMinInsyncReplicas.name) && !spec.brokers.empty() &&
                          (cluster::partner_of(spec, controller.id) || starts_with_elr(spec, controller));
  return static_cast<std::int32_t>(
      keys::kMinInsyncReplicas.number((of_brokers ? spec.brokers.front() : controller).config));
}

}  // namespace kraftsim::kraft_host
