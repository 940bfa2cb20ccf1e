// A log, a snapshot and a quorum-state file, each with every one of its bits turned over in turn.
#include "core/node/recovery.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <span>

#include "core/node/log_dir.hpp"
#include "core/protocol/record.hpp"

namespace kraft::node {
namespace {

using records::BatchRef;
using records::MetadataRecords;

/// Two epochs, batches of several lengths, the last two of the same.
raft::Durable a_disk() {
  raft::Durable disk;
  const auto append = [&](int epoch, auto records) {
    disk.log.append(records::make_batch(disk.log.end_offset(), Epoch(epoch), at_nanos(5'000'000), std::move(records)));
  };
  append(1, records::ControlRecords{records::LeaderChangeMessage{.leader_id = NodeId(1)}});
  append(1, MetadataRecords{records::TopicRecord{.name = "orders", .topic_id = {.high = 0, .low = 7}}});
  append(3, records::ControlRecords{records::LeaderChangeMessage{.leader_id = NodeId(2)}});
  append(3, MetadataRecords{records::FenceBrokerRecord{.id = NodeId(101)}, records::NoOpRecord{}});
  append(3, MetadataRecords{records::NoOpRecord{}});
  append(3, MetadataRecords{records::NoOpRecord{}});
  disk.quorum_state = {.leader_epoch = Epoch(3), .leader_id = NodeId(2), .voted_key = raft::ReplicaKey{NodeId(2), {}}};
  disk.snapshots.push_back(records::make_snapshot(
      {.end_offset = Offset(2), .epoch = Epoch(1)},
      {{records::TopicRecord{.name = "orders", .topic_id = {.high = 0, .low = 7}}}, {records::NoOpRecord{}}}));
  return disk;
}

const raft::VoterSet kVoters(std::vector<raft::ReplicaKey>{{NodeId(1), {}}, {NodeId(2), {}}, {NodeId(3), {}}});

std::string file_of(const raft::Durable& disk, std::string_view end) {
  for (File& file : log_dir("cluster", {NodeId(1), {}}, disk, kVoters)) {
    if (file.path.ends_with(end)) return std::move(file.content);
  }
  return {};
}

RecoveredLog recover(const std::string& file) {
  return recover_log(std::as_bytes(std::span(file)), {.offset = Offset(0), .epoch = Epoch(0)});
}

void turn_over_each_bit(std::string file, const std::function<void(const std::string&, std::size_t, int)>& look) {
  for (std::size_t byte = 0; byte < file.size(); ++byte) {
    for (int bit = 0; bit < 8; ++bit) {
      const char was = file[byte];
      file[byte] = static_cast<char>(static_cast<unsigned char>(was) ^ (1U << static_cast<unsigned>(bit)));
      look(file, byte, bit);
      file[byte] = was;
    }
  }
}

}  // namespace

TEST_CASE("a log that was not damaged is recovered as it is, and so is one that ends within a batch") {
  const raft::Durable disk = a_disk();
  const std::string file = file_of(disk, ".log");
  for (std::size_t size = 0; size <= file.size(); ++size) {
    CAPTURE(size);
    const RecoveredLog found = recover(file.substr(0, size));
    std::size_t whole = 0;
    for (std::size_t i = 0; i < found.batches.size(); ++i) {
      CHECK(found.batches[i]->same_content(*disk.log.batches()[i]));
      whole += static_cast<std::size_t>(found.batches[i]->size_bytes);
    }
    CHECK(whole <= size);
    CHECK(found.unusable.empty());
    CHECK(found.cut.empty() == (whole == size));
  }
  CHECK(recover(file).batches.size() == disk.log.batches().size());
}

TEST_CASE("a batch may say any time: one beyond every clock's reach is far in the future, and no wrap-around") {
  protocol::DefaultRecordBatch batch{.base_timestamp = INT64_MAX, .max_timestamp = INT64_MAX};
  batch.records.push_back(protocol::in_batch(records::MetadataRecord(records::NoOpRecord{}), 0));
  const RecoveredLog found = recover_log(protocol::write_batch(batch), {});
  REQUIRE(found.batches.size() == 1);
  CHECK(found.batches.front()->append_time > Time(std::chrono::hours(24 * 365 * 100)));
}

TEST_CASE("whichever bit of a log is turned over, no batch is read that says something else") {
  const raft::Durable disk = a_disk();
  const std::vector<BatchRef>& written = disk.log.batches();
  std::size_t begin = 0;
  std::size_t struck = 0;
  turn_over_each_bit(file_of(disk, ".log"), [&](const std::string& file, std::size_t byte, int bit) {
    while (byte >= begin + static_cast<std::size_t>(written[struck]->size_bytes)) {
      begin += static_cast<std::size_t>(written[struck++]->size_bytes);
    }
    const std::size_t within = byte - begin;
    CAPTURE(struck);
    CAPTURE(within);
    CAPTURE(bit);
    const RecoveredLog found = recover(file);
    const bool last = struck + 1 == written.size();
    REQUIRE(found.batches.size() >= struck);
    for (std::size_t i = 0; i < found.batches.size(); ++i) {
      CHECK(found.batches[i]->base_offset == written[i]->base_offset);
      CHECK(found.batches[i]->records == written[i]->records);
      if (i < struck) CHECK(found.batches[i]->epoch == written[i]->epoch);
    }
    const bool read = found.batches.size() > struck;
    if (within < 8) {  // the offset
      CHECK(read == (!last && within >= 4 && !(within == 4 && bit == 7)));
      CHECK(found.unusable.empty() == (read || last));
    } else if (within < 12) {  // the length
      CHECK_FALSE(read);
    } else if (within < 16) {  // the epoch: one that is too high stays
      CHECK(found.batches.size() == written.size());
      CHECK(found.batches[struck]->epoch >= written[struck]->epoch - 2);
      CHECK(found.batches.back()->epoch >= found.batches[struck]->epoch);
    } else {
      CHECK_FALSE(read);
      CHECK(found.cut.empty() == (within == 16 && bit != 1 && bit != 7));  // Kafka fails on a newer version
    }
    if (!read) CHECK(found.cut.empty() != found.unusable.empty());
  });
}

TEST_CASE("whichever bit of a snapshot is turned over: it is refused, or says no other thing") {
  const raft::Durable disk = a_disk();
  const records::Snapshot& written = *disk.snapshots.back();
  std::size_t refused = 0;
  const std::string whole = file_of(disk, ".checkpoint");
  turn_over_each_bit(whole, [&](const std::string& file, std::size_t byte, int bit) {
    CAPTURE(byte);
    CAPTURE(bit);
    std::string why;
    const auto found = recover_snapshot(std::as_bytes(std::span(file)), raft::id_of(written), why);
    CHECK((found == nullptr) == !why.empty());
    if (found == nullptr) {
      ++refused;
      return;
    }
    const auto read = found->batches();
    const auto original = written.batches();
    CHECK(read.size() <= original.size());
    for (std::size_t i = 0; i + 1 < read.size(); ++i) {
      CHECK(read[i]->same_content(*original[i]));
    }
  });
  CHECK(refused > whole.size() * 8 / 2);
  std::string why;
  CHECK(recover_snapshot({}, raft::id_of(written), why) == nullptr);
  CHECK(why == "it has no header");
}

TEST_CASE("a quorum-state file has no checksum: a digit that turns into another is believed") {
  const raft::Durable disk = a_disk();
  const std::string whole = file_of(disk, "quorum-state");
  std::string why;
  CHECK(recover_quorum_state(whole, why) == disk.quorum_state);
  std::size_t believed = 0;
  std::size_t refused = 0;
  turn_over_each_bit(whole, [&](const std::string& file, std::size_t, int) {
    why.clear();
    const auto found = recover_quorum_state(file, why);
    CHECK(found.has_value() == why.empty());
    if (!found) ++refused;
    if (found && *found != disk.quorum_state) ++believed;
  });
  CHECK(believed > 0);
  CHECK(refused > 0);
  CHECK_FALSE(recover_quorum_state("", why).has_value());
  CHECK(why == "it is no JSON object");
}

TEST_CASE("the directory that a vote went to is read back") {
  raft::Durable disk = raft::formatted_with(kVoters);
  const raft::ReplicaKey voted{NodeId(3), {.high = 0x0123456789abcdefU, .low = 0xfedcba9876543210U}};
  disk.quorum_state = {.leader_epoch = Epoch(5), .leader_id = {}, .voted_key = voted};
  std::string why;
  CHECK(recover_quorum_state(quorum_state_file(disk, {}).content, why) == disk.quorum_state);
  CHECK(why.empty());
}

}  // namespace kraft::node
