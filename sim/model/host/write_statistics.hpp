// WriteStatistics: what became of the records of one set of producers, or of those that one set of consumers was to
// read. It is aggregated as the run proceeds, so its size does not depend on the number of records.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include <boost/container/flat_map.hpp>

#include "core/base/time.hpp"

namespace kraftsim::cluster {

/// The numbers of records by their latency, in buckets that are at most 1.6 % wide.
class LatencyHistogram {
 public:
  struct Bucket {
    std::int64_t records = 0;
    kraft::Duration longest{};  // it represents the bucket, so a quantile is never understated
  };

  using Buckets = boost::container::flat_map<std::int32_t, Bucket>;

  void add(kraft::Duration latency, std::int64_t records);
  [[nodiscard]] std::int64_t records() const { return records_; }
  /// In ascending order of latency. None is empty.
  [[nodiscard]] const Buckets& buckets() const { return buckets_; }

 private:
  Buckets buckets_;
  std::size_t latest_ = 0;  // the position of the bucket that was used last, which the next records often share
  std::int64_t records_ = 0;
};

/// A record is completed when it is acknowledged, or for consumers when it is read.
enum class WriteOutcome : std::uint8_t { kCompleted, kPending, kFailed };
[[nodiscard]] std::string line(WriteOutcome outcome);  // "pending"

/// The records that were written in one interval of the run.
struct WriteInterval {
  std::int64_t completed = 0;
  std::int64_t pending = 0;
  std::int64_t failed = 0;
  std::int64_t total_microseconds = 0;  // the sum of the latencies of those that completed
  kraft::Duration longest{};            // of those that completed or are pending
  std::int64_t peak_lag = 0;

  void merge(const WriteInterval& other);
};

/// A record is slow, and a committed one counts towards a consumer's lag, after this time.
inline constexpr kraft::Duration kSlowRecord = std::chrono::milliseconds(200);

/// A time in which slow records followed each other closely.
struct SlowPeriod {
  kraft::Time from{};  // when the first was written
  kraft::Time to{};    // when the last completed or failed
  std::int64_t records = 0;
  kraft::Duration longest{};
  std::int32_t partition = 0;  // of the slowest
  bool open = false;           // one of them is pending
};

/// Records that were written before `from` are ignored.
class WriteStatistics {
 public:
  explicit WriteStatistics(kraft::Time from = kraft::kNever) : from_(from) {}

  struct Records {
    std::int32_t partition = 0;
    kraft::Time written{};
    std::int64_t count = 0;
  };
  /// Each record has one outcome. `now` is when it had it, or for a pending record the end of the run.
  void add(WriteOutcome outcome, const Records& records, kraft::Time now);
  /// The application could not write these records, because its producer's buffer was full.
  void add_blocked(kraft::Time now, std::int64_t records);
  void add_lag(kraft::Time now, std::int64_t records);

  /// The records of a time that was not simulated.
  struct Skipped {
    std::int64_t completed = 0;
    std::int64_t failed = 0;
    kraft::Duration failed_after{};
    std::int64_t blocked = 0;
  };
  /// The records that complete from now on represent those of skipped time.
  void begin_sample() { before_sample_ = completed_; }
  /// The caller's clock was suspended at `now` for `length`. All later times count as that much later.
  void add_skipped(kraft::Time now, kraft::Duration length, const Skipped& records);

  [[nodiscard]] const LatencyHistogram& latencies(WriteOutcome outcome) const;
  [[nodiscard]] std::int64_t blocked() const { return blocked_; }
  /// The records that failed, were blocked, or had not completed within this time.
  [[nodiscard]] std::int64_t late(kraft::Duration objective) const;
  /// Consecutive intervals of `interval()` from the start on.
  [[nodiscard]] const std::vector<WriteInterval>& intervals() const { return intervals_; }
  [[nodiscard]] kraft::Duration interval() const { return interval_; }
  /// In order of time, without overlaps.
  [[nodiscard]] const std::vector<SlowPeriod>& slow_periods() const { return slow_periods_; }

 private:
  [[nodiscard]] WriteInterval& interval_at(kraft::Time time);
  void add_slow(SlowPeriod period);
  /// Adds so many completed records with the latencies of the sample, and returns their summary.
  WriteInterval extrapolate(std::int64_t records);

  kraft::Time from_;
  LatencyHistogram completed_;
  LatencyHistogram before_sample_;
  kraft::Duration skipped_{};
  LatencyHistogram pending_;
  LatencyHistogram failed_;
  std::int64_t blocked_ = 0;
  kraft::Duration interval_ = std::chrono::milliseconds(250);
  std::vector<WriteInterval> intervals_;
  std::vector<SlowPeriod> slow_periods_;
};

}  // namespace kraftsim::cluster
