// Generates the settings that connect the pods of a cluster, and adds the pods to a Deployment.
#include "sim/ops/config/detail/kubernetes/cluster_builder.hpp"

#include <map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/placement.hpp"
#include "sim/ops/limits.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::operators {

std::string dns_label(std::string_view name, std::string_view fallback) {
  constexpr std::size_t kMaxLabelLength = 63;
  std::string label = support::lower(std::string((name.empty() ? fallback : name).substr(0, kMaxLabelLength)));
  for (char& c : label) {
    if ((c < 'a' || c > 'z') && (c < '0' || c > '9')) c = '-';
  }
  return label;
}

std::string security_protocol(bool has_sasl, bool has_tls) {
  return std::string(has_sasl ? "SASL_" : "") + (has_tls ? "SSL" : "PLAINTEXT");
}

ClusterBuilder::ClusterBuilder(const std::vector<KafkaPod>& pods, ClusterWiring wiring, Deployment& deployment)
    : wiring_(std::move(wiring)), deployment_(deployment) {
  std::map<std::int32_t, const KafkaPod*> by_id;
  for (const KafkaPod& pod : pods) {
    const auto [other, is_new] = by_id.emplace(pod.id, &pod);
    if (is_new) continue;
    reject(pod.origin, fmt::format("expected unique node ids, but {} and {} both have id {}", other->second->name,
                                   pod.name, pod.id));
  }
  for (const auto& [id, pod] : by_id) {
    if (!pod->is_controller) continue;
    if (!quorum_.empty()) quorum_ += ',';
    if (!wiring_.has_dynamic_quorum) quorum_ += fmt::format("{}@", id);
    quorum_ += fmt::format("{}:{}", pod->host, wiring_.controller_listener.port);
  }
  deployment_.has_all_nodes = true;
}

bool ClusterBuilder::uses_kraft(const KafkaPod& pod) const {
  return pod.is_controller || wiring_.zookeeper_connect.empty() || wiring_.are_brokers_migrated;
}

Properties ClusterBuilder::wiring_settings(const KafkaPod& pod) const {
  Properties settings;
  const auto set = [&](const std::string& key, std::string value) {
    settings.set(key, std::move(value), wiring_.origin);
  };
  settings.set(uses_kraft(pod) ? "node.id" : "broker.id", std::to_string(pod.id), pod.origin);
  if (uses_kraft(pod)) {
    const char* broker_roles = pod.is_controller ? "broker,controller" : "broker";
    settings.set("process.roles", pod.is_broker ? broker_roles : "controller", pod.origin);
  }
  if (!wiring_.zookeeper_connect.empty() && (pod.is_controller || !wiring_.are_brokers_migrated)) {
    set("zookeeper.connect", wiring_.zookeeper_connect);
    if (!quorum_.empty()) set(keys::kMigrationEnable.name, "true");
  }

  std::vector<std::string> listeners;
  std::vector<std::string> advertised;
  std::vector<std::string> protocols;
  const auto add_listener = [&](const GeneratedListener& listener, bool is_open, bool is_advertised) {
    protocols.push_back(listener.name + ":" + listener.protocol);
    if (listener.requires_certificate)
      set("listener.name." + support::lower(listener.name) + ".ssl.client.auth", "required");
    if (is_open) listeners.push_back(fmt::format("{}://:{}", listener.name, listener.port));
    if (is_advertised) advertised.push_back(fmt::format("{}://{}:{}", listener.name, pod.host, listener.port));
  };
  if (uses_kraft(pod) || !quorum_.empty()) {
    set("controller.listener.names", wiring_.controller_listener.name);
    set(wiring_.has_dynamic_quorum ? "controller.quorum.bootstrap.servers" : "controller.quorum.voters", quorum_);
    add_listener(wiring_.controller_listener, pod.is_controller, pod.is_controller && wiring_.has_dynamic_quorum);
  }
  for (const GeneratedListener& listener : wiring_.broker_listeners) {
    add_listener(listener, pod.is_broker, pod.is_broker);
  }
  set("listeners", fmt::format("{}", fmt::join(listeners, ",")));
  set("listener.security.protocol.map", fmt::format("{}", fmt::join(protocols, ",")));
  if (!advertised.empty()) set("advertised.listeners", fmt::format("{}", fmt::join(advertised, ",")));
  if (pod.is_broker || !wiring_.zookeeper_connect.empty()) {
    set("inter.broker.listener.name", wiring_.broker_listeners.front().name);
  }
  return settings;
}

void ClusterBuilder::assume_rack(Properties& settings, const std::string& node_label, const Origin& origin) {
  if (is_region_label(node_label)) {
    deployment_.ignore(
        "the brokers' rack is their region, which the machines of a Kubernetes cluster usually share, so the replicas "
        "are not spread over zones",
        {}, origin, kWithholdsPass);
    return;
  }
  const bool is_per_host = node_label == kHostLabel;
  deployment_.racks_are_hosts = is_per_host;
  const std::string reason = is_per_host ? "each broker runs on its own Kubernetes node, which is its rack"
                                         : "the brokers are spread evenly over three zones, which are their racks";
  if (assumed_racks_ == 0) deployment_.assume(reason, {}, origin);
  const std::string rack = is_per_host ? fmt::format("host-{}", assumed_racks_ + 1)
                                       : fmt::format("zone-{}", assumed_racks_ % kAssumedZones + 1);
  ++assumed_racks_;
  settings.set("broker.rack", rack, Origin::assumed(reason));
}

void ClusterBuilder::add(const KafkaPod& pod, Properties settings) {
  count_node(settings, pod.origin);
  deployment_.nodes.push_back({.from = fmt::format("{}: {}", pod.origin.source, pod.name),
                               .settings = std::move(settings),
                               .origin = pod.origin,
                               .hosts = {pod.host},
                               .ephemeral_storage = pod.ephemeral_storage,
                               .runtime = pod.runtime});
}

void ClusterBuilder::add(const ZookeeperEnsemble& ensemble) {
  Properties settings = ensemble.settings;
  std::vector<std::string> hosts;
  for (std::int32_t i = 0; i < ensemble.servers; ++i) {
    hosts.push_back(fmt::format("{}-{}.{}", ensemble.pod_prefix, i, ensemble.peer_service));
    settings.set(fmt::format("server.{}", ensemble.first_id + i), hosts.back() + ":2888:3888", ensemble.origin);
  }
  for (const std::string& host : hosts) {
    count_node(settings, ensemble.origin);
    deployment_.zookeeper.push_back({.origin = ensemble.origin,
                                     .settings = settings,
                                     .hosts = {host, ensemble.client_service},
                                     .ephemeral_storage = ensemble.ephemeral_storage,
                                     .runtime = ensemble.runtime});
  }
}

void ClusterBuilder::count_node(const Properties& settings, const Origin& origin) {
  if (std::ssize(deployment_.nodes) + std::ssize(deployment_.zookeeper) >= kMaxDeployedNodes) {
    reject(origin, fmt::format("expected at most {} nodes in total, got more", kMaxDeployedNodes));
  }
  constexpr std::int64_t kBytesPerSetting = 64;
  for (const auto& [key, value] : settings) bytes_ += kBytesPerSetting + std::ssize(key) + std::ssize(value);
  if (bytes_ > kMaxYamlBytes) {
    reject(origin, fmt::format("expected at most {} MiB of settings for all nodes, got more", kMaxYamlBytes >> 20));
  }
}

void add_stateful_pods(std::vector<KafkaPod>& pods, const KafkaPod& first, std::int32_t count,
                       const std::string& prefix, const std::string& service) {
  for (std::int32_t i = 0; i < count; ++i) {
    KafkaPod& pod = pods.emplace_back(first);
    pod.name = fmt::format("{}-{}", prefix, i);
    pod.host = fmt::format("{}.{}", pod.name, service);
    pod.id += i;
  }
}

}  // namespace kraftsim::tools::operators
