// Each error names the part of Kafka or of the model that the engine lacks.
#include "sim/scenario/detail/replication_checks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::scenario {

void check_kafka_replication(const ObjectView& root, const cluster::ClusterSpec& spec, Problems& problems) {
  constexpr std::string_view kNoVolume = "Kafka's logs hold only the records that the simulated clients write";
  constexpr std::int64_t kMostEngineReplicas = 3'000;  // each has open files and mapped indexes
  const auto refuse = [&](const ObjectView& view, const char* key, std::string_view what, std::string_view reason) {
    view.wrong(problems, key,
               fmt::format(R"(engine "kafka-full" does not support {}, because {}; use engine "kafka")", what, reason));
  };
  const ObjectView recovery = root.object("recovery");
  const auto refuse_data = [&](const ObjectView& view, const char* key) {
    if (view.size(key).value_or(0) > 0) refuse(view, key, "topics with initial data", kNoVolume);
  };
  refuse_data(recovery, "partition_size");
  if (recovery.has("produce_rate")) refuse(recovery, "produce_rate", "a stated rate", kNoVolume);
  for (const ObjectView& load : root.objects("workload")) {
    const ObjectView clients = load.object("clients");
    if (clients.has("rate")) refuse(clients, "rate", "a stated rate", kNoVolume);
    if (clients.has("record_size")) refuse(clients, "record_size", "a stated record size", kNoVolume);
    if (clients.has("commit")) refuse(clients, "commit", "consumer groups", "it does not run Kafka's coordinators");
  }

  const ObjectView cluster = root.object("cluster");
  for (const ObjectView& topics : cluster.objects("topics")) refuse_data(topics, "size");
  std::int64_t replicas = 0;
  for (const cluster::TopicSpec& topics : spec.topics) {
    replicas += std::int64_t{topics.count} * topics.partitions * topics.replication;
  }
  if (replicas > kMostEngineReplicas) {
    refuse(cluster, "topics", fmt::format("{} replicas", replicas),
           fmt::format("one JVM holds the logs of at most {}", kMostEngineReplicas));
  }
  if (std::ranges::any_of(spec.brokers, [](const auto& broker) { return broker.log_dirs > 1; })) {
    refuse(cluster.object("brokers"), "log_dirs", "several log directories",
           "it does not run Kafka's AssignmentsManager");
  }
  const auto is_strict = [](const auto& broker) { return keys::kReplicaStrictMinIsr.enabled(broker.config); };
  if (!std::ranges::all_of(spec.brokers, is_strict)) {
    refuse(cluster, "brokers", keys::kReplicaStrictMinIsr.name, "it is not a Kafka key");
  }
}

void check_schema_requests(const ObjectView& root, const Scenario& scenario, Problems& problems) {
  const auto can_generate = [](const cluster::ClusterSpec& spec) {
    const auto on_kafka = std::ranges::count(spec.coordinators, cluster::Engine::kKafka, &cluster::NodeSpec::engine);
    const bool has_native_data = !spec.kafka_replication && !spec.workload.data_clients.empty();
    return on_kafka == std::ssize(spec.coordinators) && !has_native_data;
  };
  if (std::ranges::all_of(scenario.clusters, can_generate)) return;
  for (const ObjectView& load : root.objects("workload")) {
    const ObjectView administration = load.object("administration");
    if (administration.text("requests") != "schema") continue;
    administration.wrong(problems, "requests",
                         R"("schema" requires coordination "kraft" alone, and either engine "kafka-full" or engine )"
                         R"("kafka" without clients)");
  }
}

}  // namespace kraftsim::scenario
