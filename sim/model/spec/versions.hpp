// Versions: what a release of Kafka does otherwise than the newest one, as settings. `"kafka": "3.6"` in a scenario
// sets them where the file does not.
//
// A row says what one ticket changed: the setting by its name, its value before, and since when the default holds.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/model/spec/release_gap.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

/// Whether the text is a series of `kafka_versions()`, such as "3.9", or one of its patch releases, such as "3.9.2".
/// A series stands for its first release. The functions below accept both forms.
[[nodiscard]] bool is_release(std::string_view text);
/// The series as a number that can be compared: 306 for "3.6" and "3.6.2".
[[nodiscard]] std::int32_t version_number(std::string_view text);
/// Whether the release precedes that series. An empty one is the newest.
[[nodiscard]] inline bool is_before(std::string_view release, std::string_view series) {
  return !release.empty() && version_number(release) < version_number(series);
}
/// The release series that a scenario can name, the oldest first.
[[nodiscard]] const std::vector<std::string_view>& kafka_versions();
/// Whether that release has this coordination, and a production-ready one.
[[nodiscard]] bool has(std::string_view version, Coordination coordination);

/// The series that introduced a configuration key; empty if every release that can use the key has it.
[[nodiscard]] std::string_view first_release_of_key(std::string_view key);
/// The first series that can upgrade a static quorum to kraft.version 1.
inline constexpr std::string_view kFirstReleaseToUpgradeQuorum = "4.1";
/// The first series whose admin client retries until default.api.timeout.ms (KIP-533).
inline constexpr std::string_view kFirstReleaseWithAdminApiTimeout = "2.5";
/// Before, a consumer's request.timeout.ms was 305 s (KIP-266).
inline constexpr std::string_view kFirstReleaseWithShortConsumerTimeout = "2.0";
/// Its group coordinator responds to a heartbeat only when its earlier writes are committed (CoordinatorRuntime),
/// and extends the initial rebalance delay for new members of any empty group, not only of a new one.
inline constexpr std::string_view kFirstReleaseWithCoordinatorRuntime = "4.0";

/// The last series in which a node compares controller.quorum.voters with its quorum-state file (removed by
/// KAFKA-16526), and in which only voters can exchange election requests (INCONSISTENT_VOTER_SET).
inline constexpr std::string_view kLastReleaseToCheckVoters = "3.7";
/// The series in which a node does not start if its last leader is not one of its voters (until KAFKA-16529).
inline constexpr std::string_view kReleaseThatChecksLeader = "3.8";

struct VersionChange {
  std::string_view ticket;
  std::string_view since;  // the first release that has the default
  Coordination coordination;
  KeyRole role;
  std::string_view key;
  std::int64_t before;
  std::string_view what;                      // one sentence: what it changed
  std::vector<std::string_view> backports{};  // the first patch release of each earlier series that has it too
};
/// Whether the release has the change.
[[nodiscard]] bool includes(std::string_view version, const VersionChange& change);
/// In order of release; a key may be there twice.
[[nodiscard]] const std::vector<VersionChange>& version_changes();

/// The configuration of a node with that role in that release, as far as it is other than the default. A cluster that
/// moves to KRaft has that of 3.9, unless a patch release of 3.9 is given.
[[nodiscard]] ConfigValues settings_of(std::string_view version, Coordination coordination, KeyRole role);
/// Whether the release predates that change. An empty one is the newest.
[[nodiscard]] bool has_gap(std::string_view version, ReleaseGap gap);
/// Whether feature levels follow the nodes' releases: in KRaft mode, if a release is named. On the Kafka engine
/// the cluster also needs a `metadata_version`. Other clusters have fixed levels.
[[nodiscard]] bool tracks_releases(const ClusterSpec& spec);
/// Gives the node that release, and its defaults for every key that is not set explicitly.
void set_release(NodeSpec& node, std::string_view version, Coordination coordination, KeyRole role);
/// Sets these keys explicitly, so that they keep their values in any release.
void set_explicitly(NodeSpec& node, const ConfigValues& settings);

}  // namespace kraftsim::cluster
