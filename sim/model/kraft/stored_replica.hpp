// StoredReplica: what a node's disk holds of its replica, and what crashes and disk faults leave of it.
//
// The quorum-state file is always written through (the core asks for a sync). Log batches that nobody synced, an
// observer's, sit in the page cache until the kernel writes the file back (sim/model/data/page_cache.hpp). They survive
// the end of the process and are lost with the power, unless the fault says otherwise. A snapshot that is not synced is
// lost whole: it gets its name only when it is (KAFKA-15312).
//
// Bytes are made only of what is damaged: the disk then keeps what really lies in the place of a batch or in a file. A
// process that runs does not notice (it has the page cache); the next one to start reads these bytes, as Kafka does
// with every start of its metadata log (KafkaMetadataLog opens it as not cleanly shut down, from recovery point 0), and
// core/node/recovery.hpp decides what they are worth.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/node/log_dir.hpp"
#include "core/raft/replica.hpp"
#include "core/raft/step.hpp"
#include "sim/model/faults/fault.hpp"

namespace kraftsim::kraft_host {

class StoredReplica {
 public:
  StoredReplica() = default;
  explicit StoredReplica(kraft::raft::Durable durable)
      : stored_(std::move(durable)), synced_(stored_.log.end_offset()) {}

  /// Performs writes that took effect at `now`.
  void perform(const std::vector<kraft::raft::Write>& writes, bool sync, kraft::Time now);
  /// Forgets what was not synced, or as much of it as `how` says; `in_flight` was being written.
  void crash(kraft::Time now, const cluster::CrashFault& how, const std::vector<kraft::raft::Write>& in_flight);
  struct Recovery {
    std::string found;   // "cuts its log at offset 812: the checksum of a batch is wrong"
    bool usable = true;  // if not, no process starts on this disk
  };
  /// What a start does first: it reads what is damaged, and syncs the log. Returns nothing if nothing is damaged.
  std::optional<Recovery> recover();
  /// A new, empty disk.
  void wipe();
  /// While no process runs.
  void delete_quorum_state() {
    stored_.quorum_state = {};
    damaged_quorum_state_.reset();
  }
  /// Disks that were here before this one.
  [[nodiscard]] std::uint64_t generation() const { return generation_; }

  /// While it lies, nothing that is synced would survive a power failure.
  void lie(bool lying);
  /// Damages it, and writes into the fault what that had left open; false: there was nothing to damage. `configured`:
  /// controller.quorum.voters.
  bool damage(cluster::DamageFault& fault, const kraft::raft::VoterSet& configured, kraft::Rng& rng);

  /// What was written on it, as far as crashes left it.
  [[nodiscard]] const kraft::raft::Durable& contents() const { return stored_; }
  /// The same as Kafka's files, with every damage in them.
  [[nodiscard]] std::vector<kraft::node::File> log_dir(const std::string& cluster_id,
                                                       const kraft::raft::ReplicaKey& key,
                                                       const kraft::raft::VoterSet& configured) const;
  /// The end of what would survive a crash that came now, as far as the disk's word can be relied on.
  [[nodiscard]] kraft::Offset synced_end() const { return synced_; }
  /// A record or a snapshot was written and not synced.
  [[nodiscard]] bool is_dirty() const { return synced_ < stored_.log.end_offset() || unfrozen_ > 0; }
  /// This disk, or one that was here before it, has lost something that it had called durable.
  [[nodiscard]] bool forgot() const { return forgot_ || predecessors_forgot_; }
  /// This disk has.
  [[nodiscard]] bool forgot_itself() const { return forgot_; }
  /// A process took something on it for whole that was not what had been written.
  [[nodiscard]] bool misled() const { return misled_; }
  /// One took for whole what fails its checksum.
  [[nodiscard]] bool took_garbled() const { return took_garbled_; }
  /// Something that it called durable is not what was written, which whoever starts next may find out.
  [[nodiscard]] bool is_damaged() const { return !damaged_.empty() || snapshot_is_damaged() || damaged_quorum_state_; }

 private:
  void apply(const kraft::raft::Write& write);
  void write_back(kraft::Time now);
  void drop_unfrozen(kraft::raft::Durable& disk) const;
  [[nodiscard]] bool has_what_it_needs(const kraft::raft::Write& write) const;
  [[nodiscard]] std::optional<std::size_t> batch_at(std::int64_t offset) const;
  [[nodiscard]] std::string bytes_of(const kraft::records::BatchRef& batch) const;
  [[nodiscard]] std::string log_from(std::size_t index) const;
  void overwrite(std::size_t index, const std::string& bytes);
  [[nodiscard]] bool snapshot_is_damaged() const;
  [[nodiscard]] std::optional<Recovery> recover_log();
  [[nodiscard]] std::optional<Recovery> recover_snapshot();
  [[nodiscard]] std::optional<Recovery> recover_quorum_state();

  kraft::raft::Durable stored_;
  kraft::Offset synced_{0};
  kraft::Time dirty_since_{};                                // the first append after `synced_`
  std::map<kraft::Offset, std::string> damaged_;             // what lies in the place of batches, by base offset
  std::string tail_;  // behind the log's last batch: what a crash left of writes that did not get through whole
  std::optional<std::pair<kraft::raft::OffsetAndEpoch, std::string>> damaged_snapshot_;
  std::optional<std::string> damaged_quorum_state_;
  std::optional<kraft::raft::Durable> platter_;              // of a disk that lies: what is really on it
  bool forgot_ = false;
  bool predecessors_forgot_ = false;
  bool misled_ = false;
  bool took_garbled_ = false;
  std::uint64_t generation_ = 0;
  std::size_t unfrozen_ = 0;  // of the snapshots, the last so many are not synced
  kraft::Time unfrozen_since_{};  // the last of them
};

}  // namespace kraftsim::kraft_host
