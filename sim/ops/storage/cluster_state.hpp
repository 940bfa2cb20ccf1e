// ClusterState: what a cluster's metadata log says in the end: the newest snapshot, and the records after it.
//
// Of each thing it keeps the record that would make it as it is. It must not know scenarios.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "core/metadata/settings.hpp"
#include "core/protocol/record.hpp"
#include "sim/ops/log_file.hpp"

namespace kraftsim::tools {

struct ClusterState {
  struct Topic {
    std::string name;
    std::map<kraft::PartitionId, kraft::protocol::PartitionRecord> partitions{};
  };
  std::map<kraft::NodeId, kraft::protocol::RegisterBrokerRecord> brokers{};
  std::map<kraft::NodeId, kraft::protocol::RegisterControllerRecord> controllers{};
  std::optional<kraft::protocol::VotersRecord> voters{};  // none under kraft.version 0, where they are configured
  std::map<kraft::Uuid, Topic> topics{};
  std::map<std::string, std::int16_t> features{};
  kraft::metadata::Settings settings{};
  std::int64_t end_offset = 0;
  std::int64_t last_epoch = 0;  // of the last record

  /// Describes a feature level that is newer than this kraftsim; empty if there is none.
  [[nodiscard]] std::string newer_feature() const;
};

/// Reads a log directory (`log.dirs`, or the __cluster_metadata-0 in it), or one .checkpoint or .log file.
///
/// Records of a transaction that did not end count for nothing. Throws FileError, also if records are missing between
/// those that are there: what is left would tell of a cluster that never was.
/// Source: Kafka 4.1.1, MetadataLoader; KIP-868 for transactions.
[[nodiscard]] ClusterState read_cluster_state(const std::filesystem::path& path);

}  // namespace kraftsim::tools
