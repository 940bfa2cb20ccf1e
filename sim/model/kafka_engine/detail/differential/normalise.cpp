// Each normalisation is limited to the records and fields for which Kafka's source justifies it.
#include "sim/model/kafka_engine/detail/differential/normalise.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "core/protocol/json.hpp"

namespace kraft::differential {
namespace {

/// Kafka handles the partitions of these requests in the order of the request.
bool lists_partitions(const Step& step) {
  const auto* election = step.as<ElectLeadersRequest>();
  return step.as<AlterPartitionRequest>() != nullptr || step.as<AlterPartitionReassignmentsRequest>() != nullptr ||
         (election != nullptr && election->topic_partitions);
}

/// The key by which a record is sorted among adjacent records of its type. Empty if its position is significant.
std::string hash_key(const Step& step, const MetadataRecord& record) {
  if (const auto* change = get_if<PartitionChangeRecord>(&record)) {
    return lists_partitions(step) ? "" : line(TopicPartition{change->topic_id, change->partition_id});
  }
  if (const auto* added = get_if<PartitionRecord>(&record)) {
    return step.as<CreatePartitionsRequest>() != nullptr ? line(added->topic_id) : "";
  }
  const bool hashed = holds_alternative<ConfigRecord>(record) || holds_alternative<ClearElrRecord>(record) ||
                      holds_alternative<ClientQuotaRecord>(record) || holds_alternative<FeatureLevelRecord>(record) ||
                      holds_alternative<RemoveTopicRecord>(record) ||
                      holds_alternative<RemoveAccessControlEntryRecord>(record) ||
                      holds_alternative<UserScramCredentialRecord>(record) ||
                      holds_alternative<RemoveUserScramCredentialRecord>(record);
  return hashed ? protocol::line(record) : "";
}

bool is_valid_placement(const Image& image, const PartitionRecord& partition) {
  Array<NodeId> active;
  Array<Uuid> directories;
  for (const NodeId id : partition.replicas) {
    const metadata::Broker* broker = image.brokers.find(id);
    if (broker == nullptr || (broker->in_controlled_shutdown && !broker->fenced)) return false;
    if (broker->active()) active.push_back(id);
    directories.push_back(broker->default_directory());
  }
  return std::set(partition.replicas.begin(), partition.replicas.end()).size() == partition.replicas.size() &&
         !active.empty() && partition.isr == active && partition.leader == partition.replicas.front() &&
         partition.leader == active.front() && partition.directories == directories;
}

bool is_compared(std::string_view field) {
  constexpr std::string_view kIgnored[] = {"errorMessage", "configs", "topicConfigErrorCode", "numPartitions",
                                           "replicationFactor"};
  return std::ranges::count(kIgnored, field) == 0;
}

std::string render(const Type& type, const void* value, bool sorted) {
  std::string text;
  if (type.kind == Type::Kind::kError) return line(*static_cast<const Error*>(value));
  if (type.kind == Type::Kind::kStruct) {
    for (const Field& field : type.fields) {
      if (!is_compared(field.name)) continue;
      const bool sorts_elements = sorted && field.name != "filterResults" && field.name != "isr";
      const bool sorts = sorts_elements || field.name == "matchingAcls";
      text += (text.empty() ? "" : " ") + std::string(field.name) + "=" + render(*field.type, field.in(value), sorts);
    }
    return "{" + text + "}";
  }
  if (type.element == nullptr) {
    add_json(text, type, value, kLatest);
    return text;
  }
  std::vector<std::string> elements;
  elements.reserve(type.size(value));
  for (std::size_t i = 0; i < type.size(value); ++i) {
    elements.push_back(render(*type.element, type.at(value, i), sorted));
  }
  if (sorted) std::ranges::sort(elements);
  for (const std::string& element : elements) text += (text.empty() ? "" : ",") + element;
  return "[" + text + "]";
}

}  // namespace

void sort_lists(Outcome& outcome) {
  for (MetadataRecord& record : outcome.records) {
    auto* change = get_if<PartitionChangeRecord>(&record);
    if (change != nullptr && change->eligible_leader_replicas) std::ranges::sort(*change->eligible_leader_replicas);
    if (auto* quota = get_if<ClientQuotaRecord>(&record)) {
      std::ranges::sort(quota->entity, {}, &EntityData::entity_type);
    }
  }
}

MetadataRecords sorted_records(const Step& step, const MetadataRecords& all) {
  MetadataRecords sorted;
  for (std::size_t next = 0; next < all.size();) {
    std::multimap<std::string, std::size_t> run;  // keeps the order of equal keys
    for (const std::size_t type = all[next].index(); next < all.size() && all[next].index() == type; ++next) {
      run.emplace(hash_key(step, all[next]), next);
    }
    for (const auto& [key, position] : run) sorted.push_back(all[position]);
  }
  return sorted;
}

bool is_placed_automatically(const Step& step, const std::string& topic) {
  if (const auto* request = step.as<CreateTopicsRequest>()) {
    return std::ranges::any_of(request->topics,
                               [&](const auto& t) { return t.name == topic && t.assignments.empty(); });
  }
  const auto* request = step.as<CreatePartitionsRequest>();
  return request != nullptr &&
         std::ranges::any_of(request->topics, [&](const auto& t) { return t.name == topic && !t.assignments; });
}

void hide_placement(const Step& step, const Image& before, Outcome& outcome) {
  std::string topic;
  for (MetadataRecord& record : outcome.records) {
    if (const auto* created = get_if<TopicRecord>(&record)) topic = created->name;
    auto* partition = get_if<PartitionRecord>(&record);
    if (partition == nullptr) continue;
    if (const metadata::Topic* existing = before.topics.find(partition->topic_id)) topic = existing->name;
    if (!is_placed_automatically(step, topic) || !is_valid_placement(before, *partition)) continue;
    std::ranges::fill(partition->replicas, kNoLeader);
    partition->leader = kNoLeader;
    partition->isr.clear();
    partition->directories.clear();
  }
}

std::string comparable_response(const Outcome& outcome) {
  if (!outcome.response) return "";
  Body response = *outcome.response;
  if (auto* created = get_if<CreateTopicsResponse>(&response); created != nullptr && outcome.records.empty()) {
    for (auto& topic : created->topics) topic.topic_id = {};  // validation returns an ID that is never used
  }
  const AnyMessage message = any(response);
  return render(*message.type, message.value, !holds_alternative<CreateAclsResponse>(response));
}

}  // namespace kraft::differential
