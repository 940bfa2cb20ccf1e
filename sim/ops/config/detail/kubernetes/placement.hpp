// Reads where the Kubernetes scheduler may place a pod. Each constraint is used, known to be harmless, or noted as
// unread; an unread one withholds a pass if it can put several nodes on one machine or in one zone.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/config/detail/kubernetes/pod_labels.hpp"
#include "sim/ops/config/node_runtime.hpp"
#include "sim/ops/config/yaml.hpp"

namespace kraftsim::tools::operators {

inline constexpr const char* kZoneLabel = "topology.kubernetes.io/zone";
inline constexpr const char* kHostLabel = "kubernetes.io/hostname";
/// Of a Kubernetes cluster whose zones the input does not list.
inline constexpr std::int32_t kAssumedZones = 3;

[[nodiscard]] bool is_region_label(std::string_view label);
/// The values of a node label to which a node selector or required node affinity confines the pods.
[[nodiscard]] std::vector<const Yaml*> required_label_values(const Yaml& pod, const std::string& label);
/// The only machine on which the pod can run; empty if there are several.
[[nodiscard]] Sourced<std::string> pinned_host(const Yaml& pod);
/// `pod` is a PodSpec, or an operator's template with the same keys.
void add_placement(NodeRuntime& runtime, const Yaml& pod, bool has_one_pod_per_host, const PodLabels& labels);

}  // namespace kraftsim::tools::operators
