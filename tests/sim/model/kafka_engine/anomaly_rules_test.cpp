// Known differences and generated requests that are too rare for the differential test to cover.
#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>

#include "sim/model/kafka_engine/differential/known_differences.hpp"
#include "sim/model/kafka_engine/differential/requests.hpp"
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

TEST_CASE("partition-count-overflow excuses only a total that overflows, and only before Kafka 4.4") {
  const Image before;
  const StaleIndexes stale;
  const auto rules = anomalies();
  const auto rule = std::ranges::find(rules, "partition-count-overflow", &KnownDifference::name);
  REQUIRE(rule != rules.end());

  const auto is_excused = [&](std::int32_t second_count, std::int32_t series) {
    const Step step{.request = CreateTopicsRequest{.topics = {{.name = "a", .num_partitions = INT32_MAX - 1},
                                                              {.name = "b", .num_partitions = second_count}}}};
    Comparison comparison{.step = step, .before = before, .kafka_before = before, .stale = stale};
    comparison.series = series;
    comparison.native.response = CreateTopicsResponse{.topics = {{.name = "a", .error_code = Error::kPolicyViolation}}};
    return rule->remove(comparison);
  };
  CHECK(is_excused(2, 403));
  CHECK_FALSE(is_excused(1, 403));
  CHECK_FALSE(is_excused(2, 404));
}

TEST_CASE("a request at the limits of its types is one that a running cluster admits") {
  const Image image;
  Rng rng(1);
  int refused = 0;
  for (int i = 0; i < 100'000; ++i) {
    Body request = request_at_limits(image, rng);
    refused += admit(request, image) ? 0 : 1;
  }
  CHECK(refused == 0);
}

}  // namespace kraft::differential
