// Every invariant of the metadata, on long random lives of a cluster: whatever a controller decides keeps all of them.
// That each can be broken is shown by the planted bugs beside this file (test_planted_bugs.py).
#include "sim/observe/check/detail/metadata/metadata_invariants.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/metadata/admin_control.hpp"
#include "core/metadata/apply.hpp"
#include "core/metadata/directory_control.hpp"
#include "core/metadata/image_records.hpp"
#include "sim/model/kraft/detail/administrator.hpp"
#include "tests/core/metadata/fixtures.hpp"

namespace kraftsim::check {
namespace {

using namespace kraft;
using namespace kraft::metadata;
using namespace kraft::records;

constexpr int kBrokers = 5;
constexpr std::size_t kMostCommittedTogether = 8;

/// A controller without Raft: what it decides is committed at once.
class Life {
 public:
  /// `log_dirs`: the first two brokers have three log directories each, the third has one that it names.
  explicit Life(std::uint64_t seed, bool log_dirs = false) : rng_(seed) {
    if (log_dirs) log_dirs_ = {{NodeId(101), {{8, 1}, {8, 2}, {8, 3}}}, {NodeId(102), {{8, 4}, {8, 5}, {8, 6}}},
                               {NodeId(103), {{8, 7}}}};
    for (int n = 1; n <= kBrokers; ++n) register_broker(NodeId(100 + n));
    write_elr_level();
  }

  void live(int steps) {
    for (int i = 0; i < steps && !broken_; ++i) {
      now_ += Duration(std::chrono::seconds(1));
      step();
    }
  }
  [[nodiscard]] const std::optional<Violation>& broken() const { return broken_; }
  [[nodiscard]] const Image& image() const { return *image_; }

 private:
  void write(const MetadataRecords& records) {
    if (records.empty() || broken_) return;
    const Ref<Image> before = image_;
    image_ = metadata::apply(before, records, Epoch(1));
    recent_.push_front({before, records});
    if (recent_.size() > kMostCommittedTogether) recent_.pop_back();
    // The high watermark can pass several decisions at once, so each suffix of them must be valid as a whole.
    Written written;
    for (const Decided& decided : recent_) {
      written.emplace(written.begin(), decided.records);
      if (!broken_) broken_ = judge_metadata(*decided.before, written, *image_);
    }
  }
  void toggle_elr() {
    rules_.eligible_leader_replicas = !rules_.eligible_leader_replicas;
    write_elr_level();
  }
  void write_elr_level() {
    write({FeatureLevelRecord{.name = "eligible.leader.replicas.version",
                              .feature_level = static_cast<std::int16_t>(rules_.eligible_leader_replicas)}});
  }

  void step() {
    const NodeId broker(101 + static_cast<std::int32_t>(rng_.below(kBrokers)));
    if (!log_dirs_[broker].empty() && rng_.chance(1, 3)) return rng_.chance(1, 8) ? fail(broker) : assign(broker);
    if (rng_.chance(1, 20)) return toggle_elr();
    switch (rng_.below(13)) {
      case 0: return beat(broker, /*stops=*/true);
      case 1: return register_broker(broker);
      case 2: return is_active(broker) ? write(fence(*image_, broker, rules_)) : beat(broker, false);
      case 3: return create_topic();
      case 4: return delete_topic();
      case 5: return write(decide(*image_, UnregisterBrokerRequest{broker}, rules_).records);
      case 6: return write(balance_leaders(*image_, rules_));
      case 7: return write(sweep_tokens(image_->settings, millis(now_)));
      case 8: {
        if (!is_known(broker)) return;
        const AllocateProducerIdsRequest ids{broker, image_->brokers.find(broker)->epoch};
        return write(decide(*image_, ids).records);
      }
      case 9:
      case 10: return write(decided(kraft_host::draw_call(*image_, {}, rng_)));
      default: return alter_isr();
    }
  }

  [[nodiscard]] bool is_known(NodeId broker) const { return image_->brokers.contains(broker); }
  [[nodiscard]] bool is_active(NodeId broker) const { return image_->is_active(broker); }

  void register_broker(NodeId broker) {
    BrokerRegistrationRequest request{.broker_id = broker, .incarnation_id = {1, rng_.next()}, .rack = {}};
    for (const DirectoryId& directory : log_dirs_[broker]) {
      if (!contains(failed_, directory)) request.log_dirs.push_back(directory);
    }
    write(decide(*image_, request, false, rules_).records);
    beat(broker, false);
  }
  void beat(NodeId broker, bool stops) {
    if (!is_known(broker)) return;
    stops = stops || image_->brokers.find(broker)->in_controlled_shutdown;  // nobody changes their mind about that
    HeartbeatTracker tracker(*image_, std::chrono::seconds(9), now_);
    write(decide(*image_, tracker,
                 {.broker_id = broker,
                  .broker_epoch = image_->brokers.find(broker)->epoch,
                  .current_metadata_offset = image_->last_offset(),
                  .want_fence = false,
                  .want_shut_down = stops,
                  .offline_log_dirs = {failed_.begin(), failed_.end()}},
                 rules_)
              .records);
  }
  /// One of its log directories fails, unless it is the last.
  void fail(NodeId broker) {
    const std::vector<DirectoryId>& all = log_dirs_[broker];
    const DirectoryId directory = all[static_cast<std::size_t>(rng_.below(all.size()))];
    const auto works = [&](const DirectoryId& id) { return id != directory && !contains(failed_, id); };
    if (std::ranges::any_of(all, works)) failed_.push_back(directory);
    beat(broker, false);
  }
  /// It says of everything that waits for that in which directory it lies; that may have failed since.
  void assign(NodeId broker) {
    if (!is_known(broker)) return;
    AssignReplicasToDirsRequest request{.broker_id = broker, .broker_epoch = image_->brokers.find(broker)->epoch};
    for (const DirectoryId& directory : log_dirs_[broker]) request.directories.push_back({directory});
    for (const TopicPartition& id : image_->replicas_on(broker)) {
      if (image_->partition(id)->directory_of(broker) != kUnassigned) continue;
      auto& lying = request.directories[static_cast<std::uint32_t>(rng_.below(request.directories.size()))];
      lying.topics.push_back({id.topic_id, {{id.partition_id}}});
    }
    write(decide(*image_, request, rules_).records);
  }
  void create_topic() {
    const std::string name = std::string(rng_.chance(1, 2) ? "w." : "w_") + std::to_string(rng_.below(6));
    const auto replicas = static_cast<std::int16_t>(1 + rng_.below(3));
    NewTopic topic{
        .name = name, .num_partitions = 1 + static_cast<std::int32_t>(rng_.below(3)), .replication_factor = replicas};
    if (rng_.chance(1, 3)) topic.configs.push_back({"min.insync.replicas", rng_.chance(1, 2) ? "2" : "many"});
    write(decide(*image_, CreateTopicsRequest{{topic}}, 100, rng_).records);
  }
  void delete_topic() {
    if (image_->topics_by_name.empty()) return;
    write(decide(*image_, DeleteTopicsRequest{{{image_->topics_by_name.begin()->key}}}).records);
  }
  MetadataRecords decided(const node::Body& call) {
    const AdminRules rules{.elections = rules_, .tokens = {}};
    const Administration with{*image_, rules, millis(now_), rng_};
    return visit(
        [&](const auto& asked) -> MetadataRecords {
          if constexpr (requires { with(asked); }) return administer(with, asked).records;
          return {};
        },
        call);
  }
  /// Some leader asks for some ISR, sensible or not.
  void alter_isr() {
    std::vector<TopicPartition> led;
    for (const auto& [topic_id, topic] : image_->topics) {
      for (const auto& [id, partition] : topic.partitions) {
        if (partition.leader != kNoLeader) led.push_back({topic_id, id});
      }
    }
    if (led.empty()) return;
    const TopicPartition id = led[static_cast<std::size_t>(rng_.below(led.size()))];
    const Partition& partition = *image_->partition(id);
    std::vector<NodeId> wanted{partition.leader};
    for (const NodeId replica : partition.replicas) {
      if (replica != partition.leader && rng_.chance(3, 4)) wanted.push_back(replica);
    }
    write(decide(*image_, testing::alteration(*image_, id, wanted), rules_).records);
  }

  struct Decided {
    Ref<Image> before;
    MetadataRecords records;
  };
  std::deque<Decided> recent_;  // the latest first
  Rng rng_;
  Time now_{};
  ElectionRules rules_{.min_isr = 2};
  std::map<NodeId, std::vector<DirectoryId>> log_dirs_;
  std::vector<DirectoryId> failed_;
  Ref<Image> image_ = share<Image>();
  std::optional<Violation> broken_;
};

}  // namespace

TEST_CASE("property: whatever a controller decides keeps every invariant") {
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    Life life(seed, /*log_dirs=*/seed % 2 == 0);
    life.live(300);
    CAPTURE(seed);
    REQUIRE_MESSAGE(!life.broken(), life.broken()->invariant, ": ", life.broken()->detail);
    REQUIRE(metadata::testing::broken_invariant(life.image()) == "");
    const SnapshotRef saved = make_snapshot({.end_offset = life.image().end_offset, .epoch = life.image().epoch},
                                            image_records(life.image()));
    REQUIRE(*load(*saved) == life.image());
  }
}

TEST_CASE(
    "LeaderlessPartitionElects counts where a replica lay when its broker came back, not what the broker says later") {
  const TopicId topic{0, 7};
  const DirectoryId works{8, 1};
  const auto waiting_in = [&](const DirectoryId& place) {
    const MetadataRecords records{
        RegisterBrokerRecord{
            .broker_id = NodeId(101), .broker_epoch = BrokerEpoch(1), .fenced = true, .log_dirs = {works}},
        TopicRecord{"t", topic},
        PartitionRecord{.partition_id = PartitionId(0),
                        .topic_id = topic,
                        .replicas = {NodeId(101)},
                        .isr = {NodeId(101)},
                        .leader = kNoLeader,
                        .directories = {place}}};
    return metadata::apply(share<Image>(), records, Epoch(1));
  };
  const MetadataRecords back{BrokerRegistrationChangeRecord{
      .broker_id = NodeId(101), .broker_epoch = BrokerEpoch(1), .fenced = kUnfence}};
  const MetadataRecords assigned{
      PartitionChangeRecord{.partition_id = PartitionId(0), .topic_id = topic, .directories = Array<Uuid>{works}}};
  const auto judged = [&](const Ref<Image>& before) {
    return judge_metadata(*before, {back, assigned},
                          *metadata::apply(metadata::apply(before, back, Epoch(1)), assigned, Epoch(1)));
  };
  CHECK_FALSE(judged(waiting_in({9, 9})));
  const auto broken = judged(waiting_in(works));
  REQUIRE(broken);
  CHECK(broken->invariant == "LeaderlessPartitionElects");
  // Of a broker that is back, one of several directories fails: that brings nobody back.
  const Ref<Image> returned = metadata::apply(metadata::apply(waiting_in({9, 9}), back, Epoch(1)), assigned, Epoch(1));
  const MetadataRecords fails{BrokerRegistrationChangeRecord{
      .broker_id = NodeId(101), .broker_epoch = BrokerEpoch(1), .log_dirs = {works}}};
  CHECK_FALSE(judge_metadata(*returned, {fails}, *metadata::apply(returned, fails, Epoch(1))));
}

TEST_CASE("UnregisteredBrokerIsFree uses the ELR setting at the unregistration, not the one committed with it") {
  const TopicId topic{0, 7};
  const NodeId broker(101);
  const MetadataRecords offline{
      RegisterBrokerRecord{.broker_id = broker, .broker_epoch = BrokerEpoch(1), .fenced = true},
      TopicRecord{"t", topic},
      PartitionRecord{.partition_id = PartitionId(0),
                      .topic_id = topic,
                      .replicas = {broker},
                      .isr = {broker},
                      .leader = kNoLeader}};
  const Ref<Image> before = metadata::apply(share<Image>(), offline, Epoch(1));
  const auto judged = [&](const MetadataRecords& records) {
    return judge_metadata(*before, {records}, *metadata::apply(before, records, Epoch(1)));
  };
  const UnregisterBrokerRecord unregisters{.broker_id = broker, .broker_epoch = BrokerEpoch(1)};
  const FeatureLevelRecord enables{.name = "eligible.leader.replicas.version", .feature_level = 1};
  const FeatureLevelRecord disables{.name = enables.name, .feature_level = 0};
  CHECK_FALSE(judged({unregisters, enables}));
  CHECK_FALSE(judged({enables, disables, unregisters, enables}));
  const auto violation = judged({enables, unregisters, disables});
  REQUIRE(violation);
  CHECK(violation->invariant == "UnregisteredBrokerIsFree");
}

TEST_CASE("FencedBrokerJoinsNoIsr accepts the last member of an ISR that is fenced after it joined") {
  const TopicId topic{0, 7};
  const NodeId removed(101), added(102);
  const MetadataRecords created{
      RegisterBrokerRecord{.broker_id = removed, .broker_epoch = BrokerEpoch(1), .fenced = false},
      RegisterBrokerRecord{.broker_id = added, .broker_epoch = BrokerEpoch(2), .fenced = false},
      TopicRecord{"t", topic},
      PartitionRecord{.partition_id = PartitionId(0),
                      .topic_id = topic,
                      .replicas = {removed, added},
                      .isr = {removed},
                      .leader = removed}};
  const Ref<Image> before = metadata::apply(share<Image>(), created, Epoch(1));
  const auto judged = [&](const MetadataRecords& records) {
    return judge_metadata(*before, {records}, *metadata::apply(before, records, Epoch(1)));
  };
  const PartitionChangeRecord joins{
      .partition_id = PartitionId(0), .topic_id = topic, .isr = Array<NodeId>{added}, .leader = kNoLeader};
  const BrokerRegistrationChangeRecord fences{.broker_id = added, .broker_epoch = BrokerEpoch(2), .fenced = kFence};
  CHECK_FALSE(judged({joins, fences}));
  CHECK(judged({fences, joins, UnregisterBrokerRecord{.broker_id = added, .broker_epoch = BrokerEpoch(2)}}));
  const RegisterBrokerRecord restarts{.broker_id = added, .broker_epoch = BrokerEpoch(3), .fenced = true};
  CHECK(judged({fences, joins, restarts}));
  const auto violation = judged({fences, joins});
  REQUIRE(violation);
  CHECK(violation->invariant == "FencedBrokerJoinsNoIsr");
}

TEST_CASE("each of several changes of a partition in one commit is checked") {
  const TopicId topic{0, 7};
  const NodeId first(101), second(102), lagging(103), former(104);
  MetadataRecords created;
  for (const NodeId id : {first, second, lagging, former}) {
    created.emplace_back(RegisterBrokerRecord{.broker_id = id, .broker_epoch = BrokerEpoch(1), .fenced = false});
  }
  PartitionRecord partition{.partition_id = PartitionId(0),
                            .topic_id = topic,
                            .replicas = {first, second, lagging, former},
                            .isr = {first, second},
                            .leader = first};
  partition.eligible_leader_replicas = Array<NodeId>{former};
  created.insert(created.end(), {TopicRecord{"t", topic}, partition});
  const Ref<Image> before = metadata::apply(share<Image>(), created, Epoch(1));
  // The verdict must not depend on how the records are batched.
  const auto violated = [&](const MetadataRecords& records) {
    const Ref<Image> after = metadata::apply(before, records, Epoch(1));
    const std::string name(judge_metadata(*before, {records}, *after).value_or(Violation{}).invariant);
    const std::span all(records);
    for (std::size_t cut = 0; cut <= records.size(); ++cut) {
      const auto split = judge_metadata(*before, {all.first(cut), {}, all.subspan(cut)}, *after);
      CHECK(split.value_or(Violation{}).invariant == name);
    }
    return name;
  };
  const auto change = [&](Array<NodeId> isr, NodeId leader = kNoLeaderChange) {
    return PartitionChangeRecord{
        .partition_id = PartitionId(0), .topic_id = topic, .isr = std::move(isr), .leader = leader};
  };
  const auto elects = change({first, second}, second);
  const auto joins = change({first, second, lagging});
  const auto leaves = change({first, second});
  const BrokerRegistrationChangeRecord fences{.broker_id = lagging, .broker_epoch = BrokerEpoch(1), .fenced = kFence};
  auto unfences = fences;
  unfences.fenced = kUnfence;

  CHECK(violated({elects, fences, joins}) == "FencedBrokerJoinsNoIsr");
  CHECK(violated({fences, joins, leaves}) == "FencedBrokerJoinsNoIsr");
  CHECK(violated({fences, joins, unfences}) == "FencedBrokerJoinsNoIsr");
  CHECK(violated({fences, joins, ClearElrRecord{}}) == "FencedBrokerJoinsNoIsr");
  CHECK(violated({fences, joins, RemoveTopicRecord{topic}}) == "FencedBrokerJoinsNoIsr");
  CHECK(violated({elects, joins, leaves, fences}) == "");
  CHECK(violated({elects, fences, unfences, joins}) == "");
  auto added = partition;
  added.partition_id = PartitionId(1);
  added.isr = {first, second, lagging};
  auto shrinks_added = leaves;
  shrinks_added.partition_id = PartitionId(1);
  CHECK(violated({fences, added, shrinks_added}) == "FencedBrokerJoinsNoIsr");
  CHECK(violated({added, shrinks_added, fences}) == "");

  const auto lagging_leads = change({first, second, lagging}, lagging);
  CHECK(violated({elects, lagging_leads}) == "LeaderFromIsrOrElr");
  CHECK(violated({lagging_leads, elects}) == "LeaderFromIsrOrElr");
  CHECK(violated({joins, lagging_leads}) == "");

  auto makes_eligible = leaves;
  makes_eligible.eligible_leader_replicas = Array<NodeId>{lagging};
  CHECK(violated({elects, makes_eligible}) == "EligibleWereInSync");
  CHECK(violated({joins, makes_eligible}) == "");

  auto unclean = change({lagging}, lagging);
  unclean.leader_recovery_state = kRecovering;
  CHECK(violated({elects, unclean}) == "UncleanElectionClearsElr");
  CHECK(violated({elects, ClearElrRecord{}, unclean}) == "");

  auto removes = change({second, lagging});
  removes.replicas = Array<NodeId>{second, lagging};
  removes.eligible_leader_replicas.emplace();
  CHECK(violated({elects, removes}) == "");
  removes.isr = Array<NodeId>{second};
  CHECK(violated({elects, removes}) == "ReplicasRemovedAfterSync");

  CHECK(violated({change({second}), elects}) == "PartitionsSound");
}

TEST_CASE("a registration may drop the log directory of a leader, which stays until its partition changes") {
  const Uuid topic{7, 7}, kept{8, 1}, dropped{8, 2}, other{8, 3};
  const NodeId broker(101);
  const auto registration = [&](Array<Uuid> log_dirs) {
    return RegisterBrokerRecord{
        .broker_id = broker, .broker_epoch = BrokerEpoch(1), .fenced = false, .log_dirs = std::move(log_dirs)};
  };
  const MetadataRecords created{registration({kept, dropped, other}), TopicRecord{"t", topic},
                                PartitionRecord{.partition_id = PartitionId(0),
                                                .topic_id = topic,
                                                .replicas = {broker},
                                                .isr = {broker},
                                                .leader = kNoLeader,
                                                .directories = {dropped}}};
  const Ref<Image> before = metadata::apply(share<Image>(), created, Epoch(1));
  const MetadataRecords elected{
      PartitionChangeRecord{.partition_id = PartitionId(0), .topic_id = topic, .leader = broker}};
  const MetadataRecords amended{registration({kept, other})};
  const auto judged = [&](const MetadataRecords& first, const MetadataRecords& second) {
    return judge_metadata(*before, {first, second},
                          *metadata::apply(metadata::apply(before, first, Epoch(1)), second, Epoch(1)));
  };
  CHECK_FALSE(judged(elected, amended));
  const auto broken = judged(amended, elected);
  REQUIRE(broken);
  CHECK(broken->invariant == "LeaderLogDirectoryOnline");

  // A later failure concerns only the partitions of the directory that fails.
  const Ref<Image> leading = metadata::apply(before, elected, Epoch(1));
  const MetadataRecords only_one_left{
      BrokerRegistrationChangeRecord{.broker_id = broker, .broker_epoch = BrokerEpoch(1), .log_dirs = {kept}}};
  const auto after_failure = [&](const Ref<Image>& image) {
    return judge_metadata(*image, {only_one_left}, *metadata::apply(image, only_one_left, Epoch(1)));
  };
  CHECK_FALSE(after_failure(metadata::apply(leading, amended, Epoch(1))));
  const auto not_moved = after_failure(leading);
  REQUIRE(not_moved);
  CHECK(not_moved->invariant == "FailedDirectoryLeadsNothing");
}

TEST_CASE("a replica may join the ISR and become leader at once only if the leader's log directory is unregistered") {
  const Uuid topic{7, 7}, first{8, 1}, second{8, 2}, other{8, 3};
  const NodeId leader(101), follower(102);
  const auto violation_with = [&](Array<Uuid> log_dirs) {
    const MetadataRecords created{
        RegisterBrokerRecord{
            .broker_id = leader, .broker_epoch = BrokerEpoch(1), .fenced = false, .log_dirs = std::move(log_dirs)},
        RegisterBrokerRecord{
            .broker_id = follower, .broker_epoch = BrokerEpoch(2), .fenced = false, .log_dirs = {other}},
        TopicRecord{"t", topic},
        PartitionRecord{.partition_id = PartitionId(0),
                        .topic_id = topic,
                        .replicas = {leader, follower},
                        .isr = {leader},
                        .leader = leader,
                        .directories = {second, other}}};
    const Ref<Image> before = metadata::apply(share<Image>(), created, Epoch(1));
    PartitionChangeRecord change{.partition_id = PartitionId(0), .topic_id = topic, .leader = follower};
    change.isr = decltype(PartitionRecord::isr){leader, follower};
    const MetadataRecords elected{change};
    return judge_metadata(*before, {elected}, *metadata::apply(before, elected, Epoch(1)));
  };
  CHECK_FALSE(violation_with({first}));
  const auto violation = violation_with({first, second});
  REQUIRE(violation);
  CHECK(violation->invariant == "LeaderFromIsrOrElr");
}

TEST_CASE("before Kafka 4.3, a reassignment also waits for the replicas that it keeps") {
  const Uuid topic{7, 7};
  const NodeId kept(101), removed(102), added(103);
  const MetadataRecords started{TopicRecord{"t", topic}, PartitionRecord{.partition_id = PartitionId(0),
                                                                         .topic_id = topic,
                                                                         .replicas = {kept, added, removed},
                                                                         .isr = {removed},
                                                                         .removing_replicas = {removed},
                                                                         .adding_replicas = {added},
                                                                         .leader = removed}};
  MetadataRecords brokers;
  for (const NodeId id : {kept, removed, added}) {
    brokers.emplace_back(RegisterBrokerRecord{.broker_id = id, .broker_epoch = BrokerEpoch(1), .fenced = false});
  }
  const Ref<Image> before = metadata::apply(metadata::apply(share<Image>(), brokers, Epoch(1)), started, Epoch(1));
  PartitionChangeRecord change{.partition_id = PartitionId(0), .topic_id = topic};
  change.isr = Array<NodeId>{added};
  change.leader = added;
  change.replicas = Array<NodeId>{kept, added};
  change.removing_replicas.emplace();
  change.adding_replicas.emplace();
  const MetadataRecords completed{change};
  const Ref<Image> done = metadata::apply(before, completed, Epoch(1));
  CHECK_FALSE(judge_metadata(*before, {completed}, *done, Awaited::kAddedReplicas));
  const auto violation = judge_metadata(*before, {completed}, *done, Awaited::kAllReplicas);
  REQUIRE(violation);
  CHECK(violation->invariant == "ReplicasRemovedAfterSync");
}

}  // namespace kraftsim::check
