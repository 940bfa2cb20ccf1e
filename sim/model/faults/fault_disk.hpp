// Faults of disks: slow, silent, refusing, lying, and those that damage what a log holds. fault.hpp says what each
// struct declares.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/model/faults/fault_keys.hpp"
#include "sim/model/spec/fault_words.hpp"
#include "sim/model/faults/applied_fault.hpp"
#include "sim/model/world/disk.hpp"
#include "sim/model/world/profile.hpp"

namespace kraftsim::cluster {

inline std::string disks_work_again(const Telling& of) { return of.disks("recovers", "recover"); }

struct SlowDiskFault {
  /// On top of the disk's own times; by itself it adds nothing.
  static world::DiskProfile nothing_extra() { return {.write = {}, .fsync = {}, .bandwidth_bytes_per_s = 0}; }

  Targets node{};
  world::DiskProfile disk = nothing_extra();
  Span length{};

  static constexpr FaultInfo kInfo{
      .name = "slow_disk",
      .what = "Slows a disk down. The values are added to the disk's normal latencies.",
      .example = R"({"node": "coordinator:leader", "fsync": {"p50": "5ms", "p99": "200ms"}, "for": "1m"})"};
  static constexpr FaultUse kUse{UseLevel::kSwarmDefault, /*position=*/10, /*frequency=*/1, OnBrokers::kAlways};
  [[nodiscard]] static FaultTraits traits() {
    return {FaultScope::kDisk, Mechanism::kSlowDisk, Termination::kNone,
            LostData::kNone, Persistence::kDegradation, FaultModes::kAll};
  }
  void randomize(kraft::Rng& rng);
  void keys(Keys& keys) {
    keys.targets(kNode, node.targets);
    keys.latency({.name = "write", .what = "Additional latency of a write to the page cache."}, disk.write);
    keys.latency({.name = "fsync", .what = "Additional latency of an fsync."}, disk.fsync);
    keys.rate({.name = "bandwidth", .what = "Throughput limit. Unlimited by default."}, disk.bandwidth_bytes_per_s);
    keys.span(kFor, length);
  }
  [[nodiscard]] std::vector<ValidationError> mistakes() const {
    if (disk != nothing_extra()) return {};
    return {{"", R"(expected at least one of "write", "fsync" and "bandwidth")"}};
  }
  [[nodiscard]] std::string text() const { return "slow disk of " + line(node); }
  [[nodiscard]] std::string told(const Telling& of) const { return of.disks("is slow", "are slow"); }
  [[nodiscard]] std::string over(const Telling& of) const {
    return of.disks("returns to normal speed", "return to normal speed");
  }
  static void set(ControlPlane& plane, NodeId node, const SlowDiskFault* to);
  friend bool operator==(const SlowDiskFault&, const SlowDiskFault&) = default;
};

struct StallDiskFault {
  Targets node{};
  Span length{};

  static constexpr FaultInfo kInfo{.name = "stall_disk",
                                   .what = "Stalls a disk: no write or fsync completes. A broker's appends block "
                                           "within 5 s on ext4, and on XFS once its page cache is full.",
                                   .example = R"({"node": "controller:1", "for": "10s"})"};
  static constexpr FaultUse kUse{UseLevel::kExploreDefault, /*position=*/9, /*frequency=*/2,
                                 OnBrokers::kOnRequest};
  [[nodiscard]] static FaultTraits traits() {
    return {FaultScope::kDisk, Mechanism::kDiskStall, Termination::kNone,
            LostData::kNone, Persistence::kNone, FaultModes::kAll};
  }
  static void randomize(kraft::Rng& /*rng*/) {}
  void keys(Keys& keys) {
    keys.targets(kNode, node.targets);
    keys.span(kFor, length);
  }
  [[nodiscard]] std::string text() const { return "stalled disk of " + line(node); }
  [[nodiscard]] std::string told(const Telling& of) const { return of.disks("stalls", "stall"); }
  [[nodiscard]] std::string over(const Telling& of) const { return disks_work_again(of); }
  void strike(FaultContext& context) const;
  friend bool operator==(const StallDiskFault&, const StallDiskFault&) = default;
};

struct FailDiskFault {
  Targets node{};
  world::DiskError error{};
  Span length{};

  static constexpr FaultInfo kInfo{
      .name = "fail_disk",
      .what = "Makes a disk return I/O errors. A process halts when a write fails, and does not start if it cannot "
              "read its disk. In both cases it is restarted when the fault ends.",
      .example = R"({"node": "active_controller", "error": "full", "for": "1m"})"};
  static constexpr FaultUse kUse{UseLevel::kOnRequest, /*position=*/13, /*frequency=*/1, OnBrokers::kNever};
  [[nodiscard]] static FaultTraits traits() {
    return {FaultScope::kDisk, Mechanism::kDiskError, Termination::kNone,
            LostData::kNone, Persistence::kFailure, FaultModes::kAll};
  }
  void randomize(kraft::Rng& rng) { error = rng.chance(1, 2) ? world::DiskError::kFull : world::DiskError::kWrite; }
  void keys(Keys& keys) {
    keys.targets(kNode, node.targets);
    keys.word<world::DiskError>({.name = "error", .what = "The type of error.", .required = true},
                                {{"full", world::DiskError::kFull},
                                 {"eio_write", world::DiskError::kWrite},
                                 {"eio_fsync", world::DiskError::kSync},
                                 {"eio_read", world::DiskError::kRead}},
                                error);
    keys.span(kForOrToTheEnd, length);
  }
  [[nodiscard]] std::string text() const {
    constexpr std::string_view kErrors[] = {"no error", "full", "EIO on write", "EIO on fsync", "EIO on read"};
    return "disk of " + line(node) + ": " + std::string(kErrors[static_cast<std::size_t>(error)]);
  }
  [[nodiscard]] std::string told(const Telling& of) const {
    return error == world::DiskError::kFull ? of.disks("is full", "are full")
                                            : of.disks("returns I/O errors", "return I/O errors");
  }
  [[nodiscard]] std::string over(const Telling& of) const { return disks_work_again(of); }
  static void set(ControlPlane& plane, NodeId node, const FailDiskFault* to);
  friend bool operator==(const FailDiskFault&, const FailDiskFault&) = default;
};

struct FailLogDirFault {
  Targets node{};
  std::int32_t directory = 0;

  static constexpr FaultInfo kInfo{
      .name = "fail_log_dir",
      .what = "Permanently fails one of a broker's log directories (`log_dirs`) and the replicas in it. The broker "
              "continues with its other directories, but exits if it loses the first, which contains the metadata log "
              "(kraft only).",
      .example = R"({"node": "broker:1"})"};
  static constexpr FaultUse kUse = kOnlyInScenarios;
  [[nodiscard]] static FaultTraits traits() {
    return {FaultScope::kDisk, Mechanism::kLogDirFailure, Termination::kNone,
            LostData::kLogDirectory, Persistence::kNone, FaultModes::kKraft};
  }
  void keys(Keys& keys) {
    keys.targets(kNode, node.targets);
    keys.number({.name = "directory",
                 .what = "Number of the directory, from 1. Defaults to the last working directory.",
                 .min = 1,
                 .max = 100},
                directory);
  }
  [[nodiscard]] std::string text() const {
    return "fail log directory " + (directory == 0 ? "" : std::to_string(directory) + " ") + "of " + line(node);
  }
  [[nodiscard]] std::string told(const Telling& of) const {
    return (of.one() ? "a log directory of " : "one log directory on each of ") + of.they("fails", "fails");
  }
  void strike(FaultContext& context) const;
  friend bool operator==(const FailLogDirFault&, const FailLogDirFault&) = default;
};

struct LyingFsyncFault {
  Targets node{};
  Span length{};

  static constexpr FaultInfo kInfo{
      .name = "lying_fsync",
      .what = "Makes a disk acknowledge fsync for data that is only cached. A power failure loses everything written "
              "since the fault began (kraft only).",
      .example = R"({"node": "controller:1", "for": "1m"})"};
  static constexpr FaultUse kUse = kOnlyInScenarios;
  [[nodiscard]] static FaultTraits traits() {
    return {FaultScope::kDisk, Mechanism::kNone, Termination::kNone,
            LostData::kSyncedWrites, Persistence::kLatent, FaultModes::kKraft};
  }
  void keys(Keys& keys) {
    keys.targets(kNode, node.targets);
    keys.span(kForOrToTheEnd, length);
  }
  [[nodiscard]] std::string text() const { return "lying fsync of " + line(node); }
  [[nodiscard]] std::string told(const Telling& of) const {
    return of.disks("reports", "report") + " successful fsyncs without persisting the data";
  }
  [[nodiscard]] std::string over(const Telling& of) const { return disks_work_again(of); }
  static void set(ControlPlane& plane, NodeId node, const LyingFsyncFault* to);
  friend bool operator==(const LyingFsyncFault&, const LyingFsyncFault&) = default;
};

// ---- bytes on a disk that are not what was written, unknown to the process until it reads its disk again ----

enum class DiskDamage : std::uint8_t {
  kBitRot,
  kLostWrite,    // of a batch, by default the last: the disk said that it had written it
  kMisdirected,  // of a batch, by default the last, onto another
};
enum class DamagedFile : std::uint8_t { kLog, kSnapshot, kQuorumState };

/// What is left open the disk decides, which alone knows what it holds; what it chose is kept, the same for every
/// further disk.
struct DamageFault {
  Targets node{};
  DiskDamage damage{};
  std::vector<std::int64_t> offsets{};  // of the damaged batches; empty: drawn, or as `damage` has it
  DamagedFile file{};                   // of bit rot, like all that follows
  std::optional<std::int64_t> byte{};   // from the front of the batch or the file
  std::optional<std::int64_t> bit{};    // of the byte, the lowest first

  static constexpr FaultUse kUse = kOnlyInScenarios;
  [[nodiscard]] static FaultTraits traits() {
    return {FaultScope::kDisk, Mechanism::kNone, Termination::kNone,
            LostData::kCorruption, Persistence::kNone, FaultModes::kKraft};
  }
  void keys(Keys& keys) {
    keys.targets(kNode, node.targets);
    keys.offsets(
        {.name = "offsets", .what = "Record offsets that select the batches to corrupt. Chosen automatically by "
                                    "default."},
        offsets);
  }
  [[nodiscard]] std::string text() const;
  [[nodiscard]] std::string told(const Telling& of) const;
  void strike(FaultContext& context);
  friend bool operator==(const DamageFault&, const DamageFault&) = default;
};

struct BitRotFault : DamageFault {
  static constexpr FaultInfo kInfo{
      .name = "bit_rot",
      .what = "Flips a bit in the metadata log or a related file. The node reads the corrupt file at its next start: "
              "it truncates the log at a batch with a bad checksum, and fails to start on a corrupt snapshot or "
              "quorum-state file. Corruption that no checksum covers is not detected (kraft only).",
      .example = R"({"node": "controller:1", "byte": 80})"};
  BitRotFault() : DamageFault{.damage = DiskDamage::kBitRot} {}
  void keys(Keys& keys) {
    DamageFault::keys(keys);
    keys.word<DamagedFile>({.name = "file", .what = "The file to corrupt: the log, the latest snapshot or "
                                                    "quorum-state."},
                           {{"log", DamagedFile::kLog},
                            {"snapshot", DamagedFile::kSnapshot},
                            {"quorum-state", DamagedFile::kQuorumState}},
                           file);
    keys.number({.name = "byte",
                 .what = "Byte position, from 0, within the batch (for the log) or the file (otherwise). Random by "
                         "default. In a batch, bytes 0 to 7 are the offset, 8 to 11 the length, 12 to 15 the epoch and "
                         "17 to 20 the checksum."},
                byte);
    keys.number({.name = "bit", .what = "Bit within the byte; 0 is the least significant. Random by default.",
                 .max = 7}, bit);
  }
  [[nodiscard]] std::vector<ValidationError> mistakes() const {
    if (offsets.empty() || file == DamagedFile::kLog) return {};
    return {{"offsets", "offsets apply only to the log; remove them or set \"file\": \"log\""}};
  }
};
struct LostWriteFault : DamageFault {
  static constexpr FaultInfo kInfo{
      .name = "lost_write",
      .what = "Drops a write that the disk acknowledged, by default the last one. Zeros take its place, and the node "
              "truncates the log there at its next start (kraft only).",
      .example = R"({"node": "controller:1"})"};
  LostWriteFault() : DamageFault{.damage = DiskDamage::kLostWrite} {}
};
struct MisdirectedWriteFault : DamageFault {
  static constexpr FaultInfo kInfo{
      .name = "misdirected_write",
      .what = "Redirects a write, by default the last one, to the position of another batch and leaves zeros in its "
              "own. At its next start the node truncates the log where it detects either. It does not detect a batch "
              "that replaced one of the same length (kraft only).",
      .example = R"({"node": "controller:1"})"};
  MisdirectedWriteFault() : DamageFault{.damage = DiskDamage::kMisdirected} {}
};

}  // namespace kraftsim::cluster
