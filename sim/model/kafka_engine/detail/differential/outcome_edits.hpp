// Finds and erases records in the outcomes of a comparison.
// The rules for known differences use these functions to remove the part that they explain.
#pragma once

#include <string>
#include <vector>

#include "sim/model/kafka_engine/detail/differential/normalise.hpp"
#include "sim/model/kafka_engine/differential/known_differences.hpp"

namespace kraft::differential {

/// Erases the records of this type that match. Returns whether there were any.
template <class Record> bool erase_records(Outcome& outcome, const auto& matches) {
  return std::erase_if(outcome.records, [&](const MetadataRecord& record) {
           const auto* typed = get_if<Record>(&record);
           return typed != nullptr && matches(*typed);
         }) > 0;
}

template <class Record> std::vector<Record*> records_of(Outcome& outcome) {
  std::vector<Record*> found;
  for (MetadataRecord& record : outcome.records) {
    if (auto* typed = get_if<Record>(&record)) found.push_back(typed);
  }
  return found;
}

inline TopicPartition id_of(const PartitionChangeRecord& change) { return {change.topic_id, change.partition_id}; }

/// Erases the changes of the matching partitions from both sides, if the sides disagree about them.
bool erase_changes(Comparison& c, const auto& matches) {
  const auto erase = [&](Outcome& side) {
    Outcome erased = side;
    erase_records<PartitionChangeRecord>(side, [&](const auto& change) { return matches(id_of(change)); });
    std::erase_if(erased.records, [&](const MetadataRecord& record) { return contains(side.records, record); });
    return sorted_records(c.step, erased.records);
  };
  const MetadataRecords native = erase(c.native);
  return native != erase(c.kafka);
}

/// Erases from both sides the records that create this topic or add partitions to it.
inline void erase_topic(Comparison& c, const std::string& name) {
  for (Outcome* side : {&c.native, &c.kafka}) {
    TopicId id = c.before.id_of(name, {}).topic_id;
    for (const TopicRecord* topic : records_of<TopicRecord>(*side)) {
      if (topic->name == name) id = topic->topic_id;
    }
    erase_records<TopicRecord>(*side, [&](const auto& record) { return record.topic_id == id; });
    erase_records<PartitionRecord>(*side, [&](const auto& record) { return record.topic_id == id; });
    erase_records<ConfigRecord>(*side, [&](const auto& record) { return record.resource_name == name; });
    erase_records<ClearElrRecord>(*side, [&](const auto& record) { return record.topic_name == name; });
  }
}

}  // namespace kraft::differential
