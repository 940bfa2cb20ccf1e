// Plain Kubernetes workloads: StatefulSets, Deployments and Pods, with the ConfigMaps and Services that they use.
// The containers refer to the resources, which must outlive them.
#pragma once

#include <vector>

#include "sim/ops/config/containers/container.hpp"
#include "sim/ops/config/yaml.hpp"

namespace kraftsim::tools {

/// One entry for each container of each replica. `resources` contains no lists. Throws FileError.
[[nodiscard]] std::vector<Container> containers_of_workloads(const std::vector<const Yaml*>& resources,
                                                             Deployment& deployment);

}  // namespace kraftsim::tools
