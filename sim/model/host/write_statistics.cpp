// The intervals double their length whenever the run outgrows them.
#include "sim/model/host/write_statistics.hpp"

#include <algorithm>
#include <bit>

#include "core/base/check.hpp"
#include "sim/model/spec/recovery_costs.hpp"

namespace kraftsim::cluster {
namespace {

constexpr std::size_t kMostIntervals = 160;
/// Slow records that are further apart belong to different periods.
constexpr kraft::Duration kSlowPeriodGap = std::chrono::seconds(3);

/// Each power of two is divided into 64 buckets.
std::int32_t bucket_of(kraft::Duration latency) {
  constexpr int kMantissaBits = 6;
  const auto nanoseconds = static_cast<std::uint64_t>(latency.count());
  const int shift = std::max(0, static_cast<int>(std::bit_width(nanoseconds)) - kMantissaBits - 1);
  return (shift << kMantissaBits) + static_cast<std::int32_t>(nanoseconds >> static_cast<unsigned>(shift));
}

}  // namespace

std::string line(WriteOutcome outcome) {
  switch (outcome) {
    case WriteOutcome::kCompleted: return "completed";
    case WriteOutcome::kPending: return "pending";
    case WriteOutcome::kFailed: return "failed";
  }
  return {};
}

void LatencyHistogram::add(kraft::Duration latency, std::int64_t records) {
  ENSURE(latency >= kraft::Duration{} && records > 0);
  if (const std::int32_t key = bucket_of(latency); buckets_.empty() || buckets_.nth(latest_)->first != key) {
    latest_ = buckets_.index_of(buckets_.try_emplace(key).first);
  }
  Bucket& bucket = buckets_.nth(latest_)->second;
  bucket.records += records;
  bucket.longest = std::max(bucket.longest, latency);
  records_ += records;
}

void WriteInterval::merge(const WriteInterval& other) {
  completed += other.completed;
  pending += other.pending;
  failed += other.failed;
  total_microseconds = std::min(total_microseconds + other.total_microseconds, kSaturated);
  longest = std::max(longest, other.longest);
  peak_lag = std::max(peak_lag, other.peak_lag);
}

WriteInterval& WriteStatistics::interval_at(kraft::Time time) {
  while (static_cast<std::size_t>((time - from_) / interval_) >= kMostIntervals) {
    std::vector<WriteInterval> merged((intervals_.size() + 1) / 2);
    for (std::size_t i = 0; i < intervals_.size(); ++i) merged[i / 2].merge(intervals_[i]);
    intervals_ = std::move(merged);
    interval_ *= 2;
  }
  const auto index = static_cast<std::size_t>((time - from_) / interval_);
  if (index >= intervals_.size()) intervals_.resize(index + 1);
  return intervals_[index];
}

[[gnu::flatten]] void WriteStatistics::add(WriteOutcome outcome, const Records& records, kraft::Time now) {
  const kraft::Time written = records.written + skipped_;
  if (written < from_ || records.count == 0) return;
  const kraft::Duration latency = now - records.written;
  WriteInterval& interval = interval_at(written);
  switch (outcome) {
    case WriteOutcome::kCompleted:
      completed_.add(latency, records.count);
      interval.merge({.completed = records.count,
                      .total_microseconds = scaled(latency / std::chrono::microseconds(1), records.count),
                      .longest = latency});
      break;
    case WriteOutcome::kPending:
      pending_.add(latency, records.count);
      interval.merge({.pending = records.count, .longest = latency});
      break;
    case WriteOutcome::kFailed:
      failed_.add(latency, records.count);
      interval.failed += records.count;
      break;
  }
  if (latency < kSlowRecord) return;
  add_slow({.from = written,
            .to = now + skipped_,
            .records = records.count,
            .longest = latency,
            .partition = records.partition,
            .open = outcome == WriteOutcome::kPending});
}

WriteInterval WriteStatistics::extrapolate(std::int64_t records) {
  const LatencyHistogram so_far = completed_;
  const std::int64_t sampled = so_far.records() - before_sample_.records();
  WriteInterval sum;
  if (sampled == 0) return sum;
  std::int64_t rank = 0;
  for (const auto& [key, bucket] : so_far.buckets()) {
    const auto before = before_sample_.buckets().find(key);
    rank += bucket.records - (before == before_sample_.buckets().end() ? 0 : before->second.records);
    const std::int64_t count = scaled(records, rank, sampled) - sum.completed;
    if (count == 0) continue;
    completed_.add(bucket.longest, count);
    before_sample_.add(bucket.longest, count);  // the sample has only simulated records
    sum.merge({.completed = count,
               .total_microseconds = scaled(bucket.longest / std::chrono::microseconds(1), count),
               .longest = bucket.longest});
  }
  return sum;
}

void WriteStatistics::add_skipped(kraft::Time now, kraft::Duration length, const Skipped& records) {
  const kraft::Time from = now + skipped_;
  const kraft::Time to = from + length;
  skipped_ += length;
  blocked_ += records.blocked;
  const WriteInterval sum = extrapolate(records.completed);
  if (records.failed > 0) {
    failed_.add(records.failed_after, records.failed);
    add_slow({.from = from,
              .to = to,
              .records = records.failed,
              .longest = records.failed_after,
              .partition = slow_periods_.empty() ? 0 : slow_periods_.back().partition});
  }
  static_cast<void>(interval_at(to));  // determines the length of the intervals
  for (kraft::Time start = from; start < to;) {
    const kraft::Time end = std::min(to, start + interval_ - (start - from_) % interval_);
    const auto part = [&](std::int64_t whole) {
      return scaled(whole, (end - from).count(), length.count()) -
             scaled(whole, (start - from).count(), length.count());
    };
    interval_at(start).merge({.completed = part(sum.completed),
                              .failed = part(records.failed),
                              .total_microseconds = part(sum.total_microseconds),
                              .longest = sum.longest});
    start = end;
  }
}

void WriteStatistics::add_slow(SlowPeriod period) {
  while (!slow_periods_.empty() && slow_periods_.back().to + kSlowPeriodGap >= period.from) {
    const SlowPeriod& earlier = slow_periods_.back();
    period = {.from = std::min(period.from, earlier.from),
              .to = std::max(period.to, earlier.to),
              .records = period.records + earlier.records,
              .longest = std::max(period.longest, earlier.longest),
              .partition = period.longest > earlier.longest ? period.partition : earlier.partition,
              .open = period.open || earlier.open};
    slow_periods_.pop_back();
  }
  slow_periods_.push_back(period);
}

void WriteStatistics::add_blocked(kraft::Time now, std::int64_t records) {
  if (now >= from_) blocked_ += records;
}

void WriteStatistics::add_lag(kraft::Time now, std::int64_t records) {
  if (now >= from_ && records > 0) interval_at(now + skipped_).merge({.peak_lag = records});
}

std::int64_t WriteStatistics::late(kraft::Duration objective) const {
  std::int64_t records = blocked_ + failed_.records();
  for (const LatencyHistogram* const histogram : {&completed_, &pending_}) {
    for (const auto& [key, bucket] : histogram->buckets()) records += bucket.longest > objective ? bucket.records : 0;
  }
  return records;
}

const LatencyHistogram& WriteStatistics::latencies(WriteOutcome outcome) const {
  if (outcome == WriteOutcome::kCompleted) return completed_;
  return outcome == WriteOutcome::kPending ? pending_ : failed_;
}

}  // namespace kraftsim::cluster
