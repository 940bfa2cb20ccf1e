// Chooses brokers, topics and partitions by ID or name, never by an order that depends on random topic IDs.
#include "sim/model/kafka_engine/differential/choices.hpp"

namespace kraft::differential {

NodeId Choices::broker() { return percent(2) ? broker_number(brokers_.count + 1) : generated_broker(); }

BrokerEpoch Choices::epoch_of(NodeId broker) {
  const metadata::Broker* registered = image_.brokers.find(broker);
  if (registered != nullptr && !percent(3)) return registered->epoch;
  const metadata::Broker* other = image_.brokers.find(this->broker());
  return other != nullptr ? other->epoch : BrokerEpoch(-1);
}

DirectoryId Choices::directory_of(NodeId broker) {
  if (percent(8)) return percent(50) ? metadata::kLost : metadata::kUnassigned;
  return log_directory(broker, percent(60) ? 1 : number(2, 3));
}

Array<NodeId> Choices::replicas(std::size_t count) {
  std::vector<NodeId> brokers;
  for (const auto& [id, registered] : image_.brokers) brokers.push_back(id);
  rng_.shuffle(brokers);
  brokers.resize(std::min(count, brokers.size()));
  if (percent(3)) brokers.push_back(broker());
  if (percent(1)) brokers.clear();
  return {brokers.begin(), brokers.end()};
}

std::string Choices::new_topic_name() {
  if (percent(5))
    return percent(20) ? std::string(250, 'x') : word({"", ".", "..", "a b", "a/b", "__cluster_metadata"});
  return percent(12) ? word({"g.h", "g_h"}) : word({"a", "b", "c", "d", "e", "f"});
}

std::string Choices::topic() {
  std::vector<std::string> names;
  for (const auto& [name, id] : image_.topics_by_name) {
    if (name == "g.h" || name == "g_h" || (name.size() == 1 && name >= "a" && name <= "f")) names.push_back(name);
  }
  return names.empty() || percent(5) ? new_topic_name() : among(names);
}

ChosenPartition Choices::partition() {
  const std::string name = topic();
  const metadata::Topic* existing = image_.topic(name);
  const int count = existing == nullptr ? 1 : static_cast<int>(existing->partitions.size());
  TopicPartition id = image_.id_of(name, PartitionId(percent(3) ? count : number(0, count - 1)));
  if (existing == nullptr) id.topic_id = uuid();
  return {.topic = name, .id = id, .state = image_.partition(id)};
}

}  // namespace kraft::differential
