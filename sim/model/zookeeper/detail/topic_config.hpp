// The topic-level overrides in /config/topics/<topic> that the model honours.
// `config` is the znode's data, and null if the znode does not exist.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/model/spec/operator_action.hpp"
#include "sim/model/zookeeper/ensemble/znode_tree.hpp"

namespace kraftsim::zookeeper {

/// 0 if the topic does not override min.insync.replicas.
[[nodiscard]] std::int32_t own_min_insync(const ZnodeTree& tree, TopicNumber topic);
[[nodiscard]] std::optional<bool> own_unclean_election(const DataRef& config);

/// The contents of a configuration znode after the changes. `config` is null if it does not exist.
[[nodiscard]] DataRef with_changes(const DataRef& config, const cluster::DynamicConfig& changes);

}  // namespace kraftsim::zookeeper
