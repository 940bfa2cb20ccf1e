// Filters the configuration in a Kafka resource as the Strimzi operator does.
// Source: FORBIDDEN_PREFIXES and FORBIDDEN_PREFIX_EXCEPTIONS of KafkaClusterSpec and ZookeeperClusterSpec.
#include <algorithm>
#include <span>

#include "sim/model/spec/keys/catalog.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/detail/kubernetes/strimzi.hpp"
#include "sim/ops/config/secrets.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::operators {
namespace {

// clang-format off
constexpr std::string_view kForbiddenKafkaPrefixes[] = {
    "advertised.", "authorizer.", "broker.", "client.quota.callback.static.excluded.principal.name.list",
    "client.quota.callback.static.fetch", "client.quota.callback.static.kafka.admin.",
    "client.quota.callback.static.produce", "client.quota.callback.static.storage.per.volume.limit.min.available.",
    "controller.", "cordoned.log.dirs", "cruise.control.metrics.reporter.bootstrap.servers",
    "cruise.control.metrics.topic", "host.name", "inter.broker.listener.name", "listener.", "listeners", "log.dir",
    "metadata.log.dir", "node.id", "password.", "port", "process.roles", "prometheus.metrics.reporter.", "sasl.",
    "security.", "ssl.", "super.user", "zookeeper.clientcnxnsocket", "zookeeper.connect",
    keys::kMigrationEnable.name, "zookeeper.set.acl", "zookeeper.ssl"};
constexpr std::string_view kAllowedKafkaKeys[] = {
    keys::kQuorumElectionBackoffMax.name, keys::kQuorumElectionTimeout.name,
    keys::kQuorumFetchTimeout.name, "cruise.control.metrics.topic.auto.create.retries",
    "cruise.control.metrics.topic.auto.create.timeout.ms", "cruise.control.metrics.topic.min.insync.replicas",
    "cruise.control.metrics.topic.num.partitions", "cruise.control.metrics.topic.replication.factor",
    "cruise.control.metrics.topic.retention.ms", "sasl.server.max.receive.size", "ssl.cipher.suites",
    "ssl.enabled.protocols", "ssl.protocol", "ssl.secure.random.implementation",
    keys::kZookeeperConnectionTimeout.name};
constexpr std::string_view kAllowedSinceStrimzi048[] = {
    keys::kBrokerHeartbeatInterval.name, keys::kBrokerSessionTimeout.name, keys::kControllerSocketTimeout.name};
constexpr std::string_view kAllowedListenerSuffixes[] = {
    ".connections.max.reauth.ms", ".max.connection.creation.rate", ".max.connections"};

constexpr std::string_view kForbiddenZookeeperPrefixes[] = {
    "4lw.commands.whitelist", "authprovider", "clientport", "datadir", "datalogdir", "quorum.auth", "reconfigenabled",
    "requireclientauthscheme", "secureclientport", "server.", "servercnxnfactory", "snapshot.trust.empty", "ssl.",
    "sslquorum", "standaloneenabled"};
constexpr std::string_view kAllowedZookeeperKeys[] = {
    "ssl.ciphersuites", "ssl.enabledprotocols", "ssl.hostnameverification", "ssl.protocol", "ssl.quorum.ciphersuites",
    "ssl.quorum.enabledprotocols", "ssl.quorum.hostnameverification", "ssl.quorum.protocol"};
// clang-format on

bool is_forbidden(const std::string& key, std::span<const std::string_view> prefixes,
                  std::span<const std::string_view> exceptions) {
  const std::string lower = support::lower(key);
  return std::ranges::count(exceptions, lower) == 0 &&
         std::ranges::any_of(prefixes, [&](std::string_view prefix) { return lower.starts_with(prefix); });
}

template <class Predicate>
Properties without_discarded(const Properties& config, const Predicate& is_discarded, Deployment& deployment) {
  Properties kept;
  std::vector<std::string> discarded;
  Origin first;
  for (const auto& [key, value] : config) {
    if (!is_discarded(key)) {
      kept.set(key, value, config.origin(key));
    } else if (is_printable_key(key, value)) {
      if (discarded.empty()) first = config.origin(key);
      discarded.push_back(key);
    }
  }
  if (!discarded.empty()) deployment.ignore("settings that the Strimzi operator discards", name_list(discarded), first);
  return kept;
}

}  // namespace

/// The newest Kafka release of Strimzi 0.47 is 4.0.0. 0.48 supports 4.0.0 and 4.1.0; 0.49 adds 4.0.1, 4.1.1 and API v1.
std::optional<bool> is_strimzi_since(StrimziRelease release, const StrimziCluster& cluster) {
  if (const auto version = parse_release(cluster.kafka->text_at({"status", "operatorLastSuccessfulVersion"}), {})) {
    return version->major > 0 || version->minor >= static_cast<int>(release);
  }
  if (cluster.mode != MetadataMode::kKraft) return false;
  if (cluster.kafka->text_at({"apiVersion"}).ends_with("/v1")) return true;
  if (!cluster.release) return std::nullopt;
  const int newest_minor_before = release == StrimziRelease::k048 ? 0 : 1;
  const Release& kafka = *cluster.release;
  if (kafka.major == 4 && kafka.minor <= newest_minor_before && kafka.patch.value_or(0) == 0) return std::nullopt;
  return kafka.major >= 4;
}

Properties strimzi_kafka_config(const StrimziCluster& cluster, Deployment& deployment) {
  const std::optional<bool> is_recent = is_strimzi_since(StrimziRelease::k048, cluster);
  // The prefix "controller." is forbidden since Strimzi 0.29, which supports no Kafka release before 3.0.
  const bool allows_controller_keys = cluster.release && cluster.release->major < 3;
  const auto is_discarded = [&](const std::string& key) {
    if (allows_controller_keys && key.starts_with("controller.")) return false;
    if (std::ranges::count(kAllowedSinceStrimzi048, key) > 0) return !is_recent.value_or(true);
    const auto is_suffix = [&](std::string_view suffix) { return key.ends_with(suffix); };
    if (key.starts_with("listener.name.") && std::ranges::any_of(kAllowedListenerSuffixes, is_suffix)) return false;
    return is_forbidden(key, kForbiddenKafkaPrefixes, kAllowedKafkaKeys);
  };
  const Properties config = settings_at(*cluster.kafka, {"spec", "kafka", "config"});
  for (const auto& [mode, known] : cluster::known_keys()) {
    const std::string key(known.name);
    const bool is_uncertain = !is_recent && std::ranges::count(kAllowedSinceStrimzi048, key) > 0;
    if (is_typed_key(key) && (is_uncertain || is_discarded(key))) deployment.fixed_settings.insert(key);
    if (is_uncertain && config.contains(key)) {
      deployment.assume("the operator is Strimzi 0.48 or later; earlier releases discard " + key);
    }
  }
  return without_discarded(config, is_discarded, deployment);
}

Properties strimzi_zookeeper_config(const StrimziCluster& cluster, Deployment& deployment) {
  const auto is_discarded = [](const std::string& key) {
    return is_forbidden(key, kForbiddenZookeeperPrefixes, kAllowedZookeeperKeys);
  };
  return without_discarded(settings_at(*cluster.kafka, {"spec", "zookeeper", "config"}), is_discarded, deployment);
}

}  // namespace kraftsim::tools::operators
