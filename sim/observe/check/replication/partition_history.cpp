// Each batch of a replica is compared with the committed one once, unless the replica truncates it.
#include "sim/observe/check/replication/partition_history.hpp"

#include <algorithm>

#include "sim/observe/check/failure.hpp"

namespace kraftsim::check {

namespace partition_history {
namespace {

Finding finding(const InvariantInfo& info, std::string detail) { return {.info = &info, .detail = std::move(detail)}; }

bool has_batch(const std::deque<kraft_host::StoredBatch>& log, const kraft_host::StoredBatch& batch) {
  const auto found = std::ranges::lower_bound(log, batch.base, {}, &kraft_host::StoredBatch::base);
  return found != log.end() && *found == batch;
}

}  // namespace
}  // namespace partition_history

using kraft::metadata::contains;
using kraft_host::ReplicaUpdate;
using kraft_host::StoredBatch;

void PartitionHistory::replay(const kraft::records::PartitionRecord& record) {
  assigned_.assign(record.replicas.begin(), record.replicas.end());
  isr_.assign(record.isr.begin(), record.isr.end());
  leader_ = record.leader;
  epoch_ = record.leader_epoch;
}

void PartitionHistory::replay(const kraft::records::PartitionChangeRecord& record) {
  const auto replace = [](std::vector<kraft::NodeId>& nodes, const auto& changed) {
    if (changed) nodes.assign(changed->begin(), changed->end());
  };
  // The known bug unclean_cancellation: the cancellation of a reassignment elects a replica without marking that.
  const auto is_dropped = [&](kraft::NodeId id) {
    return contains(adding_, id) && record.replicas && !contains(*record.replicas, id);
  };
  const auto is_ineligible = [&](kraft::NodeId id) { return !contains(elr_, id); };
  const bool is_unclean_cancellation = (record.adding_replicas || record.removing_replicas) && record.isr &&
                                       std::ranges::all_of(isr_, is_dropped) &&
                                       std::ranges::any_of(*record.isr, is_ineligible);
  if (is_unclean_cancellation) unclean_epoch_ = epoch_ + 1;
  replace(adding_, record.adding_replicas);
  replace(assigned_, record.replicas);
  replace(isr_, record.isr);
  replace(elr_, record.eligible_leader_replicas);
  const kraft::NodeId leader = record.leader == kraft::records::kNoLeaderChange ? leader_ : record.leader;
  std::erase_if(removed_in_elr_, [&](kraft::NodeId id) { return id != leader && !contains(elr_, id); });
  for (const kraft::NodeId member : elr_) {
    if (!contains(assigned_, member)) removed_in_elr_.insert(member);
  }
  for (auto& [broker, replica] : replicas_) {
    // A broker that starts deletes such a log before the log is observed.
    if (!contains(assigned_, broker)) replica.has_lost_writes = true;
  }
  if (record.directories && !record.replicas) has_new_directory_ = true;
  if (record.leader_recovery_state >= 0) is_recovering_ = record.leader_recovery_state == 1;
  if (record.leader == kraft::records::kNoLeaderChange) return;
  leader_ = record.leader;
  epoch_ += 1;
  has_new_directory_ = false;
  was_elr_cleared_ = was_elr_cleared_ && leader_ == kraft::records::kNoLeader;
  if (is_recovering_ && leader_ != kraft::records::kNoLeader) unclean_epoch_ = epoch_;
}

void PartitionHistory::clear_elr() {
  elr_.clear();
  was_elr_cleared_ = isr_.empty();
  has_min_isr_changed_ = true;
}

std::optional<Finding> PartitionHistory::apply(const ReplicaUpdate& update, const BrokerConditions& brokers) {
  using UpdateKind = ReplicaUpdate::Kind;
  Replica& replica = replicas_[update.broker];
  switch (update.kind) {
    case UpdateKind::kLoaded:
    case UpdateKind::kCreated:
    case UpdateKind::kChanged: return change(update, brokers);
    case UpdateKind::kOpened: return lead(update.broker, brokers);
    case UpdateKind::kRemoved: replica = {}; break;
    case UpdateKind::kStopped: replica.position.leader = kraft::records::kNoLeader; break;
    case UpdateKind::kLostWrites: replica.has_lost_writes = true; break;
    case UpdateKind::kWiped: replica = {.has_lost_writes = true}; break;
  }
  return std::nullopt;
}

Broken PartitionHistory::dropped_records(const ReplicaUpdate& update, const Replica& before) const {
  const auto& was = before.position;
  const auto& now = update.position;
  if (now.start > deletable_) {
    return failure("starts at ", now.start, ", but only the records before ", deletable_, " may be deleted");
  }
  if (update.kind == ReplicaUpdate::Kind::kLoaded && !before.has_lost_writes && !before.batches.empty() &&
      now.end < before.batches.back().end) {
    return failure("ended at ", was.end, " before its restart, and ends at ", now.end);
  }
  if (was.leader != update.broker || now.leader != update.broker) return {};
  if (update.kept < was.end) return failure("is the leader, but was truncated from ", was.end, " to ", update.kept);
  if (now.high_watermark >= was.high_watermark) return {};
  return failure("is the leader, but its high watermark fell from ", was.high_watermark, " to ", now.high_watermark);
}

std::optional<Finding> PartitionHistory::change(const ReplicaUpdate& update, const BrokerConditions& brokers) {
  name_ = update.name;
  deletable_ = std::max(deletable_, update.deletable);
  Replica& replica = replicas_[update.broker];
  if (const Broken reason = dropped_records(update, replica)) {
    return partition_history::finding(kRetained, *failure(name_, " on n", update.broker, " ", *reason));
  }
  // The first metadata that the broker has applied lacked the replica, so it took the log for a stray one.
  if (update.kind == ReplicaUpdate::Kind::kCreated && !replica.batches.empty() && !replica.has_lost_writes) {
    return Finding{.info = &kRetained,
                   .detail = *failure(name_, " on n", update.broker, " ended at ", replica.position.end,
                                      " before its restart, and has a new log"),
                   .signature = KnownBugId::kStaleLeaderAtStart};
  }
  const auto& now = update.position;
  const bool has_advanced =
      update.kind == ReplicaUpdate::Kind::kChanged && now.high_watermark > replica.position.high_watermark;
  if (update.kind == ReplicaUpdate::Kind::kLoaded && now.start < replica.position.start) {
    returned_until_ = std::max(returned_until_, replica.position.start);
  }
  if (has_advanced && update.forgotten.value() >= 0) replicas_[update.forgotten].forgotten_until = now.high_watermark;
  if (has_advanced && now.leader == update.broker && has_min_isr_changed_ && !update.is_under_min_isr) {
    for (const kraft::NodeId member : elr_) replicas_[member].outdated_min_isr_until = now.high_watermark;
  }
  auto& batches = replica.batches;
  while (!batches.empty() && batches.back().end > update.kept) batches.pop_back();
  batches.insert(batches.end(), update.appended.begin(), update.appended.end());
  while (!batches.empty() && batches.front().end <= now.start) batches.pop_front();
  replica.verified = std::min(replica.verified, update.kept);
  replica.position = now;
  replica.ignored_high_watermark = update.ignored_high_watermark;

  if (now.leader == update.broker) return lead(update.broker, brokers);
  if (!has_advanced || unclean_epoch_ || now.epoch < first_epoch_) return std::nullopt;
  if (now.high_watermark <= high_watermark_) return check_agreement(update.broker, replica);
  return partition_history::finding(
      kAgree, *failure(name_, " on n", update.broker, " has the high watermark ", now.high_watermark,
                       ", but its leaders have committed only up to ", high_watermark_));
}

const StoredBatch* PartitionHistory::first_missing(Replica& replica) const {
  // A replica need not have deleted records, but its log must not end before them: it would reuse their offsets.
  const kraft::Offset deleted = std::min(start_, replica.position.end);
  const kraft::Offset from = std::max({replica.verified, replica.position.start, deleted});
  for (const StoredBatch& batch : committed_from(from)) {
    if (!partition_history::has_batch(replica.batches, batch)) return &batch;
    replica.verified = batch.end;
  }
  return nullptr;
}

std::span<const StoredBatch> PartitionHistory::committed_from(kraft::Offset offset) const {
  return {std::ranges::upper_bound(committed_, offset, {}, &StoredBatch::end), committed_.end()};
}

/// A leader has no epochs of deleted records, so it lets a follower keep whatever it has at their offsets.
bool PartitionHistory::has_other_deleted_records(const Replica& replica) const {
  for (const StoredBatch& batch : committed_from(replica.position.start)) {
    if (batch.base >= start_) break;
    if (!partition_history::has_batch(replica.batches, batch)) return true;
  }
  return false;
}

std::optional<Finding> PartitionHistory::check_agreement(kraft::NodeId broker, Replica& replica) const {
  const StoredBatch* const missing = first_missing(replica);
  const auto& position = replica.position;
  if (missing == nullptr || std::max({missing->base, position.start, start_}) >= position.high_watermark)
    return std::nullopt;
  return Finding{.info = &kAgree,
                 .detail = *failure(name_, " on n", broker, " has the high watermark ", position.high_watermark,
                                    ", but other records than the committed ones of leader epoch ", missing->epoch,
                                    " at offset ", missing->base),
                 .signature = why_missing(broker, *missing)};
}

std::optional<KnownBugId> PartitionHistory::why_missing(kraft::NodeId broker, const StoredBatch& batch) const {
  if (removed_in_elr_.contains(broker)) return KnownBugId::kEmptyReplicaElected;
  if (batch.base < replicas_.at(broker).forgotten_until) return KnownBugId::kIsrExpansionForgotten;
  if (batch.base < replicas_.at(broker).outdated_min_isr_until) return KnownBugId::kRaisedMinIsrUnknownToLeader;
  return batch.base < returned_until_ ? std::optional(KnownBugId::kDeletedRecordsReturn) : std::nullopt;
}

/// Without ELR, the controller keeps the last member in the ISR whatever has happened to its disk.
bool PartitionHistory::permits_loss_by(kraft::NodeId broker, const BrokerConditions& brokers) {
  return !brokers.has_elr && isr_ == std::vector{broker} && replicas_[broker].has_lost_writes;
}

std::optional<Finding> PartitionHistory::lead(kraft::NodeId broker, const BrokerConditions& brokers) {
  Replica& replica = replicas_[broker];
  const auto& position = replica.position;
  if (position.leader != broker || !brokers.open.contains(broker)) return std::nullopt;
  if (position.epoch < unclean_epoch_.value_or(first_epoch_)) return std::nullopt;
  if (unclean_epoch_ || permits_loss_by(broker, brokers)) {
    unclean_epoch_.reset();
    first_epoch_ = position.epoch;
    committed_.clear();
    start_ = high_watermark_ = kraft::Offset(0);
    replica.has_lost_writes = false;
    for (auto& [id, each] : replicas_) each.verified = kraft::Offset(0);
  }
  if (auto violation = check_agreement(broker, replica)) return violation;
  if (has_other_deleted_records(replica)) returned_until_ = std::max(returned_until_, start_);
  start_ = std::max(start_, position.start);
  auto batch = std::ranges::upper_bound(replica.batches, high_watermark_, {}, &StoredBatch::end);
  for (; batch != replica.batches.end() && batch->end <= position.high_watermark; ++batch) committed_.push_back(*batch);
  high_watermark_ = std::max(high_watermark_, position.high_watermark);
  return std::nullopt;
}

std::optional<Finding> PartitionHistory::check_in_sync(const BrokerConditions& brokers) {
  if (unclean_epoch_) return std::nullopt;
  for (const auto* members : {&isr_, &elr_}) {
    for (const kraft::NodeId member : *members) {
      const bool was_removed = removed_in_elr_.contains(member);
      if (was_removed && members == &elr_) continue;  // that known bug does harm only if the member is elected
      if (brokers.unreported_loss.contains(member) || permits_loss_by(member, brokers)) continue;
      Replica& replica = replicas_[member];
      if (const StoredBatch* const missing = first_missing(replica)) {
        return Finding{.info = &kInSync,
                       .detail = *failure("n", member, " is in the ", members == &isr_ ? "ISR" : "ELR", " of ", name_,
                                          ", but lacks the committed records of leader epoch ", missing->epoch,
                                          " at offset ", missing->base, "; its log ends at ", replica.position.end),
                       .signature = why_missing(member, *missing)};
      }
      replica.has_lost_writes = false;
    }
  }
  return std::nullopt;
}

std::optional<KnownBugId> PartitionHistory::why_leaderless() const {
  if (leader_ != kraft::records::kNoLeader) return std::nullopt;
  // A ClearElrRecord also clears the last known leader.
  if (was_elr_cleared_) return KnownBugId::kClearedElrBlocksElection;
  // PartitionChangeBuilder.canElectLastKnownLeader requires an empty ELR.
  const auto is_assigned = [&](kraft::NodeId member) { return contains(assigned_, member); };
  if (!elr_.empty() && std::ranges::none_of(elr_, is_assigned)) return KnownBugId::kRemovedReplicaBlocksElection;
  // handleAssignReplicasToDirs judges the candidates by their former directories.
  return has_new_directory_ ? std::optional(KnownBugId::kReplacedDiskNotElected) : std::nullopt;
}

std::optional<Finding> PartitionHistory::pending_recovery(const std::vector<kraft::NodeId>& healed) {
  const auto is_healed = [&](kraft::NodeId broker) { return contains(healed, broker); };
  if (!std::ranges::all_of(assigned_, is_healed)) return std::nullopt;
  if (leader_ == kraft::records::kNoLeader) {
    return Finding{.info = &kRecovers, .detail = name_ + " has no leader", .signature = why_leaderless()};
  }
  const kraft::Offset end = replicas_[leader_].position.end;
  recovery_target_ = std::min(end, recovery_target_.value_or(end));
  std::optional<Finding> known;  // must not hide another replica's failure
  for (const kraft::NodeId broker : assigned_) {
    if (!contains(isr_, broker)) {
      return partition_history::finding(kRecovers, *failure("n", broker, " is not in the ISR of ", name_));
    }
    const Replica& replica = replicas_[broker];
    const auto& position = replica.position;
    if (position.epoch == epoch_ && position.high_watermark >= *recovery_target_) continue;
    Finding behind =
        partition_history::finding(kRecovers, *failure(name_, " on n", broker, " has the high watermark ",
                                                       position.high_watermark, " in leader epoch ", position.epoch,
                                                       ", expected ", *recovery_target_, " in epoch ", epoch_));
    if (position.epoch != epoch_ || replica.ignored_high_watermark < *recovery_target_) return behind;
    behind.signature = KnownBugId::kFollowerMissesHighWatermark;
    known = std::move(behind);
  }
  return known;
}

}  // namespace kraftsim::check
