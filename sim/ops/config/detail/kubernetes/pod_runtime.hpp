// Reads the restart policy, probes, grace period and volume sizes of Kubernetes pods.
// A value that cannot be read becomes a note, not an error, because the rest of the cluster can be imported without it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/pod_labels.hpp"
#include "sim/ops/config/node_runtime.hpp"
#include "sim/ops/config/properties.hpp"
#include "sim/ops/config/yaml.hpp"

namespace kraftsim::tools::operators {

/// A pod that is always restarted and has no probes. `pod` may have terminationGracePeriodSeconds, hostNetwork
/// and scheduling constraints. `has_one_pod_per_host`: an operator adds the anti-affinity.
[[nodiscard]] NodeRuntime pod_runtime(const Yaml& pod, Origin origin, const PodLabels& labels,
                                      bool has_one_pod_per_host = false);

/// Overrides the times and the threshold of `defaults` with those that `stated` has.
[[nodiscard]] DeclaredProbe with_timing(DeclaredProbe defaults, const Yaml& stated);

/// The check and port that each name of a container port stands for.
using NamedPorts = std::map<std::string, DeclaredProbe>;
/// A complete Probe object, with its handler.
[[nodiscard]] DeclaredProbe read_probe(const Yaml& probe, const NamedPorts& ports);

/// Reads the `updateStrategy` in a StatefulSet's spec.
void add_stateful_roll(NodeRuntime& runtime, const Yaml& spec, const Yaml& min_ready, std::int32_t replicas);

/// The exec commands of a container's probes and of the hooks under `hooks_key`.
[[nodiscard]] std::vector<Sourced<std::vector<std::string>>> hook_commands(const Yaml& container,
                                                                           std::string_view hooks_key);
/// The texts of a list, or a single text as one word.
[[nodiscard]] std::vector<std::string> words_of(const Yaml& list);
/// A list of entries with `name` and `value`, such as a container's `env`.
[[nodiscard]] Properties named_values(const Yaml& list);

/// Records a volume. `size` is a resource quantity such as "10Gi", or absent.
void add_volume(NodeRuntime& runtime, const std::string& path, const Yaml& size);

/// Whether ReadOnlyMany is the only one of the `accessModes` in `claim`.
[[nodiscard]] bool is_read_only_claim(const Yaml& claim);
/// In bytes. `parent` has the `resources` of a container.
[[nodiscard]] std::optional<std::int64_t> memory_limit(const Yaml& parent);

/// One container of a pod or pod template. `workload` is the resource that contains the pod.
[[nodiscard]] NodeRuntime container_runtime(const Yaml& container, const Yaml& pod, const Yaml& workload);

}  // namespace kraftsim::tools::operators
