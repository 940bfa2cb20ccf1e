// Collects the releases of the nodes, and then those of the restarts.
#include "sim/scenario/detail/engine_releases.hpp"

#include <algorithm>
#include <string>

#include "core/metadata/feature_control.hpp"
#include "sim/model/kafka_engine/releases.hpp"
#include "sim/model/kraft/installation.hpp"

namespace kraftsim::scenario {

void complete_engine_releases(cluster::ClusterSpec& spec, std::span<const cluster::Fault> faults) {
  if (!uses_external_engine(spec)) return;
  const auto add = [&](const std::string& release) {
    const std::string name = external::full_name(release);
    if (std::ranges::count(spec.engine_releases, name) == 0) spec.engine_releases.push_back(name);
  };
  bool upgrades = spec.workload.has(cluster::QuorumChange::Kind::kFinalizeMetadataVersion);
  for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
    for (const cluster::NodeSpec& node : *nodes) {
      if (node.engine != cluster::Engine::kNative) add(node.release);
      upgrades = upgrades || node.release != spec.release;
    }
  }
  const auto add_change = [&](const auto& action) {
    if constexpr (requires { action.change.kafka; }) {
      if (action.change.kafka.empty()) return;
      add(action.change.kafka);
      upgrades = true;
    }
  };
  for (const cluster::Fault& fault : faults) visit(add_change, fault.action);
  if (upgrades && spec.metadata_version.empty() && !spec.release.empty()) {
    spec.metadata_version = kraft::metadata::metadata_version_name(kraft_host::newest_common_metadata_version(spec));
  }
}

}  // namespace kraftsim::scenario
