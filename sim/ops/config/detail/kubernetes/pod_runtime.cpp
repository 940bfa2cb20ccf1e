// Reads how the kubelet runs a container. Source: the Kubernetes API reference (PodSpec, Probe, Quantity).
#include "sim/ops/config/detail/kubernetes/pod_runtime.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/ops/config/compose/container_survey.hpp"
#include "sim/ops/config/detail/byte_sizes.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/placement.hpp"
#include "sim/ops/config/detail/kubernetes/probe_commands.hpp"
#include "sim/ops/config/properties.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::operators {
namespace pod_fields {
namespace {

std::optional<std::int32_t> whole_number(const Yaml& value) {
  const auto number = to_number<std::int32_t>(value.text);
  return number && *number >= 0 ? number : std::nullopt;
}

DeclaredProbe read_handler(const Yaml& probe, const NamedPorts& ports) {
  if (const Yaml* port = field(probe, {"tcpSocket", "port"})) {
    if (is_set(probe, {"tcpSocket", "host"})) return {.problem = "it names a host"};
    if (const auto number = whole_number(*port)) return {.check = DeclaredProbe::Check::kPort, .port = *number};
    const auto named = ports.find(port->text);
    return named != ports.end() ? named->second : DeclaredProbe{.problem = "its port is not a port of the container"};
  }
  if (const Yaml* command = field(probe, {"exec", "command"})) return probe_of_command(words_of(*command));
  return {.problem = "it is neither a tcpSocket nor an exec probe"};
}

/// The claim template takes precedence over a volume of the same name.
const Yaml& volume_size(const std::string& name, const Yaml& pod, const Yaml& workload) {
  for (const Yaml& claim : section(workload, {"spec", "volumeClaimTemplates"}).items) {
    if (claim.text_at({"metadata", "name"}) == name)
      return section(claim, {"spec", "resources", "requests", "storage"});
  }
  for (const Yaml& volume : section(pod, {"volumes"}).items) {
    if (volume.text_at({"name"}) != name) continue;
    return section(volume, {"ephemeral", "volumeClaimTemplate", "spec", "resources", "requests", "storage"});
  }
  return kAbsentValue;
}

}  // namespace
}  // namespace pod_fields

NodeRuntime pod_runtime(const Yaml& pod, Origin origin, const PodLabels& labels, bool has_one_pod_per_host) {
  NodeRuntime runtime{.manager = {NodeRuntime::Manager::kKubernetes, std::move(origin)},
                      .has_stable_address = support::lower(pod.text_at({"hostNetwork"})) == "true"};
  add_placement(runtime, pod, has_one_pod_per_host, labels);
  if (!is_set(pod, {"terminationGracePeriodSeconds"})) return runtime;
  const Yaml& grace = section(pod, {"terminationGracePeriodSeconds"});
  if (const auto seconds = pod_fields::whole_number(grace)) {
    runtime.grace = {std::chrono::seconds(*seconds), grace.origin};
  } else {
    runtime.ignore("terminationGracePeriodSeconds, because it is not a whole number", grace.origin);
  }
  return runtime;
}

DeclaredProbe with_timing(DeclaredProbe defaults, const Yaml& stated) {
  using Member = std::int32_t DeclaredProbe::*;
  constexpr std::pair<std::string_view, Member> kFields[] = {
      {"initialDelaySeconds", &DeclaredProbe::initial_delay_s},
      {"periodSeconds", &DeclaredProbe::period_s},
      {"timeoutSeconds", &DeclaredProbe::timeout_s},
      {"failureThreshold", &DeclaredProbe::failure_threshold},
      {"terminationGracePeriodSeconds", &DeclaredProbe::grace_s}};
  for (const auto& [key, member] : kFields) {
    const Yaml* value = field(stated, {key});
    if (value == nullptr) continue;
    defaults.origin = stated.origin;
    if (const auto number = pod_fields::whole_number(*value)) {
      defaults.*member = *number > 0 ? *number : DeclaredProbe{}.*member;  // the API server replaces 0 with its default
      continue;
    }
    return {.problem = std::string(key) + " is not a whole number", .origin = value->origin};
  }
  return defaults;
}

DeclaredProbe read_probe(const Yaml& probe, const NamedPorts& ports) {
  DeclaredProbe result = pod_fields::read_handler(probe, ports);
  result.origin = probe.origin;
  return with_timing(std::move(result), probe);
}

void add_stateful_roll(NodeRuntime& runtime, const Yaml& spec, const Yaml& min_ready, std::int32_t replicas) {
  const Yaml& strategy = section(spec, {"updateStrategy"});
  if (strategy.text_at({"type"}) == "OnDelete") return;
  runtime.roll = {DeclaredRoll::By::kStatefulSet, pod_fields::whole_number(min_ready).value_or(0),
                  origin_or(spec, {"updateStrategy"}, runtime.manager.origin),
                  spec.text_at({"podManagementPolicy"}) == "Parallel"};
  const std::string limit = text_or(strategy, {"rollingUpdate", "maxUnavailable"}, "1");
  const auto percent = limit.ends_with('%') ? to_number<std::int32_t>(limit.substr(0, limit.size() - 1)) : std::nullopt;
  if (limit == "1" || replicas == 1 || (percent && std::int64_t{*percent} * replicas <= 100)) return;
  runtime.ignore("rollingUpdate.maxUnavailable, which lets an update restart several pods at once", strategy.origin,
                 kWithholdsPass);
}

std::vector<std::string> words_of(const Yaml& list) {
  std::vector<std::string> words;
  if (!list.text.empty()) words.push_back(list.text);
  for (const Yaml& word : list.items) words.push_back(word.text);
  return words;
}

Properties named_values(const Yaml& list) {
  Properties values;
  for (const Yaml& entry : list.items) values.set(entry.text_at({"name"}), entry.text_at({"value"}), entry.origin);
  return values;
}

std::vector<Sourced<std::vector<std::string>>> hook_commands(const Yaml& container, std::string_view hooks_key) {
  std::vector<Sourced<std::vector<std::string>>> commands;
  const auto add = [&](const Yaml& handler) {
    if (const Yaml* command = field(handler, {"exec", "command"}))
      commands.push_back({words_of(*command), command->origin});
  };
  for (const auto& [name, hook] : section(container, {hooks_key}).entries) add(hook);
  for (const auto& [key, value] : container.entries) {
    if (key.ends_with("Probe")) add(value);
  }
  return commands;
}

void add_volume(NodeRuntime& runtime, const std::string& path, const Yaml& size) {
  const auto bytes = quantity_bytes(size.text);
  runtime.volumes[path] = {bytes.value_or(0), size.origin};
  if (!bytes && !size.text.empty()) runtime.ignore("a volume size that is not a quantity such as 10Gi", size.origin);
}

bool is_read_only_claim(const Yaml& claim) {
  return words_of(section(claim, {"accessModes"})) == std::vector<std::string>{"ReadOnlyMany"};
}

std::optional<std::int64_t> memory_limit(const Yaml& parent) {
  return quantity_bytes(parent.text_at({"resources", "limits", "memory"}));
}

NodeRuntime container_runtime(const Yaml& container, const Yaml& pod, const Yaml& workload) {
  NodeRuntime runtime = pod_runtime(pod, origin_or(pod, {"restartPolicy"}, container.origin),
                                    stated_labels(section(workload, {"spec", "template", "metadata", "labels"})));
  // Only the pods of a StatefulSet have DNS names of their own. Others are reached through a Service's cluster IP.
  const bool is_stateful = workload.text_at({"kind"}) == "StatefulSet";
  runtime.has_stable_address = runtime.has_stable_address || !is_stateful;
  const Yaml& spec = section(workload, {"spec"});
  // In apps/v1beta1 the default strategy is OnDelete.
  if (is_stateful && (workload.text_at({"apiVersion"}) != "apps/v1beta1" || is_set(spec, {"updateStrategy", "type"}))) {
    add_stateful_roll(runtime, spec, section(spec, {"minReadySeconds"}),
                      pod_fields::whole_number(section(spec, {"replicas"})).value_or(1));
  }
  for (const Yaml& mount : section(container, {"volumeMounts"}).items) {
    add_volume(runtime, "/" + path_below("/", mount.text_at({"mountPath"})).value_or(""),
               pod_fields::volume_size(mount.text_at({"name"}), pod, workload));
  }
  if (pod.text_at({"restartPolicy"}) == "Never") {
    runtime.manager.value = NodeRuntime::Manager::kNone;
    runtime.ignore("probes and grace period of pods with restartPolicy Never", runtime.manager.origin);
    return runtime;
  }
  NamedPorts ports;
  for (const Yaml& port : section(container, {"ports"}).items) {
    const auto number = pod_fields::whole_number(section(port, {"containerPort"}));
    if (number) ports[port.text_at({"name"})] = {.check = DeclaredProbe::Check::kPort, .port = *number};
  }
  const auto probe = [&](std::string_view key) {
    return is_set(container, {key}) ? std::optional(read_probe(section(container, {key}), ports)) : std::nullopt;
  };
  runtime.liveness = probe("livenessProbe");
  runtime.startup = probe("startupProbe");
  runtime.readiness = probe("readinessProbe");
  if (const Yaml* hook = field(container, {"lifecycle", "preStop"})) runtime.ignore("preStop hooks", hook->origin);
  return runtime;
}

}  // namespace kraftsim::tools::operators
