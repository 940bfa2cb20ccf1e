// The entrypoint of Bitnami's Kafka image.
// Source: bitnami/containers, bitnami/kafka/*/rootfs/opt/bitnami/scripts/libkafka.sh and kafka/setup.sh.
#include <utility>

#include "sim/model/spec/keys/client_keys.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/detail/containers/startup.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::containers {
namespace {

constexpr std::string_view kBitnamiPrefix = "KAFKA_CFG_";

/// These variables also work without CFG_, and then take precedence.
void apply_bitnami_aliases(Startup& startup) {
  const auto alias = [&](std::string_view setting, std::string_view old_name) {
    const std::string name = "KAFKA_" + std::string(old_name);
    if (std::string text = startup.environment(name); !text.empty()) {
      startup.set_environment(std::string(kBitnamiPrefix).append(setting), std::move(text), startup.origin_of(name));
    }
  };
  alias("LOG_DIRS", "LOGS_DIRS");
  alias("LOG_SEGMENT_BYTES", "SEGMENT_BYTES");
  alias("MESSAGE_MAX_BYTES", "MAX_MESSAGE_BYTES");
  alias("ZOOKEEPER_CONNECTION_TIMEOUT_MS", "ZOOKEEPER_CONNECT_TIMEOUT_MS");
  for (const std::string& name : split_words(
           "ADVERTISED_LISTENERS AUTO_CREATE_TOPICS_ENABLE BROKER_ID CONTROLLER_QUORUM_VOTERS "
           "DEFAULT_REPLICATION_FACTOR DELETE_TOPIC_ENABLE INTER_BROKER_LISTENER_NAME LISTENERS "
           "LISTENER_SECURITY_PROTOCOL_MAP LOG_DIRS LOG_FLUSH_INTERVAL_MESSAGES LOG_FLUSH_INTERVAL_MS "
           "LOG_MESSAGE_FORMAT_VERSION LOG_RETENTION_BYTES LOG_RETENTION_HOURS LOG_SEGMENT_BYTES MESSAGE_MAX_BYTES "
           "NODE_ID NUM_IO_THREADS NUM_NETWORK_THREADS NUM_PARTITIONS NUM_RECOVERY_THREADS_PER_DATA_DIR "
           "OFFSETS_TOPIC_REPLICATION_FACTOR PROCESS_ROLES SOCKET_RECEIVE_BUFFER_BYTES SOCKET_REQUEST_MAX_BYTES "
           "SOCKET_SEND_BUFFER_BYTES SSL_ENDPOINT_IDENTIFICATION_ALGORITHM TRANSACTION_STATE_LOG_MIN_ISR "
           "TRANSACTION_STATE_LOG_REPLICATION_FACTOR ZOOKEEPER_CONNECT ZOOKEEPER_CONNECTION_TIMEOUT_MS")) {
    alias(name, name);
  }
}

void run_bitnami_commands(Startup& startup) {
  const auto compute = [&](const std::string& setting, const std::string& command) {
    const std::string script = startup.environment(command);
    if (!script.empty())
      startup.set_environment("KAFKA_CFG_" + setting, startup.capture(script), startup.origin_of(command));
  };
  compute("BROKER_ID", "BROKER_ID_COMMAND");
  for (const std::string setting :
       {"BROKER_ID", "NODE_ID", "CONTROLLER_QUORUM_VOTERS", "CONTROLLER_QUORUM_BOOTSTRAP_SERVERS"}) {
    compute(setting, "KAFKA_" + setting + "_COMMAND");
  }
}

/// Images of spring 2023 (Kafka 3.2 to 3.5) default to one KRaft node, and earlier ones to a local ZooKeeper server.
void add_former_bitnami_defaults(Startup& startup, Properties& settings) {
  if (!settings.value("process.roles").empty() || !settings.value("zookeeper.connect").empty()) return;
  const std::optional<Release>& release = startup.release();
  if (release && std::pair(release->major, release->minor) > std::pair(3, 5)) return;
  const bool is_kraft = is_one_of(support::lower(startup.environment("KAFKA_ENABLE_KRAFT")), {"", "yes", "true", "1"});
  if (!is_kraft || (release && std::pair(release->major, release->minor) < std::pair(3, 2))) return;
  if (!release && startup.environment("ALLOW_PLAINTEXT_LISTENER").empty()) return;
  startup.assume("the Bitnami image is a revision that runs a combined KRaft node by default");
  constexpr std::pair<const char*, const char*> kDefaults[] = {{"process.roles", "broker,controller"},
                                                               {"controller.quorum.voters", "1@127.0.0.1:9093"},
                                                               {"controller.listener.names", "CONTROLLER"},
                                                               {"listeners", "PLAINTEXT://:9092,CONTROLLER://:9093"}};
  for (const auto& [key, text] : kDefaults) {
    if (settings.value(key).empty()) settings.set(key, text, startup.image_default());
  }
  if (!settings.contains("node.id") && !settings.contains("broker.id"))
    settings.set("node.id", "1", startup.image_default());
}

Properties bitnami_settings(Startup& startup) {
  apply_bitnami_aliases(startup);
  run_bitnami_commands(startup);
  Properties settings;
  settings.set("log.dirs", "/bitnami/kafka/data", startup.image_default());
  for (const std::string key : {keys::kOffsetsTopicReplicationFactor.name, "transaction.state.log.replication.factor",
                                "transaction.state.log.min.isr"}) {
    settings.set(key, "1", startup.image_default());
  }
  for (const auto& [name, variable] : startup.variables()) {
    if (!variable.is_exported || !name.starts_with(kBitnamiPrefix)) continue;
    std::string key = key_of_variable(name);
    key = replace_all(replace_all(key, "sasl.ssl", "sasl_ssl"), "sasl.plaintext", "sasl_plaintext");
    settings.set(key == "zookeeper.clientcnxnsocket" ? "zookeeper.clientCnxnSocket" : key, startup.value(name),
                 variable.origin);
  }
  add_former_bitnami_defaults(startup, settings);
  if (contains(startup.environment("KAFKA_ZOOKEEPER_PROTOCOL"), "SSL")) {
    settings.set("zookeeper.ssl.client.enable", "true", startup.origin_of("KAFKA_ZOOKEEPER_PROTOCOL"));
  }
  // The image generates further settings for secure listeners.
  const std::string protocols = settings.value("listeners") + settings.value("listener.security.protocol.map");
  if (contains(protocols, "SASL") && !settings.contains("sasl.enabled.mechanisms")) {
    settings.set("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512", startup.image_default());
  }
  if (contains_any(protocols, {"SASL", "SSL"})) startup.outcome().is_exact = false;
  return settings;
}

/// The image runs the scripts in this directory after it has written the configuration.
void note_init_scripts(Startup& startup) {
  const std::string directory = "/docker-entrypoint-initdb.d";
  const Container& container = startup.container();
  std::optional<Origin> mount;
  for (const auto& [path, volume] : container.mount_points) {
    const Origin& origin = volume.origin;
    if (path == directory || path.starts_with(directory + "/")) mount = origin;
  }
  if (const auto file = container.mounted ? container.mounted(directory) : std::nullopt) mount = file->mount;
  if (!mount) return;
  startup.outcome().is_exact = false;
  startup.outcome().notes.push_back({Note::Kind::kIgnored,
                                     "the scripts in " + directory + ", which can change the configuration",
                                     {},
                                     *mount,
                                     kWithholdsPass});
}

}  // namespace

void run_bitnami_kafka(Startup& startup) {
  note_init_scripts(startup);
  const std::string installed = "/opt/bitnami/kafka/config/server.properties";
  std::string path;
  for (const std::string& each :
       Words{installed, "/bitnami/kafka/config/server.properties", "/opt/bitnami/kafka/conf/server.properties"}) {
    if (path.empty() && startup.is_supplied(each)) path = each;
  }
  // A mounted file replaces all variables.
  Properties settings = path.empty() ? bitnami_settings(startup) : startup.read_settings(path);
  Outcome& outcome = startup.outcome();
  for (const std::string_view name : {"KAFKA_CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID"}) {
    if (startup.environment(name).empty()) continue;
    outcome.cluster_id = startup.value(name);
    outcome.cluster_id_origin = startup.origin_of(name);
  }
  outcome.generates_cluster_id = outcome.cluster_id.empty() && startup.image().vendor == Image::Vendor::kBitnami;
  const std::string list_file = startup.environment("KAFKA_INITIAL_CONTROLLERS_FILE");
  const std::string voters =
      list_file.empty() ? startup.environment("KAFKA_INITIAL_CONTROLLERS") : startup.read_file(list_file).value_or("");
  outcome.initial_controllers = split_words(voters, ", \n");
  startup.start_kafka(std::move(settings));
}

}  // namespace kraftsim::tools::containers
