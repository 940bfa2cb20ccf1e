// The pods of operators and charts. Sources: Strimzi's ProbeUtils, KafkaPool, kafka_liveness.sh and
// zookeeper_healthcheck.sh; the StatefulSet templates of bitnami/charts and confluentinc/cp-helm-charts.
#include "sim/ops/config/kubernetes/operator_runtime.hpp"

#include <string>
#include <utility>

#include "sim/ops/config/jvm_options.hpp"
#include "sim/ops/config/kubernetes/fields.hpp"
#include "sim/ops/config/kubernetes/placement.hpp"
#include "sim/ops/config/kubernetes/pod_runtime.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::operators {
namespace generated_pods {
namespace {

using Check = DeclaredProbe::Check;

NodeRuntime strimzi_pod(const Yaml& pod_template, const Yaml& spec, Check liveness, Check readiness) {
  const Origin by_default = Origin::default_of("the Strimzi operator");
  NodeRuntime runtime = pod_runtime(pod_template, by_default);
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

NodeRuntime bitnami_pod(const Yaml& values, DeclaredProbe liveness, Check port, const NamedPorts& ports) {
  NodeRuntime runtime = pod_runtime(values, bitnami_default());
  runtime.liveness = bitnami_probe(values, "livenessProbe", "customLivenessProbe", true, std::move(liveness), ports);
  runtime.startup = bitnami_probe(values, "startupProbe", "customStartupProbe", false,
                                  {.check = port, .initial_delay_s = 30, .failure_threshold = 15}, ports);
  const Check ready = port == Check::kZookeeperPort ? Check::kZookeeperRequest : port;
  runtime.readiness =
      bitnami_probe(values, "readinessProbe", "customReadinessProbe", true,
                    {.check = ready, .initial_delay_s = 5, .timeout_s = 5, .failure_threshold = 6}, ports);
  return runtime;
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

NodeRuntime strimzi_kafka_runtime(const Yaml& kafka, const Yaml& pod, const Yaml& volume, bool is_broker,
                                  bool uses_kraft) {
  using enum DeclaredProbe::Check;
  NodeRuntime runtime = generated_pods::strimzi_pod(pod, kafka, kProcess, is_broker ? kBrokerPort : kControllerPort);
  if (!uses_kraft) {
    runtime.assume(
        "Strimzi's liveness probe of a ZooKeeper-mode broker is simulated as a process check; the real one also fails "
        "while a starting broker has no ZooKeeper session");
  }
  add_volume(runtime, "/", section(volume, {"size"}));
  return runtime;
}

NodeRuntime strimzi_zookeeper_runtime(const Yaml& spec) {
  using enum DeclaredProbe::Check;
  return generated_pods::strimzi_pod(section(spec, {"template", "pod"}), spec, kZookeeperRequest, kZookeeperRequest);
}

NodeRuntime confluent_runtime(const Yaml& spec) {
  const Origin by_default = Origin::default_of("Confluent for Kubernetes");
  const Yaml& pod_template = section(spec, {"podTemplate"});
  NodeRuntime runtime = pod_runtime(pod_template, by_default, spec.text_at({"oneReplicaPerNode"}) == "true");
  read_jvm_variables(named_values(section(pod_template, {"envVars"})), runtime);
  for (const Yaml& option : section(spec, {"configOverrides", "jvm"}).items)
    read_jvm_options(option.text, option.origin, runtime);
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

NodeRuntime confluent_chart_runtime(const Yaml& values) {
  NodeRuntime runtime = pod_runtime(kAbsentValue, Origin::default_of("the cp-kafka chart"));
  add_placement(runtime, values, /*has_one_pod_per_host=*/false, kAbsentValue);
  read_jvm_variables(settings_at(values, {"customEnv"}), runtime);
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
  NodeRuntime runtime = generated_pods::bitnami_pod(role, std::move(liveness), port, ports);
  add_stateful_roll(runtime, role, chart.has_role_sections() ? section(role, {"minReadySeconds"}) : kAbsentValue,
                    of_controllers ? chart.layout.controllers : chart.layout.brokers);
  runtime.roll.is_parallel = role.text_at({"podManagementPolicy"}) != "OrderedReady";
  for (const Yaml* parent : {chart.values, &role})
    read_jvm_variables(named_values(section(*parent, {"extraEnvVars"})), runtime);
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
      values, {.check = Check::kZookeeperRequest, .initial_delay_s = 30, .timeout_s = 5, .failure_threshold = 6},
      Check::kZookeeperPort, {{"client", {.check = Check::kZookeeperPort}}});
  add_stateful_roll(runtime, values, kAbsentValue, node_count_at(values, {"replicaCount"}).value_or(1));
  runtime.roll.is_parallel = values.text_at({"podManagementPolicy"}) != "OrderedReady";
  read_jvm_options(values.text_at({"jvmFlags"}), origin_or(values, {"jvmFlags"}, bitnami_default()), runtime);
  return runtime;
}

}  // namespace kraftsim::tools::operators
