// The typed configurations of core/node, built from a KRaft node's settings.
// The keys are declared in sim/model/spec/keys.
#pragma once

#include <vector>

#include "core/node/config.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::kraft_host {

struct RetentionConfig;

/// The kinds of work that processes are charged for.
[[nodiscard]] const std::vector<cluster::ServiceName>& service_names();

[[nodiscard]] kraft::node::ControllerConfig controller_config(const cluster::ClusterSpec& spec,
                                                              const cluster::NodeSpec& node);
[[nodiscard]] kraft::node::BrokerConfig broker_config(const cluster::ClusterSpec& spec, const cluster::NodeSpec& node);
[[nodiscard]] RetentionConfig retention_config(const cluster::NodeSpec& node);

}  // namespace kraftsim::kraft_host
