// What a replica holds of a partition: epochs, ends, and where two logs part.
#include "sim/model/data/partition_log.hpp"

#include <doctest/doctest.h>

#include <vector>

#include "core/base/rng.hpp"

namespace kraftsim::data {
namespace {

TEST_CASE("an epoch ends where the next one begins, and the last at the end") {
  PartitionLog log;
  log.append(LeaderEpoch(1), 10);
  log.append(LeaderEpoch(4), 5);
  CHECK(log.end_of(LeaderEpoch(0)) == EpochEnd{LeaderEpoch(-1), Offset(0)});
  CHECK(log.end_of(LeaderEpoch(1)) == EpochEnd{LeaderEpoch(1), Offset(10)});
  CHECK(log.end_of(LeaderEpoch(3)) == EpochEnd{LeaderEpoch(1), Offset(10)});
  CHECK(log.end_of(LeaderEpoch(7)) == EpochEnd{LeaderEpoch(4), Offset(15)});
}

TEST_CASE("the high watermark neither passes the end nor falls, unless the log is cut before it") {
  PartitionLog log;
  log.append(LeaderEpoch(1), 10);
  log.commit(Offset(20));
  CHECK(log.high_watermark() == Offset(10));
  log.commit(Offset(3));
  CHECK(log.high_watermark() == Offset(10));
  log.truncate(Offset(4));
  CHECK(log.high_watermark() == Offset(4));
}

TEST_CASE("property: a log is what a list of the records' epochs would be") {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    kraft::Rng rng(seed);
    PartitionLog log;
    std::vector<LeaderEpoch> records;
    LeaderEpoch epoch(0);
    for (int step = 0; step < 40; ++step) {
      if (rng.chance(1, 4)) {
        const std::size_t to = rng.below(records.size() + 3);
        if (to < records.size()) records.resize(to);
        log.truncate(Offset(static_cast<std::int64_t>(to)));
      } else {
        if (rng.chance(1, 3)) epoch += 1;
        const std::uint64_t count = rng.below(4);
        records.insert(records.end(), count, epoch);
        log.append(epoch, static_cast<std::int64_t>(count));
      }
      REQUIRE(log.end() == Offset(std::ssize(records)));
      REQUIRE(log.last_epoch() == (records.empty() ? LeaderEpoch(-1) : records.back()));
      const std::size_t from = rng.below(records.size() + 1);
      std::size_t next = from;
      for (const Run& run : log.read(Offset(static_cast<std::int64_t>(from)), log.end())) {
        for (std::int64_t i = 0; i < run.records; ++i) REQUIRE(records.at(next++) == run.epoch);
      }
      REQUIRE(next == records.size());
    }
  }
}

}  // namespace
}  // namespace kraftsim::data
