// Finds the resources of one Strimzi cluster, and determines its release and metadata mode.
#include "sim/ops/config/detail/kubernetes/strimzi.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/ops/config/containers/container.hpp"
#include "sim/ops/config/detail/application_topics.hpp"
#include "sim/ops/config/detail/kubernetes/declared_topics.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::operators {
namespace {

constexpr std::string_view kClusterLabel = "strimzi.io/cluster";

class StrimziReader {
 public:
  StrimziReader(const ResourceSet& resources, Deployment& deployment)
      : deployment_(deployment),
        pools_(resources.of(kStrimziGroup, "KafkaNodePool")),
        topics_(resources.of(kStrimziGroup, "KafkaTopic")),
        connects_(resources.of(kStrimziGroup, "KafkaConnect")) {
    const Resources kafkas = resources.of(kStrimziGroup, "Kafka");
    if (kafkas.size() > 1) {
      reject_two_clusters(kafkas[1]->origin(), kafkas[0]->title_with_origin(), kafkas[1]->title_with_origin());
    }
    if (!kafkas.empty()) kafka_ = kafkas.front();
  }

  const Resource* read() {
    select_members();
    if (kafka_ != nullptr || !pools_.empty()) {
      subject_ = kafka_ != nullptr ? kafka_ : pools_.front();
      read_cluster();
    }
    read_topics();
    read_connect_topics();
    return subject_;
  }

 private:
  /// The operator selects pools and topics by their label and namespace. Those without a label are accepted.
  void select_members() {
    name_ = kafka_ == nullptr ? "" : kafka_->name;
    std::string name_space = kafka_ == nullptr ? "" : kafka_->name_space;
    const auto is_member = [&](const Resource& resource) {
      const std::string label = resource.label(kClusterLabel);
      return (label.empty() || name_.empty() || label == name_) && resource.may_be_in(name_space);
    };
    const Resources& defining = pools_.empty() ? topics_ : pools_;
    for (const Resource* resource : kafka_ == nullptr ? defining : Resources{}) {
      if (!is_member(*resource)) {
        reject_two_clusters(resource->origin(), fmt::format("{} with {}", name_, defining.front()->title_with_origin()),
                            fmt::format("{} with {}", resource->label(kClusterLabel), resource->title_with_origin()));
      }
      if (name_.empty()) name_ = resource->label(kClusterLabel);
      if (name_space.empty()) name_space = resource->name_space;
    }
    for (Resources* resources : {&pools_, &topics_}) {
      std::erase_if(*resources, [&](const Resource* resource) {
        if (!is_member(*resource)) foreign_.push_back(resource);
        return !is_member(*resource);
      });
    }
    ignore_resources(foreign_, "resources of another cluster, by their strimzi.io/cluster label or namespace",
                     deployment_);
  }

  void read_cluster() {
    cluster_.name = dns_label(name_, "kafka");
    cluster_.kafka = kafka_ == nullptr ? &kAbsentValue : kafka_->yaml;
    for (const Resource* pool : pools_) cluster_.pools.push_back(read_node_pool(*pool));
    read_release();
    if (kafka_ == nullptr) {
      deployment_.assume("the Kafka resource is not in the input, so the node pools have the default configuration", {},
                         subject_->origin(), kWithholdsPass);
    } else {
      cluster_.mode = read_mode();
    }
    if (cluster_.mode == MetadataMode::kZookeeper) select_zookeeper_mode_pools();
    assign_node_ids(cluster_.pools, deployment_);
    check_completeness();
    add_strimzi_nodes(cluster_, deployment_);
    deployment_.manager = Deployment::Manager::kStrimzi;
    deployment_.settings_place = "spec.kafka.config of the Kafka resource";
  }

  void read_release() {
    const Yaml& wanted = section(*cluster_.kafka, {"spec", "kafka", "version"});
    const Yaml& running = section(*cluster_.kafka, {"status", "kafkaVersion"});
    const Yaml& image = section(*cluster_.kafka, {"spec", "kafka", "image"});
    for (const Yaml* version : {&wanted, &running}) {  // they differ during an upgrade
      const auto release = parse_release(version->text, version->origin);
      if (!release) continue;
      deployment_.add_release(*release);
      if (!cluster_.release) cluster_.release = release;
    }
    if (!cluster_.release && !image.text.empty()) cluster_.release = release_of_image(image.text, image.origin);
    if (cluster_.release) deployment_.add_release(*cluster_.release);

    // The status has the finalized level, and so takes precedence.
    for (const Yaml* version : {&section(*cluster_.kafka, {"spec", "kafka", "metadataVersion"}),
                                &section(*cluster_.kafka, {"status", "kafkaMetadataVersion"})}) {
      if (version->text.empty()) continue;
      deployment_.features["metadata.version"] = {version->text, version->origin};
    }
  }

  /// KafkaMetadataStateManager: the status takes precedence over the annotation.
  MetadataMode read_mode() {
    const std::string state = kafka_->yaml->text_at({"status", "kafkaMetadataState"});
    const std::string annotation = support::lower(kafka_->annotation("strimzi.io/kraft"));
    const Yaml* zookeeper = field(*kafka_->yaml, {"spec", "zookeeper"});
    if (zookeeper == nullptr) return MetadataMode::kKraft;
    const auto kraft = [&] {
      deployment_.ignore("spec.zookeeper, because the cluster runs in KRaft mode", {}, zookeeper->origin);
      return MetadataMode::kKraft;
    };
    if (state == "KRaft" || state == "PreKRaft" || (state.empty() && annotation == "enabled")) return kraft();
    if (state.starts_with("KRaft") || annotation == "migration" || annotation == "rollback") {
      cluster_.are_brokers_migrated = state == "KRaftPostMigration" && annotation != "rollback";
      return MetadataMode::kMigrating;
    }
    const bool has_controllers = std::ranges::any_of(cluster_.pools, &StrimziPool::is_controller);
    if (state.empty() && annotation.empty() && has_controllers) {
      if (could_be_migrated()) {
        reject(zookeeper->origin,
               "expected the annotation strimzi.io/kraft (enabled, disabled or migration), because the cluster has "
               "both spec.zookeeper and a controller pool; " +
                   what_to_supply());
      }
      // Before Strimzi 0.40 a feature gate enabled KRaft, and the schema still required spec.zookeeper.
      deployment_.assume("the operator has KRaft enabled, because a node pool has the controller role");
      return kraft();
    }
    if (cluster_.release && cluster_.release->major >= 4) {
      reject(zookeeper->origin, fmt::format("Kafka {} does not support ZooKeeper; expected node pools with the "
                                            "controller role instead of spec.zookeeper",
                                            cluster_.release->text()));
    }
    return MetadataMode::kZookeeper;
  }

  /// Strimzi migrates Kafka 3.7 to 3.9, and only to dedicated controllers.
  [[nodiscard]] bool could_be_migrated() const {
    constexpr int kFirstMinor = 7;
    const auto is_combined = [](const StrimziPool& pool) { return pool.is_broker && pool.is_controller; };
    return std::ranges::none_of(cluster_.pools, is_combined) &&
           (!cluster_.release || (cluster_.release->major == 3 && cluster_.release->minor >= kFirstMinor));
  }

  void select_zookeeper_mode_pools() {
    const Yaml& spec = section(*kafka_->yaml, {"spec", "kafka"});
    const bool uses_pools = support::lower(kafka_->annotation("strimzi.io/node-pools")) == "enabled";
    if (!uses_pools && (pools_.empty() || field(spec, {"replicas"}) != nullptr)) {
      ignore_resources(pools_, "node pools, because the annotation strimzi.io/node-pools is not enabled", deployment_);
      if (field(spec, {"replicas"}) == nullptr) {
        reject(kafka_->origin(), "expected spec.kafka.replicas or KafkaNodePool resources; " + what_to_supply());
      }
      cluster_.pools = {{.name = "kafka", .resource = kafka_, .spec = &spec, .is_broker = true}};
      return;
    }
    Resources unused;
    std::erase_if(cluster_.pools, [&](const StrimziPool& pool) {
      if (pool.is_controller) unused.push_back(pool.resource);
      return pool.is_controller;
    });
    ignore_resources(unused, "controller pools, which are not deployed before the migration starts", deployment_);
  }

  void check_completeness() const {
    if (cluster_.pools.empty()) {
      const bool has_foreign_pool = !foreign_.empty() && foreign_.front()->kind == "KafkaNodePool";
      reject(subject_->origin(),
             fmt::format(
                 "the node count is defined in the KafkaNodePool resources, and the input has none for {}{}; {}",
                 subject_->title(),
                 has_foreign_pool
                     ? fmt::format(" ({} has another strimzi.io/cluster label or namespace)", foreign_.front()->title())
                     : "",
                 what_to_supply()));
    }
    const auto require = [&](bool StrimziPool::* has_role, std::string_view role) {
      const auto provides = [&](const StrimziPool& pool) { return pool.*has_role && !pool.ids.empty(); };
      if (std::ranges::any_of(cluster_.pools, provides)) return;
      reject(subject_->origin(),
             fmt::format("expected at least one replica with the {} role, found none; {}", role, what_to_supply()));
    };
    require(&StrimziPool::is_broker, "broker");
    if (cluster_.mode != MetadataMode::kZookeeper) require(&StrimziPool::is_controller, "controller");
  }

  [[nodiscard]] std::string what_to_supply() const {
    return fmt::format("supply the output of `kubectl get kafka,kafkanodepool,kafkatopic{} -o yaml`",
                       subject_->namespace_option());
  }

  void read_topics() {
    std::vector<DeclaredTopic> topics;
    topics.reserve(topics_.size());
    for (const Resource* topic : topics_) {
      const Yaml& yaml = *topic->yaml;
      topics.push_back({.name = text_or(yaml, {"spec", "topicName"}, topic->name),
                        .origin = topic->origin(),
                        .partitions = field(yaml, {"spec", "partitions"}),
                        .replicas = field(yaml, {"spec", "replicas"}),
                        .configs = settings_at(yaml, {"spec", "config"})});
    }
    add_declared_topics(std::move(topics), deployment_);
  }

  /// The operator calls a cluster's Services NAME-kafka-bootstrap and NAME-kafka-brokers.
  void read_connect_topics() {
    for (const Resource* connect : connects_) {
      const Yaml& spec = section(*connect->yaml, {"spec"});
      Properties settings;
      for (const auto& [key, value] : section(spec, {"config"}).entries) settings.set(key, value.text, value.origin);
      add_application_topics(settings, spec.text_at({"bootstrapServers"}).starts_with(name_ + "-kafka-"), deployment_);
    }
  }

  Deployment& deployment_;
  Resources pools_;
  Resources topics_;
  Resources connects_;
  Resources foreign_;
  const Resource* kafka_ = nullptr;
  const Resource* subject_ = nullptr;  // the Kafka resource, or else the first pool
  std::string name_;
  StrimziCluster cluster_;
};

}  // namespace

const Resource* read_strimzi(const ResourceSet& resources, Deployment& deployment) {
  return StrimziReader(resources, deployment).read();
}

}  // namespace kraftsim::tools::operators
