// Known differences that generated requests reach too rarely for the differential test to cover.
#include <doctest/doctest.h>

#include <algorithm>

#include "sim/differential/known_differences.hpp"
#include "tests/core/metadata/fixtures.hpp"

namespace kraft::differential {

TEST_CASE("election-in-offline-directory excuses no election in an online directory") {
  const Uuid topic{7, 7};
  const Uuid previous{8, 1};
  const Uuid online{8, 2};
  const Uuid offline{8, 3};
  const NodeId broker(101);
  const MetadataRecords created{
      RegisterBrokerRecord{
          .broker_id = broker, .broker_epoch = BrokerEpoch(1), .fenced = false, .log_dirs = {previous, online}},
      TopicRecord{"t", topic},
      PartitionRecord{.partition_id = PartitionId(0),
                      .topic_id = topic,
                      .replicas = {broker},
                      .isr = {broker},
                      .leader = kNoLeader,
                      .directories = {previous}}};
  const Ref<Image> before = metadata::testing::after(share<Image>(), created);
  const Step step{.request = AssignReplicasToDirsRequest{.broker_id = broker, .broker_epoch = BrokerEpoch(1)}};
  const StaleIndexes stale;
  const auto rules = anomalies();
  const auto rule = std::ranges::find(rules, "election-in-offline-directory", &KnownDifference::name);
  REQUIRE(rule != rules.end());

  const auto is_excused = [&](const Uuid& directory) {
    PartitionChangeRecord change{
        .partition_id = PartitionId(0), .topic_id = topic, .directories = Array<Uuid>{directory}};
    Comparison comparison{.step = step, .before = *before, .kafka_before = *before, .stale = stale};
    comparison.native.records = {change};
    change.leader = broker;
    comparison.kafka.records = {change};
    return rule->remove(comparison) && comparison.native.records == comparison.kafka.records;
  };
  CHECK(is_excused(offline));
  CHECK_FALSE(is_excused(online));
}

}  // namespace kraft::differential
