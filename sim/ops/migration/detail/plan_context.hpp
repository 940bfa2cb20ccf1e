// PlanContext: what the preconditions and the steps of a migration plan both derive from the input, such as the
// controller ids, the common broker settings and the generated properties. Internal to this folder.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/migration/detail/controller_security.hpp"
#include "sim/ops/migration/migration_plan.hpp"

namespace kraftsim::tools {

using cluster::KafkaDocs;
using cluster::Remedy;
using kraft::NodeId;

inline constexpr std::int32_t kThousand = 1000;
inline constexpr const char* kSyncSign = "kafka.server:type=ReplicaManager,name=UnderReplicatedPartitions";
inline constexpr const char* kAnonymous = "User:ANONYMOUS";
inline constexpr const char* kSomeEnsemble = "ZOOKEEPER_CONNECT";
inline constexpr const char* kAclAuthorizer = "kafka.security.authorizer.AclAuthorizer";
inline constexpr const char* kSimpleAclAuthorizer = "kafka.security.auth.SimpleAclAuthorizer";  // up to Kafka 2.8
inline constexpr const char* kStandardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

/// By which the controller makes and changes topics (ControllerServer, ControllerApis, ConfigurationControlManager).
inline constexpr const char* kDecisions[] = {"num.partitions",
                                             keys::kDefaultReplicationFactor.name,
                                             keys::kMinInsyncReplicas.name,
                                             keys::kUncleanLeaderElectionEnable.name,
                                             keys::kAutoLeaderRebalanceEnable.name,
                                             keys::kLeaderImbalanceCheckInterval.name,
                                             "delete.topic.enable",
                                             "remote.log.storage.system.enable",
                                             keys::kUncleanLeaderElectionInterval.name,
                                             "controller.quota.window.num",
                                             "controller.quota.window.size.seconds",
                                             "create.topic.policy.class.name",
                                             "alter.config.policy.class.name"};

inline std::string controller_metric(const char* name) {
  return fmt::format("kafka.controller:type=KafkaController,name={}", name);
}

/// Brokers that partitions name, and that were not registered (KRaftMigrationDriver.areZkBrokersReadyForMigration).
[[nodiscard]] std::vector<NodeId> gone_with_replicas(const ClusterState& state);
/// node.id is a synonym in ZooKeeper mode.
[[nodiscard]] std::optional<NodeId> configured_broker_id(const Deployment::Node& node);

[[nodiscard]] std::vector<PlanCheck> plan_checks(const ClusterToMigrate& cluster, const PlanOptions& options);
[[nodiscard]] std::vector<PlanStep> plan_steps(const ClusterToMigrate& cluster, const PlanOptions& options);

class PlanContext {
 public:
  PlanContext(const ClusterToMigrate& cluster, const PlanOptions& options)
      : PlanContext(cluster, options, settings_of(cluster)) {}
  PlanContext(const ClusterToMigrate& cluster, const PlanOptions& options, Properties settings);

  static std::string fix(Remedy remedy, const std::array<std::string, 3>& arguments = {});
  static std::string see(KafkaDocs section) { return cluster::sentence(cluster::Advice(section)); }
  [[nodiscard]] std::optional<std::size_t> broker_count() const;
  static Properties settings_of(const ClusterToMigrate& cluster);
  [[nodiscard]] std::string setting(std::string_view key) const { return settings_.value(key); }
  [[nodiscard]] std::string addresses() const;
  [[nodiscard]] std::string quorum() const;
  static std::string lines_of(const std::vector<std::string>& lines);
  [[nodiscard]] std::string way_to_controllers() const;
  [[nodiscard]] std::string one_server() const { return zookeeper_.substr(0, zookeeper_.find(',')); }
  [[nodiscard]] std::string root() const;
  [[nodiscard]] std::string shell() const;
  [[nodiscard]] std::string shell(const std::string& command) const { return shell() + " " + command; }
  /// ACL znodes are no evidence: they can exist without an authorizer.
  [[nodiscard]] bool has_authorizer() const { return !setting("authorizer.class.name").empty(); }
  [[nodiscard]] std::size_t acl_count() const;
  [[nodiscard]] std::string authorizer_lines() const;
  [[nodiscard]] bool has_current_znodes() const { return cluster_.zookeeper && cluster_.zookeeper->incomplete.empty(); }
  /// Empty if it is not known.
  [[nodiscard]] std::string cluster_id() const { return cluster_.zookeeper ? cluster_.zookeeper->cluster_id : ""; }
  [[nodiscard]] std::string super_users() const;
  [[nodiscard]] bool is_super_user() const;
  [[nodiscard]] std::string settings_of_decisions() const;
  [[nodiscard]] std::string controller_properties() const;

 protected:
  const ClusterToMigrate& cluster_;
  PlanOptions options_;
  std::vector<NodeId> controllers_;
  Properties settings_;  // of the brokers
  ControllerSecurity security_;
  std::string zookeeper_;  // zookeeper.connect
};

}  // namespace kraftsim::tools
