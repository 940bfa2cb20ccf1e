// Each fetcher thread has its own connection, so their windows add up.
#include "sim/model/data/traffic.hpp"

#include <algorithm>

#include "sim/model/data/client_effects.hpp"
#include "sim/model/data/fetch_interval.hpp"
#include "sim/model/data/write_load.hpp"
#include "sim/model/spec/write_size.hpp"

namespace kraftsim::data {

namespace {

/// What one sampled write adds to a log. Each producer forms its own batches.
std::int64_t stored_bytes(const cluster::DataClients& producers, std::int64_t records, std::int64_t value_bytes) {
  if (producers.rate == 0) return records * value_bytes;
  const std::int64_t each = (records + producers.count - 1) / producers.count;
  return batched_bytes(records, value_bytes, std::min(each, batch_capacity(client_config(producers), value_bytes)));
}

/// Each request of such a producer waits for its own round of replication, and a round waits for the records of other
/// partitions and of the opposite direction. On real Kafka, it falls behind once a link is three quarters full.
bool awaits_a_round_per_partition(const cluster::DataClients& clients) {
  return !clients.reads && clients.rate > 0 && clients.acks == Acks::kAll &&
         !client_config(clients).behaviour.combines_partitions;
}

}  // namespace

Traffic::Traffic(const cluster::ClusterSpec& spec, const ClientSample& sample) {
  const std::vector<cluster::DataClients>& clients = spec.workload.data_clients;
  for (const cluster::DataClients& each : clients) {
    if (!each.reads && each.rate > 0) spread_ = std::max(spread_, write_interval(each));
  }
  if (spread_ == kraft::Duration{}) return;
  fetch_interval_ = longest_fetch_interval(clients);
  if (std::ranges::any_of(clients, awaits_a_round_per_partition)) replication_weight_ = 2;
  thread_latency_ = spec.recovery->thread_latency;
  for (const cluster::NodeSpec& broker : spec.brokers) brokers_[broker.id] = cluster::recovery_config(broker.config);
  std::vector<WriteLoad> loads(clients.size());
  for (std::size_t entry = 0; entry < clients.size(); ++entry) {
    if (!clients[entry].reads) loads[entry] = write_load(clients[entry], sample.clients[entry]);
  }
  for (std::size_t index = 0; index < sample.places.size(); ++index) {
    std::int64_t records = 0;  // in a thousand seconds
    std::int64_t bytes = 0;
    for (std::size_t entry = 0; entry < clients.size(); ++entry) {
      const cluster::DataClients& each = clients[entry];
      const std::int64_t share = each.reads ? 0 : loads[entry].shares[index];
      if (share == 0) continue;
      const std::int64_t own = std::max<std::int64_t>(
          1, cluster::scaled(share, 1000 * cluster::kNanosPerSecond / kWholeRecord, loads[entry].interval.count()));
      const std::int64_t written = (share + kWholeRecord - 1) / kWholeRecord;
      const std::int64_t stored = stored_bytes(each, written, loads[entry].record_bytes);
      records = std::min(records + own, cluster::kSaturated);
      bytes = std::min(bytes + cluster::scaled(own, stored, written), cluster::kSaturated);
    }
    partitions_.push_back({.record_bytes = records == 0 ? cluster::kSmallRecordBytes : (bytes + records / 2) / records,
                           .bytes_per_second = bytes / 1000});
    bytes_per_second_ = std::min(bytes_per_second_ + bytes / 1000, cluster::kSaturated);
  }
}

void Traffic::configure(NodeId broker, const cluster::ConfigValues& config) {
  if (!partitions_.empty()) brokers_[broker] = cluster::recovery_config(config);
}

/// A simulated fetch stands for all the real ones since the previous sample, so it also carries what was written
/// meanwhile.
std::vector<std::int64_t> Traffic::fetch_limits() const {
  constexpr std::int64_t kMostBytes = 1 << 20;  // replica.fetch.max.bytes and max.partition.fetch.bytes
  std::vector<std::int64_t> limits;
  limits.reserve(partitions_.size());
  for (const Partition& partition : partitions_) {
    const std::int64_t written =
        cluster::scaled(partition.bytes_per_second, (spread_ + fetch_interval_).count(), cluster::kNanosPerSecond);
    limits.push_back(std::max<std::int64_t>(1, (kMostBytes + written) / partition.record_bytes));
  }
  return limits;
}

void Traffic::fetch_sent(kraft::Time now, NodeId leader, NodeId follower) {
  if (!partitions_.empty()) cycles_[{leader, follower}].last_step = now;
}

void Traffic::fetch_arrived(kraft::Time now, NodeId leader, NodeId follower) {
  if (partitions_.empty()) return;
  FetchCycle& cycle = cycles_[{leader, follower}];
  cycle.slack = std::max(kraft::Duration{}, cycle.slack - (now - cycle.last_step));
  cycle.last_step = now;
}

world::PayloadRef Traffic::response(kraft::Time now, NodeId from, NodeId to, Message&& message) {
  const auto* const fetched = partitions_.empty() ? nullptr : get_if<FetchResponse>(&message.body);
  if (fetched == nullptr) return kraft::share<Payload>(std::move(message));
  world::Stream stream{.bytes = header_bytes(message), .spread = spread_, .thread_latency = thread_latency_};
  if (const auto found = cycles_.find({from, to}); found != cycles_.end()) {
    FetchCycle& cycle = found->second;
    cycle.slack = std::min(spread_, cycle.slack + (now - cycle.last_step));
    stream.spread = cycle.slack;
    stream.weight = replication_weight_;
  }
  // A broker writes the records of each partition with sendfile, and the fields around them on their own.
  std::int64_t segments = 1;
  for (const Fetched& each : fetched->partitions) {
    std::int64_t records = -each.copied;
    for (const Run& run : each.records) records += run.records;
    const std::int64_t bytes = records * partitions_[static_cast<std::size_t>(each.partition.value())].record_bytes;
    stream.bytes += bytes;
    if (bytes > 0) segments += world::segments_for(bytes) + 1;
  }
  stream.extra_segments = std::max<std::int64_t>(0, segments - world::segments_for(stream.bytes));
  if (const auto follower = brokers_.find(to); follower != brokers_.end()) {
    const std::int64_t threads = std::min<std::int64_t>(follower->second.fetchers, std::ssize(fetched->partitions));
    stream.window = threads * std::min(follower->second.receive_window(), brokers_.at(from).send_window());
  }
  return kraft::share<Payload>(std::move(message), stream);
}

}  // namespace kraftsim::data
