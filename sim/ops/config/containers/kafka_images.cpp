// How the entrypoint of each Kafka image turns variables and mounted files into a configuration.
#include <utility>

#include "sim/model/spec/keys/client_keys.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/detail/containers/startup.hpp"
#include "sim/ops/config/detail/properties_format.hpp"
#include "sim/ops/config/node_settings.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::containers {
namespace {

constexpr std::string_view kKafkaPrefix = "KAFKA_";

enum class Underscores : std::uint8_t {
  kAllDots,
  kEscapes,  // two are an underscore, and three a dash
};

/// A KAFKA_CFG_ variable would become an unknown key, so it is left out and reported as having no effect.
Properties settings_in_variables(Startup& startup, Underscores underscores) {
  Properties settings;
  for (const auto& [name, variable] : startup.variables()) {
    if (!variable.is_exported || !is_setting_variable(name) || name.starts_with("KAFKA_CFG_")) continue;
    std::string key = replace_all(support::lower(name.substr(kKafkaPrefix.size())), "_", ".");
    if (underscores == Underscores::kEscapes) key = replace_all(replace_all(key, "...", "-"), "..", "_");
    if (key != "create.topics") settings.set(key, startup.value(name), variable.origin);
  }
  return settings;
}

void take_cluster_id(Startup& startup, std::string_view fallback = {}) {
  Properties found;
  startup.set_from(found, "cluster.id", "CLUSTER_ID", fallback);
  if (found.empty() || !startup.outcome().cluster_id.empty()) return;
  startup.outcome().cluster_id = found.value("cluster.id");
  startup.outcome().cluster_id_origin = found.origin("cluster.id");
}

/// The Apache and Confluent images listen on all interfaces at the advertised ports.
void derive_listeners(Startup& startup, Properties& settings) {
  if (!settings.value("listeners").empty() || settings.value("process.roles") == "controller") return;
  Words listeners = settings.list("advertised.listeners");
  for (std::string& listener : listeners) {
    const std::size_t host = listener.find("://");
    const std::size_t port = listener.rfind(':');
    if (host != std::string::npos && port > host) listener.replace(host, port - host, "://0.0.0.0");
  }
  if (!listeners.empty()) settings.set("listeners", join_words(listeners, ","), startup.image_default());
}

/// Both images derive the locations and passwords of key stores from the names of files in /etc/kafka/secrets.
void derive_key_stores(Startup& startup, Properties& settings) {
  if (!contains(settings.value("advertised.listeners"), "SSL://")) return;
  for (const std::string store : {"ssl.keystore", "ssl.truststore", "ssl.key"}) {
    if (settings.contains(store + ".filename"))
      settings.set(store + ".location", "/etc/kafka/secrets/" + settings.value(store + ".filename"),
                   startup.image_default());
    if (settings.contains(store + ".credentials"))
      settings.set(store + ".password", placeholder("PASSWORD"), startup.image_default());
  }
}

Properties single_kraft_node(Startup& startup) {
  Properties settings = shipped_file("/opt/kafka/config/kraft/server.properties", startup).value_or(Properties());
  for (auto& [key, origin] : settings.origins) origin = startup.image_default();
  return settings;
}

/// "name:partitions:replicas[:cleanup policy]" for each topic.
void create_topics(Startup& startup, std::string_view variable, const std::string& separators) {
  for (const std::string& entry : split_words(startup.environment(variable), separators)) {
    const Words fields = split_at(strip(entry), ":");
    const auto number = [&](std::size_t i) {
      return i < fields.size() ? to_number<std::int32_t>(fields[i]).value_or(0) : 0;
    };
    if (number(1) < 1 || number(2) < 1) {
      if (!fields.front().empty())
        startup.outcome().notes.push_back({Note::Kind::kIgnored,
                                           "a topic to create that is not written as NAME:PARTITIONS:REPLICAS",
                                           std::string(variable), startup.origin_of(variable)});
      continue;
    }
    Deployment::Topic topic{
        .partitions = number(1), .replicas = number(2), .name = fields.front(), .origin = startup.origin_of(variable)};
    if (fields.size() > 3 && !fields[3].empty()) topic.configs.set("cleanup.policy", fields[3], topic.origin);
    startup.work().spend(sizeof(topic));
    startup.outcome().topics.push_back(std::move(topic));
  }
}

/// Source: apache/kafka, docker/resources/common-scripts and KafkaDockerWrapper.prepareServerConfigs.
void run_apache(Startup& startup) {
  const std::string mounted = "/mnt/shared/config/server.properties";
  Properties variables = settings_in_variables(startup, Underscores::kEscapes);
  derive_listeners(startup, variables);
  derive_key_stores(startup, variables);
  Properties settings = startup.is_supplied(mounted) ? startup.read_settings(mounted) : Properties();
  settings.overlay(variables);
  // Any variable replaces the whole default file, even one that is not a setting.
  const bool has_other_variables =
      std::ranges::any_of(startup.variables(), [](const auto& each) { return each.first.starts_with("KAFKA_CFG_"); });
  if (settings.empty() && !has_other_variables) {
    const std::string defaults = "/etc/kafka/docker/server.properties";
    settings = startup.is_supplied(defaults) ? startup.read_settings(defaults) : single_kraft_node(startup);
  }
  take_cluster_id(startup, "5L6g3nShT-eMCtK--X86sw");
  startup.start_kafka(std::move(settings));
}

/// Source: confluentinc/kafka-images, local/include/etc/confluent/docker/configureDefaults.
void set_confluent_local_defaults(Startup& startup) {
  constexpr std::pair<const char*, const char*> kDefaults[] = {
      {"CLUSTER_ID", "4L6g3nShT-eMCtK--X86sw"},
      {"KAFKA_NODE_ID", "1"},
      {"KAFKA_PROCESS_ROLES", "broker,controller"},
      {"KAFKA_CONTROLLER_QUORUM_VOTERS", "1@localhost:29093"},
      {"KAFKA_LISTENERS", "PLAINTEXT://localhost:29092,CONTROLLER://localhost:29093,PLAINTEXT_HOST://0.0.0.0:9092"},
      {"KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://localhost:29092,PLAINTEXT_HOST://localhost:9092"},
      {"KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT"},
      {"KAFKA_INTER_BROKER_LISTENER_NAME", "PLAINTEXT"},
      {"KAFKA_CONTROLLER_LISTENER_NAMES", "CONTROLLER"},
      {"KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR", "1"},
      {"KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR", "1"},
      {"KAFKA_TRANSACTION_STATE_LOG_MIN_ISR", "1"},
      {"KAFKA_LOG_DIRS", "/tmp/kraft-combined-logs"}};
  for (const auto& [name, text] : kDefaults) startup.default_environment(name, text);
}

void run_confluent(Startup& startup) {
  configure_confluent(startup);
  startup.start_kafka(startup.read_settings(kConfluentFile));
}

/// Source: wurstmeister/kafka-docker, start-kafka.sh and create-topics.sh.
void run_wurstmeister(Startup& startup) {
  const auto compute = [&](const std::string& name, std::string_view command) {
    const std::string script = startup.environment(command);
    if (!script.empty() && startup.environment(name).empty())
      startup.set_environment(name, startup.capture(script), startup.origin_of(command));
  };
  compute("KAFKA_BROKER_ID", "BROKER_ID_COMMAND");
  compute("KAFKA_BROKER_RACK", "RACK_COMMAND");
  compute("HOSTNAME_VALUE", "HOSTNAME_COMMAND");
  compute("PORT_VALUE", "PORT_COMMAND");
  startup.default_environment("KAFKA_BROKER_ID", "-1");
  startup.default_environment("KAFKA_LOG_DIRS", "/kafka/kafka-logs-" + startup.value("HOSTNAME"));
  const std::string separators = startup.environment("KAFKA_CREATE_TOPICS_SEPARATOR");
  create_topics(startup, "KAFKA_CREATE_TOPICS",
                separators.empty()                                          ? ","
                : contains(separators, "\n") || contains(separators, "\\n") ? "\n"
                                                                            : separators);

  const std::string path = "/opt/kafka/config/server.properties";
  Properties settings = startup.read_settings(path);
  settings.overlay(settings_in_variables(startup, Underscores::kAllDots));
  settings.erase("create.topics.separator");
  for (auto& [key, text] : settings) {
    for (const std::string name : {"HOSTNAME", "PORT"}) {
      const std::string marker = "_{" + name + "_COMMAND}";
      const std::string computed = startup.value(name + "_VALUE");
      startup.work().spend(contains(text, marker) ? text.size() / marker.size() * computed.size() : 0);
      text = replace_all(text, marker, computed);
    }
  }
  if (!settings.contains("listeners") && !settings.contains("advertised.host.name"))
    startup.set_from(settings, "advertised.host.name", "HOSTNAME_VALUE");
  startup.write_settings(path, settings);
  startup.capture(startup.environment("CUSTOM_INIT_SCRIPT"));
  startup.start_kafka(startup.read_settings(path));
}

/// Source: debezium/container-images, kafka/*/docker-entrypoint.sh. Before Kafka 4.0, CLUSTER_ID selects KRaft.
void run_debezium(Startup& startup) {
  const std::optional<Release>& release = startup.release();
  const bool has_zookeeper = !startup.environment("ZOOKEEPER_CONNECT").empty();
  const bool is_kraft = !startup.environment("CLUSTER_ID").empty() || (release ? release->major >= 4 : !has_zookeeper);
  const std::string role = startup.environment("NODE_ROLE");
  const std::string name = is_kraft && is_one_of(role, {"broker", "controller"}) ? role : "server";
  Properties settings = startup.read_settings(
      (is_kraft && release && release->major < 4 ? "/kafka/config/kraft/" : "/kafka/config/") + name + ".properties");
  settings.overlay(settings_in_variables(startup, Underscores::kAllDots));
  for (const std::string key : {"broker.id", "node.id", "zookeeper.connect"}) settings.erase(key);
  const std::string id_key = is_kraft ? "node.id" : "broker.id";
  startup.set_from(settings, id_key, startup.environment("NODE_ID").empty() ? "BROKER_ID" : "NODE_ID", "1");
  settings.set("log.dirs", "/kafka/data/" + settings.value(id_key), startup.image_default());
  if (is_kraft) {
    take_cluster_id(startup, "ldlg5yhkQeWtnUrZrC6edg");
  } else {
    startup.set_from(settings, "zookeeper.connect", "ZOOKEEPER_CONNECT", placeholder("LINKED_ZOOKEEPER") + ":2181");
  }
  startup.default_environment("HOST_NAME", placeholder("ADDRESS"));
  startup.default_environment("ADVERTISED_HOST_NAME", startup.value("HOST_NAME"));
  startup.default_environment("ADVERTISED_PORT", "9092");
  const std::string host = startup.value("HOST_NAME");
  startup.set_from(settings, "listeners", "KAFKA_LISTENERS",
                   "PLAINTEXT://" + host + (name == "controller" ? ":9093" : ":9092") +
                       (is_kraft && name == "server" ? ",CONTROLLER://" + host + ":9093" : ""));
  if (name != "controller") {
    startup.set_from(settings, "advertised.listeners", "KAFKA_ADVERTISED_LISTENERS",
                     "PLAINTEXT://" + startup.value("ADVERTISED_HOST_NAME") + ":" + startup.value("ADVERTISED_PORT"));
  } else if (settings.origin("advertised.listeners").kind == Origin::Kind::kDefault) {
    settings.erase("advertised.listeners");
  }
  create_topics(startup, "CREATE_TOPICS", ",");
  startup.start_kafka(std::move(settings));
}

/// Source: bashj79/kafka-kraft-docker, start_kafka.sh.
void run_single_kraft(Startup& startup) {
  startup.assume("the image runs one combined KRaft node, and reads only the variables for its listeners");
  Properties settings = single_kraft_node(startup);
  for (const std::string key :
       {"listeners", "advertised.listeners", "listener.security.protocol.map", "inter.broker.listener.name"}) {
    startup.set_from(settings, key, "KAFKA_" + in_capitals(replace_all(key, ".", "_")));
  }
  startup.start_kafka(std::move(settings));
}

/// Source: spotify/docker-kafka, kafka/scripts/start-kafka.sh. It reads no KAFKA_ variables.
void run_spotify(Startup& startup) {
  Properties settings = startup.read_settings("/opt/kafka_2.11-0.10.1.0/config/server.properties");
  startup.set_from(settings, "num.partitions", "NUM_PARTITIONS");
  startup.set_from(settings, "advertised.host.name", "ADVERTISED_HOST");
  startup.set_from(settings, "advertised.port", "ADVERTISED_PORT");
  if (const std::string chroot = startup.environment("ZK_CHROOT"); !chroot.empty())
    settings.set("zookeeper.connect", "localhost:2181/" + chroot, startup.origin_of("ZK_CHROOT"));
  startup.start_zookeeper({}, "1");
  startup.start_kafka(std::move(settings));
}

/// Source: lensesio/fast-data-dev 3.6, setup-and-run.sh. The other images of this kind are assumed to be similar.
void run_single_zookeeper(Startup& startup) {
  const Properties variables = settings_in_variables(startup, Underscores::kAllDots);
  Properties settings;
  if (variables.contains("process.roles") || (startup.release() && startup.release()->major >= 4)) {
    startup.assume("the image runs one combined KRaft node, and maps KAFKA_ variables to settings");
    settings = single_kraft_node(startup);
  } else {
    startup.assume("the image runs one broker in ZooKeeper mode, and maps KAFKA_ variables to settings");
    settings.set("zookeeper.connect", "localhost:2181", startup.image_default());
    settings.set(keys::kOffsetsTopicReplicationFactor.name, "1", startup.image_default());
    if (!variables.contains("zookeeper.connect")) startup.start_zookeeper({}, "1");
  }
  settings.overlay(variables);
  startup.start_kafka(std::move(settings));
}

void run_ubuntu(Startup& startup) {
  const std::string path = "/etc/kafka/server.properties";
  if (startup.is_supplied(path)) return startup.start_kafka(startup.read_settings(path));
  if (!startup.environment("KAFKA_PROCESS_ROLES").empty() || (startup.release() && startup.release()->major >= 4)) {
    throw StartupError("the KRaft configuration of this image is not known; mount or import its " + path);
  }
  startup.assume("the image runs a ZooKeeper-mode broker with Kafka's default settings");
  startup.default_environment("ZOOKEEPER_HOST", "zookeeper");
  startup.default_environment("ZOOKEEPER_PORT", "2181");
  Properties settings;
  settings.set("zookeeper.connect", startup.value("ZOOKEEPER_HOST") + ":" + startup.value("ZOOKEEPER_PORT"),
               startup.origin_of("ZOOKEEPER_HOST"));
  startup.start_kafka(std::move(settings));
}

void run_unrecognised(Startup& startup) {
  Properties environment;
  for (const auto& [name, variable] : startup.variables()) {
    if (variable.is_exported && !variable.values.empty()) environment[name] = variable.values.front();
  }
  const bool is_named_kafka = startup.image().is_named_kafka();
  const bool is_named_zookeeper = identify_image(startup.container().name).product == Image::Product::kZookeeper;
  Properties settings;
  for (const std::string directory : {"/opt/kafka/config", "/opt/kafka/config/kraft", "/kafka/config",
                                      "/kafka/config/kraft", "/etc/kafka", "/mnt/shared/config"}) {
    std::string path = directory + "/zookeeper.properties";
    if (!is_named_zookeeper || !startup.is_supplied(path)) path = directory + "/server.properties";
    if (settings.empty() && startup.is_supplied(path) && (is_named_kafka || startup.read_file(path)))
      settings = startup.read_settings(path);
  }
  if (properties_format(settings) == InputFormat::kZookeeperConfig) {
    startup.assume("an unrecognised image starts a ZooKeeper server with the mounted configuration");
    return startup.start_zookeeper(std::move(settings), "");
  }
  // Clients have these variables too, except for the one with the prefix of Bitnami's server image.
  const bool has_zookeeper = environment.contains("KAFKA_CFG_ZOOKEEPER_CONNECT") ||
                             (is_named_kafka && (environment.contains("KAFKA_ZOOKEEPER_CONNECT") ||
                                                 environment.contains("ZOOKEEPER_CONNECT")));
  const bool is_broker = has_zookeeper && startup.image().product == Image::Product::kKafka;
  if (settings.empty() && !defines_node(environment) && !is_broker) return;
  startup.assume("an unrecognised image maps KAFKA_ variables to settings as the common images do");
  if (std::ranges::any_of(environment, [](const auto& each) { return each.first.starts_with("KAFKA_CFG_"); })) {
    run_bitnami_kafka(startup);
    if (startup.outcome().kafka) settings.overlay(*std::exchange(startup.outcome().kafka, {}));
  }
  startup.set_from(settings, "zookeeper.connect", "ZOOKEEPER_CONNECT");
  settings.overlay(settings_in_variables(startup, Underscores::kEscapes));
  take_cluster_id(startup);
  create_topics(startup, "KAFKA_CREATE_TOPICS", ",");
  startup.start_kafka(std::move(settings));
}

}  // namespace

/// Source: confluentinc/kafka-images, kafka/include/etc/confluent/docker/configure.
void configure_confluent(Startup& startup) {
  if (startup.image().vendor == Image::Vendor::kConfluentLocal) set_confluent_local_defaults(startup);
  startup.default_environment("KAFKA_LOG_DIRS", "/var/lib/kafka/data");
  Properties settings = settings_in_variables(startup, Underscores::kEscapes);
  derive_listeners(startup, settings);
  derive_key_stores(startup, settings);
  take_cluster_id(startup);
  startup.write_settings(kConfluentFile, settings);
}

Properties settings_of_either_prefix(Startup& startup) {
  Properties settings;
  for (const auto& [name, variable] : startup.variables()) {
    if (variable.is_exported && name.starts_with("KAFKA_CFG_"))
      settings.set(key_of_variable(name), startup.value(name), variable.origin);
  }
  return settings.empty() ? settings_in_variables(startup, Underscores::kEscapes) : settings;
}

bool is_setting_variable(std::string_view name) {
  return name.starts_with(kKafkaPrefix) && !name.ends_with("_OPTS") &&
         !contains_any(name, {"KAFKA_JMX_", "_LOG4J_", "KAFKA_REST_"}) &&
         !is_one_of(name, {"KAFKA_VERSION", "KAFKA_HOME", "KAFKA_DEBUG", "KAFKA_DATA"});
}

bool defines_node(const Properties& environment) {
  const auto has = [&](const std::string& name) {
    return !environment.value("KAFKA_" + name).empty() || !environment.value("KAFKA_CFG_" + name).empty();
  };
  const bool has_identity = to_number<int>(environment.value("KAFKA_BROKER_ID")) ||
                            is_unknown(environment.value("KAFKA_BROKER_ID")) ||
                            environment.contains("KAFKA_CFG_BROKER_ID") || environment.contains("BROKER_ID_COMMAND") ||
                            environment.contains("HOSTNAME_COMMAND");
  return has("PROCESS_ROLES") ||
         (has("ZOOKEEPER_CONNECT") &&
          (has_identity || has("LISTENERS") || has("ADVERTISED_LISTENERS") || has("ADVERTISED_HOST_NAME")));
}

void run_kafka_image(Startup& startup) {
  using enum Image::Vendor;
  switch (startup.image().vendor) {
    case kApache: return run_apache(startup);
    case kConfluent:
    case kConfluentLocal: return run_confluent(startup);
    case kBitnami: return run_bitnami_kafka(startup);
    case kWurstmeister: return run_wurstmeister(startup);
    case kDebezium: return run_debezium(startup);
    case kUbuntu: return run_ubuntu(startup);
    case kSpotify: return run_spotify(startup);
    case kSingleKraft: return run_single_kraft(startup);
    case kSingleZookeeper: return run_single_zookeeper(startup);
    case kStrimzi: return;  // it has no default command
    case kUnknown: return run_unrecognised(startup);
  }
}

}  // namespace kraftsim::tools::containers
