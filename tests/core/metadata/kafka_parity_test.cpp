// Decisions in which the controller once differed from Kafka's QuorumController, with the values that Kafka produces.
// tests/differential finds such differences; these cases keep them fixed without a JVM.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "core/metadata/admin_control.hpp"
#include "core/metadata/directory_control.hpp"
#include "core/metadata/image_records.hpp"
#include "tests/core/metadata/fixtures.hpp"

namespace kraft::metadata::kafka_parity {
namespace {

using namespace records;
using testing::after;
using testing::kOnly;

constexpr NodeId kOne{101};
constexpr NodeId kTwo{102};
constexpr NodeId kThree{103};
constexpr NodeId kFour{104};
constexpr const char* kElr = "eligible.leader.replicas.version";
constexpr const char* kMinIsr = "min.insync.replicas";

/// Four active brokers and one partition on the first three.
Ref<Image> with_isr(const std::vector<NodeId>& isr) {
  const Ref<Image> image = after(testing::cluster(4), {FeatureLevelRecord{"metadata.version", 27}});
  return testing::with_partition(image, {kOne, kTwo, kThree}, isr, isr.empty() ? kNoLeader : isr.front());
}

Ref<Image> with_elr(const Ref<Image>& image, Array<NodeId> elr) {
  PartitionChangeRecord change{.partition_id = kOnly.partition_id, .topic_id = kOnly.topic_id};
  change.eligible_leader_replicas = std::move(elr);
  return after(image, {change});
}

const Partition& only(const Ref<Image>& image) { return *image->partition(kOnly); }

Decision<AlterPartitionReassignmentsResponse> reassign(const Image& image, Array<NodeId> replicas,
                                                       const ElectionRules& rules = {}, bool may_resize = true) {
  return decide(image,
                AlterPartitionReassignmentsRequest{.allow_replication_factor_change = may_resize,
                                                   .topics = {{"only", {{kOnly.partition_id, std::move(replicas)}}}}},
                rules);
}

Decision<IncrementalAlterConfigsResponse> configure(const Image& image, const ConfigChanges& changes) {
  return decide(image, IncrementalAlterConfigsRequest{{changes}});
}

}  // namespace

TEST_CASE("AlterPartition accepts RECOVERING only from a recovering leader that is alone in the ISR") {
  const auto error = [](const Ref<Image>& image, const std::vector<NodeId>& isr) {
    AlterPartitionRequest request = testing::alteration(*image, kOnly, isr);
    request.topics[0].partitions[0].leader_recovery_state = kRecovering;
    return decide(*image, request).response.topics.at(0).partitions.at(0).error_code;
  };
  const Ref<Image> recovered = with_isr({kOne});
  PartitionChangeRecord election{.partition_id = kOnly.partition_id, .topic_id = kOnly.topic_id};
  election.leader_recovery_state = kRecovering;
  const Ref<Image> recovering = after(recovered, {election});
  CHECK(error(recovered, {kOne}) == Error::kInvalidRequest);
  CHECK(error(recovering, {kOne}) == Error::kNone);
  CHECK(error(recovering, {kOne, kTwo}) == Error::kInvalidRequest);
}

TEST_CASE("the ELR is a set, and the replica count of partition 0 caps min.insync.replicas") {
  const Ref<Image> image = with_elr(with_isr({kOne}), {kThree, kTwo});
  CHECK_FALSE(change_partition(*image, kOnly, only(image), {}, {.min_isr = 3}));

  const TopicPartition second{kOnly.topic_id, PartitionId(1)};
  const Ref<Image> mixed = after(testing::with_partition(testing::cluster(3), {kThree}, {kThree}, kThree),
                                 {PartitionRecord{.partition_id = second.partition_id,
                                                  .topic_id = second.topic_id,
                                                  .replicas = {kOne, kTwo},
                                                  .isr = {kOne, kTwo},
                                                  .leader = kOne}});
  const Ref<Image> shrunk = after(mixed, fence(*mixed, kTwo, {.min_isr = 2}));
  CHECK(shrunk->partition(second)->isr == Replicas{kOne});
  CHECK(shrunk->partition(second)->eligible_leader_replicas.empty());
}

TEST_CASE("after ELR is disabled, a remaining member can be elected once") {
  const Ref<Image> image = with_elr(with_isr({kOne}), {kTwo, kThree});
  const Ref<Image> next = after(image, fence(*image, kOne, {.eligible_leader_replicas = false}));
  CHECK(only(next).leader == kTwo);
  CHECK(only(next).eligible_leader_replicas.empty());
}

TEST_CASE("the last known leader changes only with the leader, and only while ELR is enabled") {
  Ref<Image> image = with_isr({kOne});
  image = after(image, fence(*image, kOne));
  const ElectionRules disabled{.eligible_leader_replicas = false};
  const auto election = change_partition(*image, kOnly, only(image), {.election = Election::kUnclean}, disabled);
  image = after(image, {election.value()});
  REQUIRE(only(image).leader == kTwo);
  image = after(image, fence(*image, kTwo));
  CHECK(only(image).last_known_leader == kOne);
}

TEST_CASE("a broker that registers after it was unregistered leaves the ELR") {
  const ElectionRules rules{.min_isr = 2};
  Ref<Image> image = with_isr({kOne, kTwo});
  image = after(image, decide(*image, UnregisterBrokerRequest{kTwo}, rules).records);
  REQUIRE(only(image).eligible_leader_replicas == Array<NodeId>{kTwo});
  const BrokerRegistrationRequest registration{.broker_id = kTwo, .incarnation_id = {9, 9}};
  image = after(image, decide(*image, registration, false, rules).records);
  CHECK(only(image).eligible_leader_replicas.empty());
}

TEST_CASE("a preferred election covers partitions without a leader and lists every topic") {
  const Ref<Image> image = with_elr(with_isr({}), {kTwo});
  CHECK(only(after(image, balance_leaders(*image))).leader == kTwo);
  CHECK(decide(*image, ElectLeadersRequest{}).records.size() == 1);
  const auto results = decide(*with_isr({kOne}), ElectLeadersRequest{}).response.replica_election_results;
  REQUIRE(results.size() == 1);
  CHECK(results[0].partition_result.empty());
}

TEST_CASE("reassignments") {
  SUBCASE("an invalid assignment is reported before a changed replication factor") {
    const auto decision = reassign(*with_isr({kOne}), {}, {}, false);
    CHECK(decision.response.responses.at(0).partitions.at(0).error_code == Error::kInvalidReplicaAssignment);
  }
  SUBCASE("starting one causes no unclean election") {
    const Ref<Image> image = with_isr({});
    CHECK(only(after(image, reassign(*image, {kOne, kFour}, {.unclean = true}).records)).leader == kNoLeader);
  }
  SUBCASE("from Kafka 4.3, one that removes a replica which is still being added does not complete") {
    for (const bool waits_for_all : {false, true}) {
      const ElectionRules rules{.reassignment_waits_for_all = waits_for_all};
      Ref<Image> image = with_isr({kOne, kTwo, kThree});
      image = after(image, reassign(*image, {kOne, kTwo, kFour}, rules).records);
      image = after(image, reassign(*image, {kOne, kTwo}, rules).records);
      CHECK(only(image).reassignment.has_value() == !waits_for_all);
    }
  }
}

TEST_CASE("an assignment to a failed directory takes two records") {
  const Ref<Image> image = with_isr({kOne, kTwo});
  const AssignReplicasToDirsRequest request{.broker_id = kOne,
                                            .broker_epoch = image->brokers.find(kOne)->epoch,
                                            .directories = {{kLost, {{kOnly.topic_id, {{kOnly.partition_id}}}}}}};
  const MetadataRecords written = decide(*image, request).records;
  REQUIRE(written.size() == 2);
  CHECK(get<PartitionChangeRecord>(written[0]).directories.has_value());
  CHECK(get<PartitionChangeRecord>(written[1]).leader == kTwo);
}

TEST_CASE("ELR requires one min.insync.replicas for all brokers") {
  const ConfigResource cluster{ResourceType::kBroker, ""};
  const ConfigResource broker{ResourceType::kBroker, "101"};
  Ref<Image> image = with_isr({kOne});
  image = after(image, configure(*image, change_of(broker, kMinIsr, "2")).records);
  REQUIRE(image->settings.config(broker, kMinIsr) != nullptr);
  image = after(image, decide(*image, UpdateFeaturesRequest{.feature_updates = {{kElr, 1}}}).records);
  CHECK(image->settings.config(broker, kMinIsr) == nullptr);
  for (const ConfigChanges& changes :
       {change_of(broker, kMinIsr, "2"), change_of(cluster, kMinIsr, "", ConfigOp::kDelete)}) {
    CHECK(configure(*image, changes).response.responses.at(0).error_code == Error::kInvalidConfig);
  }
  ConfigChanges changes = change_of(cluster, kMinIsr, "2");
  changes.configs.push_back({.name = "log.retention.ms", .value = "1"});
  const MetadataRecords written = configure(*image, changes).records;
  REQUIRE(written.size() == 3);
  CHECK(holds_alternative<ClearElrRecord>(written.back()));
}

TEST_CASE("a ClearElrRecord changes a partition whose last known leader is -1, also after a snapshot") {
  PartitionChangeRecord change{.partition_id = kOnly.partition_id, .topic_id = kOnly.topic_id};
  change.last_known_elr.emplace(1, kNoLeader);
  const Ref<Image> before = after(with_isr({kOne}), {change});
  for (const Ref<Image>& image : {before, load(*snapshot_of(before, {}))}) {
    const Ref<Image> cleared = after(image, {ClearElrRecord{}, ClearElrRecord{}});
    CHECK(only(cleared).partition_epoch == only(before).partition_epoch + 1);
  }
}

TEST_CASE("configuration values are parsed as ConfigDef parses them") {
  CHECK(is_valid_topic_config("retention.ms", " +5"));
  CHECK(is_valid_topic_config("cleanup.policy", "compact, delete"));
  CHECK_FALSE(is_valid_topic_config("segment.bytes", "3000000000"));
  CHECK_FALSE(is_valid_topic_config("compression.lz4.level", "20"));
  Ref<Image> image = with_isr({kOne});
  ConfigChanges changes = change_of({ResourceType::kTopic, "only"}, "unclean.leader.election.enable", "invalid");
  changes.configs.push_back({.name = "unclean.leader.election.enable", .value = "TRUE"});  // the last one counts
  changes.configs.push_back({.name = kMinIsr, .value = " 2"});
  image = after(image, configure(*image, changes).records);
  CHECK(rules_of(*image, kOnly.topic_id, {}).unclean);
  CHECK(rules_of(*image, kOnly.topic_id, {}).min_isr == 2);
}

TEST_CASE("invalid administrative requests get Kafka's error codes") {
  const Ref<Image> image = with_isr({kOne});
  Rng rng(1);
  const auto create = [&](const NewTopic& topic) {
    return decide(*image, CreateTopicsRequest{{topic}}, testing::kManyRecords, rng).response.topics.at(0).error_code;
  };
  CHECK(create({"__cluster_metadata", 1, 1}) == Error::kInvalidRequest);
  CHECK(create({"only", 10'001, 1}) == Error::kPolicyViolation);

  const auto remove = [&](const DeleteTopicsRequest& request) { return decide(*image, request).response.responses[0]; };
  CHECK(remove({{{"only", kOnly.topic_id}}}).error_code == Error::kInvalidRequest);
  CHECK(remove({{{"unknown"}, {"unknown"}}}).error_code == Error::kInvalidRequest);
  CHECK(remove({{{.topic_id = kOnly.topic_id}}}).name == "only");

  const auto acl = [&](AclResource type, const std::string& principal) {
    const CreateAclsRequest request{{{static_cast<std::int8_t>(type), "a", 3, principal, "*", 3, 3}}};
    return decide(image->settings, request, rng).response.results.at(0).error_code;
  };
  CHECK(acl(AclResource::kTopic, "User:alice") == Error::kNone);
  CHECK(acl(AclResource::kTopic, "alice") == Error::kInvalidRequest);
  CHECK(acl(AclResource::kCluster, "User:alice") == Error::kInvalidRequest);

  const AlterClientQuotasRequest::EntryData rate{{{"ip", "192.0.2.1"}}, {{"connection_creation_rate", 10}}};
  const auto repeated = decide(image->settings, AlterClientQuotasRequest{{rate, rate}});
  CHECK(repeated.records.size() == 1);
  CHECK(repeated.response.entries.at(0).error_code == Error::kInvalidRequest);
  const AlterClientQuotasRequest too_large{{{rate.entity, {{"connection_creation_rate", 3e9}}}}};
  CHECK(decide(image->settings, too_large).records.empty());
}

}  // namespace kraft::metadata::kafka_parity
