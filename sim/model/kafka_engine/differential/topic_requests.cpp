// Generates the requests that create, change, configure and delete topics.
#include <utility>

#include "core/metadata/config_control.hpp"
#include "sim/model/kafka_engine/differential/requests.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraft::differential {
namespace {

using metadata::ConfigOp;
using metadata::ResourceType;

using Setting = std::pair<std::string, std::string>;

/// A setting that elections depend on. Brokers have the same two keys.
Setting election_setting(Choices& choose) {
  if (choose.percent(60)) return {kraftsim::keys::kMinInsyncReplicas.name, choose.word({"1", "2", "2", "3"})};
  return {kraftsim::keys::kUncleanLeaderElectionEnable.name, choose.word({"true", "true", "false", "TRUE"})};
}

/// The engine checks values with its own copy of LogConfig's types and ranges, so custom validators are left out.
Setting topic_setting(Choices& choose) {
  switch (choose.number(0, 9)) {
    case 0: return {"cleanup.policy", choose.word({"compact", "delete", "compact,delete", "compact, delete", "other"})};
    case 1: return {"compression.type", choose.word({"lz4", "producer", "LZ4", " zstd", ""})};
    case 2: return {"min.cleanable.dirty.ratio", choose.word({"0.5", "1", "1.5", "-0.1", "1e-2", "half"})};
    case 3: return {"leader.replication.throttled.replicas", choose.word({"0:1", "0:1,1:2", "1:2", ""})};
    case 4: return {choose.word({"preallocate", "no.such.key"}), choose.word({"true", "False", "1"})};
    case 5:
    case 6:
      return {choose.word({"retention.ms", "retention.bytes", "segment.bytes", "segment.ms", "segment.index.bytes",
                           "segment.jitter.ms", "max.message.bytes", "index.interval.bytes", "flush.messages",
                           "flush.ms", "delete.retention.ms", "file.delete.delay.ms", "min.compaction.lag.ms",
                           "max.compaction.lag.ms", "compression.lz4.level", "compression.zstd.level",
                           "message.timestamp.after.max.ms", kraftsim::keys::kMinInsyncReplicas.name}),
              choose.word({"-2", "-1", "0", "1", "9", "20", "2000000", "3000000000", " 5", "+5", "1.0", "x"})};
    default: return election_setting(choose);
  }
}

metadata::NewTopic new_topic(Choices& choose) {
  metadata::NewTopic topic{.name = choose.new_topic_name(), .num_partitions = -1, .replication_factor = -1};
  if (choose.percent(20)) {
    topic.num_partitions = choose.percent(3) ? 10'001 : choose.number(-2, 8);
    topic.replication_factor = choose.code(-2, kBrokers + 1);  // NOLINT(bugprone-signed-char-misuse): a number
  } else {
    const auto factor = static_cast<std::size_t>(choose.percent(50) ? 3 : choose.number(1, 4));
    const int partitions = choose.items();
    const int first = choose.percent(3) ? 1 : 0;
    for (int i = 0; i < partitions; ++i) topic.assignments.push_back({PartitionId(first + i), choose.replicas(factor)});
    if (choose.percent(2)) topic.num_partitions = partitions;
  }
  while (choose.percent(35)) {
    const auto [name, value] = choose.percent(60) ? election_setting(choose) : topic_setting(choose);
    if (std::ranges::any_of(topic.configs, [&key = name](const auto& config) { return config.name == key; })) break;
    topic.configs.push_back({name, choose.percent(3) ? std::nullopt : std::optional(value)});
  }
  return topic;
}

metadata::ConfigChanges config_changes(Choices& choose) {
  const bool of_topic = choose.percent(70);
  const ResourceType type = of_topic ? ResourceType::kTopic : ResourceType::kBroker;
  metadata::ConfigChanges changes{
      .resource_type = static_cast<std::int8_t>(type),
      .resource_name = of_topic ? choose.topic() : choose.word({"", "", "", "", "1", "2", "999", "-1", "x", "3001"})};
  if (changes.resource_name == "1" || changes.resource_name == "2") {
    changes.resource_name = line(choose.broker_number(std::stoi(changes.resource_name)));
  }
  if (!of_topic && choose.percent(3)) changes.resource_name = line(kControllerId);
  for (int i = choose.items(); i > 0; --i) {
    Setting setting = of_topic ? topic_setting(choose) : election_setting(choose);
    if (!of_topic && choose.percent(30)) setting = {"log.retention.ms", choose.word({"1000", "2000"})};
    const bool is_list = setting.first == "cleanup.policy" || setting.first.ends_with("throttled.replicas");
    ConfigOp operation = choose.percent(20) ? ConfigOp::kDelete : ConfigOp::kSet;
    if (choose.percent(is_list ? 50 : 2)) operation = choose.percent(60) ? ConfigOp::kAppend : ConfigOp::kSubtract;
    changes.configs.push_back({setting.first, static_cast<std::int8_t>(operation), setting.second});
  }
  return changes;
}

}  // namespace

Body create_topics(Choices& choose) {
  CreateTopicsRequest request{.validate_only = choose.percent(5)};
  for (int i = choose.items(); i > 0; --i) request.topics.push_back(new_topic(choose));
  return request;
}

Body create_partitions(Choices& choose) {
  CreatePartitionsRequest request{.timeout_ms = 60'000, .validate_only = choose.percent(8)};
  for (int i = choose.items(); i > 0; --i) {
    const ChosenPartition chosen = choose.partition();
    const metadata::Topic* existing = choose.image().topic(chosen.topic);
    const int added = choose.percent(90) ? choose.number(1, 2) : choose.number(-1, 0);
    auto& topic = request.topics.emplace_back();
    topic.name = chosen.topic;
    topic.count = added + (existing == nullptr ? 0 : static_cast<int>(existing->partitions.size()));
    if (choose.percent(20)) continue;
    topic.assignments.emplace();
    for (int left = choose.percent(5) ? 3 : added; left > 0; --left) {
      topic.assignments->push_back({choose.replicas(chosen.state == nullptr ? 1 : chosen.state->replicas.size())});
    }
  }
  return request;
}

Body delete_topics(Choices& choose) {
  DeleteTopicsRequest request{.timeout_ms = 60'000};
  for (int i = choose.items(); i > 0; --i) {
    const ChosenPartition chosen = choose.partition();
    auto& topic = request.topics.emplace_back();
    const bool by_name = choose.percent(50);
    const bool malformed = choose.percent(5);  // with both a name and an ID, or with neither
    if (by_name) topic.name = chosen.topic;
    if (by_name == malformed) topic.topic_id = chosen.id.topic_id;
  }
  return request;
}

Body elect_leaders(Choices& choose) {
  ElectLeadersRequest request{.election_type = choose.code(0, choose.percent(5) ? 2 : 1)};
  if (choose.percent(30)) return request;
  auto& topics = request.topic_partitions.emplace();
  for (int i = choose.items(); i > 0; --i) {
    const ChosenPartition chosen = choose.partition();
    if (std::ranges::any_of(topics, [&](const auto& topic) { return topic.topic == chosen.topic; })) continue;
    topics.push_back({chosen.topic, {chosen.id.partition_id}});
  }
  return request;
}

Body reassign_partitions(Choices& choose) {
  AlterPartitionReassignmentsRequest request{.allow_replication_factor_change = choose.percent(80)};
  std::vector<TopicPartition> named;
  for (int i = choose.items(); i > 0; --i) {
    const ChosenPartition chosen = choose.partition();
    if (contains(named, chosen.id)) continue;
    named.push_back(chosen.id);
    request.topics.push_back({chosen.topic, {{chosen.id.partition_id}}});
    const bool is_moving = chosen.state != nullptr && chosen.state->reassignment;
    if (choose.percent(is_moving ? 50 : 5)) continue;  // cancels
    const auto count = static_cast<std::size_t>(choose.percent(50) ? 3 : choose.number(1, 4));
    request.topics.back().partitions.back().replicas = choose.replicas(count);
  }
  return request;
}

Body alter_configs(Choices& choose) {
  IncrementalAlterConfigsRequest request{.validate_only = choose.percent(5)};
  for (int i = choose.items(); i > 0; --i) request.resources.push_back(config_changes(choose));
  return request;
}

}  // namespace kraft::differential
