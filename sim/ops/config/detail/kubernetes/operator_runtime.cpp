// The pods of operators and charts. Sources: Strimzi's ProbeUtils, KafkaPool, kafka_liveness.sh and
// zookeeper_healthcheck.sh; the StatefulSet templates of bitnami/charts and confluentinc/cp-helm-charts.
#include "sim/ops/config/detail/kubernetes/operator_runtime.hpp"

#include <string>
#include <utility>

#include "sim/ops/config/detail/jvm_options.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/placement.hpp"
#include "sim/ops/config/detail/kubernetes/pod_runtime.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::operators {
namespace generated_pods {
namespace {

using Check = DeclaredProbe::Check;

NodeRuntime strimzi_pod(const Yaml& pod_template, const PodLabels& labels, const Yaml& spec, Check liveness,
                        Check readiness) {
  const Origin by_default = Origin::default_of("the Strimzi operator");
  NodeRuntime runtime = pod_runtime(pod_template, by_default, labels);
  const auto probe = [&](Check check, std::string_view key) {
    return with_timing({.check = check, .initial_delay_s = 15, .timeout_s = 5, .origin = by_default},
                       section(spec, {key}));
  };
  runtime.liveness = probe(liveness, "livenessProbe");
  runtime.readiness = probe(readiness, "readinessProbe");
  runtime.roll = {.by = DeclaredRoll::By::kStrimzi, .origin = by_default};
  add_strimzi_jvm_options(runtime, spec);
  return runtime;
}

/// A custom probe replaces the chart's own, which `KEY.enabled` switches on or off.
std::optional<DeclaredProbe> bitnami_probe(const Yaml& values, std::string_view key, std::string_view custom_key,
                                           bool is_enabled, DeclaredProbe defaults, const NamedPorts& ports) {
  if (is_set(values, {custom_key})) return read_probe(section(values, {custom_key}), ports);
  const Yaml& stated = section(values, {key});
  defaults.origin = is_set(values, {key}) ? stated.origin : bitnami_default();
  const std::string enabled = support::lower(text_or(stated, {"enabled"}, is_enabled ? "true" : "false"));
  if (enabled == "false" || enabled == "no" || enabled == "off") return std::nullopt;
  if (enabled == "true" || enabled == "yes" || enabled == "on") return with_timing(std::move(defaults), stated);
  return DeclaredProbe{.problem = "`enabled` is neither true nor false", .origin = stated.origin};
}

NodeRuntime bitnami_pod(const Yaml& values, const PodLabels& labels, DeclaredProbe liveness, Check port,
                        const NamedPorts& ports) {
  NodeRuntime runtime = pod_runtime(values, bitnami_default(), labels);
  runtime.liveness = bitnami_probe(values, "livenessProbe", "customLivenessProbe", true, std::move(liveness), ports);
  runtime.startup = bitnami_probe(values, "startupProbe", "customStartupProbe", false,
                                  {.check = port, .initial_delay_s = 30, .failure_threshold = 15}, ports);
  const Check ready = port == Check::kZookeeperPort ? Check::kZookeeperRequest : port;
  runtime.readiness =
      bitnami_probe(values, "readinessProbe", "customReadinessProbe", true,
                    {.check = ready, .initial_delay_s = 5, .timeout_s = 5, .failure_threshold = 6}, ports);
  return runtime;
}

/// `resources` replaces the preset.
std::optional<std::int64_t> bitnami_memory_limit(const Yaml& values, std::string_view default_preset) {
  constexpr std::pair<std::string_view, std::int64_t> kPresetMebibytes[] = {
      {"nano", 192},   {"micro", 384},   {"small", 768},    {"medium", 1536},
      {"large", 3072}, {"xlarge", 6144}, {"2xlarge", 12288}};
  if (is_set(values, {"resources"})) return memory_limit(values);
  for (const auto& [name, mebibytes] : kPresetMebibytes) {
    if (name == text_or(values, {"resourcesPreset"}, default_preset)) return mebibytes << 20;
  }
  return std::nullopt;
}

/// Chart 28.2.6 replaced the TCP connection with pgrep.
Check bitnami_liveness_check(const BitnamiChart& chart, Check port) {
  constexpr int kChangedIn = 28;
  if (!chart.has_role_sections()) return port;
  if (chart.generation == ChartGeneration::kFrom32) return Check::kProcess;
  if (chart.major.value_or(kChangedIn) == kChangedIn) return Check::kUnknown;
  return *chart.major < kChangedIn ? port : Check::kProcess;
}

}  // namespace
}  // namespace generated_pods

void add_strimzi_jvm_options(NodeRuntime& runtime, const Yaml& spec) {
  for (const char* container : {"kafkaContainer", "zookeeperContainer"})
    read_jvm_variables(named_values(section(spec, {"template", container, "env"})), runtime);
  for (const Yaml& property : section(spec, {"jvmOptions", "javaSystemProperties"}).items)
    read_jvm_options("-D" + property.text_at({"name"}) + "=" + property.text_at({"value"}), property.origin, runtime);
}

void check_strimzi_heap(NodeRuntime& runtime, const Yaml& spec, const Yaml& pool) {
  const auto owner = [&](std::string_view key) -> const Yaml& { return is_set(pool, {key}) ? pool : spec; };
  const Yaml& stated = section(owner("jvmOptions"), {"jvmOptions"});
  Sourced<std::string> heap{.origin = stated.origin};
  for (const char* option : {"-Xms", "-Xmx"}) {
    if (is_set(stated, {option})) heap.value += option + stated.text_at({option}) + " ";
  }
  const char* container = is_set(spec, {"template", "zookeeperContainer"}) ? "zookeeperContainer" : "kafkaContainer";
  const Yaml& parent = is_set(pool, {"template", container}) ? pool : spec;
  const Properties variables = named_values(section(parent, {"template", container, "env"}));
  check_heap(jvm_options_of(variables, heap), memory_limit(owner("resources")), runtime);
}

NodeRuntime strimzi_kafka_runtime(const Yaml& kafka, const Yaml& pod, const PodLabels& labels, const Yaml& volume,
                                  bool is_broker, bool uses_kraft) {
  using enum DeclaredProbe::Check;
  NodeRuntime runtime =
      generated_pods::strimzi_pod(pod, labels, kafka, kProcess, is_broker ? kBrokerPort : kControllerPort);
  if (!uses_kraft) {
    runtime.assume(
        "Strimzi's liveness probe of a ZooKeeper-mode broker is simulated as a process check; the real one also fails "
        "while a starting broker has no ZooKeeper session");
  }
  add_volume(runtime, "/", section(volume, {"size"}));
  return runtime;
}

NodeRuntime strimzi_zookeeper_runtime(const Yaml& spec, const PodLabels& labels) {
  using enum DeclaredProbe::Check;
  NodeRuntime runtime = generated_pods::strimzi_pod(section(spec, {"template", "pod"}), labels, spec, kZookeeperRequest,
                                                    kZookeeperRequest);
  check_strimzi_heap(runtime, spec, kAbsentValue);
  return runtime;
}

NodeRuntime confluent_runtime(const Yaml& resource) {
  const Yaml& spec = section(resource, {"spec"});
  const Origin by_default = Origin::default_of("Confluent for Kubernetes");
  const Yaml& pod_template = section(spec, {"podTemplate"});
  NodeRuntime runtime =
      pod_runtime(pod_template, by_default, confluent_labels(resource), spec.text_at({"oneReplicaPerNode"}) == "true");
  JvmOptions options = jvm_options_of(named_values(section(pod_template, {"envVars"})));
  for (const Yaml& option : section(spec, {"configOverrides", "jvm"}).items)
    options.push_back({option.text, option.origin});
  for (const auto& [text, origin] : options) read_jvm_options(text, origin, runtime);
  check_heap(options, memory_limit(pod_template), runtime);
  runtime.liveness = {.problem = "the check and the defaults of Confluent for Kubernetes are not public",
                      .origin = origin_or(pod_template, {"probe", "liveness"}, by_default),
                      .is_standard = true};
  runtime.roll = {.by = DeclaredRoll::By::kConfluentOperator, .origin = by_default};
  if (!runtime.grace) {
    runtime.assume("pods without podTemplate.terminationGracePeriodSeconds have the Kubernetes default of 30 s");
  }
  add_volume(runtime, "/", section(spec, {"dataVolumeCapacity"}));
  return runtime;
}

NodeRuntime confluent_chart_runtime(const Yaml& values, const std::string& chart_name) {
  NodeRuntime runtime = pod_runtime(kAbsentValue, Origin::default_of("the cp-kafka chart"), {});
  add_placement(runtime, values, /*has_one_pod_per_host=*/false, confluent_chart_labels(values, chart_name));
  const Properties variables = settings_at(values, {"customEnv"});
  read_jvm_variables(variables, runtime);
  const Yaml& heap = section(values, {"heapOptions"});
  check_heap(jvm_options_of(variables, {heap.text, heap.origin}), memory_limit(values), runtime);
  add_stateful_roll(runtime, values, kAbsentValue, 1);  // the charts cannot set maxUnavailable
  return runtime;
}

NodeRuntime bitnami_kafka_runtime(const BitnamiChart& chart, const Yaml& role, bool of_controllers) {
  using Check = DeclaredProbe::Check;
  const Check port = of_controllers && chart.has_role_sections() ? Check::kControllerPort : Check::kBrokerPort;
  NamedPorts ports;
  for (const char* name : {"client", "interbroker", "kafka-client", "kafka-internal"}) {
    ports[name] = {.check = Check::kBrokerPort};
  }
  for (const char* name : {"controller", "kafka-ctlr"}) ports[name] = {.check = Check::kControllerPort};
  DeclaredProbe liveness{.check = generated_pods::bitnami_liveness_check(chart, port),
                         .initial_delay_s = 10,
                         .timeout_s = 5,
                         .is_standard = true};
  if (liveness.check == Check::kUnknown) {
    liveness.problem =
        "Bitnami's chart checks a port before version 28.2.6 and the process since then; supply the output of `helm "
        "template`";
  }
  NodeRuntime runtime = generated_pods::bitnami_pod(role, bitnami_kafka_labels(chart, role, of_controllers),
                                                    std::move(liveness), port, ports);
  add_stateful_roll(runtime, role, chart.has_role_sections() ? section(role, {"minReadySeconds"}) : kAbsentValue,
                    of_controllers ? chart.layout.controllers : chart.layout.brokers);
  runtime.roll.is_parallel = role.text_at({"podManagementPolicy"}) != "OrderedReady";
  Properties variables = named_values(section(*chart.values, {"extraEnvVars"}));
  variables.overlay(named_values(section(role, {"extraEnvVars"})));
  read_jvm_variables(variables, runtime);
  const Yaml& heap = section(is_set(role, {"heapOpts"}) ? role : *chart.values, {"heapOpts"});
  constexpr int kDefaultPresetSince = 28;
  const bool has_preset = chart.generation == ChartGeneration::kFrom32 || chart.major >= kDefaultPresetSince;
  check_heap(jvm_options_of(variables, {heap.text, heap.origin}),
             generated_pods::bitnami_memory_limit(role, has_preset ? "small" : "none"), runtime);
  if (boolean_at(role, {"persistence", "enabled"}).value_or(true) && !is_set(role, {"persistence", "existingClaim"})) {
    const Yaml default_size{.kind = Yaml::Kind::kText, .origin = bitnami_default(), .text = "8Gi"};
    const Yaml* size = field(role, {"persistence", "size"});
    add_volume(runtime, text_or(role, {"persistence", "mountPath"}, "/bitnami/kafka"),
               size != nullptr ? *size : default_size);
  }
  return runtime;
}

NodeRuntime bitnami_zookeeper_runtime(const Yaml& values) {
  using Check = DeclaredProbe::Check;
  NodeRuntime runtime = generated_pods::bitnami_pod(
      values, bitnami_zookeeper_labels(values),
      {.check = Check::kZookeeperRequest, .initial_delay_s = 30, .timeout_s = 5, .failure_threshold = 6},
      Check::kZookeeperPort, {{"client", {.check = Check::kZookeeperPort}}});
  add_stateful_roll(runtime, values, kAbsentValue, node_count_at(values, {"replicaCount"}).value_or(1));
  runtime.roll.is_parallel = values.text_at({"podManagementPolicy"}) != "OrderedReady";
  const Sourced<std::string> flags{values.text_at({"jvmFlags"}), origin_or(values, {"jvmFlags"}, bitnami_default())};
  read_jvm_options(flags.value, flags.origin, runtime);
  const Yaml& heap = section(values, {"heapSize"});
  check_heap({{"-Xmx" + heap.text + "m", heap.origin}, flags}, generated_pods::bitnami_memory_limit(values, "none"),
             runtime);
  return runtime;
}

}  // namespace kraftsim::tools::operators
