// The disk's side of raft/step.hpp's duty 2, and what may go wrong with it.
#include "sim/model/kraft/stored_replica.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/crc.hpp>
#include <set>
#include <span>

#include "core/base/overloaded.hpp"
#include "core/node/recovery.hpp"
#include "core/records/bytes.hpp"
#include "sim/model/data/page_cache.hpp"

namespace kraftsim::kraft_host {
namespace {
/// What a file has where nothing was written.
std::string zeros(std::int64_t count) { return std::string(static_cast<std::size_t>(count), '\0'); }

/// Whether the first batches of a file have the checksums that they name. Reckoned here: what judges recovery must not
/// ask it.
bool has_right_checksums(const std::string& file, std::size_t batches) {
  constexpr std::size_t kLengthAt = 8;
  constexpr std::size_t kChecksumAt = 17;
  constexpr std::size_t kCheckedAt = 21;
  const auto number = [&](std::size_t at) {
    std::uint32_t value = 0;
    for (std::size_t i = at; i < at + 4; ++i) value = value << 8U | static_cast<unsigned char>(file[i]);
    return value;
  };
  for (std::size_t begin = 0; batches > 0; --batches) {
    if (file.size() < begin + kCheckedAt) return false;
    const std::size_t end = begin + kLengthAt + 4 + number(begin + kLengthAt);
    if (end > file.size() || end < begin + kCheckedAt) return false;
    boost::crc_optimal<32, 0x1EDC6F41, 0xFFFFFFFF, 0xFFFFFFFF, true, true> crc;  // CRC-32C
    crc.process_bytes(file.data() + begin + kCheckedAt, end - begin - kCheckedAt);
    if (crc.checksum() != number(begin + kChecksumAt)) return false;
    begin = end;
  }
  return true;
}

/// Turns over the bit that the fault names or, if it names none, learns here.
void turn_over(std::string& bytes, cluster::DamageFault& fault, kraft::Rng& rng) {
  if (!fault.byte) fault.byte = static_cast<std::int64_t>(rng.below(bytes.size()));
  if (!fault.bit) fault.bit = static_cast<std::int64_t>(rng.below(8));
  char& byte = bytes[static_cast<std::size_t>(*fault.byte) % bytes.size()];
  byte = static_cast<char>(static_cast<unsigned char>(byte) ^ (1U << static_cast<unsigned>(*fault.bit)));
}
}  // namespace

void StoredReplica::apply(const kraft::raft::Write& write) {
  kraft::raft::perform(stored_, write);
  const kraft::Offset end = stored_.log.end_offset();
  visit(kraft::overloaded{
                 [&](const kraft::raft::TruncateLog&) {
                   synced_ = std::min(synced_, end);
                   damaged_.erase(damaged_.lower_bound(end), damaged_.end());
                 },
                 [&](const kraft::raft::ResetLog&) {
                   synced_ = end;  // what the log held is in the snapshot
                   damaged_.clear();
                 },
                 [&](const kraft::raft::TrimLog&) {
                   const kraft::Offset start = stored_.log.start_offset();
                   synced_ = std::max(synced_, start);
                   damaged_.erase(damaged_.begin(), damaged_.lower_bound(start));
                 },
                 [&](const kraft::raft::WriteQuorumState&) { damaged_quorum_state_.reset(); },  // it is a new file
                 [&](const kraft::raft::WriteSnapshot&) { ++unfrozen_; },
                 [](const auto&) {},
             },
             write);
}

void StoredReplica::perform(const std::vector<kraft::raft::Write>& writes, bool sync, kraft::Time now) {
  write_back(now);
  const std::size_t unfrozen_before = unfrozen_;
  for (const kraft::raft::Write& write : writes) apply(write);
  if (unfrozen_ > unfrozen_before) unfrozen_since_ = now;
  if (sync) {
    synced_ = stored_.log.end_offset();
    unfrozen_ = 0;
  }
}

void StoredReplica::write_back(kraft::Time now) {
  if (dirty_since_ + data::kDirtyExpiry <= now) synced_ = stored_.log.end_offset();
  if (synced_ == stored_.log.end_offset()) dirty_since_ = now;  // the next append is at this time or later
  if (unfrozen_since_ + data::kDirtyExpiry <= now) unfrozen_ = 0;
}

void StoredReplica::crash(kraft::Time now, const cluster::CrashFault& how,
                          const std::vector<kraft::raft::Write>& in_flight) {
  write_back(now);
  const cluster::Unsynced outcome = how.unsynced_writes();
  drop_unfrozen(stored_);
  unfrozen_ = 0;
  if (how.machine && platter_) {
    stored_.log.truncate_to(synced_);
    // Two logs that agree on the offset and the epoch of their ends agree on all.
    forgot_ = forgot_ || !(platter_->log.end() == stored_.log.end()) ||
              !(platter_->quorum_state == stored_.quorum_state);
    stored_ = *platter_;
    synced_ = stored_.log.end_offset();
    damaged_.erase(damaged_.lower_bound(synced_), damaged_.end());
    return;
  }
  std::uint32_t kept = outcome == cluster::Unsynced::kSubset ? how.subset.value_or(0) : UINT32_MAX;
  const auto next_is_kept = [&kept] {
    const bool is_kept = (kept & 1U) != 0;
    kept = kept >> 1U | 1U << 31U;
    return is_kept;
  };
  if (outcome != cluster::Unsynced::kLost) {
    for (const kraft::raft::Write& write : in_flight) {
      if (!has_what_it_needs(write)) break;
      // A log makes way after the snapshot has its name, in a step of its own.
      const bool makes_way = holds_alternative<kraft::raft::TrimLog>(write) ||
                             holds_alternative<kraft::raft::ResetLog>(write);
      if (makes_way && !next_is_kept()) break;
      // The quorum-state file has its name before anything after it is written; a snapshot gets its own in its time.
      if (holds_alternative<kraft::raft::WriteQuorumState>(write) && !next_is_kept()) break;
      if (!holds_alternative<kraft::raft::WriteSnapshot>(write) || next_is_kept()) apply(write);
    }
    unfrozen_ = 0;  // those that got their names
    if (outcome == cluster::Unsynced::kKept && !how.machine) return;  // the batches stay in the page cache
    const auto& batches = stored_.log.batches();
    for (std::size_t i = stored_.log.index_of(synced_); i < batches.size(); ++i) {
      const bool is_kept = next_is_kept();
      const bool is_torn = outcome == cluster::Unsynced::kTorn && i + 1 == batches.size();
      if (is_kept && !is_torn && tail_.empty()) {
        synced_ = batches[i]->end_offset();
        continue;
      }
      std::string bytes = is_kept ? bytes_of(batches[i]) : zeros(batches[i]->size_bytes);
      if (is_torn) bytes.resize(how.torn_at.value_or(0) % bytes.size());
      tail_ += bytes;
    }
  }
  stored_.log.truncate_to(synced_);
  damaged_.erase(damaged_.lower_bound(synced_), damaged_.end());
}

void StoredReplica::drop_unfrozen(kraft::raft::Durable& disk) const {
  disk.snapshots.resize(disk.snapshots.size() - unfrozen_);
}

/// A log makes way only for a snapshot that is there.
bool StoredReplica::has_what_it_needs(const kraft::raft::Write& write) const {
  const auto is_here = [&](const kraft::raft::OffsetAndEpoch& id) {
    return std::ranges::any_of(stored_.snapshots, [&](const auto& s) { return kraft::raft::id_of(*s) == id; });
  };
  if (const auto* trim = get_if<kraft::raft::TrimLog>(&write)) return is_here(trim->snapshot_id);
  if (const auto* reset = get_if<kraft::raft::ResetLog>(&write)) return is_here(reset->snapshot_id);
  return true;
}

// ---- what really lies there ----

std::string StoredReplica::bytes_of(const kraft::records::BatchRef& batch) const {
  if (const auto damaged = damaged_.find(batch->base_offset); damaged != damaged_.end()) return damaged->second;
  const kraft::protocol::Bytes bytes = kraft::records::to_bytes(*batch);
  std::string text;
  text.reserve(bytes.size());
  for (const std::byte byte : bytes) text += std::to_integer<char>(byte);
  return text;
}

/// The log's file from the place of this batch on.
std::string StoredReplica::log_from(std::size_t index) const {
  std::string file;
  const auto& batches = stored_.log.batches();
  for (std::size_t i = index; i < batches.size(); ++i) file += bytes_of(batches[i]);
  return file + tail_;
}

bool StoredReplica::snapshot_is_damaged() const {
  return damaged_snapshot_ && !stored_.snapshots.empty() &&
         kraft::raft::id_of(*stored_.snapshots.back()) == damaged_snapshot_->first;
}

std::vector<kraft::node::File> StoredReplica::log_dir(const std::string& cluster_id,
                                                      const kraft::raft::ReplicaKey& key,
                                                      const kraft::raft::VoterSet& configured) const {
  std::vector<kraft::node::File> files = kraft::node::log_dir(cluster_id, key, stored_, configured);
  for (kraft::node::File& file : files) {
    if (file.path.ends_with(".log")) {
      if (!damaged_.empty() || !tail_.empty()) file.content = log_from(0);
    } else if (file.path.ends_with("quorum-state")) {
      if (damaged_quorum_state_) file.content = *damaged_quorum_state_;
    }
  }
  if (snapshot_is_damaged()) files.back().content = damaged_snapshot_->second;
  return files;
}

// ---- what a start makes of it ----

namespace {

StoredReplica::Recovery refusal(const char* file, const std::string& why) {
  return {.found = fmt::format("does not start: its {} cannot be read: {}", file, why), .usable = false};
}
std::string unnoticed(const char* file) { return fmt::format("does not notice that its {} is not as written", file); }
std::string harmless(const char* file) { return fmt::format("reads from its damaged {} what was written", file); }

}  // namespace

std::optional<StoredReplica::Recovery> StoredReplica::recover() {
  std::optional<Recovery> all;
  for (const auto step :
       {&StoredReplica::recover_log, &StoredReplica::recover_snapshot, &StoredReplica::recover_quorum_state}) {
    const std::optional<Recovery> found = (this->*step)();
    if (!found) continue;
    all = Recovery{.found = all ? all->found + "; " + found->found : found->found, .usable = found->usable};
    if (!all->usable) break;
  }
  synced_ = stored_.log.end_offset();  // a replica takes the log that it starts with for durable
  return all;
}

std::optional<StoredReplica::Recovery> StoredReplica::recover_log() {
  if (damaged_.empty() && tail_.empty()) return std::nullopt;
  const std::size_t first =
      damaged_.empty() ? stored_.log.batches().size() : stored_.log.index_of(damaged_.begin()->first);
  const std::vector<kraft::records::BatchRef> written(
      stored_.log.batches().begin() + static_cast<std::ptrdiff_t>(first), stored_.log.batches().end());
  const std::string file = log_from(first);
  kraft::raft::Log log = stored_.log;
  if (!written.empty()) log.truncate_to(written.front()->base_offset);
  const kraft::node::RecoveredLog found = kraft::node::recover_log(std::as_bytes(std::span(file)), log.end());
  if (!found.unusable.empty()) return refusal("log", found.unusable);

  bool as_written = true;
  for (std::size_t i = 0; i < found.batches.size(); ++i) {
    const bool same = i < written.size() && found.batches[i]->same_content(*written[i]);
    log.append(same ? written[i] : found.batches[i]);
    as_written = as_written && same;
  }
  damaged_.clear();
  tail_.clear();
  misled_ = misled_ || !as_written;
  took_garbled_ = took_garbled_ || !has_right_checksums(file, found.batches.size());
  forgot_ = forgot_ || log.end_offset() < synced_;
  stored_.log = std::move(log);
  synced_ = std::min(synced_, stored_.log.end_offset());
  std::string text = as_written ? "" : unnoticed("log");
  if (!found.cut.empty()) {
    text += fmt::format("{}cuts its log at offset {}: {}", text.empty() ? "" : "; ", line(stored_.log.end_offset()),
                        found.cut);
  }
  return Recovery{.found = text.empty() ? harmless("log") : text};
}

std::optional<StoredReplica::Recovery> StoredReplica::recover_snapshot() {
  if (!snapshot_is_damaged()) return std::nullopt;
  kraft::records::SnapshotRef& latest = stored_.snapshots.back();
  std::string why;
  const auto found = kraft::node::recover_snapshot(std::as_bytes(std::span(damaged_snapshot_->second)),
                                                   damaged_snapshot_->first, why);
  if (found == nullptr) return refusal("latest snapshot", why);
  // Its footer is always there, in the file or not.
  took_garbled_ = took_garbled_ || !has_right_checksums(damaged_snapshot_->second, found->batch_count - 1);
  damaged_snapshot_.reset();
  const auto same = [](const auto& a, const auto& b) { return a->same_content(*b); };
  if (std::ranges::equal(found->batches(), latest->batches(), same)) {
    return Recovery{.found = harmless("latest snapshot")};
  }
  misled_ = true;
  latest = found;
  return Recovery{.found = unnoticed("latest snapshot")};
}

std::optional<StoredReplica::Recovery> StoredReplica::recover_quorum_state() {
  if (!damaged_quorum_state_) return std::nullopt;
  std::string why;
  const auto found = kraft::node::recover_quorum_state(*damaged_quorum_state_, why);
  if (!found) return refusal("quorum-state file", why);
  damaged_quorum_state_.reset();
  const kraft::raft::QuorumStateData& written = stored_.quorum_state;
  // Version 0 of the file names no directories.
  const bool same_vote = found->voted_key.has_value() == written.voted_key.has_value() &&
                         (!found->voted_key || (found->voted_key->id == written.voted_key->id &&
                                                (found->voted_key->directory_id == kraft::DirectoryId() ||
                                                 found->voted_key->directory_id == written.voted_key->directory_id)));
  if (found->leader_epoch == written.leader_epoch && found->leader_id == written.leader_id && same_vote) {
    return Recovery{.found = harmless("quorum-state file")};
  }
  stored_.quorum_state = *found;
  misled_ = true;
  return Recovery{.found = unnoticed("quorum-state file")};
}

void StoredReplica::wipe() {
  StoredReplica empty;
  empty.predecessors_forgot_ =
      forgot() || synced_ > kraft::Offset(0) || !(stored_.quorum_state == empty.stored_.quorum_state);
  empty.misled_ = misled_;  // what a process made of it has long been said to others
  if (platter_) empty.platter_ = empty.stored_;
  empty.generation_ = generation_ + 1;
  *this = std::move(empty);
}

void StoredReplica::lie(bool lying) {
  if (!lying) {
    platter_.reset();
  } else if (!platter_) {
    platter_ = stored_;
    platter_->log.truncate_to(synced_);
    drop_unfrozen(*platter_);
  }
}

std::optional<std::size_t> StoredReplica::batch_at(std::int64_t offset) const {
  const auto& batches = stored_.log.batches();
  const auto after = std::ranges::upper_bound(batches, kraft::Offset(offset), {},
                                              [](const auto& batch) { return batch->base_offset; });
  if (after == batches.begin() || kraft::Offset(offset) >= stored_.log.end_offset()) return std::nullopt;
  return static_cast<std::size_t>(after - batches.begin()) - 1;
}

/// Puts bytes in the place of a batch, and of those after it if they are longer.
void StoredReplica::overwrite(std::size_t index, const std::string& bytes) {
  const auto& batches = stored_.log.batches();
  for (std::size_t at = 0; at < bytes.size() && index < batches.size(); ++index) {
    std::string place = bytes_of(batches[index]);
    const std::size_t size = std::min(place.size(), bytes.size() - at);
    damaged_[batches[index]->base_offset] = place.replace(0, size, bytes, at, size);
    at += size;
  }
}

bool StoredReplica::damage(cluster::DamageFault& fault, const kraft::raft::VoterSet& configured, kraft::Rng& rng) {
  if (fault.file == cluster::DamagedFile::kQuorumState) {
    if (!damaged_quorum_state_) damaged_quorum_state_ = kraft::node::quorum_state_file(stored_, configured).content;
    turn_over(*damaged_quorum_state_, fault, rng);
    return true;
  }
  if (fault.file == cluster::DamagedFile::kSnapshot) {
    if (stored_.snapshots.empty()) return false;
    const kraft::records::Snapshot& latest = *stored_.snapshots.back();
    if (!snapshot_is_damaged()) {
      damaged_snapshot_.emplace(kraft::raft::id_of(latest), kraft::node::snapshot_file(latest).content);
    }
    turn_over(damaged_snapshot_->second, fault, rng);
    return true;
  }
  const auto& batches = stored_.log.batches();
  std::set<std::size_t> struck;
  for (const std::int64_t offset : fault.offsets) {
    if (const auto index = batch_at(offset)) struck.insert(*index);
  }
  if (fault.offsets.empty() && !batches.empty()) {
    const std::size_t last = batches.size() - 1;
    if (fault.damage != cluster::DiskDamage::kBitRot) struck.insert(last);
    if (fault.damage != cluster::DiskDamage::kLostWrite) struck.insert(static_cast<std::size_t>(rng.below(last + 1)));
    for (const std::size_t index : struck) fault.offsets.push_back(batches[index]->base_offset.value());
  }
  if (struck.empty()) return false;
  if (fault.damage == cluster::DiskDamage::kBitRot) {
    for (const std::size_t index : struck) {
      std::string bytes = bytes_of(batches[index]);
      turn_over(bytes, fault, rng);
      damaged_[batches[index]->base_offset] = std::move(bytes);
    }
    return true;
  }
  const std::size_t last = *struck.rbegin();
  const std::string astray = bytes_of(batches[last]);
  for (const std::size_t index : struck) {
    if (fault.damage == cluster::DiskDamage::kLostWrite || index == last) {
      damaged_[batches[index]->base_offset] = zeros(batches[index]->size_bytes);
    } else {
      overwrite(index, astray);
    }
  }
  return true;
}

}  // namespace kraftsim::kraft_host
