// The finalized features of a KRaft cluster. They follow its history: an upgrade of the software changes none of them.
// ELR is written whenever the input shows it, because a run reports it as assumed otherwise.
#include <fmt/format.h>

#include "core/metadata/feature_control.hpp"
#include "core/metadata/supported_levels.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/import/detail/importer.hpp"

namespace kraftsim::tools {

std::optional<Importer::Feature> Importer::feature(const std::string& name) const {
  if (state_ != nullptr && !state_->features.empty()) {  // an absent feature is at level 0
    const auto found = state_->features.find(name);
    return Feature{found == state_->features.end() ? std::int16_t{0} : found->second, state_origin()};
  }
  const auto found = deployment_.features.find(name);
  if (found == deployment_.features.end()) return std::nullopt;
  const auto& [level, origin] = found->second;
  return Feature{to_number<std::int16_t>(level).value_or(kraft::metadata::metadata_version_level(level)), origin};
}

void Importer::write_features(Document& cluster) {
  namespace metadata = kraft::metadata;
  if (with_zookeeper_) return;
  std::string version = release_.simulated;
  if (const auto finalized = feature(metadata::kMetadataVersionFeature); finalized && !release_.stated.empty()) {
    const auto supported = metadata::levels_of_release(release_.stated).metadata_version;
    if (!supported.contains(finalized->level)) {
      report_.ignore(fmt::format("a metadata.version that Kafka {} does not support", release_.stated), {},
                     finalized->origin);
    } else if (finalized->level < supported.max) {
      version = metadata::metadata_version_name(finalized->level);
      cluster["metadata_version"] = version;
      report_.read(metadata::kMetadataVersionFeature, version, finalized->origin);
    }
  }
  const char* const key = keys::kEligibleLeaderReplicasVersion.name;
  const bool is_default = metadata::is_default_at(key, metadata::metadata_version_level(version));
  if (const auto elr = feature(key)) {
    if (is_default || elr->level > 0) cluster["controllers"]["config"][key] = std::min<int>(1, elr->level);
  } else if (is_default && broker_count_.value > 0) {
    report_.assume(
        "eligible leader replicas (ELR) are enabled, as in a cluster that was formatted with Kafka 4.1 or "
        "later. For an upgraded cluster, add the output of kafka-features.sh describe");
  }
}

}  // namespace kraftsim::tools
