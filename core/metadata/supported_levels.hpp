// The levels of metadata.version and kraft.version that a node's software can run, as its registration states them.
// A controller finalizes only levels that every registered node supports (KIP-778, KIP-919).
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/base/ids.hpp"
#include "core/records/record.hpp"

namespace kraft::metadata {

inline constexpr const char* kMetadataVersionFeature = "metadata.version";
inline constexpr const char* kKRaftVersionFeature = "kraft.version";

struct LevelRange {
  std::int16_t min = 0;
  std::int16_t max = 0;

  [[nodiscard]] bool contains(std::int16_t level) const { return min <= level && level <= max; }
  friend bool operator==(const LevelRange&, const LevelRange&) = default;
};

struct SupportedLevels {
  LevelRange metadata_version{};
  LevelRange kraft_version{};

  /// The range of any other feature follows from the newest metadata.version, which identifies the release.
  [[nodiscard]] LevelRange of(std::string_view feature) const;
  friend bool operator==(const SupportedLevels&, const SupportedLevels&) = default;
};

/// Of a release from 3.0 on, such as "3.9" or "3.9.2".
[[nodiscard]] SupportedLevels levels_of_release(std::string_view release);

using FeatureList = records::Array<protocol::SupportedFeature>;
/// Empty for none.
[[nodiscard]] FeatureList feature_list(const std::optional<SupportedLevels>& levels);
/// The inverse. None for any other list, which could not be written back to a snapshot unchanged.
[[nodiscard]] std::optional<SupportedLevels> levels_in(const FeatureList& features);

/// Every feature of which such a node supports a level above 0, as Kafka's registrations list them.
[[nodiscard]] FeatureList all_features(const SupportedLevels& levels);

/// What a controller needs beside the metadata to check a feature level. Nodes of a cluster in which all run one
/// release need not state their levels, and its controllers need not register.
struct FeatureSupport {
  NodeId self{};
  SupportedLevels implied = levels_of_release("4.1");           // of a node that has not stated its levels
  std::optional<SupportedLevels> stated{};                      // this controller's; if set, it registers them
  std::vector<NodeId> implied_controllers{};                    // count as registered from the start
  std::vector<NodeId> static_voters{};                          // controller.quorum.voters
  std::int16_t bootstrap_level = implied.metadata_version.max;  // the metadata.version of an empty log

  [[nodiscard]] const SupportedLevels& own() const { return stated ? *stated : implied; }
};

/// A node that keeps a level from being finalized.
struct FeatureBlocker {
  NodeId node{};
  std::optional<LevelRange> supported{};  // none: a voter that has not registered
};

struct Image;

/// Zero while the log is empty.
[[nodiscard]] std::int16_t finalized_metadata_version(const Image& image);
/// Whether a broker that lists these features can run the finalized levels (ClusterControlManager.registerBroker). Of
/// a list from `feature_list`, only metadata.version is compared. An empty list states nothing, and is accepted.
[[nodiscard]] bool supports_finalized_levels(const Image& image, const FeatureList& listed);
/// Controllers register from metadata.version 3.7-IV0 on.
[[nodiscard]] bool has_controller_registration(std::int16_t metadata_version);
/// FeatureControlManager.reasonNotSupported, which reports only the first of them. Registrations count whether or not
/// the node is running, fenced or still a voter.
[[nodiscard]] std::vector<FeatureBlocker> blockers_of(const Image& image, const FeatureSupport& support,
                                                      std::string_view feature, std::int16_t level);

}  // namespace kraft::metadata
