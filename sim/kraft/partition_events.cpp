// Events are read from the difference between two images, so none is missed across a failover or a snapshot.
#include "sim/kraft/partition_events.hpp"

#include <algorithm>
#include <map>

#include "core/metadata/apply.hpp"
#include "sim/kraft/partition_status.hpp"

namespace kraftsim::kraft_host {
namespace {

/// Sums up the differences between two images.
struct PartitionChangeSummary {
  using Partition = kraft::metadata::Partition;
  using Topic = kraft::metadata::Topic;

  LeadershipWriter& leaderships;
  cluster::TopicsCounted counts;
  std::map<std::pair<bool, kraft::NodeId>, cluster::IsrChanged> isrs{};
  cluster::LeadersElected preferred{.type = cluster::LeadersElected::Type::kPreferred};
  cluster::LeadersElected unclean{.type = cluster::LeadersElected::Type::kUnclean};
  cluster::LeadersMoved moved{};

  void add_topic(const kraft::TopicId& topic, const Topic* before, const Topic* after) {
    const Topic none;
    leaderships.begin_topic(topic, before, after);
    const auto leader = [](const Partition* partition) {
      return partition == nullptr ? std::nullopt : std::optional(partition->leader);
    };
    const auto add = [&](kraft::PartitionId id, const Partition* was, const Partition* is) {
      if (leader(was) != leader(is)) {
        ++moved.partitions;
        if (leader(was) == kraft::records::kNoLeader || is == nullptr) ++moved.repaired;
      }
      leaderships.add(id, was, is);
      count(was, -1);
      count(is, 1);
      if (was == nullptr || is == nullptr) return;
      add_isr_change(*was, *is, false);
      add_isr_change(*is, *was, true);
      add_election(*was, *is);
    };
    (before == nullptr ? none : *before).partitions.diff((after == nullptr ? none : *after).partitions, add);
  }

  void count(const Partition* partition, std::int64_t sign) {
    if (partition == nullptr) return;
    counts.partitions += sign;
    if (partition->replicas.size() == 1) counts.unreplicated += sign;
  }

  /// Counts the replicas that are in sync in `with` but not in `without`. An offline partition has none, although a
  /// controller without ELR keeps the last one in the ISR.
  void add_isr_change(const Partition& with, const Partition& without, bool joined) {
    if (with.leader == kraft::records::kNoLeader) return;
    const bool offline = without.leader == kraft::records::kNoLeader;
    for (const kraft::NodeId broker : with.isr) {
      if (!offline && kraft::metadata::contains(without.isr, broker)) continue;
      cluster::IsrChanged& change = isrs[{joined, broker}];
      change.joined = joined;
      ++change.partitions;
      if (offline && !joined && broker == with.leader) ++change.last_in_sync;
    }
  }

  void add_election(const Partition& before, const Partition& after) {
    using kraft::metadata::contains;
    if (after.leader == before.leader || after.leader == kraft::records::kNoLeader) return;
    const bool is_unclean = after.is_recovering && !contains(before.isr, after.leader) &&
                            !contains(before.eligible_leader_replicas, after.leader);
    // No other election replaces a leader that stays in the ISR.
    const bool is_preferred = after.leader == after.replicas.front() && contains(after.isr, before.leader);
    if (!is_unclean && !is_preferred) return;
    cluster::LeadersElected& elected = is_unclean ? unclean : preferred;
    ++elected.partitions;
    if (contains(elected.leaders, after.leader)) return;
    elected.leaders.insert(std::ranges::lower_bound(elected.leaders, after.leader), after.leader);
  }
};

}  // namespace

PartitionEvents::Facts PartitionEvents::advance(kraft::NodeId controller,
                                                const kraft::Ref<kraft::metadata::Image>& image,
                                                LeadershipWriter& leaderships) {
  // ZooKeeper owns the metadata until a migration has copied all of them.
  if (image == image_ || image->migration == kraft::metadata::MigrationPhase::kBefore) return {};
  PartitionChangeSummary summary{.leaderships = leaderships, .counts = counts_};
  summary.counts.topics = static_cast<std::int64_t>(image->topics.size());
  image_->topics.diff(image->topics, [&](const auto& id, const auto* before, const auto* after) {
    summary.add_topic(id, before, after);
  });
  leaderships.add_reconfigured(*image_);
  image_ = image;
  loss_reported_ = false;

  Facts facts;
  if (summary.moved.partitions > 0) facts.reserve(2 + summary.isrs.size());
  if (std::exchange(counts_, summary.counts) != summary.counts) facts.emplace_back(kraft::NodeId(-1), counts_);
  if (summary.moved.partitions > 0) facts.emplace_back(kraft::NodeId(-1), summary.moved);
  for (const auto& [key, change] : summary.isrs) facts.emplace_back(key.second, change);
  for (cluster::LeadersElected* elected : {&summary.preferred, &summary.unclean}) {
    if (elected->partitions > 0) facts.emplace_back(controller, std::move(*elected));
  }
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
