// Log directories, decision by decision: what Kafka's ReplicationControlManager and ClusterControlManager do with them.
#include "core/metadata/directory_control.hpp"

#include <doctest/doctest.h>

#include <vector>

#include "core/metadata/image_records.hpp"
#include "core/metadata/reassignment_control.hpp"
#include "tests/core/metadata/fixtures.hpp"

namespace kraft::metadata::log_dirs {
namespace {

using namespace records;
using testing::after;
using testing::kOnly;

const DirectoryId kA{8, 1};
const DirectoryId kB{8, 2};
const DirectoryId kC{8, 3};

BrokerRegistrationRequest registration(int id, std::vector<DirectoryId> log_dirs, std::uint64_t life = 1) {
  BrokerRegistrationRequest request{.broker_id = NodeId(id), .incarnation_id = {life, std::uint64_t(id)}, .rack = {}};
  request.log_dirs.assign(log_dirs.begin(), log_dirs.end());
  return request;
}

/// Broker 101 has two log directories, 102 one that it names, 103 one that it does not.
Ref<Image> cluster() {
  Ref<Image> image = share<Image>();
  for (const auto& request : {registration(101, {kA, kB}), registration(102, {kC}), registration(103, {})}) {
    image = after(image, decide(*image, request, false).records);
    image = testing::fenced(image, request.broker_id, false);
  }
  return image;
}

Ref<Image> with_topic(const Ref<Image>& image) {
  Rng rng(1);
  const NewTopic topic = placed_topic("t", {{NodeId(101), NodeId(102), NodeId(103)}});
  return after(image, decide(*image, CreateTopicsRequest{{topic}}, 100, rng).records);
}
TopicPartition the_one(const Image& image) { return image.id_of("t", PartitionId(0)); }
const Partition& partition(const Ref<Image>& image) { return *image->partition(the_one(*image)); }

AssignReplicasToDirsRequest assignment(const Image& image, const DirectoryId& directory) {
  const TopicPartition id = the_one(image);
  return {.broker_id = NodeId(101),
          .broker_epoch = image.brokers.find(NodeId(101))->epoch,
          .directories = {{directory, {{id.topic_id, {{id.partition_id}}}}}}};
}
/// Of each partition, in order.
std::vector<Error> errors(const AssignReplicasToDirsResponse& response) {
  std::vector<Error> found;
  for (const auto& directory : response.directories) {
    for (const auto& topic : directory.topics) {
      for (const auto& partition : topic.partitions) found.push_back(partition.error_code);
    }
  }
  return found;
}

BrokerHeartbeatRequest heartbeat(const Image& image, std::vector<DirectoryId> failed, bool want_fence = false) {
  BrokerHeartbeatRequest request{.broker_id = NodeId(101),
                                 .broker_epoch = image.brokers.find(NodeId(101))->epoch,
                                 .current_metadata_offset = image.last_offset(),
                                 .want_fence = want_fence};
  request.offline_log_dirs.assign(failed.begin(), failed.end());
  return request;
}
Ref<Image> beat(const Ref<Image>& image, const BrokerHeartbeatRequest& request) {
  const HeartbeatTracker tracker(*image, std::chrono::seconds(9), Time{});
  return after(image, decide(*image, tracker, request).records);
}

}  // namespace

TEST_CASE("registration: log directories are recorded, unless they cannot be the broker's own") {
  const Ref<Image> image = cluster();
  CHECK(image->brokers.find(NodeId(101))->log_dirs == std::vector{kA, kB});
  const auto refused = [&](std::vector<DirectoryId> log_dirs) {
    return decide(*image, registration(102, std::move(log_dirs), 2), false).response.error_code;
  };
  CHECK(refused({kC}) == Error::kNone);
  CHECK(refused({kC, kC}) == Error::kInvalidRegistration);      // one of them twice
  CHECK(refused({kC, kA}) == Error::kInvalidRegistration);      // another broker's
  CHECK(refused({kUnassigned}) == Error::kInvalidRegistration);  // not an id that a directory may have
}

TEST_CASE("a new replica lies in its broker's only directory, or nobody has said where yet") {
  const Ref<Image> image = with_topic(cluster());
  REQUIRE(partition(image).directories);
  CHECK(*partition(image).directories == Directories{kUnassigned, kC, kMigrating});
  // Where no broker names its directories, nothing is written and nothing kept.
  Rng rng(1);
  const Ref<Image> plain = testing::with_topic(testing::cluster(3), "t", 1, 3, rng);
  CHECK_FALSE(partition(plain).directories);
  CHECK(sizeof(Partition) <= 136);  // as before there were directories
}

TEST_CASE("a broker says where a replica lies; it leads from there") {
  Ref<Image> image = with_topic(cluster());
  const auto decision = decide(*image, assignment(*image, kB));
  CHECK(errors(decision.response) == std::vector{Error::kNone});
  REQUIRE(decision.records.size() == 1);
  image = after(image, decision.records);
  CHECK(partition(image).directory_of(NodeId(101)) == kB);
  CHECK(partition(image).leader == NodeId(101));
  CHECK(decide(*image, assignment(*image, kB)).records.empty());  // it has said so
}

TEST_CASE("a replica that turns out to lie in a failed directory neither leads nor is in sync") {
  Ref<Image> image = beat(with_topic(cluster()), heartbeat(*with_topic(cluster()), {kB}));
  CHECK(image->brokers.find(NodeId(101))->log_dirs == std::vector{kA});
  CHECK(partition(image).leader == NodeId(101));  // nobody knows yet
  image = after(image, decide(*image, assignment(*image, kB)).records);
  CHECK(partition(image).leader == NodeId(102));
  CHECK_FALSE(contains(partition(image).isr, NodeId(101)));
}

TEST_CASE("assigning a replica to an offline directory does not elect it") {
  Ref<Image> image = with_topic(cluster());
  const TopicPartition id = the_one(*image);
  image = after(image, MetadataRecords{PartitionChangeRecord{.partition_id = id.partition_id,
                                                             .topic_id = id.topic_id,
                                                             .isr = Array<NodeId>{NodeId(101)},
                                                             .leader = kNoLeader}});
  const auto leader_after = [&](const DirectoryId& directory) {
    const Ref<Image> assigned = after(image, decide(*image, assignment(*image, directory)).records);
    return partition(assigned).leader;
  };
  CHECK(leader_after(kB) == NodeId(101));
  CHECK(leader_after(DirectoryId{8, 9}) == kNoLeader);
}

TEST_CASE("what a broker says of replicas that it has not is refused, one by one") {
  const Ref<Image> image = with_topic(cluster());
  AssignReplicasToDirsRequest request = assignment(*image, kA);
  const TopicId topic = the_one(*image).topic_id;
  request.directories[0].topics = {{TopicId{1, 1}, {{PartitionId(0)}}}, {topic, {{PartitionId(7)}, {PartitionId(0)}}}};
  CHECK(errors(decide(*image, request).response) ==
        std::vector{Error::kUnknownTopicId, Error::kUnknownTopicOrPartition, Error::kNone});
  const Ref<Image> moved = testing::with_partition(image, {NodeId(102)}, {NodeId(102)}, NodeId(102));
  request.directories[0].topics = {{kOnly.topic_id, {{kOnly.partition_id}}}};
  CHECK(errors(decide(*moved, request).response) == std::vector{Error::kNotLeaderOrFollower});
  request.broker_epoch = BrokerEpoch(99);
  CHECK(decide(*image, request).response.error_code == Error::kStaleBrokerEpoch);
}

TEST_CASE("a failed directory: its leaders and ISRs move, the others stay, and nothing comes back") {
  Ref<Image> image = with_topic(cluster());
  image = after(image, decide(*image, assignment(*image, kA)).records);
  CHECK(beat(image, heartbeat(*image, {kB}))->partition(the_one(*image))->leader == NodeId(101));  // the other one
  image = beat(image, heartbeat(*image, {kA}));
  CHECK(partition(image).leader == NodeId(102));
  CHECK(partition(image).isr == Replicas{NodeId(102), NodeId(103)});
  CHECK(image->brokers.find(NodeId(101))->log_dirs == std::vector{kB});
  CHECK(image->is_active(NodeId(101)));
  // The controller has heard of it: nothing more is written, however often the broker says so.
  CHECK(beat(image, heartbeat(*image, {kA}))->end_offset == image->end_offset);
  // With everybody else gone, the broker is there and its replica is not.
  image = after(image, fence(*image, NodeId(102)));
  image = after(image, fence(*image, NodeId(103)));
  CHECK(partition(image).leader == kNoLeader);
  const ElectionRules unclean{.unclean = true};
  CHECK_FALSE(change_partition(*image, the_one(*image), partition(image), {}, unclean));
}

TEST_CASE("a directory that fails before its broker is unfenced: the broker is not left leading from it") {
  Ref<Image> image = with_topic(cluster());
  image = after(image, decide(*image, assignment(*image, kA)).records);
  for (const int id : {103, 102, 101}) image = after(image, fence(*image, NodeId(id)));
  REQUIRE(partition(image).leader == kNoLeader);
  image = beat(image, heartbeat(*image, {kA}));
  CHECK(image->is_active(NodeId(101)));
  CHECK(partition(image).leader == kNoLeader);
}

TEST_CASE("replicas that move to another broker get a directory there") {
  Ref<Image> image = with_topic(cluster());
  image = after(image, decide(*image, assignment(*image, kA)).records);
  AlterPartitionReassignmentsRequest request{.topics = {{.name = "t", .partitions = {{PartitionId(0)}}}}};
  request.topics[0].partitions[0].replicas = {{NodeId(103), NodeId(101)}};
  image = after(image, decide(*image, request).records);
  CHECK(partition(image).replicas == Replicas{NodeId(103), NodeId(101)});
  CHECK(*partition(image).directories == Directories{kMigrating, kA});
}

TEST_CASE("a snapshot keeps who has which directories and what lies in them") {
  Ref<Image> image = with_topic(cluster());
  image = after(image, decide(*image, assignment(*image, kB)).records);
  const SnapshotRef saved =
      make_snapshot({.end_offset = image->end_offset, .epoch = image->epoch}, image_records(*image));
  const Ref<Image> loaded = load(*saved);
  CHECK(*loaded == *image);
  CHECK(partition(loaded).directory_of(NodeId(101)) == kB);
}

}  // namespace kraft::metadata::log_dirs
