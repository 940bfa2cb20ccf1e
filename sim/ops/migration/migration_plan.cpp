// Assembles a migration plan from its preconditions and steps, and sizes the controllers for the cluster's
// metadata.
#include "sim/ops/migration/migration_plan.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/records/record.hpp"
#include "sim/ops/migration/plan_context.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools {
namespace {

/// As a snapshot has it: what a migration writes for topics, and the settings that are known.
std::int64_t metadata_bytes(const ClusterToMigrate& cluster) {
  using namespace kraft::records;
  std::int64_t bytes = 0;
  for (const cluster::TopicSpec& topic : cluster.spec.topics) {
    PartitionRecord partition;
    for (std::int32_t i = 0; i < topic.replication; ++i) {
      partition.replicas.push_back(cluster::broker_id(i + 1));
      partition.isr.push_back(cluster::broker_id(i + 1));
    }
    const std::int64_t each = size_bytes(TopicRecord{.name = "topic-name"}) + topic.partitions * size_bytes(partition);
    bytes += topic.count * each;
  }
  if (cluster.zookeeper) {
    for (const MetadataRecord& record : settings_records(cluster.zookeeper->state.settings))
      bytes += size_bytes(record);
  }
  return bytes;
}

class Planner : PlanContext {
 public:
  using PlanContext::PlanContext;

  PlannedMigration plan() {
    PlannedMigration plan{
        .brokers = broker_count(),
        .servers = cluster_.spec.coordinators.size(),
        .unknown = unknown(),
        .checks = plan_checks(cluster_, options_),
        .hardware = {},
        .steps = plan_steps(cluster_, options_)};
    if (cluster_.knows_topics) {
      std::size_t topics = 0;
      std::size_t partitions = 0;
      for (const cluster::TopicSpec& topic : cluster_.spec.topics) {
        topics += static_cast<std::size_t>(topic.count);
        partitions += static_cast<std::size_t>(topic.count) * static_cast<std::size_t>(topic.partitions);
      }
      plan.topics = topics;
      plan.partitions = partitions;
      plan.metadata_bytes = metadata_bytes(cluster_);
    }
    plan.hardware = hardware(plan.metadata_bytes);
    return plan;
  }

 private:
  [[nodiscard]] std::string unknown() const {
    if (cluster_.zookeeper && !has_current_znodes()) {
      return fmt::format("The current brokers, topics and partitions are unknown, so nothing is simulated: {}.",
                         cluster_.zookeeper->incomplete);
    }
    if (cluster_.knows_brokers && cluster_.knows_topics) return {};
    return fmt::format("Not known: how many {} there are. Without them nothing is simulated, and no step has a length. "
                       "Give a copy of ZooKeeper's data directory as well.",
                       cluster_.knows_topics    ? "brokers"
                       : cluster_.knows_brokers ? "topics and partitions"
                                                : "brokers, topics and partitions");
  }

  /// "All of this cluster's metadata is 759 kB in Kafka's records; a"
  static std::string size_of_metadata(std::optional<std::int64_t> bytes) {
    constexpr std::int64_t kMegabyte = 1'000'000;
    if (!bytes) return "How large this cluster's metadata is depends on its topics, which are not known. A";
    return fmt::format("All of this cluster's metadata is {} in Kafka's records; a",
                       *bytes < kMegabyte ? fmt::format("{} kB", std::max<std::int64_t>(*bytes / 1000, 1))
                                          : fmt::format("{} MB", *bytes / kMegabyte));
  }

  [[nodiscard]] std::vector<std::string> hardware(std::optional<std::int64_t> bytes) const {
    return {
        fmt::format("{}, each on a machine and in a zone of its own, and on none of the brokers'.",
                    support::plural(std::ssize(controllers_), "controller", "controllers")),
        "For each 5 GB of memory and 5 GB of disk, as Kafka's documentation says of a typical cluster.",
        size_of_metadata(bytes) +
            " controller keeps it in memory, and the last 100 MB of changes beside it (metadata.max.retention.bytes).",
        "An SSD that nothing else writes to: every change waits until a majority of the controllers has it on disk.",
        fmt::format("The network lets controllers reach one another, ZooKeeper's servers and the brokers' listener {}, "
                    "and brokers the controllers' port 9093.",
                    security_.inter_broker),
        "ZooKeeper's servers stay as they are until the end."};
  }
};

}  // namespace

PlannedMigration plan_migration(const ClusterToMigrate& cluster, const PlanOptions& options) {
  return Planner(cluster, options).plan();
}

}  // namespace kraftsim::tools
