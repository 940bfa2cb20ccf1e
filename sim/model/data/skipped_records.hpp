// SkippedRecords: the records that a consumer group would have read in skipped time. They have no offsets, so each lot
// is attached to a simulated record that the group has read. Reading that record again reads the lot again.
#pragma once

#include <cstdint>
#include <map>
#include <tuple>

#include "sim/model/data/message.hpp"
#include "sim/model/data/partition_log.hpp"

namespace kraftsim::data {

/// A lot is lost with its record, because a later record at the same offset has another epoch.
class SkippedRecords {
 public:
  /// Attaches them to the record of `log` before `end`, if there is one.
  void add(PartitionIndex partition, const PartitionLog& log, Offset end, std::int64_t records) {
    if (end <= log.start() || end > log.end()) return;
    lots_[{partition, log.read(end - 1, end).front().epoch, end - 1}] += records;
  }

  /// The number that is attached to a run of records that begins at `from`.
  [[nodiscard]] std::int64_t within(PartitionIndex partition, Offset from, const Run& run) const {
    std::int64_t sum = 0;
    const auto end = lots_.lower_bound({partition, run.epoch, from + run.records});
    for (auto lot = lots_.lower_bound({partition, run.epoch, from}); lot != end; ++lot) sum += lot->second;
    return sum;
  }

 private:
  std::map<std::tuple<PartitionIndex, LeaderEpoch, Offset>, std::int64_t> lots_;
};

}  // namespace kraftsim::data
