// Reads the replication factors of the topics in which Kafka Connect and Schema Registry keep their state.
// These applications create the topics themselves, so a deployment does not declare them as topics.
#pragma once

#include "sim/ops/config/deployment.hpp"

namespace kraftsim::tools {

/// `settings` have the application's own keys, such as offset.storage.replication.factor.
void add_application_topics(const Properties& settings, bool uses_this_cluster, Deployment& deployment);
/// The same from a container's variables. Call it after the nodes are added.
void add_application_topics_of_container(const Properties& environment, Deployment& deployment);

}  // namespace kraftsim::tools
