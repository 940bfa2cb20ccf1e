// Checks configurations and feature levels against the deployed Kafka release.
// Source: KafkaConfig.validateValues of Kafka 3.3.2, 3.6.2, 3.9.0 and 3.9.1.
#include <algorithm>

#include <fmt/format.h>

#include "core/metadata/feature_control.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/quorum/checks.hpp"

namespace kraftsim::tools::checks {
namespace release_rules {
namespace {

using Series = std::pair<int, int>;

Series series_of(const Release& release) { return {release.major, release.minor}; }

/// A deployed release with the property, if all have it; otherwise nullptr. Releases are not attributed to nodes, and
/// an assumed release proves nothing.
template <class Predicate> const Release* if_all_releases(const Quorum& quorum, Predicate predicate) {
  const auto& releases = quorum.deployed_releases;
  const auto applies = [&](const Release& release) {
    return release.origin.kind != Origin::Kind::kAssumption && predicate(release);
  };
  return !releases.empty() && std::ranges::all_of(releases, applies) ? &releases.front() : nullptr;
}

const Release* if_all_before(const Quorum& quorum, Series series) {
  return if_all_releases(quorum, [&](const Release& release) { return series_of(release) < series; });
}

const Release* if_all_since(const Quorum& quorum, Series series) {
  return if_all_releases(quorum, [&](const Release& release) { return series_of(release) >= series; });
}

void settings_of_other_releases(const Quorum& quorum, Findings& found) {
  const Release* const before_3_9 = if_all_before(quorum, {3, 9});
  const Release* const before_4_0 = if_all_before(quorum, {4, 0});
  const Release* const exactly_3_9_0 = if_all_releases(
      quorum, [](const Release& release) { return series_of(release) == Series(3, 9) && release.patch == 0; });
  for (const QuorumNode& node : quorum.nodes) {
    const std::optional<NodeSettings> settings = accepted_settings(node);
    if (!settings || !node.settings_are_whole) continue;
    const auto refuse = [&](const Release& release, std::string_view key, std::string_view why) {
      found
          .problem(fmt::format("Kafka {} does not start with {}: {}", release.text(), node.settings_from, why),
                   Advice(Remedy::kCorrectConfig))
          .setting(node, key)
          .origin(release.origin);
    };
    const std::string& name = settings->controller_listener.name;
    const std::vector<Endpoint> advertised = known_listeners(node, "advertised.listeners");
    const bool is_advertised = std::ranges::count(advertised, name, &Endpoint::name) > 0;
    const bool is_broker = node.settings.has("process.roles", "broker");
    if (before_3_9 != nullptr && !settings->has_static_voters && node.settings.contains(kBootstrapKey)) {
      refuse(*before_3_9, kBootstrapKey, "controller.quorum.voters is required before Kafka 3.9");
    }
    if (before_3_9 != nullptr && (is_broker ? is_advertised : !advertised.empty())) {
      refuse(*before_3_9, "advertised.listeners",
             is_broker ? "advertised.listeners must not contain a controller listener before Kafka 3.9"
                       : "a controller must not have advertised.listeners before Kafka 3.9");
    }
    if (before_4_0 != nullptr && node.enables_migration() && !node.settings.contains("zookeeper.connect")) {
      refuse(*before_4_0, keys::kMigrationEnable.name, "a migration requires zookeeper.connect");
    }
    if (before_4_0 != nullptr && node.settings.contains("control.plane.listener.name")) {
      refuse(*before_4_0, "control.plane.listener.name", "control.plane.listener.name is not supported in KRaft mode");
    }
    const auto is_wildcard = [&](const Endpoint& bound) { return bound.name == name && bound.host == "0.0.0.0"; };
    if (exactly_3_9_0 != nullptr && !is_advertised &&
        std::ranges::any_of(known_listeners(node, "listeners"), is_wildcard)) {
      refuse(*exactly_3_9_0, "listeners",
             "this release advertises the controller listener's address 0.0.0.0, which is not routable; omit the host, "
             "add the listener to advertised.listeners, or use Kafka 3.9.1");
    }
  }
}

void zookeeper_mode_removed(const Quorum& quorum, Findings& found) {
  const Release* const release = if_all_since(quorum, {4, 0});
  if (release == nullptr) return;
  for (const QuorumNode& node : quorum.nodes) {
    if (!node.is_zookeeper_broker() || !node.settings_are_whole) continue;
    found
        .problem(fmt::format("{} is configured for ZooKeeper mode, which Kafka 4.0 removed, so Kafka {} does not start",
                             named(node), release->text()),
                 Advice(KafkaDocs::kMigration))
        .setting(node, "zookeeper.connect")
        .origin(release->origin);
  }
}

void feature_levels(const Quorum& quorum, Findings& found) {
  const ClusterState* const log = quorum.newest_metadata();
  if (log == nullptr) return;
  const auto refuse = [&](const Release* release, std::string_view feature, std::string_view level) {
    if (release == nullptr) return;
    found
        .problem(fmt::format("the metadata log has {} {}, which Kafka {} does not support, so its nodes do not start",
                             feature, level, release->text()),
                 Advice(KafkaDocs::kUpgrade))
        .origin(release->origin);
  };
  if (log->voters) refuse(if_all_before(quorum, {3, 9}), "kraft.version", "1");
  const auto level = log->features.find("metadata.version");
  if (level == log->features.end()) return;
  const std::string_view name = kraft::metadata::metadata_version_name(level->second);
  if (const auto introduced = parse_release(name, {})) {
    refuse(if_all_before(quorum, series_of(*introduced)), level->first, name);
  }
  if (level->second < kraft::metadata::kOldestMetadataVersion) refuse(if_all_since(quorum, {4, 0}), level->first, name);
}

using enum ProblemCode;
using enum Check::Scope;
constexpr Check kChecks[] = {
    {kInvalidConfiguration, settings_of_other_releases, kKraft, kTopology | kCompleteConfiguration | kRelease},
    {kModeMismatch, zookeeper_mode_removed, kZookeeper, kConfiguration | kRelease},
    {kMetadataVersionUnsupported, feature_levels, kKraft, kAnyMetadataLog | kRelease},
};

}  // namespace
}  // namespace release_rules

std::span<const Check> release_checks() { return release_rules::kChecks; }

}  // namespace kraftsim::tools::checks
