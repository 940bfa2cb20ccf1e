// Assembles a migration plan from its preconditions and steps, and sizes the controllers for the cluster's
// metadata.
#include "sim/ops/migration/migration_plan.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/records/record.hpp"
#include "sim/ops/migration/detail/plan_context.hpp"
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
    return fmt::format(
        "The number of {} is unknown, so the migration is not simulated and no durations are estimated. Provide a copy "
        "of ZooKeeper's data directory as well.",
        cluster_.knows_topics    ? "brokers"
        : cluster_.knows_brokers ? "topics and partitions"
                                 : "brokers, topics and partitions");
  }

  /// "This cluster's metadata records take 759 kB. A"
  static std::string size_of_metadata(std::optional<std::int64_t> bytes) {
    constexpr std::int64_t kMegabyte = 1'000'000;
    if (!bytes) return "The metadata size depends on the cluster's topics, which are unknown. A";
    return fmt::format("This cluster's metadata records take {}. A",
                       *bytes < kMegabyte ? fmt::format("{} kB", std::max<std::int64_t>(*bytes / 1000, 1))
                                          : fmt::format("{} MB", *bytes / kMegabyte));
  }

  [[nodiscard]] std::vector<std::string> hardware(std::optional<std::int64_t> bytes) const {
    return {
        fmt::format("{}, each on a dedicated machine in a separate zone, not co-located with a broker.",
                    support::plural(std::ssize(controllers_), "controller", "controllers")),
        "5 GB of memory and 5 GB of disk per controller, as Kafka's documentation recommends for a typical cluster.",
        size_of_metadata(bytes) +
            " controller keeps the metadata in memory, and also retains the last 100 MB of changes "
            "(metadata.max.retention.bytes).",
        "A dedicated SSD: every metadata change waits until a majority of the controllers has flushed it to disk.",
        fmt::format("Network access from the controllers to each other, to ZooKeeper and to the brokers' {} listener, "
                    "and from the brokers to port 9093 on the controllers.",
                    security_.inter_broker),
        "Keep the ZooKeeper servers unchanged until the migration is finalised."};
  }
};

}  // namespace

PlannedMigration plan_migration(const ClusterToMigrate& cluster, const PlanOptions& options) {
  PlannedMigration plan = Planner(cluster, options).plan();
  if (!cluster.doubts.empty()) {
    plan.checks.push_back({.what = "The cluster has no problem that a simulation cannot show.",
                           .how = fmt::format("Check these: {}.", fmt::join(cluster.doubts, "; "))});
  }
  return plan;
}

}  // namespace kraftsim::tools
