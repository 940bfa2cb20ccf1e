// Combines the servers of all containers into one cluster.
// Ids and ensembles depend on all containers together, so they are resolved after each one has been evaluated.
#pragma once

#include <string>
#include <vector>

#include "sim/ops/config/deployment.hpp"
#include "sim/ops/config/detail/containers/text.hpp"

namespace kraftsim::tools::containers {

struct StartedNode {
  Deployment::Node node{};
  bool is_standalone = false;  // see Outcome
  Words initial_controllers{};
};

struct StartedZookeeper {
  Deployment::ZookeeperServer server{};
  std::string name{};
  std::string id{};
};

/// Applies the conventions of a Deployment to the ids, and assumes those that only the running node knows.
void add_kafka_nodes(std::vector<StartedNode> nodes, Deployment& deployment);
/// Adds the ensemble that the nodes of `deployment` use, and a note for any other server.
void add_ensemble(std::vector<StartedZookeeper> servers, Deployment& deployment);

/// Adds one note for many names, and none if there are no names.
void note_names(Deployment& deployment, Note note, const Words& names);

}  // namespace kraftsim::tools::containers
