// The pods of operators. Sources: Strimzi's ProbeUtils, KafkaPool, kafka_liveness.sh and zookeeper_healthcheck.sh.
// Confluent for Kubernetes does not publish its probes.
#include "sim/ops/config/detail/kubernetes/operator_runtime.hpp"

#include <string>

#include "sim/ops/config/detail/jvm_options.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/pod_runtime.hpp"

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

}  // namespace kraftsim::tools::operators
