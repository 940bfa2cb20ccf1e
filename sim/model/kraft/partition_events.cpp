// Events are read from the difference between two images, so none is missed across a failover or a snapshot.
#include "sim/model/kraft/partition_events.hpp"

#include <algorithm>

#include "core/metadata/apply.hpp"

namespace kraftsim::kraft_host {
namespace {

cluster::PartitionFold::State fold_state(const kraft::metadata::Partition& partition) {
  return {.leader = partition.leader,
          .isr = {partition.isr.data(), partition.isr.size()},
          .is_offline = partition.leader == kraft::records::kNoLeader,
          .eligible = {partition.eligible_leader_replicas.data(), partition.eligible_leader_replicas.size()},
          .may_lack_records = partition.is_recovering};
}

/// `before` is null for a created partition, and `after` for a deleted one.
void fold_partition(cluster::PartitionFold& fold, const kraft::metadata::Partition* before,
                    const kraft::metadata::Partition* after) {
  const auto leader = [](const auto* each) { return each == nullptr ? std::nullopt : std::optional(each->leader); };
  fold.add_move(leader(before), leader(after));
  if (before != nullptr) fold.count_partition(before->replicas.size(), -1);
  if (after != nullptr) fold.count_partition(after->replicas.size(), 1);
  if (before == nullptr || after == nullptr) return;
  const cluster::PartitionFold::State was = fold_state(*before);
  const cluster::PartitionFold::State is = fold_state(*after);
  fold.add_isr_change(was, is);
  fold.add_election(was, is, after->replicas.front());
}

}  // namespace

PartitionEvents::Facts PartitionEvents::advance(kraft::NodeId controller,
                                                const kraft::Ref<kraft::metadata::Image>& image) {
  // ZooKeeper owns the metadata until a migration has copied all of them.
  if (image == image_ || image->migration == kraft::metadata::MigrationPhase::kBefore) return {};
  using kraft::metadata::Topic;
  fold_.count_topics(std::ssize(image->topics) - std::ssize(image_->topics));
  const Topic none;
  image_->topics.diff(image->topics, [&](const kraft::TopicId&, const Topic* before, const Topic* after) {
    const auto add = [&](kraft::PartitionId, const auto* was, const auto* is) { fold_partition(fold_, was, is); };
    (before == nullptr ? none : *before).partitions.diff((after == nullptr ? none : *after).partitions, add);
  });
  image_ = image;
  loss_reported_ = false;

  Facts facts;
  fold_.report(controller, facts);
  return facts;
}

std::int64_t PartitionEvents::missing_records(const kraft::raft::Log& log) const {
  if (log.start_offset() >= image_->end_offset) return 0;
  return std::max<std::int64_t>(0, image_->end_offset - log.end_offset_for_epoch(image_->epoch).offset);
}

std::optional<cluster::MetadataLost> PartitionEvents::take_loss(
    const kraft::raft::Log& log, const std::vector<kraft::records::SnapshotRef>& snapshots) {
  cluster::MetadataLost lost{.records = missing_records(log)};
  if (lost.records == 0 || std::exchange(loss_reported_, true)) return std::nullopt;
  kraft::Ref<kraft::metadata::Image> kept = kraft::share<kraft::metadata::Image>();
  if (!snapshots.empty() && !snapshots.back()->is_bootstrap()) kept = kraft::metadata::load(*snapshots.back());
  for (const kraft::records::BatchRef& batch : log.batches()) {
    if (batch->base_offset == kept->end_offset) kept = kraft::metadata::apply(kept, *batch);
  }
  for (const auto& [id, topic] : image_->topics) {
    const kraft::metadata::Topic* const survivor = kept->topics.find(id);
    if (survivor == nullptr) ++lost.topics;
    const std::int64_t partitions = survivor == nullptr ? 0 : std::ssize(survivor->partitions);
    lost.partitions += std::max<std::int64_t>(0, std::ssize(topic.partitions) - partitions);
  }
  return lost;
}

}  // namespace kraftsim::kraft_host
