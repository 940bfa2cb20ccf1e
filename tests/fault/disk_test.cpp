// What each disk fault does to writes, to what a disk holds, and to who depends on it.
#include "tests/fault/story.hpp"

#include <algorithm>

#include "core/records/record.hpp"

using namespace kraftsim::scenario;
using kraft::Epoch;
using kraft::Offset;
using kraft::Time;
using kraftsim::cluster::CrashFault;
using kraftsim::cluster::DamagedFile;
using kraftsim::cluster::DamageFault;
using kraftsim::cluster::DiskDamage;
using kraftsim::cluster::Unsynced;
using kraftsim::kraft_host::StoredReplica;
namespace raft = kraft::raft;

namespace {

/// Appends one batch of one record at each offset from `first` to `last`.
std::vector<raft::Write> appends(std::int64_t first, std::int64_t last) {
  raft::AppendBatches writes;
  for (std::int64_t offset = first; offset <= last; ++offset) {
    writes.batches.push_back(kraft::records::make_batch(
        Offset(offset), Epoch(1), Time{}, kraft::records::MetadataRecords{kraft::records::NoOpRecord{}}));
  }
  return {writes};
}

const raft::VoterSet kVoters(std::vector<raft::ReplicaKey>{{kraft::NodeId(1), {}}, {kraft::NodeId(2), {}}});

StoredReplica with_ten_batches() {
  StoredReplica disk;
  disk.perform(appends(0, 9), true, Time{});
  return disk;
}

raft::QuorumStateData epoch(std::int32_t number) { return {.leader_epoch = Epoch(number)}; }

std::string file_of(const StoredReplica& disk, std::string_view name) {
  for (kraft::node::File& file : disk.log_dir("cluster", {kraft::NodeId(1), {}}, kVoters)) {
    if (file.path.ends_with(name)) return std::move(file.content);
  }
  return {};
}

/// Damages it and says which offsets the fault chose.
std::vector<std::int64_t> damage(StoredReplica& disk, DamageFault fault, std::uint64_t seed = 1) {
  kraft::Rng rng(seed);
  CHECK(disk.damage(fault, kVoters, rng));
  return fault.offsets;
}

/// Three batches synced, two written since, one and the quorum state on their way.
struct Disk {
  StoredReplica replica;
  std::vector<raft::Write> in_flight = appends(5, 5);

  Disk() {
    replica.perform(appends(0, 2), true, Time{});
    replica.perform(appends(3, 4), false, Time{});
    in_flight.emplace_back(raft::WriteQuorumState{epoch(2)});
  }
  [[nodiscard]] std::string file(std::string_view name) const { return file_of(replica, name); }
  Offset end_after(const CrashFault& how) {
    replica.crash(Time(1s), how, in_flight);
    return replica.contents().log.end_offset();
  }
};

std::int64_t median_commit(std::string_view faults) {
  Story story(faults);
  auto times = story.end().result().measures.commit.total_ns;
  std::ranges::sort(times);
  return times.at(times.size() / 2);
}

/// The end of the log on a disk.
std::int64_t end_of(const Story& story, NodeId node) {
  return story.host(node).disk.contents().log.end_offset().value();
}

}  // namespace

TEST_CASE("slow writes and slow fsync") {
  const auto normal = median_commit("");
  for (const std::string what : {"write", "fsync"}) {
    CAPTURE(what);
    CHECK(median_commit(R"({"at": "1s", "slow_disk": {"node": "coordinators", ")" + what +
                        R"(": {"uniform": ["30ms", "40ms"]}, "for": "18s"}})") >= normal + 30'000'000);
  }
}

TEST_CASE("slow disk: bandwidth") {
  // A batch has more than 61 bytes, its header: 30 ms at the least.
  CHECK(median_commit(R"({"at": "1s", "slow_disk": {"node": "coordinators", "bandwidth": "2kB/s", "for": "18s"}})") >=
        median_commit("") + 30'000'000);
}

TEST_CASE("disk stall") {
  Story story(R"({"at": "2s", "stall_disk": {"node": "controller:2", "for": "3s"}})");
  const auto before = end_of(story.until(2100ms), coordinator_id(2));
  CHECK(end_of(story.until(4900ms), coordinator_id(2)) == before);
  CHECK(story.traced("[stalls]") >= 1);
  CHECK(end_of(story.until(6s), coordinator_id(2)) > before);
}

TEST_CASE("disk full: whoever writes dies of it and is started when there is room") {
  Story story(R"({"at": "2s", "fail_disk": {"node": "active_controller", "error": "full", "for": "5s"}})");
  const NodeId victim = story.until(1s).leader();
  CHECK(story.until(6s).process(victim) == ProcessState::kDown);
  CHECK(story.leader() != victim);
  CHECK(story.traced("[the disk refuses]") == 1);
  CHECK(story.until(8s).process(victim) == ProcessState::kUp);
}

TEST_CASE("room on a disk starts nobody who is down for another reason") {
  Story story(R"({"at": "2s", "crash": {"node": "controller:1", "restart_after": "10s"}},
                 {"at": "3s", "fail_disk": {"node": "controller:1", "error": "full", "for": "2s"}})");
  CHECK(story.until(9s).process(coordinator_id(1)) == ProcessState::kDown);
  CHECK(story.until(13s).process(coordinator_id(1)) == ProcessState::kUp);
}

TEST_CASE("EIO on write strikes all that write, and on fsync those that sync") {
  for (const auto& [error, broker] : {std::pair{"eio_write", ProcessState::kDown}, {"eio_fsync", ProcessState::kUp}}) {
    CAPTURE(error);
    Story story(R"({"at": "2s", "fail_disk": {"node": ["controller:1", "broker:1"], "for": "3s", "error": ")" +
                std::string(error) + R"("}})");
    story.until(4s);
    CHECK(story.process(coordinator_id(1)) == ProcessState::kDown);
    CHECK(story.process(broker_id(1)) == broker);
  }
}

TEST_CASE("EIO on read: a process that runs goes on and one that starts does not") {
  Story story(R"({"at": "2s", "fail_disk": {"node": "controller:1", "error": "eio_read", "for": "8s"}},
                 {"at": "4s", "crash": {"node": "controller:1", "restart_after": "1s"}})");
  CHECK(story.until(3500ms).process(coordinator_id(1)) == ProcessState::kUp);
  CHECK(story.until(9s).process(coordinator_id(1)) == ProcessState::kDown);
  CHECK(story.traced("[cannot read its disk]") == 1);
  CHECK(story.until(11s).process(coordinator_id(1)) == ProcessState::kUp);
}

TEST_CASE("a log directory of a broker fails: it goes on with the others, and without the first it ends") {
  const auto log_dirs = [](const Story& story) {
    const auto* controller = story.host(story.leader()).controller();
    return controller->committed_image()->brokers.find(broker_id(1))->log_dirs.size();
  };
  Story story(R"({"at": "2s", "fail_log_dir": {"node": "broker:1"}},
                 {"at": "4s", "fail_log_dir": {"node": "broker:1", "directory": 1}},
                 {"at": "5s", "start": {"node": "broker:1"}})",
              {.log_dirs = 3});
  CHECK(log_dirs(story.until(1900ms)) == 3);
  CHECK(log_dirs(story.until(3s)) == 2);
  CHECK(story.process(broker_id(1)) == ProcessState::kUp);
  CHECK(story.until(4500ms).process(broker_id(1)) == ProcessState::kDown);
  CHECK(story.until(10s).process(broker_id(1)) == ProcessState::kDown);  // it cannot read its metadata log
  CHECK(story.traced("the log directory with its metadata log has failed") == 1);
  // A broker with one directory has nothing to go on with; a controller has no other.
  Story one(R"({"at": "2s", "fail_log_dir": {"node": ["broker:1", "controller:1"]}})");
  CHECK(one.until(3s).process(broker_id(1)) == ProcessState::kDown);
  CHECK(one.process(coordinator_id(1)) == ProcessState::kUp);
}

TEST_CASE("unsynced writes lost or kept") {
  CHECK(Disk().end_after({.machine = true}) == Offset(3));
  CHECK(Disk().end_after({}) == Offset(6));
  Disk kept;
  CHECK(kept.end_after({.machine = true, .unsynced = Unsynced::kKept}) == Offset(6));
  CHECK(kept.replica.synced_end() == Offset(6));
  CHECK(kept.replica.contents().quorum_state == epoch(2));
  CHECK_FALSE(kept.replica.forgot());
  Story story(R"({"at": "4s", "crash": {"node": "broker:1", "restart_after": "1s"}},
                 {"at": "4s", "crash": {"node": "broker:2", "unsynced": "lost", "restart_after": "1s"}})");
  story.until(4500ms);
  CHECK(end_of(story, broker_id(1)) > end_of(story, broker_id(2)));
}

TEST_CASE("torn tail: the last write ends at any of its bytes, and the next start cuts it off") {
  const auto size = static_cast<std::uint32_t>(kraft::records::make_batch(
      Offset(5), Epoch(1), Time{}, kraft::records::MetadataRecords{kraft::records::NoOpRecord{}})->size_bytes);
  for (std::uint32_t at = 0; at < size; ++at) {
    CAPTURE(at);
    Disk torn;
    const auto whole = torn.file(".log").size();
    CHECK(torn.end_after({.unsynced = Unsynced::kTorn, .torn_at = at}) == Offset(5));
    CHECK(torn.file(".log").size() == whole + at);
    CHECK(torn.replica.recover().has_value() == (at > 0));
    CHECK(torn.replica.contents().log.end_offset() == Offset(5));
    CHECK(torn.file(".log").size() == whole);
    CHECK_FALSE(torn.replica.forgot());
    CHECK_FALSE(torn.replica.misled());
  }
  Story story(R"({"at": "4s", "crash": {"node": "active_controller", "machine": true, "unsynced": "torn",
                 "restart_after": "1s"}})");
  story.end();
  CHECK(story.executed().at(0).find("\"torn_at\": ") != std::string::npos);
  CHECK(story.result().verdict == Verdict::kHeld);
}

TEST_CASE("loss of unsynced data with any subset kept") {
  // Bits from the lowest: the quorum-state file comes after the batch that was in flight before it.
  CHECK(Disk().end_after({.unsynced = Unsynced::kSubset, .subset = 0b1110}) == Offset(6));
  CHECK(Disk().end_after({.unsynced = Unsynced::kSubset, .subset = 0b1010}) == Offset(4));
  CHECK(Disk().end_after({.unsynced = Unsynced::kSubset, .subset = 0b1100}) == Offset(3));
  Disk some;
  some.end_after({.unsynced = Unsynced::kSubset, .subset = 0b0001});
  CHECK(some.replica.contents().quorum_state == epoch(2));
  Story story(R"({"at": "4s", "every": "3s", "times": 4, "crash": {"node": "brokers", "machine": true,
                 "unsynced": "random", "restart_after": "1s"}})");
  story.end();
  CHECK(story.executed().at(0).find("\"subset\": ") != std::string::npos);
  CHECK(story.result().verdict == Verdict::kHeld);
}

TEST_CASE("bit rot: the next start cuts the log there") {
  Story story(R"({"at": "4s", "bit_rot": {"node": "controller:1", "byte": 30}},
                 {"at": "5s", "crash": {"node": "controller:1", "restart_after": "1s"}})");
  const auto before = end_of(story.until(4900ms), coordinator_id(1));
  story.until(5900ms);
  CHECK(end_of(story, coordinator_id(1)) >= before);  // nobody has noticed
  CHECK(story.traced("cuts its log") == 0);
  story.until(6001ms);
  CHECK(story.traced("cuts its log") == 1);
  CHECK(story.host(coordinator_id(1)).disk.forgot());
  StoredReplica disk = with_ten_batches();
  CHECK(damage(disk, {.damage = DiskDamage::kBitRot, .offsets = {4}, .byte = 30}) == std::vector<std::int64_t>{4});
  CHECK(disk.contents().log.end_offset() == Offset(10));
  CHECK(disk.recover()->found == "cuts its log at offset 4: the checksum of a batch is wrong");
  CHECK(disk.contents().log.end_offset() == Offset(4));
  CHECK(disk.synced_end() == Offset(4));
  CHECK(disk.forgot());
  CHECK_FALSE(disk.recover().has_value());
}

TEST_CASE("bit rot in what no checksum covers: a node takes a false epoch for its log's, and others with it") {
  // Byte 13 of a batch: its epoch is 65,536 too high.
  Story story(R"({"at": "4s", "bit_rot": {"node": "controller:1", "offsets": [40], "byte": 13, "bit": 0}},
                 {"at": "5s", "crash": {"node": "controller:1", "restart_after": "1s"}})");
  story.until(6001ms);
  CHECK(story.traced("does not notice that its log is not as written") == 1);
  CHECK(story.host(coordinator_id(1)).replica()->log().last_epoch() > Epoch(65'536));
  const RunResult result = story.end().result();
  CHECK(result.verdict != Verdict::kViolated);
  CHECK(story.host(coordinator_id(2)).replica()->epoch() > Epoch(65'536));
}

TEST_CASE("bit rot in a snapshot or a quorum-state file: the node does not start, or does not notice") {
  constexpr std::string_view kCrash = R"(, {"at": "5s", "crash": {"node": "controller:1", "restart_after": "1s"}})";
  // The first byte of quorum-state is the brace that opens it.
  Story refused(R"({"at": "4s", "bit_rot": {"node": "controller:1", "file": "quorum-state", "byte": 0, "bit": 0}})" +
                std::string(kCrash));
  CHECK(refused.until(8s).process(coordinator_id(1)) == ProcessState::kDown);
  CHECK(refused.traced("its quorum-state file cannot be read") == 1);
  CHECK(refused.end().result().verdict == Verdict::kHeld);

  StoredReplica disk = with_ten_batches();
  const auto snapshot = kraft::records::make_snapshot({.end_offset = Offset(4), .epoch = Epoch(1)}, {});
  disk.perform({raft::WriteSnapshot{snapshot}}, true, Time{});
  damage(disk, {.damage = DiskDamage::kBitRot, .file = DamagedFile::kSnapshot, .byte = 30});
  CHECK(disk.is_damaged());
  StoredReplica later = disk;
  const auto recovery = disk.recover();
  REQUIRE(recovery.has_value());
  CHECK_FALSE(recovery->usable);
  CHECK(recovery->found == "does not start: its latest snapshot cannot be read: the checksum of a batch is wrong");
  later.perform({raft::WriteSnapshot{kraft::records::make_snapshot({.end_offset = Offset(8), .epoch = Epoch(1)}, {})}},
                true, Time{});
  CHECK_FALSE(later.recover().has_value());  // nobody reads the older one
}

TEST_CASE("lost write") {
  StoredReplica disk = with_ten_batches();
  CHECK(damage(disk, {.damage = DiskDamage::kLostWrite}) == std::vector<std::int64_t>{9});
  disk.perform(appends(10, 12), true, Time{});
  CHECK(disk.recover()->found == "cuts its log at offset 9: a batch has a length of 0");
  CHECK(disk.forgot());
  Story story(R"({"at": "4s", "lost_write": {"node": "controller:1"}},
                 {"at": "5s", "crash": {"node": "controller:1", "restart_after": "1s"}})");
  CHECK(story.until(6100ms).traced("cuts its log") == 1);
}

TEST_CASE("misdirected write: what is as long as the batch in its place is not noticed there") {
  StoredReplica disk = with_ten_batches();
  const auto damaged = damage(disk, {.damage = DiskDamage::kMisdirected}, 2);
  REQUIRE(damaged.size() == 2);
  CHECK(damaged.back() == 9);
  CHECK(disk.recover()->found == "cuts its log at offset 9: a batch has a length of 0");
  // A longer one reaches into the next, of which no beginning is left.
  disk = with_ten_batches();
  disk.perform({raft::AppendBatches{{kraft::records::make_batch(
                   Offset(10), Epoch(1), Time{}, kraft::records::MetadataRecords(2, kraft::records::NoOpRecord{}))}}},
               true, Time{});
  CHECK(damage(disk, {.damage = DiskDamage::kMisdirected, .offsets = {3, 10}}) == std::vector<std::int64_t>{3, 10});
  disk.recover();
  CHECK(disk.contents().log.end_offset() == Offset(3));
  Story story(R"({"at": "4s", "misdirected_write": {"node": "controller:1"}},
                 {"at": "5s", "crash": {"node": "controller:1", "restart_after": "1s"}})");
  CHECK(story.until(6100ms).traced("cuts its log") == 1);
}

TEST_CASE("what is truncated and written again is whole again") {
  StoredReplica disk = with_ten_batches();
  damage(disk, {.damage = DiskDamage::kLostWrite, .offsets = {7}});
  disk.perform({raft::TruncateLog{Offset(6)}}, true, Time{});
  disk.perform(appends(6, 9), true, Time{});
  CHECK_FALSE(disk.recover().has_value());
}

TEST_CASE("lying fsync: a power failure takes what was synced meanwhile and a kill does not") {
  StoredReplica disk;
  disk.perform(appends(0, 2), true, Time{});
  disk.lie(true);
  disk.perform(appends(3, 4), true, Time{});
  CHECK(disk.synced_end() == Offset(5));
  StoredReplica killed = disk;
  killed.crash(Time(1s), {}, {});
  CHECK(killed.contents().log.end_offset() == Offset(5));
  StoredReplica honest = disk;
  honest.lie(false);
  honest.crash(Time(1s), {.machine = true}, {});
  CHECK(honest.contents().log.end_offset() == Offset(5));
  CHECK_FALSE(honest.forgot());
  disk.crash(Time(1s), {.machine = true}, {});
  CHECK(disk.contents().log.end_offset() == Offset(3));
  CHECK(disk.forgot());
}

TEST_CASE("durability lost by design makes a run inconclusive and not violated") {
  constexpr std::string_view kLie = R"({"at": "3s", "lying_fsync": {"node": "coordinators"}},
      {"at": "6s", "crash": {"node": "coordinators", "machine": true, "restart_after": "1s"}})";
  Story story(kLie);
  CHECK_FALSE(story.until(5s).run().durability_lost().has_value());
  const RunResult result = story.end().result();
  CHECK(result.verdict == Verdict::kInconclusive);
  CHECK_FALSE(result.invariant.has_value());
  INFO(result.detail);
  CHECK(result.detail.starts_with("unrecoverable by design: of 3 voters, controllers 1 to 3 lost synced writes on "
                                  "their disks; then LeaderCompleteness"));
  // Of four voters two quorums share two: one that forgets is not enough to excuse anything.
  Story four(R"({"at": "4s", "bit_rot": {"node": "controller:1", "offsets": [3], "byte": 30}},
                {"at": "5s", "crash": {"node": "controller:1", "restart_after": "1s"}})",
             {.controllers = 4});
  CHECK(four.until(7s).run().plane().forgetful().size() == 1);
  CHECK_FALSE(four.run().durability_lost().has_value());
}
