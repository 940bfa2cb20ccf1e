// Generates the nodes of a Strimzi cluster and their settings. Source: KafkaBrokerConfigurationBuilder, VolumeUtils
// and ZookeeperConfiguration.
#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/operator_runtime.hpp"
#include "sim/ops/config/detail/kubernetes/placement.hpp"
#include "sim/ops/config/detail/kubernetes/pod_runtime.hpp"
#include "sim/ops/config/detail/kubernetes/strimzi.hpp"
#include "sim/ops/config/node_settings.hpp"

namespace kraftsim::tools::operators {
namespace {

Origin strimzi_default() { return Origin::default_of("the Strimzi operator"); }

GeneratedListener strimzi_listener(const Yaml& spec, const std::string& name, std::int32_t port, bool has_tls) {
  const std::string type = spec.text_at({"authentication", "type"});
  const bool has_sasl = type == "scram-sha-512" || type == "oauth" ||
                        (type == "custom" && boolean_at(spec, {"authentication", "sasl"}).value_or(false));
  port = integer_at(spec, {"port"}, 1, std::numeric_limits<std::uint16_t>::max()).value_or(port);
  return {fmt::format("{}-{}", in_capitals(dns_label(name, "client")), port), port,
          security_protocol(has_sasl, boolean_at(spec, {"tls"}).value_or(has_tls)), type == "tls"};
}

ClusterWiring strimzi_wiring(const StrimziCluster& cluster) {
  ClusterWiring wiring{.origin = strimzi_default(),
                       .broker_listeners = {{"REPLICATION-9091", 9091, "SSL", true}},
                       .controller_listener = {"CONTROLPLANE-9090", 9090, "SSL", true},
                       .are_brokers_migrated = cluster.are_brokers_migrated};
  if (cluster.mode != MetadataMode::kKraft) wiring.zookeeper_connect = cluster.name + "-zookeeper-client:2181";
  const Yaml& listeners = section(*cluster.kafka, {"spec", "kafka", "listeners"});
  for (const Yaml& listener : listeners.items) {
    wiring.broker_listeners.push_back(strimzi_listener(listener, listener.text_at({"name"}), 9092, false));
  }
  // Before v1beta2 the listeners could be a map with these keys and ports.
  for (const auto& [name, port] : {std::pair{"plain", 9092}, {"tls", 9093}, {"external", 9094}}) {
    const Yaml* listener = field(listeners, {name});
    if (listener != nullptr) wiring.broker_listeners.push_back(strimzi_listener(*listener, name, port, port != 9092));
  }
  return wiring;
}

struct StrimziStorage {
  std::vector<std::string> mounts{};
  std::string metadata_mount{};
  const Yaml* metadata_volume = nullptr;
  std::optional<Origin> ephemeral{};
};

StrimziStorage read_strimzi_storage(const Yaml& storage) {
  const std::string base = "/var/lib/kafka/data";
  StrimziStorage result{.metadata_mount = base, .metadata_volume = &storage};
  if (storage.text_at({"type"}) == "ephemeral") result.ephemeral = storage.origin;
  std::optional<std::pair<bool, std::int32_t>> best;  // the volume marked kraftMetadata, or else the lowest id
  for (const Yaml& volume : storage.text_at({"type"}) == "jbod" ? list_at(storage, {"volumes"}) : std::span<Yaml>{}) {
    const std::int32_t id = first_id_at(volume, {"id"}).value_or(0);
    result.mounts.push_back(fmt::format("{}-{}", base, id));
    if (const std::pair rank{volume.text_at({"kraftMetadata"}) != "shared", id}; !best || rank < *best) {
      best = rank;
      result.metadata_mount = result.mounts.back();
      result.metadata_volume = &volume;
    }
    if (volume.text_at({"type"}) == "ephemeral") result.ephemeral = volume.origin;
  }
  if (result.mounts.empty()) result.mounts.push_back(base);
  return result;
}

class StrimziNodes {
 public:
  StrimziNodes(const StrimziCluster& cluster, Deployment& deployment)
      : cluster_(cluster),
        spec_(section(*cluster.kafka, {"spec", "kafka"})),
        deployment_(deployment),
        config_(strimzi_kafka_config(cluster, deployment)) {}

  void add() {
    std::vector<KafkaPod> pods;
    for (const StrimziPool& pool : cluster_.pools) {
      for (const std::int32_t id : pool.ids) pods.push_back(pod(pool, id));
    }
    ClusterBuilder builder(pods, strimzi_wiring(cluster_), deployment_);
    for (const StrimziPool& pool : cluster_.pools) {  // pinned controllers first, so that the others avoid their zones
      const auto zones = zones_of(pool);
      if (pool.is_controller && zones.size() == 1) controllers_by_zone_[zones.front()->text] += pool.ids.size();
    }
    for (const StrimziPool& pool : cluster_.pools) {
      if (!pool.ids.empty()) add_pool(pool, builder);
    }
    if (cluster_.mode != MetadataMode::kKraft) builder.add(ensemble());
  }

 private:
  [[nodiscard]] KafkaPod pod(const StrimziPool& pool, std::int32_t id) const {
    const std::string name = fmt::format("{}-{}-{}", cluster_.name, dns_label(pool.name, "pool"), id);
    return {.name = name,
            .host = fmt::format("{}.{}-kafka-brokers", name, cluster_.name),
            .id = id,
            .is_broker = pool.is_broker,
            .is_controller = pool.is_controller,
            .origin = section(*pool.spec, {"replicas"}).origin};
  }

  /// Before Strimzi 0.49, any template in a pool replaces the whole template of the Kafka resource.
  [[nodiscard]] const Yaml& pod_template(const StrimziPool& pool) const {
    const Yaml& shared = section(spec_, {"template", "pod"});
    const Yaml* own = field(*pool.spec, {"template"});
    if (own == nullptr) return shared;
    if (field(*own, {"pod"}) != nullptr || shared.entries.empty()) return section(*own, {"pod"});
    const std::optional<bool> merges = is_strimzi_since(StrimziRelease::k049, cluster_);
    if (!merges.value_or(false)) {
      deployment_.ignore(
          fmt::format("spec.kafka.template.pod for node pools with a template, {} Strimzi is older than 0.49",
                      merges ? "because" : "assuming that"),
          {}, shared.origin);
    }
    return merges.value_or(false) ? shared : kAbsentValue;
  }

  [[nodiscard]] std::vector<const Yaml*> zones_of(const StrimziPool& pool) const {
    std::string label = spec_.text_at({"rack", "topologyKey"});
    if (label.empty() && !pool.is_broker) label = kZoneLabel;
    return required_label_values(pod_template(pool), label);
  }

  /// A topology spread that counts brokers and dedicated controllers together can leave either of them uneven.
  [[nodiscard]] bool shares_spread_with_other_role(const StrimziPool& pool) const {
    const auto has_other_role = [&](const StrimziPool& other) {
      return !other.ids.empty() && (other.is_broker != pool.is_broker || other.is_controller != pool.is_controller);
    };
    const auto is_of_all_pods = [](const auto& label) {
      return label.first.starts_with("app.kubernetes.io/") || label.first == "strimzi.io/cluster" ||
             label.first == "strimzi.io/name" || label.first == "strimzi.io/kind";
    };
    const auto counts_all_pods = [&](const Yaml& constraint) {
      return !is_set(constraint, {"matchLabelKeys"}) && !is_set(constraint, {"labelSelector", "matchExpressions"}) &&
             std::ranges::all_of(section(constraint, {"labelSelector", "matchLabels"}).entries, is_of_all_pods);
    };
    const std::vector<Yaml>& constraints = section(pod_template(pool), {"topologySpreadConstraints"}).items;
    return !constraints.empty() && std::ranges::all_of(constraints, counts_all_pods) &&
           std::ranges::any_of(cluster_.pools, has_other_role);
  }

  void add_pool(const StrimziPool& pool, ClusterBuilder& builder) {
    const StrimziStorage storage = read_strimzi_storage(section(*pool.spec, {"storage"}));
    const Origin storage_origin = origin_or(*pool.spec, {"storage"}, strimzi_default());
    const Yaml* rack = pool.is_broker ? field(spec_, {"rack"}) : nullptr;
    const std::string rack_label = spec_.text_at({"rack", "topologyKey"});
    const auto zones = zones_of(pool);
    const PodLabels labels = strimzi_kafka_labels(cluster_, pool, pod_template(pool));
    if (rack != nullptr && zones.size() > 1) {
      deployment_.assume("the brokers are spread evenly over the zones that their node affinity allows");
    }
    for (std::size_t i = 0; i < pool.ids.size(); ++i) {
      KafkaPod node = pod(pool, pool.ids[i]);
      node.ephemeral_storage = storage.ephemeral;
      node.runtime = strimzi_kafka_runtime(spec_, pod_template(pool), labels, *storage.metadata_volume, pool.is_broker,
                                           builder.uses_kraft(node));
      if (shares_spread_with_other_role(pool))
        node.runtime.spread = std::min(node.runtime.spread, NodeRuntime::Spread::kHosts);
      if (is_set(*pool.spec, {"jvmOptions"})) node.runtime.dns_ttl_s.reset();  // they replace the cluster's
      add_strimzi_jvm_options(node.runtime, *pool.spec);
      check_strimzi_heap(node.runtime, spec_, *pool.spec);
      Properties settings = builder.wiring_settings(node);
      const bool is_node_pool = pool.resource->yaml != cluster_.kafka;  // without pools, ids always start at 0
      if (is_node_pool && pool.guessed_ids.contains(node.id)) {
        settings.set(builder.uses_kraft(node) ? "node.id" : "broker.id", std::to_string(node.id),
                     Origin::assumed("status.nodeIds does not list it"));
      }
      if (!pool.is_broker && !zones.empty()) place_controller(settings, zones);
      const std::string directory = fmt::format("/kafka-log{}", node.id);
      settings.set("log.dirs", fmt::format("{}{}", fmt::join(storage.mounts, directory + ","), directory),
                   storage_origin);
      const bool uses_kraft = builder.uses_kraft(node);
      if (uses_kraft) settings.set("metadata.log.dir", storage.metadata_mount + directory, storage_origin);
      if (!uses_kraft && cluster_.release) {
        settings.set("inter.broker.protocol.version", cluster_.release->series(), strimzi_default());
      }
      if (rack != nullptr && zones.empty()) builder.assume_rack(settings, rack_label, rack->origin);
      if (rack != nullptr && !zones.empty()) {
        settings.set("broker.rack", zones[i % zones.size()]->text, zones[i % zones.size()]->origin);
      }
      if (pool.is_broker && is_set(spec_, {"tieredStorage"})) {
        settings.set("remote.log.storage.system.enable", "true", section(spec_, {"tieredStorage"}).origin);
      }
      add_authorization(settings, uses_kraft);
      settings.overlay(config_);
      builder.add(node, std::move(settings));
    }
  }

  /// The operator gives a dedicated controller no broker.rack. The key records its zone for the fault tolerance checks.
  void place_controller(Properties& settings, const std::vector<const Yaml*>& zones) {
    if (zones.size() > 1) {
      deployment_.assume("the controllers are spread evenly over the zones that their node affinity allows");
    }
    const Yaml* zone = std::ranges::min(zones, {}, [&](const Yaml* each) { return controllers_by_zone_[each->text]; });
    if (zones.size() > 1) ++controllers_by_zone_[zone->text];
    settings.set("broker.rack", zone->text, zone->origin);
  }

  void add_authorization(Properties& settings, bool uses_kraft) const {
    const Yaml* authorization = field(spec_, {"authorization"});
    if (authorization == nullptr) return;
    const std::string type = authorization->text_at({"type"});
    std::string authorizer = authorization->text_at({"authorizerClass"});
    if (type == "simple") {
      authorizer = uses_kraft ? "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
                              : "kafka.security.authorizer.AclAuthorizer";
    }
    if (type == "opa") authorizer = "org.openpolicyagent.kafka.OpaAuthorizer";
    if (type == "keycloak") authorizer = "io.strimzi.kafka.oauth.server.authorizer.KeycloakAuthorizer";
    if (authorizer.empty()) return;
    settings.set("authorizer.class.name", authorizer, authorization->origin);
    std::string users =
        fmt::format("User:CN={}-kafka,O=io.strimzi;User:CN=cluster-operator,O=io.strimzi", cluster_.name);
    for (const Yaml& user : list_at(*authorization, {"superUsers"})) users += ";User:" + user.text;
    settings.set("super.users", std::move(users), authorization->origin);
  }

  [[nodiscard]] ZookeeperEnsemble ensemble() const {
    const Yaml& spec = section(*cluster_.kafka, {"spec", "zookeeper"});
    const std::int32_t servers = node_count_at(*cluster_.kafka, {"spec", "zookeeper", "replicas"}).value_or(0);
    if (servers == 0) reject(spec.origin, "expected spec.zookeeper.replicas to be at least 1");
    ZookeeperEnsemble result{.pod_prefix = cluster_.name + "-zookeeper",
                             .peer_service = cluster_.name + "-zookeeper-nodes",
                             .client_service = cluster_.name + "-zookeeper-client",
                             .servers = servers,
                             .origin = section(spec, {"replicas"}).origin,
                             .ephemeral_storage = read_strimzi_storage(section(spec, {"storage"})).ephemeral,
                             .runtime = strimzi_zookeeper_runtime(spec, strimzi_zookeeper_labels(cluster_))};
    for (const auto& [key, value] : {std::pair{keys::kTickTime.name, "2000"},
                                     {keys::kInitLimit.name, "5"},
                                     {keys::kSyncLimit.name, "2"},
                                     {keys::kElectionPortBindRetry.name, "0"}}) {
      result.settings.set(key, value, strimzi_default());
    }
    result.settings.overlay(strimzi_zookeeper_config(cluster_, deployment_));
    return result;
  }

  const StrimziCluster& cluster_;
  const Yaml& spec_;
  Deployment& deployment_;
  Properties config_;
  std::map<std::string, std::size_t> controllers_by_zone_;
};

}  // namespace

void add_strimzi_nodes(const StrimziCluster& cluster, Deployment& deployment) {
  StrimziNodes(cluster, deployment).add();
}

}  // namespace kraftsim::tools::operators
