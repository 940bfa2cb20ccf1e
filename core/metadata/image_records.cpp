// One record per broker, topic and partition: whatever changed a thing since it was made is in the record that makes
// it. It must not know what was in the log.
#include "core/metadata/image_records.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "core/protocol/record.hpp"
#include "core/protocol/record_batch.hpp"

namespace kraft::metadata {
namespace {

constexpr std::size_t kRecordsPerBatch = 1024;  // RaftSnapshotWriter, as SnapshotEmitter makes it

/// As they are in a record, where none is null.
records::Rare<records::Array<NodeId>> some(const auto& ids) {
  records::Rare<records::Array<NodeId>> result;
  if (!ids.empty()) result.emplace(ids.begin(), ids.end());
  return result;
}

records::PartitionRecord record_of(const TopicPartition& id, const Partition& partition) {
  std::vector<NodeId> last_known;
  if (partition.has_last_known_elr()) last_known.push_back(partition.last_known_leader);
  const Reassignment moving = partition.reassignment ? *partition.reassignment : Reassignment{};
  return {.partition_id = id.partition_id,
          .topic_id = id.topic_id,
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
          .last_known_elr = some(last_known)};
}

/// Passes records to a sink in batches. Between calls, the batch is not full.
class BatchWriter {
 public:
  explicit BatchWriter(const records::RecordSink& sink) : sink_(&sink) { batch_.reserve(kRecordsPerBatch); }

  void add(records::MetadataRecord&& record) {
    batch_.push_back(std::move(record));
    if (batch_.size() == kRecordsPerBatch) flush();
  }
  void add(const TopicPartition& id, const Partition& partition) { add(record_of(id, partition)); }
  void flush() {
    if (!batch_.empty()) (*sink_)(batch_);
    batch_.clear();
  }

 private:
  const records::RecordSink* sink_;
  records::MetadataRecords batch_;
};

/// Measures the batches that a BatchWriter would write. All numbers in a PartitionRecord have a fixed width, so one
/// record is built for each combination of list lengths and optional fields, and not one for each partition.
class BatchSizer {
 public:
  void add(const records::MetadataRecord& record) { add_value(protocol::value_size(record)); }
  void add(const TopicPartition& id, const Partition& partition) {
    const Shape shape{.replicas = partition.replicas.size(),
                      .isr = partition.isr.size(),
                      .adding = partition.reassignment ? partition.reassignment->adding.size() : 0,
                      .removing = partition.reassignment ? partition.reassignment->removing.size() : 0,
                      .directories = partition.directories ? partition.directories->size() : 0,
                      .eligible = partition.eligible_leader_replicas.size(),
                      .has_last_known_elr = partition.has_last_known_elr(),
                      .is_recovering = partition.is_recovering};
    for (const auto& [known, size] : value_sizes_) {
      if (known == shape) return add_value(size);
    }
    add_value(value_sizes_.emplace_back(shape, protocol::value_size(record_of(id, partition))).second);
  }
  [[nodiscard]] const records::Snapshot::Extent& extent() const { return extent_; }

 private:
  struct Shape {
    std::size_t replicas, isr, adding, removing, directories, eligible;
    bool has_last_known_elr, is_recovering;
    friend bool operator==(const Shape&, const Shape&) = default;
  };

  void add_value(std::size_t size) {
    const auto offset_delta = static_cast<std::int32_t>(static_cast<std::size_t>(extent_.records++) % kRecordsPerBatch);
    if (offset_delta == 0) {
      ++extent_.batches;
      extent_.bytes += protocol::kBatchHeaderSize;
    }
    extent_.bytes += static_cast<std::int64_t>(protocol::record_size(offset_delta, /*key_size=*/0, size));
  }

  std::vector<std::pair<Shape, std::size_t>> value_sizes_;
  records::Snapshot::Extent extent_;
};

/// `out` is a BatchWriter or a BatchSizer.
void add_image(const Image& image, auto& out) {
  const auto add = [&](records::MetadataRecord&& record) { out.add(std::move(record)); };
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
    for (const auto& [partition_id, partition] : topic.partitions) out.add({topic_id, partition_id}, partition);
  }
  for (records::MetadataRecord& record : settings_records(image.settings)) add(std::move(record));
}

void write_image(const Image& image, const records::RecordSink& sink) {
  BatchWriter writer(sink);
  add_image(image, writer);
  writer.flush();
}

}  // namespace

std::vector<records::MetadataRecords> image_records(const Image& image) {
  std::vector<records::MetadataRecords> batches;
  write_image(image, [&](const records::MetadataRecords& batch) { batches.push_back(batch); });
  return batches;
}

records::SnapshotRef snapshot_of(Ref<Image> image, records::Snapshot::Header header) {
  BatchSizer sizer;
  add_image(*image, sizer);
  const auto source = [kept = std::move(image)](const records::RecordSink& sink) { write_image(*kept, sink); };
  return share<records::Snapshot>(std::move(header), sizer.extent(), source);
}

}  // namespace kraft::metadata
