// One record per broker, topic and partition: whatever changed a thing since it was made is in the record that makes
// it. It must not know what was in the log.
#include "core/metadata/image_records.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace kraft::metadata {
namespace {

constexpr std::size_t kRecordsPerBatch = 1024;  // RaftSnapshotWriter, as SnapshotEmitter makes it

/// As they are in a record, where none is null.
records::Rare<records::Array<NodeId>> some(const auto& ids) {
  records::Rare<records::Array<NodeId>> result;
  if (!ids.empty()) result.emplace(ids.begin(), ids.end());
  return result;
}

void write_image(const Image& image, const records::RecordSink& sink) {
  records::MetadataRecords batch;
  batch.reserve(kRecordsPerBatch);
  const auto add = [&](auto&& record) {
    batch.emplace_back(std::forward<decltype(record)>(record));
    if (batch.size() < kRecordsPerBatch) return;
    sink(batch);
    batch.clear();
  };
  // Whoever reads the rest has to know metadata.version (FeaturesImage.write).
  const auto add_feature = [&](const std::string& name, std::int16_t level) {
    add(records::FeatureLevelRecord{.name = name, .feature_level = level});
  };
  const std::string first = "metadata.version";
  if (const std::int16_t* level = image.features.find(first)) add_feature(first, *level);
  for (const auto& [name, level] : image.features) {
    if (name != first) add_feature(name, level);
  }
  if (image.migration != MigrationPhase::kNone) {
    add(records::ZkMigrationStateRecord{static_cast<std::int8_t>(image.migration)});
  }
  for (const auto& [id, controller] : image.controllers) {
    add(records::RegisterControllerRecord{.controller_id = id,
                                          .incarnation_id = controller.incarnation_id,
                                          .zk_migration_ready = controller.can_migrate,
                                          .features = feature_list(controller.supported)});
  }
  for (const auto& [id, broker] : image.brokers) {
    add(records::RegisterBrokerRecord{.broker_id = id,
                                      .is_migrating_zk_broker = broker.is_migrating,
                                      .incarnation_id = broker.incarnation_id,
                                      .broker_epoch = broker.epoch,
                                      .features = feature_list(broker.supported),
                                      .rack = broker.rack,
                                      .fenced = broker.fenced,
                                      .in_controlled_shutdown = broker.in_controlled_shutdown,
                                      .log_dirs = {broker.log_dirs.begin(), broker.log_dirs.end()}});
  }
  for (const auto& [topic_id, topic] : image.topics) {
    add(records::TopicRecord{.name = topic.name, .topic_id = topic_id});
    for (const auto& [partition_id, partition] : topic.partitions) {
      std::vector<NodeId> last_known;
      if (partition.has_last_known_elr()) last_known.push_back(partition.last_known_leader);
      const Reassignment moving = partition.reassignment ? *partition.reassignment : Reassignment{};
      add(records::PartitionRecord{
          .partition_id = partition_id,
          .topic_id = topic_id,
          .replicas = {partition.replicas.begin(), partition.replicas.end()},
          .isr = {partition.isr.begin(), partition.isr.end()},
          .removing_replicas = {moving.removing.begin(), moving.removing.end()},
          .adding_replicas = {moving.adding.begin(), moving.adding.end()},
          .leader = partition.leader,
          .leader_recovery_state = partition.is_recovering ? records::kRecovering : records::kRecovered,
          .leader_epoch = partition.leader_epoch,
          .partition_epoch = partition.partition_epoch,
          .directories = partition.directories ? *partition.directories : Directories(),
          .eligible_leader_replicas = some(partition.eligible_leader_replicas),
          .last_known_elr = some(last_known)});
    }
  }
  for (records::MetadataRecord& record : settings_records(image.settings)) add(std::move(record));
  if (!batch.empty()) sink(batch);
}

}  // namespace

std::vector<records::MetadataRecords> image_records(const Image& image) {
  std::vector<records::MetadataRecords> batches;
  write_image(image, [&](const records::MetadataRecords& batch) { batches.push_back(batch); });
  return batches;
}

records::SnapshotRef snapshot_of(Ref<Image> image, records::Snapshot::Header header) {
  return share<records::Snapshot>(
      std::move(header), [kept = std::move(image)](const records::RecordSink& sink) { write_image(*kept, sink); });
}

}  // namespace kraft::metadata
