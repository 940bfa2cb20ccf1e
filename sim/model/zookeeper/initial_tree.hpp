// The znodes that a run starts with: Kafka's directories and the topics of the scenario, as if created before the
// run. Brokers and the controller are not among them: they register.
#pragma once

#include <vector>

#include "sim/model/spec/spec.hpp"
#include "sim/model/zookeeper/placement.hpp"
#include "sim/model/zookeeper/ensemble/znode_tree.hpp"

namespace kraftsim::zookeeper {

/// The rack of each broker, by number in the order of the racks' names; one without a rack stands in its own.
[[nodiscard]] Racks racks_of(const std::vector<cluster::NodeSpec>& brokers);

/// Topics are numbered from 1 in the order of the specs.
/// How many znodes that will be.
[[nodiscard]] std::int64_t count_znodes(const std::vector<cluster::TopicSpec>& topics);
[[nodiscard]] kraft::Ref<InitialTree> make_initial_tree(const std::vector<cluster::TopicSpec>& topics,
                                                        const Racks& racks, bool with_settings = false);

/// What else there is in a cluster that moves to KRaft, so that it can be seen to arrive: configurations of brokers,
/// rules of access, producer ids, by their paths; numbered from 1. Every third topic has a configuration, too.
[[nodiscard]] std::vector<std::pair<std::string, SettingData>> initial_settings();

/// How many topics that makes.
[[nodiscard]] std::int32_t count_topics(const std::vector<cluster::TopicSpec>& topics);

}  // namespace kraftsim::zookeeper
