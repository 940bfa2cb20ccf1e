// A topic's name is read once, when it is created; after that its id is enough.
#include "sim/model/kraft/partitions_in_use.hpp"

#include <algorithm>
#include <iterator>

#include "core/metadata/partition_change.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/model/kraft/clients.hpp"

namespace kraftsim::kraft_host {

namespace metadata = kraft::metadata;
namespace records = kraft::records;

PartitionsInUse::PartitionsInUse(const cluster::ClusterSpec& spec, const data::DataPlane& data)
    : ids_(data.partitions().size()) {
  std::int32_t topic = 0;
  std::size_t next = 0;
  const auto& places = data.partitions();
  for (std::size_t kind = 0; kind < spec.topics.size(); ++kind) {
    for (std::int32_t i = 0; i < spec.topics[kind].count && next < places.size(); ++i, ++topic) {
      for (; next < places.size() && places[next].topic == topic; ++next) {
        topics_[initial_topic_name(spec, kind, i)].emplace_back(static_cast<std::int32_t>(next));
        numbers_.emplace_back(places[next].partition);
      }
    }
  }
}

std::vector<std::pair<std::string, kraft::PartitionId>> PartitionsInUse::names() const {
  std::vector<std::pair<std::string, kraft::PartitionId>> names(numbers_.size());
  for (const auto& [topic, indexes] : topics_) {
    for (const data::PartitionIndex index : indexes) {
      const auto i = static_cast<std::size_t>(index.value());
      names[i] = {topic, numbers_[i]};
    }
  }
  return names;
}

void PartitionsInUse::note_topic(const std::string& name, const kraft::TopicId& id) {
  const auto topic = topics_.find(name);
  if (topic == topics_.end()) return;
  for (const data::PartitionIndex index : topic->second) {
    const auto i = static_cast<std::size_t>(index.value());
    ids_[i] = {.topic_id = id, .partition_id = numbers_[i]};
    known_[ids_[i]] = index;
  }
}

std::optional<data::PartitionIndex> PartitionsInUse::find(const metadata::TopicPartition& id) const {
  const auto found = known_.find(id);
  return found == known_.end() ? std::nullopt : std::optional(found->second);
}

void PartitionsInUse::add(const metadata::TopicPartition& id, const metadata::Image& image,
                          data::DataPlane::News& news) const {
  const auto index = find(id);
  const metadata::Partition* partition = index ? image.partition(id) : nullptr;
  if (partition == nullptr) return;
  data::PartitionState state{.replicas = {partition->replicas.begin(), partition->replicas.end()},
                             .isr = {partition->isr.begin(), partition->isr.end()},
                             .now = {.leader = partition->leader, .epoch = partition->leader_epoch},
                             .version = partition->partition_epoch.value(),
                             .min_insync = metadata::rules_of(image, id.topic_id, {.min_isr = 0}).min_isr};
  std::ranges::copy_if(state.replicas, std::back_inserter(state.active),
                       [&](NodeId replica) { return image.can_serve(*partition, replica); });
  for (const NodeId replica : state.active) {
    state.registrations.emplace_back(replica, image.brokers.find(replica)->epoch);
  }
  news.emplace_back(*index, std::move(state));
}

data::DataPlane::News PartitionsInUse::all(const metadata::Image& image) const {
  data::DataPlane::News news;
  for (const auto& [id, index] : known_) add(id, image, news);
  return news;
}

data::DataPlane::News PartitionsInUse::look(const kraft::node::RaftNews& news, const metadata::Image& image) {
  data::DataPlane::News changed;
  const auto look_at = [&](const metadata::TopicPartition& id) { add(id, image, changed); };
  const auto look_at_all_on = [&](NodeId broker) {
    for (const auto& [id, index] : known_) {
      const metadata::Partition* partition = image.partition(id);
      if (partition != nullptr && metadata::contains(partition->replicas, broker)) look_at(id);
    }
  };
  const auto look_at_topic = [&](const std::vector<data::PartitionIndex>& partitions) {
    for (const data::PartitionIndex index : partitions) look_at((*this)[index]);
  };
  const auto look_at_those_with = [&](const records::ConfigRecord& setting) {
    if (setting.name != keys::kMinInsyncReplicas.name) return;
    const auto type = static_cast<metadata::ResourceType>(setting.resource_type);
    if (type == metadata::ResourceType::kBroker && setting.resource_name.empty()) {
      for (const auto& [name, partitions] : topics_) look_at_topic(partitions);
    } else if (const auto topic = topics_.find(setting.resource_name);
               type == metadata::ResourceType::kTopic && topic != topics_.end()) {
      look_at_topic(topic->second);
    }
  };
  if (news.snapshot != nullptr) {
    for (const auto& [name, partitions] : topics_) {
      if (const kraft::TopicId* id = image.topics_by_name.find(name)) note_topic(name, *id);
    }
    changed = all(image);
  }
  for (const records::BatchRef& batch : news.committed) {
    const auto* committed = get_if<records::MetadataRecords>(&batch->records);
    if (committed == nullptr) continue;
    for (const records::MetadataRecord& record : *committed) {
      if (const auto* topic = get_if<records::TopicRecord>(&record)) {
        note_topic(topic->name, topic->topic_id);
      } else if (const auto* created = get_if<records::PartitionRecord>(&record)) {
        look_at({created->topic_id, created->partition_id});
      } else if (const auto* change = get_if<records::PartitionChangeRecord>(&record)) {
        look_at({change->topic_id, change->partition_id});
      } else if (const auto* broker = get_if<records::BrokerRegistrationChangeRecord>(&record)) {
        look_at_all_on(broker->broker_id);
      } else if (const auto* setting = get_if<records::ConfigRecord>(&record)) {
        look_at_those_with(*setting);
      }
    }
  }
  return changed;
}

}  // namespace kraftsim::kraft_host
