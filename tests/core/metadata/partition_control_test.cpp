// Elections, ISR changes and AlterPartition, row by row; then random histories under the invariants.
#include "core/metadata/partition_control.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <string>
#include <vector>

#include "core/metadata/reassignment_control.hpp"
#include "tests/core/metadata/fixtures.hpp"

namespace kraft::metadata {
namespace {

using namespace kraft::records;
using namespace kraft::metadata::testing;

const NodeId k1 = broker_id(1);
const NodeId k2 = broker_id(2);
const NodeId k3 = broker_id(3);
const std::vector<NodeId> kAll{k1, k2, k3};

TEST_CASE("a broker leaves: ISR and leader") {
  struct Row {
    const char* what;
    std::vector<NodeId> isr;
    NodeId leader;
    std::vector<NodeId> fenced_before;
    NodeId leaves;
    Rare<Array<NodeId>> new_isr;  // as in the record
    NodeId new_leader;
  };
  const std::vector<Row> rows{
      {"the leader goes, the first in order of assignment follows", {k3, k2, k1}, k1, {}, k1, {{k3, k2}}, k2},
      {"the next in order is not in sync", {k1, k3}, k1, {}, k1, {{k3}}, k3},
      {"a follower goes, the leader stays", {k1, k2, k3}, k1, {}, k2, {{k1, k3}}, records::kNoLeaderChange},
      {"the last in sync goes: nobody leads or is in sync", {k1}, k1, {}, k1, Array<NodeId>{}, kNoLeader},
      {"the rest is fenced: no leader, the ISR shrinks to it", {k1, k2}, k1, {k2}, k1, {{k2}}, kNoLeader},
  };
  for (const Row& row : rows) {
    CAPTURE(row.what);
    Ref<Image> image = with_partition(cluster(3), kAll, row.isr, row.leader);
    for (const NodeId id : row.fenced_before) image = fenced(image, id);
    MetadataRecords records;
    append_changes_without(*image, {.leaving = row.leaves}, records);
    REQUIRE(records.size() == 1);
    const auto& change = get<PartitionChangeRecord>(records[0]);
    CHECK(change.isr == row.new_isr);
    CHECK(change.leader == row.new_leader);
  }
}

TEST_CASE("a broker out of the ISR goes without a record") {
  const Ref<Image> image = with_partition(cluster(3), kAll, {k1, k2}, k1);
  MetadataRecords records;
  append_changes_without(*image, {.leaving = k3}, records);
  CHECK(records.empty());
}

TEST_CASE("a broker returns: it leads what waited for it and nothing else") {
  const Ref<Image> waiting = fenced(with_partition(cluster(3), kAll, {k2}, kNoLeader), k2);
  MetadataRecords records;
  append_changes_with(*waiting, k2, records);
  REQUIRE(records.size() == 1);
  CHECK(get<PartitionChangeRecord>(records[0]).leader == k2);
  CHECK_FALSE(get<PartitionChangeRecord>(records[0]).isr.has_value());
  records.clear();
  append_changes_with(*waiting, k3, records);  // not in sync: electing it would be unclean
  CHECK(records.empty());
  const Ref<Image> led = fenced(with_partition(cluster(3), kAll, {k1, k2}, k1), k2);
  append_changes_with(*led, k2, records);
  CHECK(records.empty());
}

TEST_CASE("a reassignment ends when all that stay are in sync, and can be taken back") {
  Ref<Image> image = with_partition(cluster(4), {k1, k2}, {k1, k2}, k1);
  const auto move = [&](const std::optional<std::vector<NodeId>>& to, bool may_resize = true) {
    AlterPartitionReassignmentsRequest request{.allow_replication_factor_change = may_resize,
                                               .topics = {{.name = "only", .partitions = {{kOnly.partition_id}}}}};
    if (to) request.topics[0].partitions[0].replicas.emplace(to->begin(), to->end());
    const auto decision = decide(*image, request);
    image = after(image, decision.records);
    return decision.response.responses.at(0).partitions.at(0).error_code;
  };
  const auto in_sync = [&](const std::vector<NodeId>& isr) {
    const auto decision = decide(*image, alteration(*image, kOnly, isr));
    image = after(image, decision.records);
    return decision.response.topics.at(0).partitions.at(0).error_code;
  };
  const auto replicas = [&] { return line(*image->partition(kOnly)); };
  CHECK(move({{k1, broker_id(9)}}) == Error::kInvalidReplicaAssignment);
  CHECK(move({{k1, k2, k3}}, false) == Error::kInvalidReplicationFactor);
  CHECK(move(std::nullopt) == Error::kNoReassignmentInProgress);
  CHECK(move({{k3, k2}}) == Error::kNone);
  CHECK(replicas() == "leader=101 le=5 pe=10 replicas=(103,102,101) isr=(101,102) adding=[103] removing=[101]");
  CHECK(move(std::nullopt) == Error::kNone);
  CHECK(replicas() == "leader=101 le=6 pe=11 replicas=(102,101) isr=(101,102)");
  CHECK(move({{k3, k2}}) == Error::kNone);
  // The leader asks for it and is leader no longer.
  CHECK(in_sync({k1, k2, k3}) == Error::kNewLeaderElected);
  CHECK(replicas() == "leader=103 le=7 pe=13 replicas=(103,102) isr=(102,103)");
}

TEST_CASE("KAFKA-19975: a lagging replica that stays blocks a reassignment only if the replication factor drops") {
  const NodeId k4 = broker_id(4);
  const auto completes = [&](const std::vector<NodeId>& target, const ElectionRules& rules) {
    Ref<Image> image = with_partition(cluster(4), kAll, {k1, k2}, k1);  // broker 3 is out of sync
    AlterPartitionReassignmentsRequest request{.topics = {{.name = "only", .partitions = {{kOnly.partition_id}}}}};
    request.topics[0].partitions[0].replicas.emplace(target.begin(), target.end());
    image = after(image, decide(*image, request, rules).records);
    REQUIRE(image->partition(kOnly)->reassignment);
    image = after(image, decide(*image, alteration(*image, kOnly, {k1, k2, k4}), rules).records);
    return !image->partition(kOnly)->reassignment;
  };
  CHECK(completes({k1, k3, k4}, {}));
  CHECK(completes({k1, k2, k3, k4}, {}));
  CHECK_FALSE(completes({k3, k4}, {}));
  CHECK_FALSE(completes({k1, k3, k4}, {.reassignment_waits_for_all = true}));
  CHECK(completes({k1, k2, k4}, {.reassignment_waits_for_all = true}));
}

TEST_CASE("partitions go back to their preferred leaders once these may lead") {
  const Ref<Image> image = with_partition(cluster(3), kAll, kAll, k2);
  CHECK(image->displaced.size() == 1);
  CHECK(balance_leaders(*fenced(image, k1)).empty());
  const MetadataRecords moves = balance_leaders(*image);
  REQUIRE(moves.size() == 1);
  CHECK(get<PartitionChangeRecord>(moves[0]).leader == k1);
  const Ref<Image> balanced = after(image, moves);
  CHECK(balanced->displaced.empty());
  const auto everywhere = decide(*image, ElectLeadersRequest{});
  CHECK(everywhere.records == moves);
  CHECK(everywhere.response.replica_election_results.at(0).partition_result.size() == 1);
  CHECK(decide(*balanced, ElectLeadersRequest{}).response.replica_election_results.at(0).partition_result.empty());
  ElectLeadersRequest here;
  here.topic_partitions.emplace().push_back({"only", {kOnly.partition_id}});
  const auto in_vain = decide(*balanced, here);
  const auto& result = in_vain.response.replica_election_results.at(0);
  CHECK((result.topic == "only" && result.partition_result.at(0).error_code == Error::kElectionNotNeeded));
  here.election_type = 2;
  CHECK(decide(*balanced, here).response.error_code == Error::kInvalidRequest);
}

/// Brokers go and come, one after the other; what is left of the only partition after each.
TEST_CASE("who may lead when nobody is in sync (KIP-966)") {
  const ElectionRules two{.min_isr = 2};
  const ElectionRules old{.eligible_leader_replicas = false};
  const ElectionRules unclean{.unclean = true};
  struct Step {
    const char* what;
    NodeId broker;
    enum { kGoes, kComes, kStartsAnew } how;  // anew: after a crash
    const char* then;
  };
  struct Row {
    ElectionRules rules;
    std::vector<Step> steps;
  };
  const std::vector<Row> rows{
      {two,
       {{"three are more than enough", k3, Step::kGoes, "leader=101 isr=101,102"},
        {"one is too few to commit: who goes has all there is", k2, Step::kGoes, "leader=101 isr=101 elr=102"},
        {"nobody is left", k1, Step::kGoes, "leader=-1 isr= elr=101,102 last=101"},
        {"who went too early may not lead", k3, Step::kComes, "leader=-1 isr= elr=101,102 last=101"},
        {"who is eligible may", k2, Step::kComes, "leader=102 isr=102 elr=101"}}},
      {two,
       {{"", k3, Step::kGoes, "leader=101 isr=101,102"},
        {"", k2, Step::kGoes, "leader=101 isr=101 elr=102"},
        {"", k1, Step::kGoes, "leader=-1 isr= elr=101,102 last=101"},
        {"a crash may have cost it records", k2, Step::kStartsAnew, "leader=-1 isr= elr=101 last=101"},
        {"and the other as well", k1, Step::kStartsAnew, "leader=-1 isr= last=101"},
        {"then the last leader is the best there is", k1, Step::kComes, "leader=101 isr=101"}}},
      {old,
       {{"", k3, Step::kGoes, "leader=101 isr=101,102"},
        {"", k2, Step::kGoes, "leader=101 isr=101"},
        {"without eligible replicas the last one stays in sync", k1, Step::kGoes, "leader=-1 isr=101"},
        {"and is waited for", k2, Step::kComes, "leader=-1 isr=101"},
        {"", k1, Step::kComes, "leader=101 isr=101"}}},
      {unclean,
       {{"", k3, Step::kGoes, "leader=101 isr=101,102"},
        {"", k2, Step::kGoes, "leader=101 isr=101"},
        {"", k1, Step::kGoes, "leader=-1 isr= elr=101 last=101"},
        {"rather anybody than nobody", k3, Step::kComes, "leader=103 isr=103"}}},
  };
  for (const Row& row : rows) {
    Ref<Image> image = with_partition(cluster(3), kAll, kAll, k1);
    for (const Step& step : row.steps) {
      CAPTURE(step.what);
      if (step.how == Step::kGoes) {
        image = after(image, fence(*image, step.broker, row.rules));
      } else if (step.how == Step::kStartsAnew) {
        const BrokerRegistrationRequest request{.broker_id = step.broker, .incarnation_id = {7, image->history + 1}};
        image = after(image, decide(*image, request, false, row.rules).records);
      } else {
        image = fenced(image, step.broker, false);
        MetadataRecords records;
        append_changes_with(*image, step.broker, records, row.rules);
        image = after(image, records);
      }
      const Partition& now = *image->partition(kOnly);
      const auto list = [](const auto& ids) {
        std::string text;
        for (const NodeId id : ids) text += (text.empty() ? "" : ",") + line(id);
        return text;
      };
      std::string text = "leader=" + line(now.leader) + " isr=" + list(now.isr);
      if (!now.eligible_leader_replicas.empty()) text += " elr=" + list(now.eligible_leader_replicas);
      if (now.last_known_leader != kNoLeader) text += " last=" + line(now.last_known_leader);
      CHECK(text == step.then);
      CHECK(broken_invariant(*image) == "");
    }
  }
}

TEST_CASE("AlterPartition: the checks, in Kafka's order") {
  // Leader 101 at leader epoch 5, partition epoch 9; 104 is registered but no replica; 103 is fenced.
  const Ref<Image> image = fenced(with_partition(cluster(4), kAll, {k1}, k1), k3);
  const AlterPartitionRequest good = alteration(*image, kOnly, {k1, k2});
  const auto error = [&](auto&& spoil) {
    AlterPartitionRequest request = good;
    spoil(request);
    const auto decision = decide(*image, request);
    const bool taken = decision.response.error_code == Error::kNone;
    const Error said =
        taken ? decision.response.topics.at(0).partitions.at(0).error_code : decision.response.error_code;
    CHECK((said == Error::kNone || decision.records.empty()));
    return line(said);
  };
  using R = AlterPartitionRequest;
  const auto of = [](R& r) -> auto& { return r.topics.front().partitions.front(); };
  const auto with_isr = [&](std::vector<NodeId> isr) {
    return [&, isr](R& r) {
      of(r).new_isr_with_epochs.clear();
      for (const NodeId replica : isr) of(r).new_isr_with_epochs.push_back({replica});
    };
  };
  CHECK(error([](R&) {}) == "NONE");
  CHECK(error([&](R& r) {
          r.broker_epoch = BrokerEpoch(999);
          r.topics.front().topic_id = {9, 9};
        }) == "STALE_BROKER_EPOCH");
  CHECK(error([&](R& r) { r.broker_id = NodeId(1); }) == "STALE_BROKER_EPOCH");
  CHECK(error([&](R& r) {
          r.topics.front().topic_id = {9, 9};
          of(r).leader_epoch += 1;
        }) == "UNKNOWN_TOPIC_ID");
  CHECK(error([&](R& r) { of(r).partition_index = PartitionId(1); }) == "UNKNOWN_TOPIC_OR_PARTITION");
  CHECK(error([&](R& r) {
          of(r).leader_epoch += 1;
          of(r).new_isr_with_epochs.clear();
        }) == "NOT_CONTROLLER");
  CHECK(error([&](R& r) { of(r).partition_epoch += 1; }) == "NOT_CONTROLLER");
  CHECK(error([&](R& r) {
          of(r).leader_epoch = LeaderEpoch(4);
          of(r).partition_epoch = PartitionEpoch(8);
        }) == "FENCED_LEADER_EPOCH");
  CHECK(error([&](R& r) {
          r.broker_id = k2;
          r.broker_epoch = image->brokers.find(k2)->epoch;
          of(r).partition_epoch = PartitionEpoch(8);
        }) == "INVALID_REQUEST");
  CHECK(error([&](R& r) {
          of(r).partition_epoch = PartitionEpoch(8);
          of(r).new_isr_with_epochs.clear();
        }) == "INVALID_UPDATE_VERSION");
  CHECK(error(with_isr({k1, broker_id(4)})) == "INVALID_REQUEST");  // no replica
  CHECK(error(with_isr({k1, k2, k2})) == "INVALID_REQUEST");        // twice
  CHECK(error(with_isr({k2, k3})) == "INVALID_REQUEST");            // lacks the leader
  CHECK(error(with_isr({})) == "INVALID_REQUEST");
  CHECK(error(with_isr({k1, k3})) == "INELIGIBLE_REPLICA");
  const BrokerEpoch epoch = image->brokers.find(k2)->epoch;
  CHECK(error([&](R& r) { of(r).new_isr_with_epochs[1].broker_epoch = epoch; }) == "NONE");
  CHECK(error([&](R& r) { of(r).new_isr_with_epochs[1].broker_epoch = BrokerEpoch(epoch.value() - 1); }) ==
        "INELIGIBLE_REPLICA");
  const auto decision = decide(*image, good);
  REQUIRE(decision.records.size() == 1);
  CHECK(get<PartitionChangeRecord>(decision.records[0]).isr == Rare(Array<NodeId>{k1, k2}));
  CHECK(get<PartitionChangeRecord>(decision.records[0]).leader == records::kNoLeaderChange);
  const auto& answer = decision.response.topics.at(0).partitions.at(0);
  CHECK(answer.leader_id == k1);
  CHECK(answer.isr == Array<NodeId>{k1, k2});
  CHECK(answer.partition_epoch == PartitionEpoch(10));
  CHECK(decide(*image, alteration(*image, kOnly, {k1})).records.empty());
  AlterPartitionRequest both = good;  // each partition is judged by itself
  both.topics.insert(both.topics.begin(), good.topics.front());
  both.topics.front().topic_id = {9, 9};
  const auto judged = decide(*image, both);
  CHECK(judged.response.topics.at(0).partitions.at(0).error_code == Error::kUnknownTopicId);
  CHECK(judged.response.topics.at(1).partitions.at(0).error_code == Error::kNone);
  CHECK(judged.records.size() == 1);
}

/// Applies record by record and checks what must hold of every single one.
Ref<Image> replay(Ref<Image> image, const MetadataRecords& records) {
  for (const MetadataRecord& record : records) {
    const Ref<Image> next = apply(image, std::span(&record, 1), Epoch(1));
    if (const auto* const change = get_if<PartitionChangeRecord>(&record)) {
      const TopicPartition id{change->topic_id, change->partition_id};
      const Partition& before = *image->partition(id);
      const Partition& now = *next->partition(id);
      RC_ASSERT(now.partition_epoch == before.partition_epoch + 1);
      RC_ASSERT(now.leader_epoch == before.leader_epoch + (now.leader == before.leader ? 0 : 1));
      for (const NodeId id_in_isr : now.isr) {
        if (!contains(before.isr, id_in_isr) && id_in_isr != now.leader) RC_ASSERT(next->is_active(id_in_isr));
      }
      // (One that comes back while its shutdown flag is still set may lead what waited for it, as in Kafka.)
      if (now.leader != before.leader && now.leader != kNoLeader) RC_ASSERT(!next->brokers.find(now.leader)->fenced);
    }
    image = next;
  }
  return image;
}

/// What a leader would ask for: its ISR plus or minus one replica.
MetadataRecords random_alter(const Image& image, Rng& rng) {
  std::vector<TopicPartition> all;
  for (const auto& [topic_id, topic] : image.topics) {
    for (const auto& [partition_id, partition] : topic.partitions) all.push_back({topic_id, partition_id});
  }
  if (all.empty()) return {};
  const TopicPartition id = all[rng.below(all.size())];
  const Partition& partition = *image.partition(id);
  if (!image.brokers.contains(partition.leader)) return {};
  std::vector<NodeId> isr;
  const NodeId toggled = partition.replicas[rng.below(partition.replicas.size())];
  for (const NodeId replica : partition.replicas) {
    if (contains(partition.isr, replica) != (replica == toggled)) isr.push_back(replica);
  }
  return decide(image, alteration(image, id, isr)).records;
}

TEST_CASE("random histories keep every invariant, and their replay is the image") {
  const bool ok = rc::check("apply after decide", [] {
    Rng rng(*rc::gen::arbitrary<std::uint64_t>());
    const int brokers = *rc::gen::inRange(1, 7);
    Ref<Image> image = cluster(brokers, *rc::gen::inRange(0, 4));
    HeartbeatTracker tracker(*image, std::chrono::seconds(9), Time{});
    const Ref<Image> start = image;
    MetadataRecords history;
    for (int step = 0; step < 60; ++step) {
      MetadataRecords records;
      const NodeId id = broker_id(1 + static_cast<int>(rng.below(static_cast<std::uint64_t>(brokers))));
      const std::uint64_t dice = rng.below(10);
      if (dice == 0) {
        const std::int16_t replication = static_cast<std::int16_t>(1 + rng.below(4));
        const CreateTopicsRequest request{{{"t" + std::to_string(step), 5, replication}}};
        records = decide(*image, request, kManyRecords, rng).records;
      } else if (dice == 1 && !image->topics.empty()) {
        records = decide(*image, DeleteTopicsRequest{{{image->topics.begin()->value.name}}}).records;
      } else if (dice == 2 && tracker.state(id) != BrokerControlState::kFenced) {
        records = fence(*image, id);
        tracker.fence(id);
      } else if (dice == 3 && tracker.state(id) == BrokerControlState::kFenced) {
        records = decide(*image, {.broker_id = id, .incarnation_id = {2, rng.next()}}, false).records;
        tracker.registered(id, true, Time{});
      } else if (dice <= 6) {
        const bool want_shut_down = rng.below(4) == 0;
        const BrokerHeartbeatRequest request{id, image->brokers.find(id)->epoch, image->last_offset(), false,
                                             want_shut_down};
        const HeartbeatDecision decision = decide(*image, tracker, request);
        records = decision.records;
        tracker.answered(id, is_fenced(decision.after), request.current_metadata_offset);
        if (decision.after == BrokerControlState::kControlledShutdown) {
          tracker.begin_controlled_shutdown(id, image->last_offset());
        }
      } else {
        records = random_alter(*image, rng);
      }
      image = replay(image, records);
      history.insert(history.end(), records.begin(), records.end());
      const std::string broken = broken_invariant(*image);
      if (!broken.empty()) RC_FAIL(broken);
    }
    RC_ASSERT(*apply(start, history, Epoch(1)) == *image);
  });
  CHECK(ok);
}

}  // namespace
}  // namespace kraft::metadata
