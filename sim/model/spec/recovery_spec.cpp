// Describes the recovery model's inputs, and estimates recovery times for callers that need a time limit.
#include "sim/model/spec/recovery_spec.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/model/spec/client_topics.hpp"
#include "sim/model/spec/fault_words.hpp"
#include "sim/model/spec/recovery_costs.hpp"

namespace kraftsim::cluster {
namespace {

constexpr std::int64_t kAllowanceMargin = 2;  // for uneven placement and competing brokers

std::int64_t partitions_in(const TopicSpec& topics) { return std::int64_t{topics.count} * topics.partitions; }

/// The share of one broker, as replicas are spread evenly.
struct AverageBroker {
  std::int64_t replicas = 0;
  std::int64_t bytes = 0;
};

AverageBroker average_broker(const ClusterSpec& spec) {
  AverageBroker total;
  for (std::size_t i = 0; i < spec.recovery->partition_sizes.size(); ++i) {
    const std::int64_t replicas = partitions_in(spec.topics[i]) * spec.topics[i].replication;
    total.replicas += replicas;
    total.bytes = std::min(total.bytes + scaled(spec.recovery->partition_sizes[i].bytes, replicas), kSaturated);
  }
  const std::int64_t brokers = std::max<std::int64_t>(1, std::ssize(spec.brokers));
  return {.replicas = (total.replicas + brokers - 1) / brokers, .bytes = total.bytes / brokers};
}

std::int64_t highest_partition_rate(const RecoverySpec& recovery) {
  return recovery.partition_rate(std::ranges::max(recovery.write_rates, {}, &WriteRate::total).total);
}

/// The rate that the busiest broker receives. The controller spreads the replicas without an assignment evenly.
std::int64_t highest_inflow(const ClusterSpec& spec) {
  const RecoverySpec& recovery = *spec.recovery;
  if (recovery.write_rates.size() == 1) return scaled(recovery.partition_rate(), average_broker(spec).replicas);
  std::map<NodeId, std::int64_t> assigned;
  std::int64_t most = 0;  // of these
  std::int64_t spread = 0;
  for (const InitialTopic& topic : lasting_topics(spec)) {
    for (std::int32_t partition = 0; partition < topic.group->partitions && !topic.group->is_implicit; ++partition) {
      const std::int64_t rate =
          recovery.partition_rate(recovery.write_rate(recovery.write_rate_index(topic.number, partition)).total);
      if (partition >= std::ssize(topic.group->replicas)) {
        spread += rate * topic.group->replication;
        continue;
      }
      for (const NodeId broker : topic.group->replicas[static_cast<std::size_t>(partition)]) {
        most = std::max(most, assigned[broker] += rate);
      }
    }
  }
  const std::int64_t brokers = std::max<std::int64_t>(1, std::ssize(spec.brokers));
  return std::min(recovery.produce_rate, most + spread / brokers + highest_partition_rate(recovery));
}

std::string describe_sizes(const ClusterSpec& spec) {
  const std::vector<PartitionSize>& sizes = spec.recovery->partition_sizes;
  if (sizes.empty()) return "No initial topics.";
  const auto [least, most] = std::ranges::minmax(sizes, {}, &PartitionSize::bytes);
  const auto stated = std::ranges::count(sizes, true, &PartitionSize::stated);
  const char* const origin = stated == std::ssize(sizes) ? ""
                             : stated == 0 ? " (a default; set cluster.topics[].size or recovery.partition_size)"
                                           : " (partly a default; set recovery.partition_size)";
  const RecoverySpec& recovery = *spec.recovery;
  const bool creates_topics = !spec.workload.create_topics.empty();
  return fmt::format("{} {}partition{} of {}{}{}, or {} per broker. Their logs grow by {}/s in total{}.{}",
                     grouped(recovery.partitions), creates_topics ? "initial " : "",
                     recovery.partitions == 1 ? "" : "s",
                     least.bytes == most.bytes ? "" : about_bytes(least.bytes) + " to ", about_bytes(most.bytes),
                     origin, about_bytes(average_broker(spec).bytes), about_bytes(recovery.produce_rate),
                     recovery.produce_rate_stated ? "" : " (a default; set workload[].clients.rate)",
                     creates_topics ? " The workload adds empty topics, so the number of partitions changes." : "");
}

/// The slowest rate at which `broker` copies from all of its leaders together.
std::int64_t least_copy_rate(const ClusterSpec& spec, const NodeSpec& broker) {
  const RecoverySpec& recovery = *spec.recovery;
  const RecoveryConfig config = recovery_config(broker.config);
  std::int64_t per_leader = recovery.fetcher_rate;
  const auto consider = [&](const world::LinkProfile& link) {
    const std::int64_t window = std::min(config.receive_window(), config.send_window());
    per_leader = std::min(per_leader, window_rate(window, recovery.round_trip(2 * link.latency.quantile(500'000))));
    if (link.bandwidth_bytes_per_s > 0) per_leader = std::min(per_leader, link.bandwidth_bytes_per_s);
  };
  consider(spec.link);
  for (const LinkSpec& link : spec.links) {
    if (is_broker(link.from) && link.to == broker.id) consider(link.link);
  }
  const std::int64_t leaders = std::clamp<std::int64_t>(std::ssize(spec.brokers) - 1, 1, 2);
  return std::min({scaled(per_leader, leaders), recovery.network_bandwidth,
                   scaled(recovery.disk_bandwidth_of(broker), broker.log_dirs)});
}

}  // namespace

std::shared_ptr<const RecoverySpec> without_data() { return std::make_shared<const RecoverySpec>(); }

std::vector<std::string> describe_assumptions(const ClusterSpec& spec) {
  const RecoverySpec& recovery = *spec.recovery;
  std::int64_t slowest = spec.brokers.empty() ? recovery.disk_bandwidth : kSaturated;
  std::int64_t fastest = spec.brokers.empty() ? recovery.disk_bandwidth : 0;
  for (const NodeSpec& broker : spec.brokers) {
    slowest = std::min(slowest, recovery.disk_bandwidth_of(broker));
    fastest = std::max(fastest, recovery.disk_bandwidth_of(broker));
  }
  return {describe_sizes(spec),
          fmt::format("Process start {}, disk {}{}/s, network {}/s, page cache {}{}.", about(recovery.process_start),
                      slowest == fastest ? "" : about_bytes(slowest) + "/s to ", about_bytes(fastest),
                      about_bytes(recovery.network_bandwidth), about_bytes(recovery.page_cache),
                      recovery.file_system == FileSystem::kXfs ? " on XFS" : ""),
          fmt::format("A thread loads a log in {}, recovers one in {} plus its segments at {}/s, and fetches {}/s.",
                      about(recovery.log_load), about(recovery.log_recovery), about_bytes(recovery.recovery_rate),
                      about_bytes(recovery.fetcher_rate))};
}

Duration log_recovery_allowance(const ClusterSpec& spec) {
  const RecoverySpec& recovery = *spec.recovery;
  std::int64_t cpu_percent = 100;
  for (const MachineSpec& machine : spec.machines) cpu_percent = std::max<std::int64_t>(cpu_percent, machine.percent);
  const std::int64_t rate = highest_partition_rate(recovery);
  Duration longest{};
  for (const NodeSpec& broker : spec.brokers) {
    const RecoveryConfig config = recovery_config(broker.config);
    LogLoading work{.unclean = true, .logs = recovery.partitions};  // no broker has more
    for (std::size_t i = 0; i < recovery.partition_sizes.size(); ++i) {
      const std::int64_t each = bytes_to_recover(config, recovery.partition_sizes[i].bytes, rate);
      work.bytes = std::min(work.bytes + scaled(each, partitions_in(spec.topics[i])), kSaturated);
    }
    const LoadingConditions conditions{.log_dirs = broker.log_dirs,
                                       .disk_bandwidth = scaled(recovery.disk_bandwidth_of(broker), broker.log_dirs),
                                       .cpu_percent = cpu_percent};
    longest = std::max(longest, plan_loading(recovery, config, conditions, work).expected);
  }
  return longest;
}

std::optional<Duration> recovery_allowance(const ClusterSpec& spec, Duration downtime, bool wiped) {
  const Duration starting = spec.recovery->process_start + log_recovery_allowance(spec);
  const AverageBroker average = average_broker(spec);
  const std::int64_t inflow = highest_inflow(spec);
  constexpr Duration kUnsynced = std::chrono::seconds(30);  // more writes than a power loss drops on average
  const std::int64_t backlog =
      scaled(inflow, (downtime + starting + kUnsynced).count(), kNanosPerSecond) + (wiped ? average.bytes : 0);
  std::int64_t longest = 0;
  for (const NodeSpec& broker : spec.brokers) {
    const std::int64_t gain = least_copy_rate(spec, broker) - inflow;
    if (gain <= 0) return std::nullopt;
    longest = std::max(longest, scaled(backlog, kAllowanceMargin * kNanosPerSecond, gain));
  }
  return starting + Duration(longest);
}

}  // namespace kraftsim::cluster
