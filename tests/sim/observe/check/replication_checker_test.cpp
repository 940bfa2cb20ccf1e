// The invariants of Kafka's topic logs that span topics.
#include "sim/observe/check/replication/replication_checker.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <optional>
#include <vector>

namespace kraftsim::check::replication_checker_test {

using kraft_host::ReplicaUpdate;

constexpr kraft::TopicId kDeletedTopic{1, 1};
constexpr kraft::TopicId kNewTopic{2, 2};

/// The metadata have only the new topic.
CommittedHistory committed() {
  kraft::records::PartitionRecord partition;
  partition.topic_id = kNewTopic;
  partition.partition_id = kraft::PartitionId(0);
  kraft::raft::Log log;
  log.append(kraft::records::make_batch(Offset(0), Epoch(1), {}, kraft::records::MetadataRecords{partition}));
  NodeView view;
  view.up = true;
  view.log = &log;
  view.high_watermark = log.end_offset();
  Step step;
  step.after = &view;
  CommittedHistory history;
  CHECK_FALSE(history.extend(step));
  return history;
}

ReplicaUpdate starting_at(std::int64_t start, kraft::TopicId topic, ReplicaUpdate::Kind kind) {
  return {.kind = kind,
          .broker = NodeId(101),
          .id = {.topic_id = topic, .partition_id = kraft::PartitionId(0)},
          .name = "t-0",
          .position = {.start = Offset(start), .high_watermark = Offset(start), .end = Offset(start)}};
}

TEST_CASE("a wrong log start offset is a known bug only if it was loaded, and is that of a deleted topic") {
  using enum ReplicaUpdate::Kind;
  for (const ReplicaUpdate::Kind kind : {kLoaded, kChanged}) {
    for (const std::int64_t start : {7, 8}) {
      const std::vector updates{starting_at(7, kDeletedTopic, kChanged), starting_at(start, kNewTopic, kind)};
      const Finding found = ReplicationChecker().after_event(updates, committed()).value_or(Finding());
      CHECK(found.info == &PartitionHistory::kRetained);
      CHECK((found.signature == KnownBugId::kRecreatedTopicKeepsStartOffset) == (kind == kLoaded && start == 7));
    }
  }
}

}  // namespace kraftsim::check::replication_checker_test
