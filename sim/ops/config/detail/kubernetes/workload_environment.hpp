// The environment and command of a container in a Kubernetes pod.
// Secrets and fields that only a running pod knows become placeholders.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/ops/config/detail/kubernetes/workload_resources.hpp"

namespace kraftsim::tools::workloads {

/// What the manifests leave open about a pod. It matters only if the pod runs a node.
struct PodGaps {
  std::vector<Note> notes{};
  std::optional<std::string> error{};   // a required ConfigMap of variables is absent
  std::set<std::string> absent_maps{};  // "ConfigMap NAME", for single variables and mounts
};

/// Sets the environment, entrypoint and command of `container` from its specification. Throws FileError.
void read_environment(const Yaml& specification, const Pod& pod, const ResourceIndex& index, ExpansionBudget& budget,
                      Container& container, PodGaps& gaps);

}  // namespace kraftsim::tools::workloads
