// Topic decisions: every check first, then every draw, so that a refused request draws nothing. Pure but for the random
// stream: the image comes in const, records go out.
#include "core/metadata/topic_control.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "core/metadata/config_control.hpp"
#include "core/metadata/new_id.hpp"
#include "core/metadata/reassignment_control.hpp"
#include "core/metadata/replica_placer.hpp"

namespace kraft::metadata {
namespace {

using records::MetadataRecords;
using records::PartitionRecord;
using records::RemoveTopicRecord;
using records::TopicRecord;
using NewTopics = decltype(CreateTopicsRequest::topics);

/// Two names of one request collide if one is the other but for '.' and '_'; an equal name collides too.
bool collides(std::string_view a, std::string_view b) {
  const auto merged = [](char c) { return c == '.' ? '_' : c; };
  return std::ranges::equal(a, b, {}, merged, merged);
}

/// Brokers that leave get no new replicas; fenced ones may follow.
std::vector<UsableBroker> usable_brokers(const Image& image) {
  std::vector<UsableBroker> usable;
  usable.reserve(image.brokers.size());
  for (const auto& [id, broker] : image.brokers) {
    if (broker.in_controlled_shutdown && !broker.fenced) continue;
    usable.push_back({.id = id, .rack = broker.rack, .fenced = broker.fenced});
  }
  return usable;
}

/// What people choose must be there, alike in number, and have one that can lead.
Error check_assignments(const Image& image, const std::vector<std::vector<NodeId>>& assignments, std::size_t factor) {
  const auto good = [&](const std::vector<NodeId>& replicas) {
    return is_valid_assignment(image, replicas) && replicas.size() == factor &&
           std::ranges::any_of(replicas, [&](NodeId replica) { return image.is_active(replica); });
  };
  return std::ranges::all_of(assignments, good) ? Error::kNone : Error::kInvalidReplicaAssignment;
}

/// What is not said: num.partitions and default.replication.factor.
std::size_t or_default(std::int32_t number) { return number == -1 ? 1 : static_cast<std::size_t>(number); }

/// The replicas that people choose, by partition; none if the partitions are not numbered from 0 on, each once.
std::vector<std::vector<NodeId>> chosen_replicas(const NewTopic& topic) {
  std::vector<std::vector<NodeId>> replicas(topic.assignments.size());
  for (const auto& [partition, brokers] : topic.assignments) {
    const auto index = static_cast<std::size_t>(partition.value());
    if (index >= replicas.size() || !replicas[index].empty()) return {};
    replicas[index].assign(brokers.begin(), brokers.end());
  }
  return replicas;
}

/// These topics do not reach Kafka's QuorumController (ControllerApis.createTopics).
bool is_rejected_early(const NewTopics& topics, const NewTopic& topic) {
  return topic.name == "__cluster_metadata" || std::ranges::count(topics, topic.name, &NewTopic::name) > 1;
}

Error validate(const Image& image, const NewTopics& topics, const NewTopic& topic) {
  if (is_rejected_early(topics, topic)) return Error::kInvalidRequest;
  if (!is_valid_topic_name(topic.name)) return Error::kInvalidTopicException;
  if (image.topics_by_name.contains(topic.name)) return Error::kTopicAlreadyExists;
  for (const NewTopic& earlier : topics) {
    if (&earlier == &topic) break;
    if (collides(earlier.name, topic.name)) return Error::kInvalidTopicException;
  }
  if (image.colliding_name(topic.name) != nullptr) return Error::kInvalidTopicException;
  for (const auto& [name, value] : topic.configs) {
    if (!value || !is_valid_topic_config(name, *value)) return Error::kInvalidConfig;
  }
  if (!topic.assignments.empty()) {
    if (topic.num_partitions != -1 || topic.replication_factor != -1) return Error::kInvalidRequest;
    const auto chosen = chosen_replicas(topic);
    return chosen.empty() ? Error::kInvalidReplicaAssignment : check_assignments(image, chosen, chosen.front().size());
  }
  if (topic.replication_factor < -1 || topic.replication_factor == 0) return Error::kInvalidReplicationFactor;
  if (topic.num_partitions < -1 || topic.num_partitions == 0) return Error::kInvalidPartitions;
  return Error::kNone;
}

Error check_replication_factor(std::size_t factor, const std::vector<UsableBroker>& usable) {
  const bool all_fenced = std::ranges::all_of(usable, &UsableBroker::fenced);
  return all_fenced || factor > usable.size() ? Error::kInvalidReplicationFactor : Error::kNone;
}

/// Only active replicas begin in sync; the first of them leads. There is one: the placer puts an unfenced broker first.
PartitionRecord new_partition(const Image& image, TopicId topic, std::size_t number,
                              const std::vector<NodeId>& replicas) {
  PartitionRecord record;
  record.topic_id = topic;
  record.partition_id = PartitionId(static_cast<std::int32_t>(number));
  record.replicas.reserve(replicas.size());
  record.isr.reserve(replicas.size());
  bool has_directories = false;
  for (const NodeId replica : replicas) {
    record.replicas.push_back(replica);
    const Broker* const broker = image.brokers.find(replica);
    if (broker == nullptr) continue;
    if (broker->active()) record.isr.push_back(replica);
    has_directories = has_directories || !broker->log_dirs.empty();
  }
  record.leader = record.isr.front();
  if (has_directories) {
    if (auto directories = image.directories({}, replicas)) record.directories = std::move(*directories);
  }
  record.leader_epoch = LeaderEpoch(0);
  record.partition_epoch = PartitionEpoch(0);
  return record;
}

std::size_t partitions_of(const NewTopic& topic) {
  return topic.assignments.empty() ? or_default(topic.num_partitions) : topic.assignments.size();
}

/// The topic, its configuration, its partitions, in Kafka's order.
void append_topic(const Image& image, const NewTopic& topic, TopicId id, const std::vector<UsableBroker>& usable,
                  Rng& rng, MetadataRecords& records) {
  records.push_back(TopicRecord{.name = topic.name, .topic_id = id});
  append_new_configs(image, topic, records);
  const auto chosen = chosen_replicas(topic);
  for (std::size_t p = 0; p < chosen.size(); ++p) records.push_back(new_partition(image, id, p, chosen[p]));
  if (!chosen.empty()) return;
  ReplicaPlacer placer(usable, rng);
  for (std::size_t p = 0; p < partitions_of(topic); ++p) {
    records.push_back(new_partition(image, id, p, placer.place(or_default(topic.replication_factor))));
  }
}

using MorePartitions = CreatePartitionsRequest::CreatePartitionsTopic;

bool is_named_once(const CreatePartitionsRequest& request, const MorePartitions& asked) {
  return std::ranges::count(request.topics, asked.name, &MorePartitions::name) == 1;
}

/// ReplicationControlManager.validateTotalNumberOfPartitions, from Kafka 4.3.2 on.
bool adds_too_many(const Image& image, const CreatePartitionsRequest& request) {
  constexpr std::int64_t kMaxAddedPartitions = 10'000;
  std::int64_t added = 0;
  for (const MorePartitions& asked : request.topics) {
    const Topic* const topic = image.topic(asked.name);
    if (topic == nullptr || !is_named_once(request, asked)) continue;
    added += std::max<std::int64_t>(0, asked.count - static_cast<std::int64_t>(topic->partitions.size()));
  }
  return added > kMaxAddedPartitions;
}

/// Every check, then every draw.
Error add_partitions(const Image& image, const MorePartitions& asked, const std::vector<UsableBroker>& usable, Rng& rng,
                     MetadataRecords& records) {
  const Topic* const topic = image.topic(asked.name);
  if (topic == nullptr) return Error::kUnknownTopicOrPartition;
  const std::size_t present = topic->partitions.size();
  if (asked.count <= static_cast<std::int64_t>(present)) return Error::kInvalidPartitions;
  const std::size_t added = static_cast<std::size_t>(asked.count) - present;
  const std::size_t factor = topic->partitions.begin()->value.replicas.size();
  std::vector<std::vector<NodeId>> chosen;
  Error error = Error::kNone;
  if (asked.assignments) {
    for (const auto& [brokers] : *asked.assignments) chosen.emplace_back(brokers.begin(), brokers.end());
    error = chosen.size() == added ? check_assignments(image, chosen, factor) : Error::kInvalidReplicaAssignment;
  } else {
    error = check_replication_factor(factor, usable);
  }
  if (error != Error::kNone) return error;
  std::optional<ReplicaPlacer> placer;
  if (!asked.assignments) placer.emplace(usable, rng);
  const TopicId id = *image.topics_by_name.find(asked.name);
  for (std::size_t p = 0; p < added; ++p) {
    records.push_back(new_partition(image, id, present + p, placer ? placer->place(factor) : chosen[p]));
  }
  return Error::kNone;
}

}  // namespace

bool is_valid_topic_name(std::string_view name) {
  const auto is_legal = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '_' ||
           c == '-';
  };
  constexpr std::size_t kMaxLength = 249;
  return !name.empty() && name.size() <= kMaxLength && name != "." && name != ".." &&
         std::ranges::all_of(name, is_legal);
}

NewTopic placed_topic(std::string name, const std::vector<std::vector<NodeId>>& replicas) {
  NewTopic topic{.name = std::move(name), .num_partitions = -1, .replication_factor = -1};
  for (const std::vector<NodeId>& brokers : replicas) {
    const PartitionId partition(static_cast<std::int32_t>(topic.assignments.size()));
    topic.assignments.push_back({.partition_index = partition, .broker_ids = {brokers.begin(), brokers.end()}});
  }
  return topic;
}

Decision<CreateTopicsResponse> decide(const Image& image, const CreateTopicsRequest& request, std::int64_t max_records,
                                      Rng& rng) {
  const std::vector<UsableBroker> usable = usable_brokers(image);
  Decision<CreateTopicsResponse> decision;
  std::int64_t count = 0;
  std::int64_t partitions = 0;  // also of invalid topics (ReplicationControlManager.validateTotalNumberOfPartitions)
  for (const NewTopic& topic : request.topics) {
    Error error = validate(image, request.topics, topic);
    if (error == Error::kNone && topic.assignments.empty()) {
      error = check_replication_factor(or_default(topic.replication_factor), usable);
    }
    decision.response.topics.push_back({.name = topic.name, .error_code = error});
    const bool has_partitions = topic.num_partitions >= -1 || !topic.assignments.empty();
    if (has_partitions && error != Error::kInvalidRequest) partitions += std::int64_t(partitions_of(topic));
    if (error == Error::kNone) count += std::int64_t(1 + topic.configs.size() + partitions_of(topic));
    if (count > max_records || partitions > max_records) {
      return {.records = {},
              .response = refused<CreateTopicsResponse>(request, Error::kPolicyViolation),
              .refused = true};
    }
  }
  decision.records.reserve(static_cast<std::size_t>(count));
  auto topic = request.topics.begin();
  for (auto& result : decision.response.topics) {
    const NewTopic& asked = *topic++;
    if (result.error_code != Error::kNone) continue;
    result.topic_id = new_id(rng, [&](const TopicId& taken) { return image.topics.contains(taken); });
    append_topic(image, asked, result.topic_id, usable, rng, decision.records);
  }
  return decision;
}

Decision<CreatePartitionsResponse> decide(const Image& image, const CreatePartitionsRequest& request, Rng& rng) {
  const std::vector<UsableBroker> usable = usable_brokers(image);
  Decision<CreatePartitionsResponse> decision{.records = {}, .response = answer_to(request)};
  if (adds_too_many(image, request)) {
    for (auto& result : decision.response.results) result.error_code = Error::kPolicyViolation;
    return decision;
  }
  auto result = decision.response.results.begin();
  for (const MorePartitions& asked : request.topics) {
    const bool once = is_named_once(request, asked);
    result++->error_code = once ? add_partitions(image, asked, usable, rng, decision.records) : Error::kInvalidRequest;
  }
  return decision;
}

Decision<DeleteTopicsResponse> decide(const Image& image, const DeleteTopicsRequest& request) {
  const auto is_malformed = [](const auto& topic) { return topic.name.has_value() == (topic.topic_id != TopicId()); };
  const auto is_repeated = [&](const auto& topic) { return std::ranges::count(request.topics, topic) > 1; };
  std::vector<const TopicId*> ids;  // nullptr: there is none
  for (const auto& topic : request.topics) {
    const TopicId* const known = !topic.name && image.topics.contains(topic.topic_id) ? &topic.topic_id : nullptr;
    const bool rejected = is_malformed(topic) || (topic.name && is_repeated(topic));
    ids.push_back(rejected ? nullptr : topic.name ? image.topics_by_name.find(*topic.name) : known);
  }
  Decision<DeleteTopicsResponse> decision;
  auto id = ids.begin();
  for (const auto& topic : request.topics) {
    const TopicId* const found = *id++;
    auto& result = decision.response.responses.emplace_back();
    result = {.name = topic.name, .topic_id = found == nullptr ? topic.topic_id : *found};
    if (is_malformed(topic) || is_repeated(topic)) {
      result.error_code = Error::kInvalidRequest;
      continue;
    }
    if (found == nullptr) {
      result.error_code = topic.name ? Error::kUnknownTopicOrPartition : Error::kUnknownTopicId;
      continue;
    }
    result.name = image.topics.find(*found)->name;
    if (std::ranges::count_if(ids, [&](const TopicId* other) { return other && *other == *found; }) > 1) {
      result.error_code = Error::kInvalidRequest;
    } else {
      decision.records.push_back(RemoveTopicRecord{.topic_id = *found});
    }
  }
  return decision;
}

}  // namespace kraft::metadata
