// Removes from an outcome what cannot be expected to agree: the order of Kafka's hash tables and random placement.
// Everything else that differs needs a named rule (known_differences.hpp).
#pragma once

#include <string>

#include "sim/model/kafka_engine/differential/step.hpp"

namespace kraft::differential {

/// Sorts the lists within records that Kafka produces by iterating over a hash table: the ELR and a quota's entity.
void sort_lists(Outcome& outcome);
/// Sorts adjacent records that Kafka produces by iterating over a hash table.
[[nodiscard]] MetadataRecords sorted_records(const Step& step, const MetadataRecords& all);

/// Whether the step leaves the placement of this topic's new partitions to the controller.
[[nodiscard]] bool is_placed_automatically(const Step& step, const std::string& topic);
/// Replaces each automatic placement that is valid by one that shows only its number of replicas.
void hide_placement(const Step& step, const Image& before, Outcome& outcome);

/// The response as text, without error messages and the topic description in CreateTopics. Results that name their
/// subject are sorted.
[[nodiscard]] std::string comparable_response(const Outcome& outcome);

}  // namespace kraft::differential
