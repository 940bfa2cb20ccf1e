// Release numbers, and each release's defaults as the key declarations give them.
#include "sim/model/spec/versions.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/base/check.hpp"
#include "sim/model/spec/keys/catalog.hpp"

namespace kraftsim::cluster {

namespace {

constexpr std::int32_t kFirstKraft = 303;  // KIP-833: ready for production
constexpr std::int32_t kFirstWithoutZk = 400;
constexpr std::string_view kMoves = "3.9";  // what a cluster moves to KRaft with, here

/// "3.9" for "3.9" and "3.9.2".
std::string_view series_of(std::string_view version) {
  return version.substr(0, version.find('.', version.find('.') + 1));
}

/// 2 for "3.9.2", 0 for "3.9", and -1 if the series is followed by anything but a number of one or two digits.
std::int32_t patch_of(std::string_view version) {
  const std::size_t series = series_of(version).size();
  if (series == version.size()) return 0;
  std::string_view digits = version.substr(series + 1);
  if (digits.ends_with(kLocalSuffix)) digits.remove_suffix(kLocalSuffix.size());
  if (digits.size() > 2 || digits.find_first_not_of("0123456789") != std::string_view::npos) return -1;
  std::int32_t patch = -1;
  std::from_chars(digits.data(), digits.data() + digits.size(), patch);
  return patch;
}

std::vector<VersionChange> collect_changes() {
  std::vector<VersionChange> changes;
  for (const auto& [mode, key] : known_keys()) {
    for (const keys::DefaultChange& change : key.declared->history) {
      if (change.ticket.empty()) continue;
      if (mode == Coordination::kKraft && version_number(change.since) <= kFirstKraft) continue;
      changes.push_back({change.ticket, change.since, mode, key.role, key.name, change.before, change.description});
      for (const std::string_view release : change.backports) {
        if (!release.empty()) changes.back().backports.push_back(release);
      }
    }
  }
  std::ranges::stable_sort(
      changes, {}, [](const VersionChange& change) { return std::pair(version_number(change.since), change.ticket); });
  return changes;
}

}  // namespace

bool is_release(std::string_view text) {
  return std::ranges::count(kafka_versions(), series_of(text)) > 0 && patch_of(text) >= 0;
}

std::int32_t version_number(std::string_view text) {
  std::int32_t major = 0;
  std::int32_t minor = 0;
  const std::size_t dot = text.find('.');
  ENSURE(dot != std::string_view::npos, text);
  std::from_chars(text.data(), text.data() + text.size(), major);
  std::from_chars(text.data() + dot + 1, text.data() + text.size(), minor);
  return major * 100 + minor;
}

const std::vector<std::string_view>& kafka_versions() {
  // tidy: allow(static) because it is a constant table.
  static const std::vector<std::string_view> kVersions{"1.0", "1.1", "2.0", "2.1", "2.2", "2.3", "2.4", "2.5", "2.6",
                                                       "2.7", "2.8", "3.0", "3.1", "3.2", "3.3", "3.4", "3.5", "3.6",
                                                       "3.7", "3.8", "3.9", "4.0", "4.1", "4.2", "4.3", "4.4"};
  return kVersions;
}

bool has(std::string_view version, Coordination coordination) {
  if (coordination == Coordination::kMigration) return series_of(version) == kMoves;
  const std::int32_t number = version_number(version);
  return coordination == Coordination::kKraft ? number >= kFirstKraft : number < kFirstWithoutZk;
}

std::string_view first_release_of_key(std::string_view key) {
  const keys::Declaration* const declared = find_key(key);
  return declared == nullptr ? std::string_view() : declared->since;
}

const std::vector<VersionChange>& version_changes() {
  // tidy: allow(static) because it is a constant table.
  static const std::vector<VersionChange> kChanges = collect_changes();
  return kChanges;
}

bool includes(std::string_view version, const VersionChange& change) {
  const auto covers = [&](std::string_view backport) {
    return series_of(backport) == series_of(version) && patch_of(backport) <= patch_of(version);
  };
  return version_number(change.since) <= version_number(version) || std::ranges::any_of(change.backports, covers);
}

ConfigValues settings_of(std::string_view version, Coordination coordination, KeyRole role) {
  ConfigValues values;
  const bool moves = coordination == Coordination::kMigration;
  if (moves && !has(version, coordination)) version = kMoves;
  if (version.empty()) return values;
  for (const VersionChange& change : version_changes()) {
    if ((change.coordination != coordination && !moves) || change.role != role) continue;
    // Of several changes of one key, the first after this release tells what it had.
    if (!includes(version, change)) values.emplace(change.key, change.before);
  }
  return values;
}

bool has_gap(std::string_view version, ReleaseGap gap) {
  return !version.empty() && version_number(version) < version_number(describe(gap).since);
}

bool tracks_releases(const ClusterSpec& spec) {
  return spec.coordination == Coordination::kKraft && !spec.release.empty() && has(spec.release, spec.coordination) &&
         (!spec.metadata_version.empty() || !uses_external_engine(spec));
}

void set_release(NodeSpec& node, std::string_view version, Coordination coordination, KeyRole role) {
  for (const std::string& key : std::exchange(node.release_keys, {})) node.config.erase(key);
  node.release = version;
  for (const auto& [key, value] : settings_of(version, coordination, role)) {
    if (node.config.emplace(key, value).second) node.release_keys.push_back(key);
  }
}

void set_explicitly(NodeSpec& node, const ConfigValues& settings) {
  for (const auto& [key, value] : settings) {
    node.config[key] = value;
    std::erase(node.release_keys, key);
  }
}

}  // namespace kraftsim::cluster
