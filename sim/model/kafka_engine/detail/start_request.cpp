// The fields of Start, in the order of docs/engine_protocol.md.
#include "sim/model/kafka_engine/detail/start_request.hpp"

#include <string>
#include <utility>
#include <vector>

#include "sim/model/kafka_engine/detail/controller_settings.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::external {
namespace start_fields {

std::vector<std::pair<std::string, std::string>> raft_settings(const kraft::raft::Config& config) {
  const auto ms = [](kraft::Duration duration) {
    return std::to_string(std::chrono::floor<std::chrono::milliseconds>(duration).count());
  };
  return {{keys::kQuorumElectionTimeout.name, ms(config.election_timeout)},
          {keys::kQuorumFetchTimeout.name, ms(config.fetch_timeout)},
          {keys::kQuorumElectionBackoffMax.name, ms(config.election_backoff_max)},
          {keys::kQuorumAppendLinger.name, ms(config.append_linger)},
          {keys::kQuorumRequestTimeout.name, ms(config.request_timeout)},
          {keys::kQuorumRetryBackoff.name, ms(config.retry_backoff)},
          {keys::kQuorumFetchMaxBytes.name, std::to_string(config.fetch_max_bytes)},
          {keys::kQuorumFetchSnapshotMaxBytes.name, std::to_string(config.fetch_snapshot_max_bytes)},
          {keys::kQuorumAutoJoinEnable.name, config.auto_join ? "true" : "false"},
          {keys::kMetadataMaxRetentionBytes.name, std::to_string(config.retention_bytes)},
          {keys::kMetadataMaxRetentionTime.name, ms(config.retention)},
          {keys::kMetadataLogCleanInterval.name, ms(config.clean_interval)}};
}

void write_nodes(FieldWriter& out, const std::vector<kraft::NodeId>& nodes) {
  out.count(nodes.size());
  for (const kraft::NodeId node : nodes) out.i32(node.value());
}

}  // namespace start_fields

FieldWriter start_request(const NodeStart& start, const kraft::raft::Durable& disk, RecordCodec& codec) {
  FieldWriter out;
  out.i64(static_cast<std::int64_t>(start.seed)).string(start.cluster_id).uuid(start.self.directory_id);
  out.boolean(start.runs_controller);

  auto settings = start_fields::raft_settings(start.config.raft);
  if (start.runs_controller) {
    for (auto& setting : controller_settings(start.config)) settings.push_back(std::move(setting));
  }
  if (start.incarnation_id) settings.emplace_back("kraftsim.incarnation.id", line(*start.incarnation_id));
  settings.insert(settings.end(), start.settings.begin(), start.settings.end());
  out.count(settings.size());
  for (const auto& [key, value] : settings) out.string(key).string(value);

  start_fields::write_nodes(out, start.configured_voters.ids());
  start_fields::write_nodes(out, start.config.raft.bootstrap_servers);
  out.quorum_state(disk.quorum_state).position(disk.log.start()).count(disk.snapshots.size());
  for (const kraft::records::SnapshotRef& snapshot : disk.snapshots) {
    out.position(kraft::raft::id_of(*snapshot)).bytes(codec.encode(snapshot));
  }
  FieldWriter log;
  for (const kraft::records::BatchRef& batch : disk.log.batches()) log.raw(codec.encode(batch));
  out.bytes(log.take());
  return out;
}

}  // namespace kraftsim::external
