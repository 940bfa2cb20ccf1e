// Adds the nodes that an operator generates to a Deployment, with the settings that they all share.
// Each reader supplies the pods and listeners; this class knows no operator.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/config/deployment.hpp"

namespace kraftsim::tools::operators {

/// A resource's name as part of a host name, even if it still contains a template variable.
[[nodiscard]] std::string dns_label(std::string_view name, std::string_view fallback);

struct GeneratedListener {
  std::string name{};
  std::int32_t port = 0;
  std::string protocol = "PLAINTEXT";
  bool requires_certificate = false;  // from its clients
};
[[nodiscard]] std::string security_protocol(bool has_sasl, bool has_tls);

struct KafkaPod {
  std::string name{};
  std::string host{};
  std::int32_t id = 0;
  bool is_broker = false;
  bool is_controller = false;
  Origin origin{};  // of the replica count
  std::optional<Origin> ephemeral_storage{};
  NodeRuntime runtime{};
};

/// How the nodes of a cluster reach each other and their metadata.
struct ClusterWiring {
  Origin origin{};
  std::vector<GeneratedListener> broker_listeners{};  // the first is the inter-broker listener
  GeneratedListener controller_listener{};
  std::string zookeeper_connect{};  // empty in KRaft mode
  /// Of a migration. Otherwise the brokers are still in ZooKeeper mode.
  bool are_brokers_migrated = false;
  bool has_dynamic_quorum = false;
};

struct ZookeeperEnsemble {
  std::string pod_prefix{};      // the pods are PREFIX-0, PREFIX-1 and so on
  std::string peer_service{};    // the headless Service
  std::string client_service{};  // the host in zookeeper.connect
  std::int32_t servers = 0;
  std::int32_t first_id = 1;
  Origin origin{};
  Properties settings{};
  std::optional<Origin> ephemeral_storage{};
  NodeRuntime runtime{};
};

/// Its functions throw FileError if the cluster exceeds the limits on nodes or on the size of their settings.
class ClusterBuilder {
 public:
  ClusterBuilder(const std::vector<KafkaPod>& pods, ClusterWiring wiring, Deployment& deployment);

  /// The id, roles, listeners, and quorum or ZooKeeper address.
  [[nodiscard]] Properties wiring_settings(const KafkaPod& pod) const;
  /// Whether the node reads its metadata from KRaft controllers.
  [[nodiscard]] bool uses_kraft(const KafkaPod& pod) const;
  /// Sets broker.rack for an operator that reads it from a label of the Kubernetes node.
  void assume_rack(Properties& settings, const std::string& node_label, const Origin& origin);

  void add(const KafkaPod& pod, Properties settings);
  void add(const ZookeeperEnsemble& ensemble);

 private:
  void count_node(const Properties& settings, const Origin& origin);

  ClusterWiring wiring_;
  Deployment& deployment_;
  std::string quorum_;  // empty without controllers
  std::int64_t bytes_ = 0;
  std::int32_t assumed_racks_ = 0;
};

/// Pods PREFIX-0, PREFIX-1 and so on behind a headless Service, with consecutive ids from that of `first`.
void add_stateful_pods(std::vector<KafkaPod>& pods, const KafkaPod& first, std::int32_t count,
                       const std::string& prefix, const std::string& service);

}  // namespace kraftsim::tools::operators
