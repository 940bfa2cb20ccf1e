// Generates the nodes, ZooKeeper ensemble and topics that Bitnami's Kafka chart deploys.
#include "sim/ops/config/detail/kubernetes/bitnami.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/compose/container_survey.hpp"
#include "sim/ops/config/containers/container.hpp"
#include "sim/ops/config/detail/kubernetes/cluster_builder.hpp"
#include "sim/ops/config/detail/kubernetes/declared_topics.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/helm.hpp"
#include "sim/ops/config/detail/kubernetes/operator_runtime.hpp"
#include "sim/ops/config/node_settings.hpp"
#include "sim/ops/limits.hpp"

namespace kraftsim::tools::operators {
namespace {

/// From the image's tag, or else the chart's appVersion where all charts of a major version agree on the series.
std::optional<Release> bitnami_release(const Yaml& values, std::optional<int> chart_major) {
  if (const Yaml& tag = section(values, {"image", "tag"}); !tag.text.empty()) {
    return release_of_image("bitnami/kafka:" + tag.text, tag.origin);
  }
  struct Series {
    int first_chart;
    int last_chart;
    std::string_view kafka;
  };
  constexpr Series kSeries[] = {{13, 14, "2.8"}, {16, 16, "3.1"}, {17, 18, "3.2"}, {19, 20, "3.3"},
                                {21, 22, "3.4"}, {23, 25, "3.5"}, {26, 26, "3.6"}, {27, 29, "3.7"},
                                {30, 30, "3.8"}, {31, 31, "3.9"}, {32, 32, "4.0"}};
  for (const Series& series : kSeries) {
    if (!chart_major || *chart_major < series.first_chart || *chart_major > series.last_chart) continue;
    return parse_release(series.kafka, Origin::default_of(fmt::format("the Bitnami chart {}", *chart_major)));
  }
  return std::nullopt;
}

class BitnamiCluster {
 public:
  BitnamiCluster(const BitnamiChart& chart, Deployment& deployment)
      : chart_(chart),
        values_(*chart.values),
        deployment_(deployment),
        name_(dns_label(values_.text_at({"fullnameOverride"}), "kafka")) {}

  void add() {
    check_voters(section(values_, {"kraft", "controllerQuorumVoters"}));
    std::vector<KafkaPod> pods;
    add_pods(pods, true);
    add_pods(pods, false);
    ClusterBuilder builder(pods, wiring(), deployment_);
    add_nodes(pods, true, builder);
    add_nodes(pods, false, builder);
    if (chart_.layout.deploys_zookeeper) builder.add(ensemble());
    add_topics();
  }

 private:
  static std::string_view role_name(bool controllers) { return controllers ? "controller" : "broker"; }

  [[nodiscard]] const Yaml& role_values(bool controllers) const {
    return chart_.has_role_sections() ? section(values_, {role_name(controllers)}) : values_;
  }

  Origin count_origin(const Yaml& parent, std::string_view parent_name, std::int32_t count) {
    if (const Yaml* value = field(parent, {"replicaCount"})) return value->origin;
    deployment_.assume(
        fmt::format("{}{}replicaCount is {}, the chart's default", parent_name, parent_name.empty() ? "" : ".", count));
    return Origin::file(values_.origin.source, values_.origin.line);
  }

  void add_pods(std::vector<KafkaPod>& pods, bool controllers) {
    constexpr std::int32_t kFirstBrokerId = 100;
    const std::int32_t count = controllers ? chart_.layout.controllers : chart_.layout.brokers;
    if (count == 0) return;
    const Yaml& role = role_values(controllers);
    const std::string_view section_name = chart_.has_role_sections() ? role_name(controllers) : "";
    const std::int32_t default_id = chart_.has_role_sections() ? (controllers ? 0 : kFirstBrokerId)
                                                               : first_id_at(role, {"minBrokerId"}).value_or(0);
    const KafkaPod first{.id = first_id_at(role, {"minId"}).value_or(default_id),
                         .is_broker = !controllers || chart_.layout.are_controllers_brokers,
                         .is_controller = controllers,
                         .origin = count_origin(role, section_name, count),
                         .ephemeral_storage = ephemeral_storage(role),
                         .runtime = bitnami_kafka_runtime(chart_, role, controllers)};
    const std::string prefix = section_name.empty() ? name_ : fmt::format("{}-{}", name_, section_name);
    add_stateful_pods(pods, first, count, prefix, prefix + "-headless");
    if (section(role, {"autoscaling", "hpa", "enabled"}).text == "true") {
      deployment_.ignore("autoscaling, so the node count is replicaCount", {}, section(role, {"autoscaling"}).origin);
    }
  }

  [[nodiscard]] GeneratedListener listener(std::string_view key, std::string_view name, std::int32_t port) const {
    if (!chart_.has_role_sections()) {
      const std::string auth =
          values_.text_at({"auth", key == "interbroker" ? "interBrokerProtocol" : fmt::format("{}Protocol", key)});
      return {std::string(name), port, security_protocol(auth.starts_with("sasl"), auth.ends_with("tls")),
              auth == "mtls"};
    }
    const Yaml& spec = section(values_, {"listeners", key});
    const std::string protocol = in_capitals(text_or(spec, {"protocol"}, "SASL_PLAINTEXT"));
    const std::string client_auth =
        text_or(spec, {"sslClientAuth"}, text_or(values_, {"tls", "sslClientAuth"}, "required"));
    return {in_capitals(text_or(spec, {"name"}, name)),
            integer_at(spec, {"containerPort"}, 1, std::numeric_limits<std::uint16_t>::max()).value_or(port), protocol,
            protocol == "SSL" && client_auth == "required"};
  }

  [[nodiscard]] ClusterWiring wiring() const {
    const std::string inter_broker =
        chart_.has_role_sections() ? "INTERNAL" : text_or(values_, {"interBrokerListenerName"}, "INTERNAL");
    ClusterWiring result{.origin = bitnami_default(),
                         .broker_listeners = {listener("interbroker", inter_broker, 9094)},
                         .controller_listener = listener("controller", "CONTROLLER", 9093)};
    if (GeneratedListener client = listener("client", "CLIENT", 9092); client.name != inter_broker) {
      result.broker_listeners.push_back(std::move(client));
    }
    if (chart_.layout.uses_zookeeper) {
      result.zookeeper_connect = chart_.layout.deploys_zookeeper
                                     ? name_ + "-zookeeper:2181"
                                     : joined_text(section(values_, {"externalZookeeper", "servers"}));
      result.zookeeper_connect += values_.text_at({"zookeeperChrootPath"});
      result.are_brokers_migrated =
          chart_.layout.controllers > 0 && !boolean_at(values_, {"broker", "zookeeperMigrationMode"}).value_or(false);
    }
    result.has_dynamic_quorum =
        chart_.generation == ChartGeneration::kFrom32 && values_.text_at({"kraftVersion"}) != "0";
    return result;
  }

  void add_sasl(Properties& settings) const {
    const bool is_split = chart_.has_role_sections();
    const Yaml& sasl = is_split ? section(values_, {"sasl"}) : section(values_, {"auth", "sasl"});
    const auto set = [&](const char* key, std::string_view name, std::string_view fallback) {
      settings.set(key, in_capitals(text_or(sasl, {name}, fallback)), origin_or(sasl, {name}, bitnami_default()));
    };
    if (!contains(settings.value("listener.security.protocol.map"), "SASL")) return;
    set("sasl.enabled.mechanisms", is_split ? "enabledMechanisms" : "mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
    set("sasl.mechanism.inter.broker.protocol", "interBrokerMechanism", "PLAIN");
    if (chart_.layout.controllers > 0) set("sasl.mechanism.controller.protocol", "controllerMechanism", "PLAIN");
  }

  void add_nodes(const std::vector<KafkaPod>& pods, bool controllers, ClusterBuilder& builder) {
    if ((controllers ? chart_.layout.controllers : chart_.layout.brokers) == 0) return;
    const Yaml& role = role_values(controllers);
    const ChartSettings given = bitnami_settings(chart_, role, deployment_);
    const Yaml* rack = is_set(values_, {"brokerRackAssignment"}) ? field(values_, {"brokerRackAssignment"}) : nullptr;
    if (boolean_at(values_, {"brokerRackAwareness", "enabled"}).value_or(false)) {
      rack = field(values_, {"brokerRackAwareness"});
    }
    for (const KafkaPod& pod : pods) {
      if (pod.is_controller != controllers) continue;
      Properties settings = builder.wiring_settings(pod);
      settings.set("log.dirs", "/bitnami/kafka/data", bitnami_default());
      add_sasl(settings);
      if (given.replacement) replace(settings, *given.replacement, role);
      if (rack != nullptr && pod.is_broker) builder.assume_rack(settings, {}, rack->origin);
      if (given.overrides.contains("log.dir")) settings.erase("log.dirs");
      settings.overlay(given.overrides);
      KafkaPod placed = pod;
      check_log_directories(settings, role, placed);
      builder.add(placed, std::move(settings));
    }
  }

  /// The chart keeps only what is below persistence.mountPath.
  void check_log_directories(const Properties& settings, const Yaml& role, KafkaPod& pod) const {
    for (const char* key : {"log.dirs", "log.dir", "metadata.log.dir"}) {
      for (const std::string& directory : settings.list(key)) {
        const Yaml* extra = nullptr;
        for (const Yaml* parent : {&values_, &role}) {
          for (const Yaml& mount : section(*parent, {"extraVolumeMounts"}).items) {
            if (is_set(mount, {"mountPath"}) && path_below(mount.text_at({"mountPath"}), directory)) extra = &mount;
          }
        }
        if (extra != nullptr) {
          deployment_.ignore(
              "a log directory is on a volume of extraVolumeMounts; supply the output of `helm template`", {},
              extra->origin, kWithholdsPass);
        } else if (settings.origin(key).kind == Origin::Kind::kFile && !contains(directory, "${") &&
                   !path_below(text_or(role, {"persistence", "mountPath"}, "/bitnami/kafka"), directory)) {
          pod.ephemeral_storage = settings.origin(key);
        }
      }
    }
  }

  /// Voters beyond the chart's own controllers belong to another installation.
  void check_voters(const Yaml& voters) const {
    const auto count = std::ranges::count(voters.text, '@');
    if (chart_.layout.controllers == 0 || count == 0 || count == chart_.layout.controllers ||
        contains(voters.text, "{{"))
      return;
    reject(voters.origin, fmt::format("kraft.controllerQuorumVoters: expected the chart's {} controllers, got {} "
                                      "voters; supply the output of `helm template` for each installation",
                                      chart_.layout.controllers, count));
  }

  /// Only the node's id is added to a file that `config` supplies.
  void replace(Properties& settings, const Properties& file, const Yaml& role) const {
    const char* required = settings.contains("process.roles") ? "process.roles" : "zookeeper.connect";
    const auto is_template = [](const auto& setting) { return contains(setting.first + setting.second, "{{"); };
    if (!file.contains(required) || std::ranges::any_of(file, is_template)) {
      reject(origin_or(role, {"config"}, origin_or(values_, {"config"}, values_.origin)),
             fmt::format("config replaces the chart's whole configuration, so expected {} in it and no templates; "
                         "supply the output of `helm template`",
                         required));
    }
    Properties replaced = file;
    for (const char* key : {"node.id", "broker.id"}) {
      replaced.erase(key);
      if (settings.contains(key)) replaced.set(key, settings.value(key), settings.origin(key));
    }
    settings = std::move(replaced);
  }

  ZookeeperEnsemble ensemble() {
    const Yaml& values = section(values_, {"zookeeper"});
    const std::int32_t servers = integer_at(values_, {"zookeeper", "replicaCount"}, 1, kMaxDeployedNodes).value_or(1);
    ZookeeperEnsemble result{.pod_prefix = name_ + "-zookeeper",
                             .peer_service = name_ + "-zookeeper-headless",
                             .client_service = name_ + "-zookeeper",
                             .servers = servers,
                             .origin = count_origin(values, "zookeeper", servers),
                             .ephemeral_storage = ephemeral_storage(values),
                             .runtime = bitnami_zookeeper_runtime(values)};
    for (const auto& [key, value] : {std::pair{keys::kTickTime.name, "2000"},
                                     {keys::kInitLimit.name, "10"},
                                     {keys::kSyncLimit.name, "5"},
                                     {keys::kMaxSessionTimeout.name, "40000"}}) {
      result.settings.set(key, text_or(values, {key}, value), origin_or(values, {key}, bitnami_default()));
    }
    return result;
  }

  void add_topics() {
    const Yaml& provisioning = section(values_, {"provisioning"});
    if (!is_set(provisioning, {"topics"})) return;
    if (!boolean_at(provisioning, {"enabled"}).value_or(false)) {
      deployment_.ignore("provisioning.topics, because provisioning.enabled is not true", {}, provisioning.origin);
      return;
    }
    const Yaml one{.kind = Yaml::Kind::kText, .text = "1"};
    std::vector<DeclaredTopic> topics;
    for (const Yaml& topic : list_at(provisioning, {"topics"})) {
      const auto count = [&](std::string_view key, std::string_view default_key) {
        if (is_set(topic, {key})) return field(topic, {key});
        return is_set(provisioning, {default_key}) ? field(provisioning, {default_key}) : &one;
      };
      topics.push_back({.name = topic.text_at({"name"}),
                        .origin = topic.origin,
                        .partitions = count("partitions", "numPartitions"),
                        .replicas = count("replicationFactor", "replicationFactor"),
                        .configs = settings_at(topic, {"config"})});
    }
    add_declared_topics(std::move(topics), deployment_);
  }

  const BitnamiChart& chart_;
  const Yaml& values_;
  Deployment& deployment_;
  std::string name_;
};

}  // namespace

void read_bitnami_chart(const Yaml& values, std::optional<int> chart_major, Deployment& deployment) {
  const std::optional<Release> release = bitnami_release(values, chart_major);
  const BitnamiChart chart = identify_bitnami_chart(values, chart_major, release, deployment);
  if (release) {
    deployment.add_release(*release);
  } else if (!is_set(values, {"image", "tag"}) && !is_set(values, {"image", "digest"})) {
    constexpr std::array<std::pair<int, int>, 4> kNewest{{{3, 4}, {3, 5}, {3, 9}, {4, 0}}};  // of each generation
    const auto [major, minor] = kNewest.at(static_cast<std::size_t>(chart.generation));
    deployment.add_release({major, minor, {}, Origin::assumed("the newest in these versions of the chart"), true});
  }
  BitnamiCluster(chart, deployment).add();
  review_bitnami_extensions(chart, deployment);
  if (const std::vector<std::string> unread = unread_keys(chart); !unread.empty()) {
    deployment.ignore("values that this version of the chart does not read", name_list(unread), values.origin);
  }
  deployment.manager = Deployment::Manager::kHelmChart;
}

}  // namespace kraftsim::tools::operators
