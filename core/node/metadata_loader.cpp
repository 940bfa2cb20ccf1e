// What is committed goes into the image in the order in which it comes; all of one piece of news in one step.
#include "core/node/metadata_loader.hpp"

#include <algorithm>

namespace kraft::node {

void MetadataLoader::step(Time now, const RaftNews& news, metadata::ApplyCache& cache, Effects& effects) {
  if (news.snapshot != nullptr) {
    image_ = cache.load(news.snapshot);
    last_append_time_ = news.snapshot->header.last_contained_log_timestamp;
    effects.work.records_applied += news.snapshot->record_count;
    generator_.reset(now);
  }
  if (!news.committed.empty()) image_ = cache.apply_all(image_, {&news.committed.front(), news.committed.size()});
  for (const records::BatchRef& batch : news.committed) {
    effects.work.records_applied += batch->count;
    generator_.applied(batch->size_bytes);
    last_append_time_ = batch->append_time;
  }
  if (news.quorum) quorum_ = *news.quorum;
  if (generator_.is_due(now)) make_snapshot(now, cache, effects);
  if (broker_) find_placed(news, effects);
}

/// Only for a broker that names its log directories.
void MetadataLoader::find_placed(const RaftNews& news, Effects& effects) const {
  const auto has_partitions = [](const records::BatchRef& batch) {
    return batch->has<records::PartitionRecord>() || batch->has<records::PartitionChangeRecord>();
  };
  if (news.snapshot == nullptr && std::ranges::none_of(news.committed, has_partitions)) return;
  const metadata::Broker* const self = image_->brokers.find(*broker_);
  if (self == nullptr || self->log_dirs.empty()) return;
  if (news.snapshot != nullptr) {  // what changed before its end is in no batch
    for (const metadata::TopicPartition& id : image_->replicas_on(*broker_)) effects.placed.push_back(id);
    return;
  }
  const auto look = [&](const auto& record) {
    const metadata::TopicPartition id{record.topic_id, record.partition_id};
    const metadata::Partition* const partition = image_->partition(id);
    if (partition != nullptr && metadata::contains(partition->replicas, *broker_)) effects.placed.push_back(id);
  };
  for (const records::BatchRef& batch : news.committed) {
    if (!has_partitions(batch)) continue;
    for (const records::MetadataRecord& record : get<records::MetadataRecords>(batch->records)) {
      if (const auto* made = get_if<records::PartitionRecord>(&record)) look(*made);
      const auto* change = get_if<records::PartitionChangeRecord>(&record);
      if (change == nullptr) continue;
      if (change->directories) look(*change);
      if (change->replicas && !metadata::contains(*change->replicas, *broker_)) {
        effects.placed.push_back({change->topic_id, change->partition_id});  // it may have left this broker
      }
    }
  }
}

void MetadataLoader::make_snapshot(Time now, metadata::ApplyCache& cache, Effects& effects) {
  records::Snapshot::Header header{.end_offset = image_->end_offset,
                                   .epoch = image_->epoch,
                                   .last_contained_log_timestamp = last_append_time_,
                                   .kraft_version = quorum_.kraft_version};
  if (quorum_.kraft_version > 0) header.voters = to_record(quorum_.voters);
  effects.to_raft.emplace_back(raft::CreateSnapshot{cache.save(image_, header)});
  generator_.reset(now);
}

}  // namespace kraft::node
