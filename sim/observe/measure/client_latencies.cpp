// Quantiles are nearest ranks, as everywhere else.
#include "sim/observe/measure/client_latencies.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/check.hpp"
#include "sim/model/spec/keys/client_keys.hpp"
#include "sim/model/spec/recovery_costs.hpp"

namespace kraftsim::measure {
namespace {

using cluster::WriteOutcome;

constexpr std::int64_t kMillion = 1'000'000;

struct RankedBucket {
  Duration latency{};
  std::int64_t records = 0;
  WriteOutcome outcome{};
};

/// Where every record takes long, some are always in flight at the end of a run. They say nothing new unless the oldest
/// has waited much longer than usual.
bool has_overdue_records(const cluster::WriteStatistics& statistics, Duration linger) {
  const cluster::LatencyHistogram& completed = statistics.latencies(WriteOutcome::kCompleted);
  const auto& pending = statistics.latencies(WriteOutcome::kPending).buckets();
  if (pending.empty() || completed.records() == 0) return !pending.empty();
  auto median = completed.buckets().begin();
  for (std::int64_t below = median->second.records; 2 * below < completed.records(); below += median->second.records) {
    ++median;
  }
  const Duration usual =
      std::min(median->second.longest * 3 / 2 + linger, completed.buckets().rbegin()->second.longest);
  return pending.rbegin()->second.longest > usual;
}

/// A record that a full buffer held back would have queued behind all others, so its latency is a lower bound.
std::vector<RankedBucket> in_order_of_rank(const cluster::WriteStatistics& statistics, const ClientImpact& impact) {
  std::vector<RankedBucket> buckets;
  const auto add = [&](WriteOutcome outcome, Duration at_least) {
    for (const auto& [index, bucket] : statistics.latencies(outcome).buckets()) {
      buckets.push_back({.latency = std::max(bucket.longest, at_least), .records = bucket.records, .outcome = outcome});
    }
  };
  const auto longest = [&] { return buckets.empty() ? Duration{} : buckets.back().latency; };
  add(WriteOutcome::kCompleted, {});
  if (impact.pending > 0) add(WriteOutcome::kPending, {});
  std::ranges::stable_sort(buckets, {}, &RankedBucket::latency);
  // However few records are pending, the maximum is not known.
  if (impact.pending > 0) buckets.back().outcome = WriteOutcome::kPending;
  if (impact.blocked > 0) buckets.push_back({longest(), impact.blocked, WriteOutcome::kPending});
  add(WriteOutcome::kFailed, longest());
  return buckets;
}

void add_quantiles(const cluster::WriteStatistics& statistics, std::int32_t client, const ClientImpact& impact,
                   std::vector<LatencyQuantiles>& all) {
  const auto first = static_cast<std::int32_t>(quantile_rows(all));
  std::int64_t ranked = 0;
  std::int32_t rows = 0;
  for (const RankedBucket& bucket : in_order_of_rank(statistics, impact)) {
    ranked += bucket.records;
    const auto reached =
        static_cast<std::int32_t>(cluster::scaled(ranked, kLatencyQuantiles, impact.records + impact.blocked));
    if (reached == rows) continue;
    rows = reached;
    all.push_back({.client = client, .end = first + rows, .latency = bucket.latency, .outcome = bucket.outcome});
  }
  ENSURE_EQ(rows, kLatencyQuantiles);
}

void add_intervals(const cluster::WriteStatistics& statistics, std::int32_t client, Time end, Data& data) {
  Time from{};
  for (const cluster::WriteInterval& each : statistics.intervals()) {
    const Time to = from + statistics.interval();
    if (each.completed + each.pending + each.failed + each.peak_lag > 0) {
      const std::int64_t mean =
          cluster::scaled(each.total_microseconds, 1000, std::max<std::int64_t>(1, each.completed));
      data.intervals.push_back({.client = client,
                                .from = from,
                                .to = std::min(to, end),
                                .completed = each.completed,
                                .pending = each.pending,
                                .failed = each.failed,
                                .mean = Duration(mean),
                                .longest = each.longest,
                                .peak_lag = each.peak_lag});
    }
    from = to;
  }
}

}  // namespace

void add_write_statistics(const std::vector<cluster::WriteStatistics>& statistics, Time end, Data& data) {
  Duration linger{};
  for (const cluster::DataClients& each : data.clients) linger = std::max(linger, keys::kLinger.duration(each.config));
  for (std::int32_t client = 0; client < std::ssize(statistics); ++client) {
    const auto index = static_cast<std::size_t>(client);
    const cluster::WriteStatistics& own = statistics[index];
    ClientImpact& impact = data.impacts.at(index);
    impact.pending = has_overdue_records(own, linger) ? own.latencies(WriteOutcome::kPending).records() : 0;
    impact.undelivered = own.latencies(WriteOutcome::kFailed).records();
    impact.records = own.latencies(WriteOutcome::kCompleted).records() + impact.pending + impact.undelivered;
    impact.blocked = own.blocked();
    for (const cluster::WriteInterval& each : own.intervals())
      impact.peak_lag = std::max(impact.peak_lag, each.peak_lag);
    const cluster::DataClients& clients = data.clients[index];
    impact.late = std::min(own.late(clients.objective), impact.records + impact.blocked);
    if (!clients.reads && clients.acks == cluster::Acks::kNone) {
      // Nothing is acknowledged, and the producers do not know of the records that a broker dropped.
      impact.undelivered = std::min(impact.undelivered, impact.failed);
      continue;
    }
    add_intervals(own, client, end, data);
    if (impact.records == 0) continue;
    add_quantiles(own, client, impact, clients.reads ? data.end_to_end_latencies : data.produce_latencies);
  }
}

std::size_t quantile_rows(const std::vector<LatencyQuantiles>& all) {
  return all.empty() ? 0 : static_cast<std::size_t>(all.back().end);
}

const LatencyQuantiles& quantile_at(const std::vector<LatencyQuantiles>& all, std::size_t row) {
  ENSURE_LT(row, quantile_rows(all));
  return *std::ranges::upper_bound(all, static_cast<std::int32_t>(row), {}, &LatencyQuantiles::end);
}

const LatencyQuantiles* latency_of(const Data& data, std::int32_t client, std::uint32_t millionths) {
  const bool reads = data.clients.at(static_cast<std::size_t>(client)).reads;
  const std::vector<LatencyQuantiles>& all = reads ? data.end_to_end_latencies : data.produce_latencies;
  const auto first = std::ranges::find(all, client, &LatencyQuantiles::client);
  if (first == all.end()) return nullptr;
  const std::int64_t first_row = first == all.begin() ? 0 : std::prev(first)->end;
  const std::int64_t rank = (std::int64_t{millionths} * kLatencyQuantiles + kMillion - 1) / kMillion;
  return &quantile_at(all, static_cast<std::size_t>(first_row + std::max<std::int64_t>(1, rank) - 1));
}

std::string latency_text(const Data& data, std::int32_t client) {
  if (latency_of(data, client, 0) == nullptr) return {};
  const auto text = [&](std::uint32_t millionths) {
    const LatencyQuantiles& quantile = *latency_of(data, client, millionths);
    if (quantile.outcome == WriteOutcome::kFailed) return std::string("failed");
    const bool is_open = quantile.outcome == WriteOutcome::kPending || quantile.is_unsampled;
    return (is_open ? "at least " : "") + about(quantile.latency);
  };
  return fmt::format("p50 {}, p99 {}, max {}", text(500'000), text(990'000), text(1'000'000));
}

std::optional<std::int64_t> failed_per_million(const Data& data, std::size_t client) {
  const ClientImpact& impact = data.impacts[client];
  if (data.clients[client].reads || impact.records == 0) return std::nullopt;
  return kMillion - cluster::scaled(impact.records - impact.undelivered, kMillion, impact.records);
}

std::optional<std::int64_t> late_per_million(const Data& data, std::size_t client) {
  const ClientImpact& impact = data.impacts[client];
  const std::int64_t all = impact.records + impact.blocked;
  if (data.clients[client].reads || all == 0) return std::nullopt;
  return kMillion - cluster::scaled(all - impact.late, kMillion, all);
}

}  // namespace kraftsim::measure
