// The ranges of each release are those of its MetadataVersion and KRaftVersion, without unstable levels.
#include "core/metadata/supported_levels.hpp"

#include <algorithm>
#include <string>

#include "core/base/check.hpp"
#include "core/metadata/feature_control.hpp"

namespace kraft::metadata {
namespace {

constexpr std::int16_t kFirstWithControllerRegistration = 15;  // 3.7-IV0
constexpr std::int16_t kFirstWithDynamicQuorum = 21;           // 3.9-IV0
constexpr std::int16_t kFirstOfKafka4 = 22;                    // 4.0-IV0

protocol::SupportedFeature listed_feature(std::string_view name, const LevelRange& range) {
  return {.name = std::string(name), .min_supported_version = range.min, .max_supported_version = range.max};
}

}  // namespace

LevelRange SupportedLevels::of(std::string_view feature) const {
  if (feature == kMetadataVersionFeature) return metadata_version;
  if (feature == kKRaftVersionFeature) return kraft_version;
  const auto known = std::ranges::find(features(), feature, &Feature::name);
  if (known == features().end()) return {};
  const auto is_released = [&](std::int16_t since) { return since <= metadata_version.max; };
  return {.min = 0, .max = static_cast<std::int16_t>(std::ranges::count_if(known->supported_since, is_released))};
}

SupportedLevels levels_of_release(std::string_view release) {
  const std::int16_t newest = metadata_version_level(release);
  ENSURE_GT(newest, 0, release);
  return {
      .metadata_version = {.min = newest >= kFirstOfKafka4 ? kOldestMetadataVersion : std::int16_t{1}, .max = newest},
      .kraft_version = {.min = 0, .max = newest >= kFirstWithDynamicQuorum ? std::int16_t{1} : std::int16_t{0}}};
}

FeatureList feature_list(const std::optional<SupportedLevels>& levels) {
  if (!levels) return {};
  return {listed_feature(kMetadataVersionFeature, levels->metadata_version),
          listed_feature(kKRaftVersionFeature, levels->kraft_version)};
}

std::optional<SupportedLevels> levels_in(const FeatureList& features) {
  if (features.size() != 2 || features[0].name != kMetadataVersionFeature || features[1].name != kKRaftVersionFeature) {
    return std::nullopt;
  }
  const auto range = [](const protocol::SupportedFeature& feature) {
    return LevelRange{.min = feature.min_supported_version, .max = feature.max_supported_version};
  };
  return SupportedLevels{.metadata_version = range(features[0]), .kraft_version = range(features[1])};
}

FeatureList all_features(const SupportedLevels& levels) {
  FeatureList list{listed_feature(kMetadataVersionFeature, levels.metadata_version)};
  for (const Feature& feature : features()) {
    if (const LevelRange range = levels.of(feature.name); range.max > 0) {
      list.push_back(listed_feature(feature.name, range));
    }
  }
  return list;
}

bool supports_finalized_levels(const Image& image, const FeatureList& listed) {
  if (const auto levels = levels_in(listed))
    return levels->metadata_version.contains(finalized_metadata_version(image));
  return listed.empty() || std::ranges::all_of(image.features, [&](const auto& finalized) {
           return std::ranges::any_of(listed, [&](const protocol::SupportedFeature& feature) {
             return feature.name == finalized.key && feature.min_supported_version <= finalized.value &&
                    finalized.value <= feature.max_supported_version;
           });
         });
}

std::int16_t finalized_metadata_version(const Image& image) {
  const std::int16_t* const level = image.features.find(kMetadataVersionFeature);
  return level == nullptr ? std::int16_t{0} : *level;
}

bool has_controller_registration(std::int16_t metadata_version) {
  return metadata_version >= kFirstWithControllerRegistration;
}

std::vector<FeatureBlocker> blockers_of(const Image& image, const FeatureSupport& support, std::string_view feature,
                                        std::int16_t level) {
  std::vector<FeatureBlocker> blockers;
  const auto check = [&](NodeId node, const std::optional<SupportedLevels>& stated) {
    const LevelRange range = stated.value_or(support.implied).of(feature);
    if (!range.contains(level)) blockers.push_back({.node = node, .supported = range});
  };
  check(support.self, support.stated);
  for (const auto& [id, broker] : image.brokers) check(id, broker.supported);
  if (!has_controller_registration(finalized_metadata_version(image))) return blockers;
  for (const auto& [id, controller] : image.controllers) {
    if (id != support.self) check(id, controller.supported);
  }
  const auto is_unlisted = [&](NodeId id) { return id != support.self && !image.controllers.contains(id); };
  for (const NodeId id : support.implied_controllers) {
    if (is_unlisted(id)) check(id, std::nullopt);
  }
  for (const NodeId id : support.static_voters) {
    if (is_unlisted(id) && !contains(support.implied_controllers, id)) blockers.push_back({.node = id});
  }
  return blockers;
}

}  // namespace kraft::metadata
