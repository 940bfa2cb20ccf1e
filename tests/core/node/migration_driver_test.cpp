// The migration driver against a ZooKeeper that is a map: from the first look at it to dual write, and what it does
// when it is deposed or loses its session.
#include "core/node/migration_driver.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/overloaded.hpp"
#include "core/metadata/apply.hpp"
#include "core/metadata/migration_control.hpp"

using namespace kraft;
using namespace kraft::node;
using metadata::Znode;
using metadata::ZnodeAnswer;
using metadata::ZnodeChange;
using Kind = Znode::Kind;

namespace {

constexpr NodeId kSelf{1};
constexpr NodeId kBroker{101};
const TopicId kOrders{1, 7};
const std::string kUser = "config/users/anna%401";
const std::string kToken = "delegation_token/tokens/t";
const std::string kPassword = "salt=AQI=,stored_key=AwQF,server_key=,iterations=4096";

/// Keeps no sessions: everything is persistent.
class FakeZookeeper {
 public:
  struct Held {
    metadata::ZnodeData data;
    std::int32_t version = 0;
  };
  std::map<Znode, Held> tree;

  ZnodeAnswer answer(const metadata::ZnodeRequest& request) {
    return visit(overloaded{[&](const metadata::ZnodeRead& read) { return look(read); },
                            [&](const metadata::ZnodeWrite& write) { return change(write); }},
                 request);
  }

 private:
  ZnodeAnswer look(const metadata::ZnodeRead& read) {
    if (read.children) {
      ZnodeAnswer answer;
      const Kind child = read.znode.kind == Kind::kTopics       ? Kind::kTopic
                         : read.znode.kind == Kind::kBrokerIds ? Kind::kController  // there are none of that name
                                                               : Kind::kSetting;
      if (read.znode.kind == Kind::kBrokerIds) answer.children = {"101"};
      if (read.znode.kind == Kind::kDeletedTopics || read.znode.kind == Kind::kBrokerIds) return answer;
      for (const auto& [znode, held] : tree) {
        const bool of_topic = znode.name.starts_with("config/topics/");
        if (znode.kind == child && !of_topic) answer.children.push_back(znode.name);
      }
      return answer;
    }
    const auto found = tree.find(read.znode);
    if (found == tree.end()) return {.error = ZnodeAnswer::Error::kNoNode};
    return {.data = found->second.data, .version = found->second.version};
  }

  ZnodeAnswer change(const metadata::ZnodeWrite& write) {
    std::map<Znode, Held> next = tree;
    for (std::size_t i = 0; i < write.size(); ++i) {
      const ZnodeChange& c = write[i];
      const auto found = next.find(c.znode);
      const auto refuse = [&](ZnodeAnswer::Error error) {
        return ZnodeAnswer{.error = error, .failed = static_cast<std::int32_t>(i)};
      };
      if (c.what == ZnodeChange::What::kCreate) {
        if (found != next.end()) return refuse(ZnodeAnswer::Error::kNodeExists);
        next[c.znode] = {c.data, 0};
        continue;
      }
      if (found == next.end()) return refuse(ZnodeAnswer::Error::kNoNode);
      if (c.version != metadata::kAnyZnodeVersion && c.version != found->second.version) {
        return refuse(ZnodeAnswer::Error::kBadVersion);
      }
      if (c.what == ZnodeChange::What::kSet) found->second = {c.data, found->second.version + 1};
      if (c.what == ZnodeChange::What::kDelete) next.erase(found);
    }
    tree = std::move(next);
    return {};
  }
};

/// A driver, the log of its controller, and ZooKeeper; each answers at once.
class Bench {
 public:
  Bench() : driver({.controllers = {kSelf}}, kSelf, Rng(1), Time{}) {
    zookeeper.tree[{Kind::kControllerEpoch}] = {metadata::EpochZnode{4}, 4};
    zookeeper.tree[{Kind::kController}] = {metadata::ControllerZnode{kBroker}, 0};
    zookeeper.tree[{Kind::kTopic, "orders"}] = {metadata::TopicZnode{kOrders, {{kBroker}, {kBroker}}}, 0};
    zookeeper.tree[{Kind::kPartitions, "orders"}] = {};
    for (const std::int32_t p : {0, 1}) {
      zookeeper.tree[{Kind::kPartition, "orders", p}] = {};
      zookeeper.tree[{Kind::kPartitionState, "orders", p}] = {
          metadata::PartitionZnode{.leader = kBroker, .leader_epoch = LeaderEpoch(3), .isr = {kBroker}}, 5};
    }
    zookeeper.tree[{Kind::kSetting, "config/topics/orders"}] = {metadata::SettingZnode{{{"retention.ms", "1"}}}, 0};
    zookeeper.tree[{Kind::kSetting, "latest_producer_id_block"}] = {metadata::SettingZnode{{{"next", "3000"}}}, 0};
    zookeeper.tree[{Kind::kSetting, "kafka-acl/2/orders"}] = {
        metadata::SettingZnode{{{"3|3|3|*|User:anna", ""}}}, 0};
    zookeeper.tree[{Kind::kSetting, kUser}] = {
        metadata::SettingZnode{{{"producer_byte_rate", "1000"}, {"SCRAM-SHA-512", kPassword}}}, 0};
    zookeeper.tree[{Kind::kSetting, kUser + "/clients/<default>"}] = {
        metadata::SettingZnode{{{"request_percentage", "12.5"}}}, 0};
    zookeeper.tree[{Kind::kSetting, "config/ips/10.0.0.1"}] = {
        metadata::SettingZnode{{{"connection_creation_rate", "5"}}}, 0};
    zookeeper.tree[{Kind::kSetting, kToken}] = {metadata::SettingZnode{{{"owner", "User:anna"},
                                                                        {"tokenRequester", "User:root"},
                                                                        {"renewers", "User%3Abert,User%3Ac%2Cd"},
                                                                        {"issueTimestamp", "10"},
                                                                        {"maxTimestamp", "30"},
                                                                        {"expiryTimestamp", "20"}}},
                                                0};
  }

  void write(records::MetadataRecords records) {
    const auto batch = records::make_batch(image->end_offset, epoch, now, std::move(records));
    image = metadata::apply(image, *batch);
    RaftNews news{.leader = {.leader_id = leader, .epoch = epoch}, .leads = leader == kSelf};
    news.committed.push_back(batch);
    step(MigrationNews{std::move(news), image});
  }
  void lead() {
    write(metadata::activation(*image, {}, true));
    write({records::RegisterControllerRecord{.controller_id = kSelf, .zk_migration_ready = true}});
    write({records::RegisterBrokerRecord{
        .broker_id = kBroker, .is_migrating_zk_broker = true, .broker_epoch = BrokerEpoch(9), .fenced = false}});
  }

  void step(MigrationInput&& input) {
    MigrationEffects effects;
    driver.step(now, std::move(input), effects);
    for (const MigrationNotice& notice : effects.notices) {
      if (const auto* changed = get_if<MigrationStateChanged>(&notice)) states.push_back(changed->to);
      if (const auto* gone = get_if<TopicDeletedThere>(&notice)) deleted[gone->name] = gone->partitions;
      if (const auto* how = get_if<MigrationStuck>(&notice)) stuck.push_back(how->why);
      if (const auto* nodes = get_if<AwaitsNodes>(&notice)) awaited.push_back(nodes->nodes);
      if (const auto* change = get_if<ChangeLeftOut>(&notice)) left_out.push_back(change->topic);
    }
    fault = fault.empty() ? effects.fault : fault;
    told += effects.tell.size();
    if (effects.write) {
      write(std::move(effects.write->records));
      step(Migrated{image->last_offset()});
    }
    if (effects.ask.empty()) return effects.wake_at <= now ? step(MigrationTick{}) : void();
    if (std::exchange(loses_session, false)) return step(ZookeeperSessionLost{});
    const auto is_lost = [&](const auto& request) { return loses_answer_to && changes(request, *loses_answer_to); };
    if (std::ranges::any_of(effects.ask, is_lost)) {
      loses_answer_to.reset();  // all is carried out, and then asked again
      for (const auto& request : effects.ask) static_cast<void>(zookeeper.answer(request));
    }
    ZnodesAnswered answered;
    for (const auto& request : effects.ask) answered.answers.push_back(zookeeper.answer(request));
    step(std::move(answered));
  }
  static bool changes(const metadata::ZnodeRequest& request, Kind kind) {
    const auto* write = get_if<metadata::ZnodeWrite>(&request);
    return write != nullptr && std::ranges::any_of(*write, [&](const ZnodeChange& change) {
             return change.znode.kind == kind && change.what != ZnodeChange::What::kCheck;
           });
  }
  void poll(int times = 20) {
    for (int i = 0; i < times; ++i) {
      now += std::chrono::seconds(1);
      step(MigrationTick{});
    }
  }
  template <class Data>
  const Data& at(Kind kind, const std::string& name = {}, std::int32_t partition = 0) {
    return get<Data>(zookeeper.tree.at({kind, name, partition}).data);
  }

  Time now{};
  FakeZookeeper zookeeper;
  MigrationDriver driver;
  Ref<metadata::Image> image = share<metadata::Image>();
  NodeId leader = kSelf;
  Epoch epoch{1};
  std::vector<MigrationState> states;
  std::map<std::string, std::int64_t> deleted;  // topics in ZooKeeper, and their partitions
  std::size_t told = 0;
  std::string fault;
  bool loses_session = false;
  std::optional<Kind> loses_answer_to;  // the next change of such a znode
  std::vector<MigrationStuck::Why> stuck;
  std::vector<std::vector<NodeId>> awaited;
  std::vector<std::string> left_out;  // why: the topics that ZooKeeper had only a part of
};

records::MetadataRecords new_topic(TopicId id) {
  return {records::TopicRecord{.name = "fresh", .topic_id = id},
          records::PartitionRecord{.partition_id = PartitionId(0),
                                   .topic_id = id,
                                   .replicas = {kBroker},
                                   .isr = {kBroker},
                                   .leader = kBroker,
                                   .leader_epoch = LeaderEpoch(0),
                                   .partition_epoch = PartitionEpoch(0),
                                   .directories = records::Array<DirectoryId>{{7, 7}}}};
}

}  // namespace

TEST_CASE("everything in ZooKeeper is moved, once, and the controller's place is taken") {
  Bench bench;
  bench.lead();
  bench.poll();
  using enum MigrationState;
  CHECK(bench.states == std::vector{kInactive, kWaitForControllerQuorum, kWaitForBrokers, kBecomeController,
                                    kZkMigration, kSyncKraftToZk, kKraftControllerToBrokerComm, kDualWrite});
  CHECK(bench.at<metadata::ControllerZnode>(Kind::kController) == metadata::ControllerZnode{kSelf, 1});
  CHECK(bench.at<metadata::EpochZnode>(Kind::kControllerEpoch).epoch == 5);
  CHECK(bench.image->migration == metadata::MigrationPhase::kUnderWay);
  const metadata::Partition* partition = bench.image->partition({kOrders, PartitionId(1)});
  REQUIRE(partition != nullptr);
  CHECK(partition->leader == kBroker);
  CHECK(partition->leader_epoch == LeaderEpoch(3));
  CHECK(partition->partition_epoch == PartitionEpoch(5));
  CHECK(bench.image->settings.next_producer_id == 3000);
  CHECK(bench.image->settings.acls.size() == 1);
  CHECK(*bench.image->settings.config({metadata::ResourceType::kTopic, "orders"}, "retention.ms") == "1");
  CHECK(bench.told == 1);
}

TEST_CASE("quotas, credentials and delegation tokens move, and stay equal in dual write") {
  Bench bench;
  bench.lead();
  bench.poll();
  const metadata::Settings& settings = bench.image->settings;
  CHECK(*settings.quotas.find({{"user", "anna@1"}})->find("producer_byte_rate") == 1000);
  CHECK(*settings.quotas.find({{"user", "anna@1"}, {"client-id", std::nullopt}})->find("request_percentage") == 12.5);
  CHECK(settings.quotas.contains({{"ip", "10.0.0.1"}}));
  const records::UserScramCredentialRecord credential = *settings.credentials.find({"anna@1", 2});
  CHECK(credential.salt == protocol::Bytes{std::byte{1}, std::byte{2}});
  CHECK(credential.stored_key.size() == 3);
  CHECK(credential.iterations == 4096);
  const records::DelegationTokenRecord token = *settings.tokens.find("t");
  CHECK(token.requester == "User:root");
  CHECK(token.renewers == records::Array<std::string>{"User:bert", "User:c,d"});
  CHECK(token.expiration_timestamp == 20);

  using Values = std::map<std::string, std::string>;
  const auto values = [&](const std::string& name) {
    return bench.at<metadata::SettingZnode>(Kind::kSetting, name).values;
  };
  bench.write(
      {records::ClientQuotaRecord{.entity = {{"user", "anna@1"}}, .key = "producer_byte_rate", .remove = true}});
  CHECK(values(kUser) == Values{{"SCRAM-SHA-512", kPassword}});
  bench.write({records::RemoveUserScramCredentialRecord{.name = "anna@1", .mechanism = 2}});
  CHECK(!bench.zookeeper.tree.contains({Kind::kSetting, kUser}));
  bench.write({records::ClientQuotaRecord{
      .entity = {{"client-id", std::nullopt}}, .key = "consumer_byte_rate", .value = 1048576}});
  CHECK(values("config/clients/<default>") == Values{{"consumer_byte_rate", "1048576"}});
  records::DelegationTokenRecord renewed = token;
  renewed.expiration_timestamp = 25;
  bench.write({renewed});
  CHECK(values(kToken).at("expiryTimestamp") == "25");
  CHECK(values(kToken).at("renewers") == "User%3Abert,User%3Ac%2Cd");
  bench.write({records::RemoveDelegationTokenRecord{.token_id = "t"}});
  CHECK(!bench.zookeeper.tree.contains({Kind::kSetting, kToken}));
}

TEST_CASE("a topic that is deleted in ZooKeeper is told, with its partitions") {
  Bench bench;
  bench.lead();
  bench.poll();
  bench.write({records::RemoveTopicRecord{kOrders}});
  CHECK(bench.deleted == std::map<std::string, std::int64_t>{{"orders", 2}});
}

TEST_CASE("in dual write each change reaches ZooKeeper, and then the offset") {
  Bench bench;
  bench.lead();
  bench.poll();
  const TopicId fresh{1, 8};
  bench.write(new_topic(fresh));
  CHECK(bench.at<metadata::TopicZnode>(Kind::kTopic, "fresh").id == fresh);
  CHECK(bench.at<metadata::PartitionZnode>(Kind::kPartitionState, "fresh").leader == kBroker);
  CHECK(bench.at<metadata::PartitionZnode>(Kind::kPartitionState, "fresh").controller_epoch == 1);  // Raft's
  CHECK(bench.at<metadata::MigrationZnode>(Kind::kMigration).offset == bench.image->last_offset());
  CHECK(bench.told == 2);
  bench.write({records::RemoveTopicRecord{fresh}});
  CHECK(!bench.zookeeper.tree.contains({Kind::kTopic, "fresh"}));
  CHECK(!bench.zookeeper.tree.contains({Kind::kPartitionState, "fresh"}));
}

TEST_CASE("a change that a lost session swallowed is left out until another controller leads") {
  Bench bench;
  bench.lead();
  bench.poll();
  bench.loses_session = true;
  bench.write({records::RemoveTopicRecord{kOrders}});
  bench.write({records::NoOpRecord{}});
  CHECK(bench.zookeeper.tree.contains({Kind::kTopic, "orders"}));
  REQUIRE(bench.driver.left_out());
  CHECK(bench.driver.left_out()->contains({Kind::kTopic, "orders"}));
  CHECK(bench.left_out == std::vector<std::string>{""});
  CHECK(bench.at<metadata::MigrationZnode>(Kind::kMigration).offset == bench.image->last_offset());
  bench.epoch = Epoch(2);
  bench.write({records::NoOpRecord{}});
  bench.poll();
  CHECK(!bench.zookeeper.tree.contains({Kind::kTopic, "orders"}));
  CHECK_FALSE(bench.driver.left_out());
}

TEST_CASE("what ZooKeeper refuses for an incomplete topic takes the rest of its change with it, and no broker hears") {
  Bench bench;
  bench.lead();
  bench.poll();
  const TopicId fresh{1, 6};  // before kOrders
  bench.write(new_topic(fresh));
  bench.zookeeper.tree.erase({Kind::kPartitionState, "fresh"});
  const std::size_t told = bench.told;
  const auto led_by_nobody = [](TopicId topic) {
    return records::PartitionChangeRecord{.partition_id = PartitionId(0), .topic_id = topic, .leader = NodeId(-1)};
  };
  bench.write({led_by_nobody(fresh), led_by_nobody(kOrders)});
  CHECK(bench.left_out == std::vector<std::string>{"fresh"});
  CHECK(bench.told == told);
  CHECK(bench.at<metadata::PartitionZnode>(Kind::kPartitionState, "orders").leader == kBroker);
  CHECK(bench.stuck.empty());
  bench.write({led_by_nobody(kOrders)});  // the next one is written
  CHECK(bench.told == told + 1);
  CHECK(bench.at<metadata::PartitionZnode>(Kind::kPartitionState, "orders").leader == NodeId(-1));
  CHECK(bench.driver.left_out());
}

TEST_CASE("a setting is written whether ZooKeeper has it or not") {
  Bench bench;
  bench.lead();
  bench.poll();
  const std::string changed = "config/brokers/101";
  const auto set = [&](const char* value) {
    bench.write({records::ConfigRecord{.resource_type = static_cast<std::int8_t>(metadata::ResourceType::kBroker),
                                       .resource_name = "101",
                                       .name = "log.cleaner.threads",
                                       .value = value}});
    return bench.at<metadata::SettingZnode>(Kind::kSetting, changed).values.at("log.cleaner.threads");
  };
  bench.zookeeper.tree[{Kind::kSetting, changed}] = {metadata::SettingZnode{}, 0};  // a broker's, that nobody knows of
  CHECK(set("2") == "2");
  bench.zookeeper.tree.erase({Kind::kSetting, changed});
  CHECK(set("3") == "3");
  CHECK(bench.driver.is_up_to_date());
}

// All three on a real cluster: data/kafka_migration_lost_answers.json.

TEST_CASE("who does not hear that it has written writes no more, and the next leader goes on") {
  Bench bench;
  bench.lead();
  bench.poll();
  bench.loses_answer_to = Kind::kMigration;
  bench.write({records::NoOpRecord{}});
  const Offset noted = bench.at<metadata::MigrationZnode>(Kind::kMigration).offset;
  CHECK(bench.stuck == std::vector{MigrationStuck::Why::kWritten});
  bench.write({records::RemoveTopicRecord{kOrders}});
  CHECK(bench.zookeeper.tree.contains({Kind::kTopic, "orders"}));
  CHECK(bench.at<metadata::MigrationZnode>(Kind::kMigration).offset == noted);
  bench.epoch = Epoch(2);
  bench.write({records::NoOpRecord{}});
  bench.poll();
  CHECK(bench.driver.is_up_to_date());
  CHECK(!bench.zookeeper.tree.contains({Kind::kTopic, "orders"}));
}

TEST_CASE("who does not hear that it has taken /controller waits for a newer leader") {
  Bench bench;
  bench.loses_answer_to = Kind::kController;
  bench.lead();
  bench.poll();
  CHECK(bench.driver.state() == MigrationState::kBecomeController);
  CHECK(bench.stuck == std::vector{MigrationStuck::Why::kClaimed});
  bench.epoch = Epoch(2);
  bench.write({records::NoOpRecord{}});
  bench.poll();
  CHECK(bench.driver.state() == MigrationState::kDualWrite);
}

TEST_CASE("every new leader reports a copy that /migration does not record") {
  Bench bench;
  bench.lead();
  bench.poll();
  REQUIRE(bench.driver.state() == MigrationState::kDualWrite);
  get<metadata::MigrationZnode>(bench.zookeeper.tree.at({.kind = Kind::kMigration}).data).offset = Offset(-1);
  for (const int epoch : {2, 3}) {
    bench.stuck.clear();
    bench.epoch = Epoch(epoch);
    bench.write({records::NoOpRecord{}});
    bench.poll();
    CHECK(bench.driver.state() == MigrationState::kInactive);
    CHECK(bench.stuck == std::vector{MigrationStuck::Why::kCopyNotRecorded});
  }
}

TEST_CASE("a topic of which ZooKeeper has only a part stops every controller, until that is deleted there") {
  Bench bench;
  bench.lead();
  bench.poll();
  const TopicId fresh{1, 8};
  bench.write(new_topic(fresh));
  bench.zookeeper.tree.erase({Kind::kPartitionState, "fresh"});
  bench.zookeeper.tree.erase({Kind::kPartition, "fresh"});
  const auto lead_anew = [&] {
    bench.epoch = Epoch(bench.epoch.value() + 1);
    bench.write({records::NoOpRecord{}});
    bench.poll();
    return bench.driver.state();
  };
  CHECK(lead_anew() == MigrationState::kSyncKraftToZk);
  CHECK(bench.stuck == std::vector{MigrationStuck::Why::kIncompleteTopic});
  CHECK(lead_anew() == MigrationState::kSyncKraftToZk);
  std::erase_if(bench.zookeeper.tree, [](const auto& each) { return each.first.name.ends_with("fresh"); });
  bench.poll();  // the same one
  CHECK(bench.driver.is_up_to_date());
  CHECK(bench.at<metadata::PartitionZnode>(Kind::kPartitionState, "fresh").leader == kBroker);
}

TEST_CASE("a topic that a broker has created as KRaft took over, and KRaft creates, too, stops the driver") {
  Bench bench;
  bench.lead();
  bench.poll();
  bench.zookeeper.tree[{Kind::kTopic, "fresh"}] = {metadata::TopicZnode{{1, 9}, {{kBroker}}}, 0};
  bench.write(new_topic({1, 8}));
  CHECK(bench.stuck == std::vector{MigrationStuck::Why::kTopicExisted});
  CHECK_FALSE(bench.driver.is_up_to_date());
}

TEST_CASE("it tells which brokers it waits for") {
  Bench bench;
  bench.write(metadata::activation(*bench.image, {}, true));
  bench.write({records::RegisterControllerRecord{.controller_id = kSelf, .zk_migration_ready = true}});
  bench.write({records::RegisterBrokerRecord{.broker_id = NodeId(102), .broker_epoch = BrokerEpoch(9)}});
  bench.poll();
  CHECK(bench.driver.state() == MigrationState::kWaitForBrokers);
  REQUIRE_FALSE(bench.awaited.empty());
  CHECK(bench.awaited.back() == std::vector{kBroker});
}

TEST_CASE("who loses its session while it reads everything ends, so that another begins anew") {
  Bench bench;
  bench.lead();
  while (bench.driver.state() != MigrationState::kZkMigration && bench.states.size() < 6) {
    bench.loses_session = !bench.states.empty() && bench.states.back() == MigrationState::kBecomeController;
    bench.poll(1);
  }
  CHECK((!bench.fault.empty() || bench.driver.state() != MigrationState::kZkMigration));
}

TEST_CASE("another controller's claim stops all writes") {
  Bench bench;
  bench.lead();
  bench.poll();
  ++bench.zookeeper.tree.at({Kind::kControllerEpoch}).version;
  bench.write({records::RemoveTopicRecord{kOrders}});
  CHECK(bench.zookeeper.tree.contains({Kind::kTopic, "orders"}));
  bench.write({records::NoOpRecord{}});
  CHECK(bench.zookeeper.tree.contains({Kind::kTopic, "orders"}));
}
