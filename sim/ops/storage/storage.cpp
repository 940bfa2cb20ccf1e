// The checks stand in the order of Kafka's own: what was asked for, then what the directories hold.
#include "sim/ops/storage/storage.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/metadata/feature_control.hpp"
#include "core/protocol/base64.hpp"
#include "core/protocol/codec.hpp"
#include "core/records/snapshot.hpp"
#include "sim/model/spec/remedy.hpp"
#include "sim/ops/bad_request.hpp"
#include "sim/ops/config/properties.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/ops/storage/detail/scram.hpp"
#include "sim/scenario/newer_format.hpp"

namespace kraftsim::tools {
namespace {

namespace fs = std::filesystem;
namespace metadata = kraft::metadata;
using kraft::NodeId;
using kraft::protocol::uuid_of;
using kraft::protocol::VotersRecord;
using Voters = std::map<NodeId, VotersRecord::Voter>;

constexpr const char* kRelease = "metadata.version";
constexpr std::int16_t kScramSince = 11;
constexpr std::int16_t kZeroCheckpointSince = 31;  // 4.4-IV0: only Kafka 4.4 and later can format it

template <class... Parts> [[noreturn]] void refuse(fmt::format_string<Parts...> text, Parts&&... parts) {
  throw BadRequest(fmt::format(text, std::forward<Parts>(parts)...));
}

/// The first hundred mean something of their own (Kafka: DirectoryId).
bool is_reserved(const kraft::Uuid& directory) { return directory.high == 0 && directory.low < 100; }

// ---- features ----

/// (4, 1) for "4.1" and "4.1-IV0"; a part that is not a number is 0.
std::pair<int, int> major_and_minor(std::string_view release) {
  release = release.substr(0, release.find('-'));
  const std::size_t dot = release.find('.');
  if (dot == std::string_view::npos) return {};
  return {to_number<int>(release.substr(0, dot)).value_or(0), to_number<int>(release.substr(dot + 1)).value_or(0)};
}

/// "4.1" for level 27 of metadata.version.
std::string series_of(std::int16_t level) {
  const std::string_view name = metadata::metadata_version_name(level);
  return std::string(name.substr(0, name.find('-')));
}

/// "4.1" is the last stable one of that release, and so is "4.1.1" (MetadataVersion.fromVersionString).
std::int16_t level_of(const std::string& release) {
  const std::string wanted = release.substr(0, release.find('.', release.find('.') + 1));
  std::int16_t found = 0;
  for (std::int16_t level = metadata::kOldestMetadataVersion; !metadata::metadata_version_name(level).empty();
       ++level) {
    const std::string_view name = metadata::metadata_version_name(level);
    if (name == wanted || name.starts_with(wanted + "-")) found = level;
  }
  const std::string_view newest = metadata::metadata_version_name(metadata::kNewestMetadataVersion);
  if (found == 0 && major_and_minor(wanted) > major_and_minor(newest)) {
    refuse("--release-version: {}, which formats up to {}", scenario::newer_than_kraftsim(release), newest);
  }
  if (found == 0)
    refuse("--release-version: expected a release from 3.3 to {}, or an exact version such as 4.0-IV2, got '{}'",
           series_of(metadata::kNewestMetadataVersion), release);
  return found;
}

/// The highest stable level of a feature in the oldest release, from 4.1 on, that supports this metadata.version.
std::int16_t stable_level(const metadata::Feature& feature, std::int16_t metadata_version) {
  return std::max(feature.stable, feature.level_at(level_of(series_of(metadata_version))));
}

metadata::FeatureLevels said_features(const FormatRequest& request) {
  metadata::FeatureLevels levels;
  for (const std::string& text : request.features) {
    const std::size_t equals = text.find('=');
    const auto level = equals == std::string::npos ? std::nullopt : to_number<std::int16_t>(text.substr(equals + 1));
    if (!level) refuse("--feature: expected NAME=LEVEL, such as group.version=1, got '{}'", text);
    levels[text.substr(0, equals)] = *level;
  }
  if (!request.release_version.empty()) {
    if (levels.contains(kRelease))
      refuse("--release-version and --feature {} set the same feature; use only one", kRelease);
    levels[kRelease] = level_of(request.release_version);
  }
  return levels;
}

std::int16_t settle_release(metadata::FeatureLevels& levels, bool unstable) {
  constexpr std::int16_t kNewest = metadata::kNewestMetadataVersion;
  const std::int16_t usual = unstable ? metadata::kUnstableDefaultMetadataVersion : metadata::kDefaultMetadataVersion;
  const std::int16_t level = levels.emplace(kRelease, usual).first->second;
  if (const std::string newer = scenario::newer_feature(kRelease, level); !newer.empty())
    refuse("--feature: {}", newer);
  if (level < metadata::kOldestMetadataVersion) {
    refuse("{}: expected a stable level from {} ({}) to {} ({}), got {}", kRelease, metadata::kOldestMetadataVersion,
           metadata::metadata_version_name(metadata::kOldestMetadataVersion), kNewest,
           metadata::metadata_version_name(kNewest), level);
  }
  return level;
}

/// Of all features: as said, or as new clusters have them at that metadata.version.
metadata::FeatureLevels settle_features(const NodeSettings& node, metadata::FeatureLevels levels) {
  const std::int16_t release = settle_release(levels, node.unstable_features);
  std::vector<std::string_view> names{kRelease};
  for (const metadata::Feature& feature : metadata::features()) names.push_back(feature.name);
  for (const auto& [name, level] : levels) {
    if (std::ranges::find(names, name) != names.end()) continue;
    refuse("--feature: unknown feature '{}'; expected one of {}", name, fmt::join(names, ", "));
  }
  for (const metadata::Feature& feature : metadata::features()) {
    const bool is_kraft = feature.name == "kraft.version";  // who the voters are decides
    const std::int16_t voters_in_log = node.has_static_voters ? 0 : 1;
    const std::int16_t usual = is_kraft ? voters_in_log : feature.level_at(release);
    const std::int16_t level = levels.emplace(feature.name, usual).first->second;
    if (is_kraft && (level > 0) != (voters_in_log > 0)) {
      refuse("--feature: kraft.version must be {} because controller.quorum.voters is {}; omit this feature",
             voters_in_log, node.has_static_voters ? "set" : "not set");
    }
    if (level < 0 || level > feature.highest()) {
      refuse("--feature: {}: expected a level from 0 to {}, got {}", feature.name, feature.highest(), level);
    }
    if (level > stable_level(feature, release) && !node.unstable_features) {
      refuse("--feature: {}={} is not stable in Kafka {}; use --release-version {} or newer, or set "
             "unstable.feature.versions.enable=true",
             feature.name, level, series_of(std::max(release, metadata::kDefaultMetadataVersion)),
             series_of(feature.since[static_cast<std::size_t>(level - 1)]));
    }
    if (level > 0 && release < feature.needs_metadata_version) {
      refuse("--feature: {}={} needs {} {} or newer", feature.name, level, kRelease,
             metadata::metadata_version_name(feature.needs_metadata_version));
    }
  }
  return levels;
}

// ---- voters (KIP-853) ----

VotersRecord::Voter voter(NodeId id, const kraft::Uuid& directory, const kraft::protocol::Endpoint& listener) {
  VotersRecord::Voter voter{.voter_id = id, .voter_directory_id = directory};
  voter.endpoints.push_back(listener);
  voter.kraft_version_feature = {.min_supported_version = 0, .max_supported_version = 1};
  return voter;
}

/// "1@host:9093:DIRECTORY,…".
Voters read_voters(const std::string& list, const std::string& listener) {
  Voters voters;
  for (const std::string& one : split_list(list)) {
    const std::size_t at = std::min(one.find('@'), one.size());
    const std::size_t last = std::max(one.rfind(':'), at);
    const auto id = to_number<std::int32_t>(one.substr(0, at));
    const auto endpoint =
        at < last && last < one.size() ? read_endpoint(listener, one.substr(at + 1, last - at - 1)) : std::nullopt;
    const auto directory = endpoint ? uuid_of(one.substr(last + 1)) : std::nullopt;
    if (!id || *id < 0 || !endpoint || endpoint->host.empty() || !directory || is_reserved(*directory)) {
      refuse(
          "--initial-controllers: expected ID@HOST:PORT:DIRECTORY, got '{}'; generate a directory id with kraftsim "
          "storage random-uuid",
          one);
    }
    if (!voters.emplace(*id, voter(NodeId(*id), *directory, *endpoint)).second) {
      refuse("--initial-controllers lists node {} twice", *id);
    }
  }
  if (voters.empty()) refuse("--initial-controllers: expected at least one controller");
  return voters;
}

/// None where they are configured, and where a node joins a cluster that exists.
Voters first_voters(const NodeSettings& node, const FormatRequest& request) {
  const bool listed = !request.initial_controllers.empty();
  if (node.has_static_voters && (request.standalone || listed)) {
    refuse(
        "{} defines a static quorum in controller.quorum.voters; for a dynamic quorum, replace it with "
        "controller.quorum.bootstrap.servers=HOST:PORT,...; otherwise omit {}",
        node.path, listed ? "--initial-controllers" : "--standalone");
  }
  if (request.standalone && !node.is_controller)
    refuse("--standalone applies only to controllers, but {} configures a broker", node.path);
  if (listed) return read_voters(request.initial_controllers, node.controller_listener.name);
  if (request.standalone) return {{node.id, voter(node.id, request.new_id(), node.controller_listener)}};
  if (node.is_controller && !node.has_static_voters && !request.no_initial_controllers) {
    refuse(
        "the initial controllers are not specified; use --standalone (this controller only), --initial-controllers "
        "ID@HOST:PORT:DIRECTORY,... (the same list on each), or --no-initial-controllers (join an existing quorum). "
        "The first two create a new quorum: never use them for a node of an existing cluster");
  }
  return {};
}

// ---- directories ----

/// The node's. Under ZooKeeper, version 0, it had another name.
std::string id_in(const Properties& meta) { return meta.value(meta.contains("broker.id") ? "broker.id" : "node.id"); }

/// What meta.properties says, of the keys that Kafka knows. Throws FileError.
Properties read_meta(const fs::path& dir) {
  const fs::path path = dir / "meta.properties";
  const Properties all = read_properties(path);
  const auto fail = [&](std::string_view what) { throw FileError(fmt::format("{}: {}", path.string(), what)); };
  if (!all.hidden_key.empty()) throw FileError(byte_order_mark_text(path.string(), all.hidden_key));
  const std::string version = all.contains("version") ? all.value("version") : "0";
  if (to_number<int>(version) > 1) fail(scenario::newer_than_kraftsim("version " + version));
  if (version != "0" && version != "1") fail("expected version 0 or 1");
  Properties meta;
  meta["version"] = version;
  for (const char* const key : {"cluster.id", version == "0" ? "broker.id" : "node.id", "directory.id"}) {
    if (all.contains(key)) meta[key] = all.value(key);
  }
  if (version == "1" && !(meta.contains("cluster.id") && meta.contains("node.id")))
    fail("cluster.id or node.id is missing");
  if (!id_in(meta).empty() && !to_number<std::int32_t>(id_in(meta))) fail("the node id is not an integer");
  if (meta.contains("directory.id") && !uuid_of(meta.value("directory.id"))) fail("directory.id is not a valid UUID");
  return meta;
}

struct Directories {
  std::map<std::string, Properties> formatted;  // with what their meta.properties says
  std::vector<std::string> empty;
  std::map<std::string, std::string> unreadable;  // and what is wrong
};

Directories look_at(const std::set<std::string>& dirs) {
  Directories found;
  for (const std::string& dir : dirs) {
    std::error_code error;
    const bool has_meta = fs::exists(fs::path(dir) / "meta.properties", error);
    if (error) {
      found.unreadable[dir] = fmt::format("{}: {}", dir, error.message());
    } else if (!has_meta && fs::exists(dir) && !fs::is_directory(dir)) {
      found.unreadable[dir] = dir + " is not a directory";
    } else if (!has_meta) {
      found.empty.push_back(dir);
    } else {
      try {
        found.formatted[dir] = read_meta(dir);
      } catch (const FileError& failed) {
        found.unreadable[dir] = failed.what();
      }
    }
  }
  return found;
}

/// Those that are formatted must be this node's (MetaPropertiesEnsemble.verify).
void expect_ours(const Directories& found, const NodeSettings& node, const std::string& cluster_id) {
  std::map<std::string, std::string> by_id;
  for (const auto& [dir, meta] : found.formatted) {
    const auto fail = [&](const std::string& what) { throw FileError(fmt::format("{}: {}", dir, what)); };
    const std::string cluster = meta.value("cluster.id");
    if (!cluster.empty() && cluster != cluster_id) {
      fail(fmt::format("it belongs to cluster {}, not {}; {}", cluster, cluster_id,
                       line(cluster::Advice(cluster::KafkaDocs::kProvisioning))));
    }
    if (!id_in(meta).empty() && id_in(meta) != line(node.id)) {
      fail(fmt::format("it belongs to node {}, but node.id is {} in {}", id_in(meta), line(node.id), node.path));
    }
    const std::string directory = meta.value("directory.id");
    if (directory.empty()) continue;
    if (is_reserved(*uuid_of(directory))) fail("its directory.id is reserved by Kafka");
    const auto [other, is_new] = by_id.emplace(directory, dir);
    if (!is_new) fail(fmt::format("it has the same directory.id as {}, so one is a copy of the other", other->second));
  }
}

/// A directory that has lost only its meta.properties is not empty. Files that an interrupted format left are no log.
void expect_no_metadata_log(const std::string& dir) {
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(fs::path(dir) / "__cluster_metadata-0", error)) {
    const fs::path& file = entry.path();
    const bool has_records = file.extension() == ".log" && entry.file_size(error) > 0;
    if (!has_records && name_of(file).offset == 0 && file.filename() != "quorum-state") continue;
    throw FileError(fmt::format("{}: it has a metadata log and no meta.properties. Formatting would give the log a new "
                                "identity, so nothing was written; {}",
                                dir, line(cluster::Advice(cluster::KafkaDocs::kProvisioning))));
  }
}

FormatPlan::Directory plan(const std::string& dir, const NodeSettings& node, const FormatRequest& request,
                           const metadata::FeatureLevels& levels, const kraft::records::MetadataRecords& records,
                           const Voters& voters) {
  FormatPlan::Directory planned{.path = dir, .kind = "data directory"};
  kraft::records::Snapshot::Header header{
      .end_offset = kraft::Offset(0), .epoch = kraft::Epoch(0), .last_contained_log_timestamp = request.now};
  // Kafka 4.4 writes the bootstrap records to the zero checkpoint, and only on controllers (KIP-1170).
  const bool in_zero_checkpoint = levels.at(kRelease) >= kZeroCheckpointSince;
  if (!in_zero_checkpoint) {
    planned.files.push_back(kraft::node::snapshot_file(*make_snapshot(header, {records})));
    planned.files.back().path = "bootstrap.checkpoint";
  }
  const bool has_log = dir == node.metadata_log_dir;
  const auto self = has_log ? voters.find(node.id) : voters.end();
  if (has_log) planned.kind = "metadata directory";
  if (has_log && !voters.empty()) {
    planned.kind = self == voters.end() ? "dynamic metadata directory" : "dynamic metadata voter directory";
  }
  header.kraft_version = levels.at("kraft.version");
  for (const auto& [id, voter] : voters) header.voters.voters.push_back(voter);
  if (has_log && in_zero_checkpoint && node.is_controller) {
    planned.files.push_back(kraft::node::snapshot_file(*make_snapshot(header, {records})));
  } else if (has_log && !in_zero_checkpoint && !voters.empty()) {
    planned.files.push_back(kraft::node::snapshot_file(*make_snapshot(header, {})));
  }
  const kraft::Uuid directory = self == voters.end() ? request.new_id() : self->second.voter_directory_id;
  planned.files.push_back(kraft::node::meta_properties(request.cluster_id, {node.id, directory}));
  return planned;
}

}  // namespace

FormatPlan plan_format(const NodeSettings& node, const FormatRequest& request) {
  const auto is_odd = [](char c) { return c <= ' ' || c > '~' || c == '\\'; };
  if (request.cluster_id.empty() || std::ranges::any_of(request.cluster_id, is_odd)) {
    refuse(
        "--cluster-id: expected a single word, the same on every node, got '{}'; generate one with kraftsim storage "
        "random-uuid",
        request.cluster_id);
  }
  const metadata::FeatureLevels said = said_features(request);
  const Voters voters = first_voters(node, request);
  const metadata::FeatureLevels levels = settle_features(node, said);
  kraft::records::MetadataRecords records = metadata::feature_records(levels);
  if (!request.scram.empty() && levels.at(kRelease) < kScramSince) {
    refuse("--add-scram needs {} {} or newer", kRelease, metadata::metadata_version_name(kScramSince));
  }
  for (const std::string& user : request.scram) records.push_back(read_credential(user, line(request.new_id())));

  const Directories found = look_at(node.log_dirs);
  expect_ours(found, node, request.cluster_id);
  if (!found.formatted.empty() && !request.ignore_formatted) {
    throw FileError(
        fmt::format("{}: already formatted; use --ignore-formatted to skip it and format the other directories",
                    found.formatted.begin()->first));
  }
  if (found.empty.empty() && found.formatted.empty()) {
    throw FileError("no log directory can be used: " + found.unreadable.begin()->second);
  }
  std::ranges::for_each(found.empty, expect_no_metadata_log);
  FormatPlan planned{.unreadable = found.unreadable,
                     .metadata_version = std::string(metadata::metadata_version_name(levels.at(kRelease)))};
  for (const std::string& dir : found.empty) {
    planned.directories.push_back(plan(dir, node, request, levels, records, voters));
  }
  return planned;
}

bool print_storage_info(const NodeSettings& node, std::ostream& out) {
  const Directories found = look_at(node.log_dirs);
  std::vector<std::string> there;
  std::vector<std::string> problems;
  const Properties* first = nullptr;
  for (const std::string& dir : node.log_dirs) {
    std::error_code none;
    const fs::file_status status = fs::status(dir, none);
    if (fs::is_directory(status)) there.push_back(dir);
    const auto formatted = found.formatted.find(dir);
    if (const auto unreadable = found.unreadable.find(dir); unreadable != found.unreadable.end()) {
      problems.push_back((fs::is_directory(status) ? "Error loading " : "") + unreadable->second);
    } else if (!fs::exists(status)) {
      problems.push_back(dir + " does not exist");
    } else if (formatted == found.formatted.end()) {
      problems.push_back(dir + " is not formatted.");
    } else if (first == nullptr) {
      first = &formatted->second;
    } else if (formatted->second.value("cluster.id") != first->value("cluster.id")) {
      problems.emplace_back("Mismatched cluster IDs between storage directories.");
    } else if (id_in(formatted->second) != id_in(*first)) {
      problems.emplace_back("Mismatched node IDs between storage directories.");
    }
  }
  if (first != nullptr && first->value("version") == "0") {
    problems.emplace_back("The directories are formatted for ZooKeeper mode, but the configuration is for KRaft mode.");
  }
  const auto print = [&](const char* title, const std::vector<std::string>& lines) {
    if (!lines.empty()) out << fmt::format("{}:\n  {}\n\n", title, fmt::join(lines, "\n  "));
  };
  print(there.size() == 1 ? "Found log directory" : "Found log directories", there);
  if (first != nullptr) {
    std::vector<std::string> pairs;
    for (const auto& [key, value] : *first) pairs.push_back(key + "=" + value);
    out << fmt::format("Found metadata: {{{}}}\n\n", fmt::join(pairs, ", "));
  }
  print(problems.size() == 1 ? "Found problem" : "Found problems", problems);
  return problems.empty();
}

}  // namespace kraftsim::tools
