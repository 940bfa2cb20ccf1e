// Generates the ZooKeeper-mode cluster of Confluent's cp-kafka chart. Source: confluentinc/cp-helm-charts.
#include <utility>

#include <fmt/format.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/containers/container.hpp"
#include "sim/ops/config/detail/kubernetes/cluster_builder.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/helm.hpp"
#include "sim/ops/config/detail/kubernetes/operator_runtime.hpp"
#include "sim/ops/limits.hpp"

namespace kraftsim::tools::operators {

void read_confluent_chart(const Yaml& kafka, const Yaml& zookeeper, Deployment& deployment) {
  const Origin chart_default = Origin::default_of("the cp-kafka chart");
  const auto count = [&](const Yaml& values, std::string_view key) {
    const auto given = integer_at(values, {key}, 1, kMaxDeployedNodes);
    if (!given) deployment.assume(fmt::format("{} is 3, the chart's default", key));
    return given.value_or(3);
  };
  const Properties overrides = settings_at(kafka, {"configurationOverrides"});
  const bool deploys_zookeeper = boolean_at(zookeeper, {"enabled"}).value_or(true);
  ClusterWiring wiring{.origin = chart_default,
                       .broker_listeners = {{"PLAINTEXT", 9092}},
                       .zookeeper_connect = "cp-zookeeper-headless:2181"};
  if (!deploys_zookeeper) {
    wiring.zookeeper_connect = text_or(kafka, {"cp-zookeeper", "url"}, overrides.value("zookeeper.connect"));
    if (wiring.zookeeper_connect.empty()) reject(zookeeper.origin, "expected cp-zookeeper.url, because it is disabled");
  }

  std::vector<KafkaPod> pods;
  const KafkaPod first{.is_broker = true,
                       .origin = origin_or(kafka, {"brokers"}, kafka.origin),
                       .ephemeral_storage = ephemeral_storage(kafka),
                       .runtime = confluent_chart_runtime(kafka, "cp-kafka")};
  add_stateful_pods(pods, first, count(kafka, "brokers"), "cp-kafka", "cp-kafka-headless");
  ClusterBuilder builder(pods, std::move(wiring), deployment);
  for (const KafkaPod& pod : pods) {
    Properties settings = builder.wiring_settings(pod);
    const std::string advertised = settings.value("advertised.listeners");
    settings.erase("listeners");  // the image derives them from advertised.listeners
    settings.overlay(overrides);
    if (overrides.contains("advertised.listeners")) {  // the chart appends them to its own
      settings["advertised.listeners"] = advertised + "," + overrides.value("advertised.listeners");
    }
    builder.add(pod, std::move(settings));
  }

  if (deploys_zookeeper) {
    ZookeeperEnsemble ensemble{.pod_prefix = "cp-zookeeper",
                               .peer_service = "cp-zookeeper-headless",
                               .client_service = "cp-zookeeper-headless",
                               .servers = count(zookeeper, "servers"),
                               .origin = origin_or(zookeeper, {"servers"}, kafka.origin),
                               .ephemeral_storage = ephemeral_storage(zookeeper),
                               .runtime = confluent_chart_runtime(zookeeper, "cp-zookeeper")};
    for (const auto& [key, value] :
         {std::pair{keys::kTickTime.name, "2000"}, {keys::kInitLimit.name, "10"}, {keys::kSyncLimit.name, "5"}}) {
      ensemble.settings.set(key, text_or(zookeeper, {key}, value), origin_or(zookeeper, {key}, chart_default));
    }
    builder.add(ensemble);
  }
  if (const Yaml* tag = field(kafka, {"imageTag"})) {
    const auto release =
        release_of_image(text_or(kafka, {"image"}, "confluentinc/cp-kafka") + ":" + tag->text, tag->origin);
    if (release) deployment.add_release(*release);
  }
  deployment.manager = Deployment::Manager::kHelmChart;
  deployment.settings_place = "configurationOverrides of the cp-kafka chart";
}

}  // namespace kraftsim::tools::operators
