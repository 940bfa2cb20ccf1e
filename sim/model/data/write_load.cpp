// Both libraries keep a batch for each partition, which is ready once it is full or its first record has waited for
// linger.ms (RecordAccumulator.ready; rd_kafka_msgq_allow_wakeup_at).
#include "sim/model/data/write_load.hpp"

#include <algorithm>

#include "sim/model/data/message.hpp"
#include "sim/model/spec/write_size.hpp"

namespace kraftsim::data {
namespace {

BatchWaits batch_waits(const cluster::DataClients& producers) {
  const ClientConfig config = client_config(producers);
  const kraft::Duration spacing(std::max<std::int64_t>(
      1, cluster::scaled(cluster::bytes_of_one_record_each(producers), cluster::kNanosPerSecond, producers.rate)));
  const std::int64_t capacity = batch_capacity(config, producers.record_size);
  const std::int64_t records = std::min<std::int64_t>(capacity, config.batch.linger / spacing + 1);
  return {.longest = records == capacity ? spacing * (records - 1) : config.batch.linger,
          .spacing = spacing,
          .records = records};
}

}  // namespace

std::int64_t batch_capacity(const ClientConfig& config, std::int64_t value_bytes) {
  return std::clamp<std::int64_t>(config.batch.bytes / (value_bytes + record_overhead(value_bytes)), 1,
                                  config.batch.records);
}

kraft::Duration write_interval(const cluster::DataClients& producers) {
  return cluster::is_stream(producers) ? std::max(producers.every, batch_waits(producers).longest) : producers.every;
}

WriteLoad write_load(const cluster::DataClients& producers, const ClientPartitions& partitions) {
  WriteLoad load{.interval = write_interval(producers),
                 .record_bytes = producers.rate == 0 ? cluster::kSmallRecordBytes : producers.record_size};
  if (!cluster::is_stream(producers)) {
    const std::int64_t records = std::min(cluster::records_per_interval(producers), cluster::kSaturated / kWholeRecord);
    for (const std::int64_t weight : partitions.weights) {
      const std::int64_t share = (cluster::scaled(2 * records, weight, producers.partitions) + 1) / 2;
      load.total += load.shares.emplace_back(weight == 0 ? 0 : std::max<std::int64_t>(1, share) * kWholeRecord);
    }
    return load;
  }
  load.waits = batch_waits(producers);
  const std::int64_t total =
      std::max<std::int64_t>(1, cluster::scaled(producers.rate, load.interval.count(),
                                                producers.record_size * (cluster::kNanosPerSecond / kWholeRecord)));
  for (std::int64_t so_far = 0; const std::int64_t weight : partitions.weights) {
    so_far += weight;
    load.total += load.shares.emplace_back(cluster::scaled(total, so_far, producers.partitions) - load.total);
  }
  return load;
}

}  // namespace kraftsim::data
