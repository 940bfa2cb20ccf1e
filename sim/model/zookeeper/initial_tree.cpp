// Every partition starts with all its replicas in sync and its first as leader. Topics differ in where on the ring of
// brokers they begin, by their number.
#include "sim/model/zookeeper/initial_tree.hpp"

#include <algorithm>
#include <set>
#include <string>

#include "core/base/check.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::zookeeper {

using Kind = Path::Kind;

namespace {

/// Adds the assignments and partitions of a group of topics, which are numbered from `first`.
void add_partitions(InitialTree& tree, const cluster::TopicSpec& spec, const Racks& racks, std::int32_t first,
                    InitialTree::ZnodeId nothing) {
  // Placement depends only on the sum of topic number and partition. Consecutive topics are therefore overlapping
  // windows of one layout, and share the znodes of its states.
  const bool is_placed = spec.replicas.empty();
  const std::vector<Replicas> layout =
      is_placed ? place(racks, spec.partitions + spec.count - 1, spec.replication, first) : spec.replicas;
  const auto partitions = is_placed ? spec.partitions : static_cast<std::int32_t>(layout.size());
  std::vector<InitialTree::ZnodeId> states;
  for (const Replicas& replicas : layout) {
    states.push_back(tree.store(kraft::share<Data>(PartitionState{.leader = replicas.front(), .isr = replicas})));
  }
  for (std::int32_t i = 0; i < spec.count; ++i) {
    ENSURE(!layout.empty() && partitions > 0, "a topic's replication is at most the number of brokers");
    const TopicNumber topic(first + i);
    const std::int32_t window = is_placed ? i : 0;
    const auto replicas = layout.begin() + window;
    tree.add(topic_path(topic), tree.store(kraft::share<Data>(AssignmentData{{replicas, replicas + partitions}})));
    tree.add(topic_path(Kind::kPartitions, topic), nothing);
    for (std::int32_t p = 0; p < partitions; ++p) tree.add(partition_path({topic, p}), nothing);
    for (std::int32_t p = 0; p < partitions; ++p) tree.add(state_path({topic, p}), states.begin()[window + p]);
  }
}

}  // namespace

Racks racks_of(const std::vector<cluster::NodeSpec>& brokers) {
  std::set<std::string> names;
  for (const auto& broker : brokers) {
    if (broker.rack) names.insert(*broker.rack);
  }
  Racks racks;
  for (const auto& broker : brokers) {
    if (broker.rack) {
      racks[broker.id] = static_cast<std::int32_t>(std::distance(names.begin(), names.find(*broker.rack)));
    } else {
      racks[broker.id] = static_cast<std::int32_t>(names.size()) + broker.id.value();
    }
  }
  return racks;
}

std::int32_t count_topics(const std::vector<cluster::TopicSpec>& topics) {
  std::int32_t count = 0;
  for (const auto& topic : topics) count += topic.count;
  return count;
}

std::int64_t count_znodes(const std::vector<cluster::TopicSpec>& topics) {
  std::int64_t count = 7;
  for (const auto& topic : topics) count += std::int64_t{topic.count} * (3 + 2 * topic.partitions);
  return count;
}

std::vector<std::pair<std::string, SettingData>> initial_settings() {
  return {{"config/brokers/<default>", {{{"log.cleaner.threads", "2"}}}},
          {"config/brokers/101", {{{"leader.replication.throttled.rate", "10000000"}}}},
          {"kafka-acl/2/t0-0", {{{"3|3|3|*|User:reader", ""}, {"3|4|3|*|User:writer", ""}}}},
          {"kafka-acl/3/group", {{{"3|3|3|10.0.0.1|User:reader", ""}}}},
          {"config/users/anna",
           {{{"producer_byte_rate", "1048576"},
             {"SCRAM-SHA-256", "salt=c2FsdA==,stored_key=c3RvcmVk,server_key=c2VydmVy,iterations=4096"}}}},
          {"config/users/<default>/clients/app%401", {{{"request_percentage", "12.5"}}}},
          {"config/clients/<default>", {{{"consumer_byte_rate", "2097152"}}}},
          {"config/ips/10.0.0.1", {{{"connection_creation_rate", "5"}}}},
          {"delegation_token/tokens/token",
           {{{"owner", "User:anna"},
             {"tokenRequester", "User:admin"},
             {"renewers", "User%3Abert,User%3Acarl"},
             {"issueTimestamp", "1000"},
             {"maxTimestamp", "4102444800000"},
             {"expiryTimestamp", "4102444800000"}}}},
          {"latest_producer_id_block", {{{"next", "5000"}}}}};
}

kraft::Ref<InitialTree> make_initial_tree(const std::vector<cluster::TopicSpec>& topics, const Racks& racks,
                                          bool with_settings) {
  InitialTree tree;
  const auto nothing = tree.store(kraft::share<Data>(NoData{}));
  for (const Kind kind :
       {Kind::kFeature, Kind::kBrokerIds, Kind::kTopics, Kind::kDeleteTopics, Kind::kIsrChanges, Kind::kLogDirEvents}) {
    tree.add(path(kind), nothing);
  }
  tree.add(path(Kind::kControllerEpoch), tree.store(kraft::share<Data>(ControllerEpochData{})));
  std::int32_t first = 1;
  for (const auto& spec : topics) {
    add_partitions(tree, spec, racks, first, nothing);
    SettingData own;
    if (spec.min_insync > 0) own.values[keys::kMinInsyncReplicas.name] = std::to_string(spec.min_insync);
    const auto usual = own.values.empty() ? nothing : tree.store(kraft::share<Data>(own));
    own.values["retention.ms"] = "86400000";
    const auto every_third = with_settings ? tree.store(kraft::share<Data>(own)) : usual;
    for (std::int32_t topic = first; topic < first + spec.count; ++topic) {
      tree.add(topic_path(Kind::kTopicConfig, TopicNumber(topic)), topic % 3 == 0 ? every_third : usual);
    }
    first += spec.count;
  }
  ENSURE_EQ(tree.summary().size, count_znodes(topics));
  if (with_settings) {
    tree.add(path(Kind::kSettings), nothing);
    std::int32_t number = 0;
    for (auto& [name, setting] : initial_settings()) {
      tree.add({.kind = Kind::kSetting, .first = ++number}, tree.store(kraft::share<Data>(std::move(setting))));
    }
  }
  return kraft::share<InitialTree>(std::move(tree));
}

}  // namespace kraftsim::zookeeper
