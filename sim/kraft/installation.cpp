// The feature levels with which a cluster begins.
#include "sim/kraft/installation.hpp"

#include <algorithm>

#include "core/metadata/feature_control.hpp"
#include "sim/cluster/quorum_mistakes.hpp"
#include "sim/cluster/versions.hpp"

namespace kraftsim::kraft_host {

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

Upgrades::Upgrades(const cluster::ClusterSpec& spec)
    : initial_metadata_version(kraft_host::initial_metadata_version(spec)),
      metadata_version(initial_metadata_version),
      kraft_version(spec.kraft_version) {
  const auto differs = [&](const cluster::NodeSpec& node) {
    return !node.release.empty() && node.release != spec.release;
  };
  if (!cluster::tracks_releases(spec)) return;
  // Later releases treat a node with another voter list like any other.
  const bool checks_voters =
      cluster::version_number(spec.release) <= cluster::version_number(cluster::kReleaseThatChecksLeader);
  active = !spec.metadata_version.empty() || std::ranges::any_of(spec.coordinators, differs) ||
           std::ranges::any_of(spec.brokers, differs) || (checks_voters && cluster::disagree_about_voters(spec));
}

}  // namespace kraftsim::kraft_host
