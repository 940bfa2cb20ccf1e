// Checks the files of a log directory: meta.properties, the metadata log and the bootstrap checkpoint.
// Source: Kafka 3.9.1, MetaProperties, KafkaRaftServer.initializeLogDirs and KafkaServer.startup.

#include <fmt/format.h>

#include "core/metadata/feature_control.hpp"
#include "core/node/config.hpp"
#include "sim/ops/config/secrets.hpp"
#include "sim/ops/quorum/checks.hpp"
#include "sim/ops/quorum/detail/rejoin_advice.hpp"

namespace kraftsim::tools::checks {
namespace storage_rules {
namespace {

void not_formatted(const Quorum& quorum, Findings& found) {
  for (const QuorumNode& node : quorum.nodes) {
    if (!node.has_log_dir || !node.meta.empty()) continue;
    // A ZooKeeper-mode broker writes meta.properties when it starts.
    if (node.is_zookeeper_broker()) continue;
    if (node.metadata || !node.unreadable.empty()) {
      found
          .problem(fmt::format("{} has a metadata log but no meta.properties, so Kafka does not start", node.path),
                   Advice(KafkaDocs::kProvisioning))
          .file(node);
    } else {
      found
          .problem(fmt::format("{} is not formatted, so Kafka does not start", node.path), advice_to_join(quorum, node))
          .file(node);
    }
  }
}

/// 16 bytes in unpadded URL-safe Base64.
bool is_uuid_text(std::string_view text) {
  if (text.ends_with("==")) text.remove_suffix(2);
  constexpr std::string_view kAlphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  return text.size() == 22 && text.find_first_not_of(kAlphabet) == std::string_view::npos;
}

void invalid_meta_properties(const Quorum& quorum, Findings& found) {
  for (const QuorumNode& node : quorum.nodes) {
    const auto refuse = [&](const char* key, const char* expected) {
      const std::string got =
          node.meta.contains(key) ? "'" + printable_value(key, node.meta.value(key)) + "'" : "no such key";
      found
          .problem(fmt::format("Kafka does not start with meta.properties of {}: {}: expected {}, got {}", node.path,
                               key, expected, got),
                   Advice(KafkaDocs::kProvisioning))
          .meta(node, key);
    };
    if (!node.meta.contains("version")) continue;
    const auto version = config_integer(node.meta.value("version"));
    if (!version || *version < 0) refuse("version", "0 or 1");
    if (version != 1) continue;
    if (!config_integer(node.meta.value("node.id"))) refuse("node.id", "an integer");
    if (!node.meta.contains("cluster.id")) refuse("cluster.id", "the cluster's id");
    if (node.meta.contains("directory.id") && !is_uuid_text(node.meta.value("directory.id"))) {
      refuse("directory.id", "a UUID of 22 Base64 characters");
    }
  }
}

/// The converse is valid: a migrated broker keeps version 0.
void formatted_for_kraft(const Quorum& quorum, Findings& found) {
  for (const QuorumNode& node : quorum.nodes) {
    if (!ignores_controllers(node) || config_integer(node.meta.value("version")) != 1) continue;
    found
        .problem(fmt::format("{} configures a ZooKeeper-mode broker, but meta.properties of {} has version 1, which "
                             "is for KRaft, so Kafka does not start",
                             node.settings_from, node.path),
                 Advice(KafkaDocs::kMigration))
        .setting(node, "zookeeper.connect")
        .meta(node, "version");
  }
}

void log_cannot_be_read(const Quorum& quorum, Findings& found) {
  for (const QuorumNode& node : quorum.nodes) {
    if (node.unreadable.empty() || node.unreadable_cause == FileError::Cause::kNewer) continue;
    cluster::Problem problem{fmt::format("the metadata log of {} cannot be read: {}", named(node), node.unreadable),
                             Advice(KafkaDocs::kDebugging)};
    if (node.unreadable_cause == FileError::Cause::kCorruptLog) {
      const QuorumNode* const member = intact_majority_without(quorum, node);
      if (member != nullptr && cluster_of(*member) == cluster_of(node)) {
        problem.advice = Advice(Remedy::kRefetchMetadata, {(std::filesystem::path(node.path) / kLogFolder).string()});
      } else {
        problem.what += fmt::format(
            ". Its files reach offset {} and epoch {}. The given files do not show a majority of voters with intact "
            "logs that reach as far, so this __cluster_metadata-0 may contain the last copy of committed metadata",
            node.corrupt_extent.end_offset, latest_epoch(node));
        problem.advice = Advice(KafkaDocs::kDiskReplacement);
      }
    }
    found.add(std::move(problem)).file(node, kLogFolder);
  }
}

/// Each controller that becomes active fails to write the bootstrap records into the empty log, and resigns.
void bootstrap_too_large(const Quorum& quorum, Findings& found) {
  const ClusterState* const metadata = quorum.newest_metadata();
  if (metadata != nullptr && !metadata->features.empty()) return;
  const kraft::node::ControllerConfig limits;
  for (const QuorumNode& node : quorum.nodes) {
    if (!node.bootstrap || (node.bootstrap->records <= limits.max_records_per_batch &&
                            node.bootstrap->bytes <= limits.raft.max_batch_bytes)) {
      continue;
    }
    found
        .problem(
            fmt::format("bootstrap.checkpoint of {} produces a batch of {} records and {} bytes, but the limit for the "
                        "metadata log is {} records and {} bytes, so no controller becomes active",
                        named(node), node.bootstrap->records, node.bootstrap->bytes, limits.max_records_per_batch,
                        limits.raft.max_batch_bytes),
            Advice(KafkaDocs::kProvisioning))
        .file(node);
  }
}

/// Only the first active controller's bootstrap records are used.
void bootstrap_versions_differ(const Quorum& quorum, Findings& found) {
  const ClusterState* const metadata = quorum.newest_metadata();
  if (metadata != nullptr && metadata->end_offset > 0) return;
  NodesByValue versions;
  for (const QuorumNode& node : quorum.members()) {
    if (!node.bootstrap || node.bootstrap->metadata_version == 0 || !quorum.votes(node)) continue;
    versions.add(std::string(kraft::metadata::metadata_version_name(node.bootstrap->metadata_version)), node);
  }
  if (versions.names().size() < 2) return;
  found.warning(fmt::format("the controllers were formatted with different metadata versions ({}), so the result of "
                            "the first election decides the cluster's version",
                            versions.text()),
                Advice(KafkaDocs::kProvisioning));
  for (const QuorumNode* node : versions.nodes()) found.file(*node);
}

using enum ProblemCode;
using enum Check::Scope;
constexpr Check kChecks[] = {
    {kNotFormatted, not_formatted, kKraft, kLogDirectory, false, true},
    {kInvalidMetaProperties, invalid_meta_properties, kAll, kLogDirectory},
    {kModeMismatch, formatted_for_kraft, kZookeeper, kLogDirectory | kConfiguration},
    {kUnreadableLog, log_cannot_be_read, kKraft, kLogDirectory, false, true},
    {kBootstrapTooLarge, bootstrap_too_large, kKraft, kLogDirectory},
    {kBootstrapMismatch, bootstrap_versions_differ, kKraft, kLogDirectory, true},
};

}  // namespace
}  // namespace storage_rules

std::span<const Check> storage_checks() { return storage_rules::kChecks; }

}  // namespace kraftsim::tools::checks
