// A profile supplies the constants of its hardware, and the scenario its sizes and rates.
#include "sim/scenario/detail/recovery_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <numeric>

#include "sim/model/spec/client_topics.hpp"
#include "sim/model/spec/fault_words.hpp"
#include "sim/model/spec/recovery_costs.hpp"
#include "sim/scenario/client_reader.hpp"
#include "sim/scenario/detail/cluster_keys.hpp"

namespace kraftsim::scenario {
namespace {

// These limits keep the model's arithmetic within 64 bits.
constexpr std::int64_t kLargestTotalSize = 100 * kLargestSize;
constexpr std::int64_t kHighestRate = 10'000'000'000'000;
constexpr std::int64_t kMostRecoveryPartitions = 10'000'000;
constexpr kraft::Duration kLongestRecoveryStep = std::chrono::hours(24);

void hardware_keys(Keys& keys, cluster::RecoverySpec& spec) {
  using enum cluster::FileSystem;
  keys.duration({.name = "process_start"}, spec.process_start,
                "Time from the start of a JVM until Kafka or ZooKeeper runs. Applies to every restarted node.");
  keys.size({.name = "page_cache", .min = 1, .max = kLargestSize}, spec.page_cache,
            "Page cache of each broker. It absorbs appends to a slow disk, and holds the recent records that followers "
            "fetch.");
  keys.choice({.name = "file_system", .fallback = "ext4"}, spec.file_system, {{"ext4", kExt4}, {"xfs", kXfs}},
              "File system of the brokers' log directories. It decides when appends to a stalled disk block.");
  keys.rate({.name = "disk_bandwidth"}, spec.disk_bandwidth,
            "Sequential throughput of each log directory. A broker's `disk.bandwidth` takes precedence.");
  keys.rate({.name = "network_bandwidth"}, spec.network_bandwidth,
            "Bandwidth of each broker's network interface, per direction. The bandwidth of each link also applies.");
  keys.integer({.name = "disk_concurrency", .fallback = "16", .min = 1, .max = 10'000}, spec.disk_concurrency,
               "Number of recovery threads that one log directory can keep busy. More threads do not help.");
  keys.duration({.name = "thread_latency"}, spec.thread_latency,
                "The part of `network.latency` that is spent in JVM threads. It does not count towards the round trip "
                "that limits a fetcher's TCP connection.");
  keys.duration({.name = "log_load"}, spec.log_load,
                "Time that one thread needs to load one log after a clean shutdown.");
  keys.duration(
      {.name = "log_recovery"}, spec.log_recovery,
      "Time that one thread needs for one log after an unclean shutdown, excluding the validation of its segments.");
  keys.rate({.name = "recovery_rate"}, spec.recovery_rate, "Rate at which one recovery thread validates segments.");
  keys.rate({.name = "fetcher_rate"}, spec.fetcher_rate, "Rate at which one replica fetcher thread copies records.");
  keys.unbound({.name = "source"}, "Source of these values.");
}

void recovery_profile_keys(Keys& keys, cluster::RecoverySpec& spec) {
  keys.type("recovery_profile", "Constants of the recovery model.");
  hardware_keys(keys, spec);
}

/// A scenario's `recovery`, on top of its profile's.
struct StatedRecovery {
  cluster::RecoverySpec spec{};
  std::optional<std::int64_t> partition_size{};
  std::optional<std::int64_t> produce_rate{};
};

void recovery_keys(Keys& keys, StatedRecovery& recovery) {
  keys.type("recovery",
            "The sizes, rates and hardware that determine how long process start-up, log recovery and replica catch-up "
            "take. Constants default to the profile's, and every report states the values in use.");
  keys.size(
      {.name = "partition_size", .max = kLargestSize}, recovery.partition_size,
      "Size of each partition of the topics that have no `size`, including those of a checkpoint. Defaults to 100MB.");
  keys.rate({.name = "produce_rate"}, recovery.produce_rate,
            "Total produce rate, used if no clients have a `rate`. Defaults to 1MB/s per broker.");
  hardware_keys(keys, recovery.spec);
}

std::optional<std::int64_t> bounded_rate(const ObjectView& view, std::string_view name, Problems& problems) {
  const auto rate = view.rate(name);
  if (rate <= kHighestRate) return rate;
  view.wrong(problems, name,
             fmt::format("expected a rate of at most {}/s, got {}/s", cluster::about_bytes(kHighestRate),
                         cluster::about_bytes(*rate)));
  return std::nullopt;
}

/// All rates of an object have one limit, and so have its durations.
void check_limits(const ObjectView& view, const ObjectType& type, Problems& problems) {
  for (const Field& field : type.fields) {
    if (field.kind == Kind::kRate) bounded_rate(view, field.name, problems);
    if (field.kind != Kind::kDuration || view.duration(field.name) <= kLongestRecoveryStep) continue;
    view.wrong(problems, field.name,
               fmt::format("expected a duration of at most 24h, got {}", kraft::line(view.duration(field.name))));
  }
}

/// The groups of `cluster.topics` come first in `topics`, then the topics of a checkpoint.
void read_sizes(const ObjectView& scenario, const std::vector<cluster::TopicSpec>& topics, StatedRecovery& stated,
                Problems& problems) {
  const std::vector<ObjectView> groups = scenario.object("cluster").objects("topics");
  cluster::RecoverySpec& spec = stated.spec;
  std::int64_t total = 0;
  for (std::size_t i = 0; i < topics.size(); ++i) {
    const auto of_topic = i < groups.size() ? read(groups[i], topics_keys).size : std::nullopt;
    const auto bytes = of_topic ? std::optional(*of_topic / std::max(1, topics[i].partitions)) : stated.partition_size;
    spec.partition_sizes.push_back({.bytes = bytes.value_or(cluster::kDefaultPartitionSize),
                                    .stated = bytes.has_value(),
                                    .is_own = of_topic.has_value()});
    const std::int64_t partitions = std::int64_t{topics[i].count} * topics[i].partitions;
    spec.partitions += partitions;
    total = std::min(total + cluster::scaled(spec.partition_sizes.back().bytes, partitions), cluster::kSaturated);
  }
  if (problems.any()) return;  // an earlier limit may have the same cause
  if (total > kLargestTotalSize) {
    scenario.object("cluster").wrong(problems, "topics",
                                     fmt::format("expected topics of at most {} in total, got at least {}",
                                                 cluster::about_bytes(kLargestTotalSize), cluster::about_bytes(total)));
  }
  if (spec.partitions > kMostRecoveryPartitions) {
    scenario.object("cluster").wrong(
        problems, "topics",
        fmt::format("expected at most {} partitions, got {}", kMostRecoveryPartitions, spec.partitions));
  }
}

/// The rate of each `clients` entry: as stated, or as it follows from the size of its records.
std::vector<std::int64_t> rates_of_clients(const std::vector<ClientsEntry>& entries, const cluster::ClusterSpec& spec,
                                           Problems& problems) {
  std::vector<std::int64_t> rates;
  for (const ClientsEntry& entry : entries) {
    const auto& all = spec.workload.data_clients;
    const auto producers =
        std::ranges::find_if(all, [&](const auto& each) { return each.name == entry.name && !each.reads; });
    const std::int64_t derived = producers == all.end() ? 0 : std::min(producers->rate, kHighestRate);
    rates.push_back(bounded_rate(entry.view, "rate", problems).value_or(derived));
  }
  return rates;
}

/// A rate that no entry states is divided among the producers. Without producers it has acks=all.
cluster::WriteRate even_rate(const std::vector<ClientsEntry>& entries, std::int64_t total) {
  std::int64_t all = 0;
  std::int64_t unchecked = 0;
  for (const ClientsEntry& entry : entries) {
    const StatedClients clients = read_clients(entry.view);
    all += clients.producers;
    if (clients.settings.acks != cluster::Acks::kAll) unchecked += clients.producers;
  }
  return {.total = total, .without_min_isr = all == 0 ? 0 : cluster::scaled(total, unchecked, all)};
}

/// The rate of each entry fills the logs of its own partitions.
void assign_write_rates(const std::vector<ClientsEntry>& entries, const std::vector<std::int64_t>& rates,
                        const cluster::ClusterSpec& first, cluster::RecoverySpec& spec) {
  struct Writers {
    cluster::DataClients clients;
    std::int64_t total = 0;  // as in WriteRate
    std::int64_t left = 0;   // of their partitions
  };
  const std::vector<cluster::InitialTopic> topics = cluster::lasting_topics(first);
  std::vector<Writers> all;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    cluster::DataClients clients = read_clients(entries[i].view).settings;
    const std::int64_t used = cluster::partitions_of(clients, topics);
    if (used > 0) all.push_back({std::move(clients), cluster::scaled(rates[i], spec.partitions, used), used});
  }
  spec.write_rates.clear();
  const auto begin_range = [&](std::int32_t topic, std::int32_t partition, const cluster::WriteRate& rate) {
    const auto index = static_cast<std::int32_t>(std::ranges::find(spec.write_rates, rate) - spec.write_rates.begin());
    if (index == std::ssize(spec.write_rates)) spec.write_rates.push_back(rate);
    if (index != spec.write_rates_from.rbegin()->second) spec.write_rates_from[{topic, partition}] = index;
  };
  std::int32_t next = 0;
  for (const cluster::InitialTopic& topic : topics) {
    if (topic.number != next) begin_range(next, 0, {});  // of deleted topics
    next = topic.number + 1;
    for (std::int32_t partition = 0; partition < topic.group->partitions;) {
      const auto writes = [&](const Writers& each) { return each.left > 0 && cluster::uses(each.clients, topic); };
      std::int64_t count = topic.group->partitions - partition;
      for (const Writers& each : all) count = writes(each) ? std::min(count, each.left) : count;
      cluster::WriteRate rate;
      for (Writers& each : all) {
        if (!writes(each)) continue;
        each.left -= count;
        rate.total = std::min(rate.total + each.total, cluster::kSaturated);
        if (each.clients.acks == cluster::Acks::kAll) continue;
        rate.without_min_isr = std::min(rate.without_min_isr + each.total, cluster::kSaturated);
      }
      begin_range(topic.number, partition, rate);
      partition += static_cast<std::int32_t>(count);
    }
  }
  const auto add_topics = [](std::int64_t sum, const cluster::TopicSpec& group) { return sum + group.count; };
  if (next == 0 || next < std::ranges::fold_left(first.topics, 0, add_topics)) begin_range(next, 0, {});
}

}  // namespace

std::vector<ObjectType> recovery_objects() { return {describe(recovery_keys), describe(recovery_profile_keys)}; }

void read_recovery(const Value& root, const Value* profile, Scenario& scenario, Problems& problems) {
  if (scenario.clusters.empty()) return;
  const ObjectView view(object_type("scenario"), &root, {}, root.place);
  const ObjectView of_profile = ObjectView(object_type("profile"), profile, {}, root.place).object("recovery");
  check_limits(of_profile, object_type("recovery_profile"), problems);
  check_limits(view.object("recovery"), object_type("recovery"), problems);
  StatedRecovery stated{.spec = read(of_profile, recovery_profile_keys)};
  overlay(view.object("recovery"), recovery_keys, stated);

  const cluster::ClusterSpec& first = scenario.clusters.front();  // every metadata mode has its brokers and topics
  const std::vector<ClientsEntry> entries = clients_entries(view);
  const std::vector<std::int64_t> rates = rates_of_clients(entries, first, problems);
  const std::int64_t of_clients = std::accumulate(rates.begin(), rates.end(), std::int64_t{0});
  std::optional<std::int64_t> produce_rate = of_clients > 0 ? of_clients : stated.produce_rate;
  if (first.kafka_replication) stated.partition_size = produce_rate = 0;  // Kafka's logs hold only simulated records
  cluster::RecoverySpec& spec = stated.spec;
  spec.produce_rate = produce_rate.value_or(std::ssize(first.brokers) * cluster::kDefaultProduceRatePerBroker);
  spec.produce_rate_stated = produce_rate.has_value();
  read_sizes(view, first.topics, stated, problems);
  spec.write_rates = {even_rate(entries, spec.produce_rate)};
  if (of_clients > 0 && spec.produce_rate > 0 && !problems.any()) assign_write_rates(entries, rates, first, spec);
  const auto shared = std::make_shared<const cluster::RecoverySpec>(std::move(spec));
  for (cluster::ClusterSpec& each : scenario.clusters) each.recovery = shared;
}

}  // namespace kraftsim::scenario
