// The differences between the native controller and Kafka's that are deliberate or not modelled.
// docs/differences.md lists each by its name.
#pragma once

#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "tests/differential/step.hpp"

namespace kraft::differential {

/// Entries that Kafka's controller fails to remove from two of its indexes.
struct StaleIndexes {
  std::set<std::pair<NodeId, TopicPartition>> elr_members{};  // that a ClearElrRecord has removed
  std::set<DirectoryId> directories{};                        // of partitions that were deleted with an empty ISR

  void update(const Image& before, const MetadataRecords& records);
};

/// The two outcomes of a step, both with the IDs of the native side.
struct Comparison {
  const Step& step;
  const Image& before;
  const Image& kafka_before;  // with Kafka's IDs
  const StaleIndexes& stale;
  std::int32_t series = 0;  // of the release: 401 for 4.1.1
  Outcome native{};
  Outcome kafka{};
  bool diverges = false;  // set by a rule if the states differ in a way that an image cannot show
};

struct KnownDifference {
  std::string_view name;
  /// Removes this difference, and no other, from the outcomes. Returns whether it was present.
  bool (*remove)(Comparison& comparison);
};

[[nodiscard]] std::vector<KnownDifference> simplifications();
[[nodiscard]] std::vector<KnownDifference> anomalies();

[[nodiscard]] inline std::vector<KnownDifference> known_differences() {
  std::vector<KnownDifference> all = simplifications();
  for (const KnownDifference& each : anomalies()) all.push_back(each);
  return all;
}

}  // namespace kraft::differential
