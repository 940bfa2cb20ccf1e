// Generates the nodes of a Confluent for Kubernetes cluster and their settings. The operator's source is not public,
// so the defaults that affect a simulation are reported as assumptions.
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/containers/container.hpp"
#include "sim/ops/config/detail/kubernetes/cluster_builder.hpp"
#include "sim/ops/config/detail/kubernetes/confluent.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/operator_runtime.hpp"
#include "sim/ops/config/node_settings.hpp"

namespace kraftsim::tools::operators {
namespace {

Origin confluent_default() { return Origin::default_of("Confluent for Kubernetes"); }

std::int32_t confluent_replicas(const Resource& resource) {
  const std::int32_t replicas = node_count_at(*resource.yaml, {"spec", "replicas"}).value_or(0);
  if (replicas == 0) reject(resource.origin(), resource.title() + ": expected spec.replicas to be at least 1");
  return replicas;
}

/// Each entry is a line of the properties file.
Properties config_overrides(const Resource& resource) {
  Properties settings;
  for (const Yaml& line : list_at(*resource.yaml, {"spec", "configOverrides", "server"})) {
    if (line.kind != Yaml::Kind::kText) {
      reject(line.origin, "spec.configOverrides.server: expected a string of the form KEY=VALUE, got another type");
    }
    settings.overlay(parse_properties(embedded_text(line)));
  }
  return settings;
}

GeneratedListener confluent_listener(const Yaml& spec, std::string name, std::int32_t port) {
  const std::string type = spec.text_at({"authentication", "type"});
  return {std::move(name), integer_at(spec, {"port"}, 1, std::numeric_limits<std::uint16_t>::max()).value_or(port),
          security_protocol(!type.empty() && type != "mtls", boolean_at(spec, {"tls", "enabled"}).value_or(false)),
          type == "mtls"};
}

class ConfluentNodes {
 public:
  ConfluentNodes(const ConfluentCluster& cluster, Deployment& deployment)
      : cluster_(cluster), spec_(section(*cluster.kafka->yaml, {"spec"})), deployment_(deployment) {}

  void add() {
    constexpr std::int32_t kFirstControllerId = 9990;
    std::vector<KafkaPod> pods;
    if (cluster_.controller != nullptr) add_pods(pods, *cluster_.controller, kFirstControllerId);
    add_pods(pods, *cluster_.kafka, 0);
    ClusterBuilder builder(pods, wiring(), deployment_);
    const Properties broker_overrides = config_overrides(*cluster_.kafka);
    const Properties controller_overrides =
        cluster_.controller == nullptr ? Properties{} : config_overrides(*cluster_.controller);
    const Properties defaults = replication_defaults(broker_overrides);
    std::size_t brokers = 0;
    for (const KafkaPod& pod : pods) {
      Properties settings = builder.wiring_settings(pod);
      settings.set("log.dirs", "/mnt/data/data0/logs", confluent_default());
      settings.overlay(defaults);
      add_authorization(settings, pod.is_broker ? *cluster_.kafka : *cluster_.controller, builder.uses_kraft(pod));
      if (pod.is_broker) add_rack(settings, brokers++, builder);
      settings.overlay(pod.is_broker ? broker_overrides : controller_overrides);
      builder.add(pod, std::move(settings));
    }
    if (cluster_.zookeeper != nullptr) builder.add(ensemble(*cluster_.zookeeper));
  }

 private:
  void add_pods(std::vector<KafkaPod>& pods, const Resource& resource, std::int32_t first_id) {
    const Yaml& yaml = *resource.yaml;
    const std::int32_t replicas = confluent_replicas(resource);
    const std::string name = dns_label(resource.name, resource.kind);
    const bool is_broker = &resource == cluster_.kafka;
    const KafkaPod first{
        .id =
            first_id_at(yaml, {"metadata", "annotations", "platform.confluent.io/broker-id-offset"}).value_or(first_id),
        .is_broker = is_broker,
        .is_controller = !is_broker,
        .origin = section(yaml, {"spec", "replicas"}).origin,
        .runtime = confluent_runtime(yaml)};
    add_stateful_pods(pods, first, replicas, name, name);
    if (const Yaml* image = field(yaml, {"spec", "image", "application"})) {
      // Up to Confluent Platform 6, the operator needed images of its own, such as cp-server-operator.
      std::string reference = image->text;
      constexpr std::string_view kSuffix = "-operator";
      if (const auto at = reference.rfind("-operator:"); at != std::string::npos) reference.erase(at, kSuffix.size());
      if (const auto release = release_of_image(reference, image->origin)) deployment_.add_release(*release);
    }
  }

  [[nodiscard]] ClusterWiring wiring() const {
    const Yaml& listeners = section(spec_, {"listeners"});
    const Yaml& replication = section(listeners, {is_set(listeners, {"replication"}) ? "replication" : "internal"});
    ClusterWiring result{.origin = confluent_default(),
                         .broker_listeners = {confluent_listener(replication, "REPLICATION", 9072),
                                              confluent_listener(section(listeners, {"internal"}), "INTERNAL", 9071),
                                              confluent_listener(section(listeners, {"external"}), "EXTERNAL", 9092)}};
    for (const Yaml& custom : list_at(listeners, {"custom"})) {
      const std::string name = in_capitals(dns_label(custom.text_at({"name"}), "custom"));
      result.broker_listeners.push_back(confluent_listener(custom, name, 9093));
    }
    if (cluster_.controller != nullptr) {
      const Yaml& spec = section(*cluster_.controller->yaml, {"spec"});
      result.controller_listener = confluent_listener(section(spec, {"listeners", "controller"}), "CONTROLLER", 9074);
      result.has_dynamic_quorum = boolean_at(spec, {"dynamicQuorumConfig", "enabled"}).value_or(false);
    }
    if (cluster_.uses_zookeeper) {
      const std::string service = dns_label(cluster_.zookeeper == nullptr ? "" : cluster_.zookeeper->name, "zookeeper");
      result.zookeeper_connect = text_or(spec_, {"dependencies", "zookeeper", "endpoint"}, service + ":2181");
    }
    return result;
  }

  /// The operator lowers the replication factors for fewer than three brokers.
  Properties replication_defaults(const Properties& overrides) {
    const bool is_small = confluent_replicas(*cluster_.kafka) < 3;
    Properties settings;
    const auto assume = [&](const std::string& key, const char* value) {
      if (overrides.contains(key)) {
        settings.set(key, overrides.value(key), overrides.origin(key));
        return;
      }
      const std::string text = fmt::format("Confluent for Kubernetes sets {} to {}", key, value);
      settings.set(key, value, Origin::assumed(text));
      deployment_.assume(text);
    };
    assume(keys::kDefaultReplicationFactor.name, is_small ? "1" : "3");
    assume(keys::kMinInsyncReplicas.name, is_small ? "1" : "2");
    if (is_small) {
      for (const char* key : {keys::kOffsetsTopicReplicationFactor.name, "transaction.state.log.replication.factor",
                              "transaction.state.log.min.isr"}) {
        settings.set(key, "1", confluent_default());
      }
    }
    return settings;
  }

  static void add_authorization(Properties& settings, const Resource& resource, bool uses_kraft) {
    const Yaml* authorization = field(*resource.yaml, {"spec", "authorization"});
    if (authorization == nullptr) return;
    const char* simple = uses_kraft ? "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
                                    : "kafka.security.authorizer.AclAuthorizer";
    const bool is_rbac = authorization->text_at({"type"}) == "rbac";
    settings.set("authorizer.class.name",
                 is_rbac ? "io.confluent.kafka.security.authorizer.ConfluentServerAuthorizer" : simple,
                 authorization->origin);
    std::string users;
    for (const Yaml& user : list_at(*authorization, {"superUsers"})) users += (users.empty() ? "" : ";") + user.text;
    if (!users.empty()) settings.set("super.users", std::move(users), authorization->origin);
  }

  void add_rack(Properties& settings, std::size_t ordinal, ClusterBuilder& builder) const {
    const Yaml& assignment = section(spec_, {"rackAssignment"});
    const auto labels = list_at(assignment, {"nodeLabels"});
    const auto zones = node_count_at(assignment, {"availabilityZoneCount"}).value_or(0);
    if (!labels.empty()) {
      builder.assume_rack(settings, labels.front().text, assignment.origin);
    } else if (zones > 0) {
      settings.set("broker.rack", std::to_string(ordinal % static_cast<std::size_t>(zones)), assignment.origin);
    }
  }

  ZookeeperEnsemble ensemble(const Resource& resource) {
    const std::string name = dns_label(resource.name, "zookeeper");
    ZookeeperEnsemble result{.pod_prefix = name,
                             .peer_service = name,
                             .client_service = name,
                             .servers = confluent_replicas(resource),
                             .first_id = 0,
                             .origin = section(*resource.yaml, {"spec", "replicas"}).origin,
                             .settings = config_overrides(resource),
                             .runtime = confluent_runtime(*resource.yaml)};
    deployment_.assume(
        "ZooKeeper timeouts that configOverrides does not set have their usual defaults; the operator's own are in the "
        "ConfigMaps that it generates");
    return result;
  }

  const ConfluentCluster& cluster_;
  const Yaml& spec_;
  Deployment& deployment_;
};

}  // namespace

void add_confluent_nodes(const ConfluentCluster& cluster, Deployment& deployment) {
  ConfluentNodes(cluster, deployment).add();
}

}  // namespace kraftsim::tools::operators
