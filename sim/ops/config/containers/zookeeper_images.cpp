// How the entrypoint of each ZooKeeper image turns variables and mounted files into a zoo.cfg.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/detail/containers/startup.hpp"
#include "sim/ops/config/zoo_cfg.hpp"
#include "sim/ops/limits.hpp"

namespace kraftsim::tools::containers {
namespace {

/// Numbers the servers from 1, unless an entry ends with "::ID" (Bitnami).
void add_servers(Startup& startup, Properties& settings, std::string_view variable, std::string_view separators) {
  int position = 0;
  for (const std::string& server : split_words(startup.environment(variable), separators)) {
    const Words parts = split_at(strip(server), "::");
    const int id = (parts.size() == 2 ? to_number<int>(parts.back()) : std::nullopt).value_or(++position);
    set_zoo_cfg_entry(settings, fmt::format("server.{}", id), parts.front(), startup.origin_of(variable));
  }
}

/// Entries of the form key=value.
void add_entries(Startup& startup, Properties& settings, std::string_view variable) {
  for (const std::string& entry : split_words(startup.environment(variable))) {
    const std::size_t equals = entry.find('=');
    if (equals != std::string::npos)
      set_zoo_cfg_entry(settings, entry.substr(0, equals), entry.substr(equals + 1), startup.origin_of(variable));
  }
}

/// Servers named PREFIX<number>, numbered from `first`.
void add_numbered_servers(Startup& startup, Properties& settings, const std::string& count, const std::string& prefix,
                          int first, const Origin& origin) {
  const int servers = to_number<int>(count).value_or(0);
  if (servers < 1 || servers > kMaxDeployedNodes) {
    throw StartupError(
        fmt::format("expected a number of ZooKeeper servers from 1 to {}, found another value", kMaxDeployedNodes));
  }
  for (int i = 0; servers > 1 && i < servers; ++i) {
    startup.work().spend(sizeof(Origin) + prefix.size() + origin.source.size());
    settings.set(fmt::format("server.{}", i + 1), fmt::format("{}{}:2888:3888", prefix, first + i), origin);
  }
}

/// Each variable is `prefix` and a fixed name. An empty default leaves the key unset.
void set_timing(Startup& startup, Properties& settings, const std::string& prefix, std::string_view tick,
                std::string_view init, std::string_view sync) {
  startup.set_from(settings, keys::kTickTime.name, prefix + "TICK_TIME", tick);
  startup.set_from(settings, keys::kInitLimit.name, prefix + "INIT_LIMIT", init);
  startup.set_from(settings, keys::kSyncLimit.name, prefix + "SYNC_LIMIT", sync);
}

/// Source: 31z4/zookeeper-docker, docker-entrypoint.sh and Dockerfile.
Properties official_zoo_cfg(Startup& startup) {
  Properties settings;
  startup.set_from(settings, "dataDir", "ZOO_DATA_DIR", "/data");
  startup.set_from(settings, "dataLogDir", "ZOO_DATA_LOG_DIR", "/datalog");
  set_timing(startup, settings, "ZOO_", "2000", "5", "2");
  add_entries(startup, settings, "ZOO_SERVERS");
  add_entries(startup, settings, "ZOO_CFG_EXTRA");
  return settings;
}

/// Source: confluentinc/kafka-images 7.9, zookeeper/include/etc/confluent/docker/zookeeper.properties.template.
Properties confluent_zoo_cfg(Startup& startup) {
  Properties settings;
  settings.set("dataDir", "/var/lib/zookeeper/data", startup.image_default());
  settings.set("dataLogDir", "/var/lib/zookeeper/log", startup.image_default());
  add_servers(startup, settings, "ZOOKEEPER_SERVERS", ";");
  // The script `configure` in the same directory sets the limits of an ensemble.
  const bool is_ensemble = !startup.environment("ZOOKEEPER_SERVERS").empty();
  set_timing(startup, settings, "ZOOKEEPER_", "", is_ensemble ? "10" : "", is_ensemble ? "5" : "");
  constexpr std::pair<const char*, const char*> kKeys[] = {
      {"clientPort", "ZOOKEEPER_CLIENT_PORT"},
      {keys::kMinSessionTimeout.name, "ZOOKEEPER_MIN_SESSION_TIMEOUT"},
      {keys::kMaxSessionTimeout.name, "ZOOKEEPER_MAX_SESSION_TIMEOUT"},
      {"snapCount", "ZOOKEEPER_SNAP_COUNT"},
      {"cnxTimeout", "ZOOKEEPER_CNX_TIMEOUT"},
      {"forceSync", "ZOOKEEPER_FORCE_SYNC"},
      {"leaderServes", "ZOOKEEPER_LEADER_SERVES"},
      {"jute.maxbuffer", "ZOOKEEPER_JUTE_MAX_BUFFER"}};
  for (const auto& [key, variable] : kKeys) startup.set_from(settings, key, variable);
  return settings;
}

/// Source: bitnami/containers, libzookeeper.sh and zookeeper-env.sh.
Properties bitnami_zoo_cfg(Startup& startup) {
  Properties settings;
  settings.set("dataDir", "/bitnami/zookeeper/data", startup.image_default());
  set_timing(startup, settings, "ZOO_", "2000", "10", "5");
  startup.set_from(settings, "clientPort", "ZOO_PORT_NUMBER", "2181");
  startup.set_from(settings, keys::kMaxSessionTimeout.name, "ZOO_MAX_SESSION_TIMEOUT", "40000");
  startup.set_from(settings, "peerType", "ZOO_PEER_TYPE");
  if (contains(startup.environment("ZOO_SERVERS"), "server.")) {
    add_entries(startup, settings, "ZOO_SERVERS");
  } else {
    add_servers(startup, settings, "ZOO_SERVERS", ";, \n");
  }
  return settings;
}

/// The settings of ZooKeeper's conf/zoo_sample.cfg.
Properties sample_zoo_cfg(Startup& startup) {
  Properties settings;
  settings.set(keys::kTickTime.name, "2000", startup.image_default());
  settings.set(keys::kInitLimit.name, "10", startup.image_default());
  settings.set(keys::kSyncLimit.name, "5", startup.image_default());
  return settings;
}

/// "zk-" for the pod zk-0.
std::string pod_prefix(Startup& startup) {
  const std::string host = startup.value("HOSTNAME");
  return host.substr(0, host.rfind('-') + 1);
}

Properties unrecognised_zoo_cfg(Startup& startup) {
  startup.assume("an unrecognised image runs a ZooKeeper server and reads the variables of the common images");
  Properties settings;
  for (const std::string prefix : {"ZK_", "ZOOKEEPER_", "ZOO_"}) set_timing(startup, settings, prefix, "", "", "");
  add_servers(startup, settings, "ZOOKEEPER_SERVERS", ";");
  add_entries(startup, settings, "ZOO_SERVERS");
  if (const std::string count = startup.environment("ZK_REPLICAS"); !count.empty()) {
    add_numbered_servers(startup, settings, count, pod_prefix(startup), 0, startup.origin_of("ZK_REPLICAS"));
  }
  return settings;
}

Properties generated_zoo_cfg(Startup& startup) {
  using enum Image::Vendor;
  switch (startup.image().vendor) {
    case kApache: return official_zoo_cfg(startup);
    case kConfluent: return confluent_zoo_cfg(startup);
    case kBitnami: return bitnami_zoo_cfg(startup);
    case kWurstmeister: return sample_zoo_cfg(startup);
    case kDebezium: {
      Properties settings = sample_zoo_cfg(startup);
      startup.default_environment("SERVER_COUNT", "1");
      add_numbered_servers(startup, settings, startup.value("SERVER_COUNT"), "zookeeper-", 1,
                           startup.origin_of("SERVER_COUNT"));
      return settings;
    }
    default: return unrecognised_zoo_cfg(startup);
  }
}

/// The variable from which the entrypoint writes myid. Empty if the entrypoint is unknown.
std::string_view id_variable(Image::Vendor vendor) {
  using enum Image::Vendor;
  switch (vendor) {
    case kApache: return "ZOO_MY_ID";
    case kConfluent: return "ZOOKEEPER_SERVER_ID";
    case kBitnami: return "ZOO_SERVER_ID";
    case kDebezium: return "SERVER_ID";
    default: return {};
  }
}

/// Adds the server's id, or that it is standalone, unless a command or a variable that is not evaluated may change it.
Properties with_membership(Startup& startup, Properties settings) {
  const Container& container = startup.container();
  const std::string_view variable = id_variable(startup.image().vendor);
  const auto may_list_servers = [&](const auto& entry) {
    const auto& [name, value] = entry;
    if (!name.starts_with("ZOO") || name == variable) return false;
    return contains(name, "DYNAMIC") || (contains(name, "SERVER_") && contains(value, ":")) ||
           (contains_any(name, {"SERVERS", "CFG"}) && has_placeholder(value));
  };
  if (variable.empty() || !container.entrypoint.empty() || !container.command.empty() || !container.init.empty() ||
      settings.contains("dynamicConfigFile") || std::ranges::any_of(container.environment, may_list_servers)) {
    return settings;
  }
  if (listed_zookeeper_servers(settings).size() < 2) {
    settings.set(kZookeeperStandaloneKey, "true", container.origin);
  } else if (!startup.environment(variable).empty() && !startup.read_file(settings.value("dataDir") + "/myid")) {
    startup.set_from(settings, kZookeeperIdKey, variable);
  }
  return settings;
}

}  // namespace

void run_zookeeper_image(Startup& startup) {
  std::string id;
  for (const std::string_view name : {"ZOO_MY_ID", "ZOO_SERVER_ID", "ZOOKEEPER_SERVER_ID", "SERVER_ID"}) {
    if (id.empty()) id = startup.environment(name);
  }
  for (const std::string directory : {"/conf", "/opt/bitnami/zookeeper/conf", "/opt/zookeeper/conf", "/zookeeper/conf",
                                      "/opt/zookeeper-3.4.13/conf"}) {
    const std::string path = directory + "/zoo.cfg";
    if (!startup.is_supplied(path)) continue;
    return startup.start_zookeeper(with_membership(startup, startup.read_settings(path)), id);
  }
  startup.start_zookeeper(with_membership(startup, generated_zoo_cfg(startup)), id);
}

/// Source: kow3ns/kubernetes-zookeeper, docker/scripts/start-zookeeper.
void run_kubernetes_zookeeper(Startup& startup, const Words& arguments) {
  constexpr std::pair<std::string_view, const char*> kKeys[] = {
      {"--tick_time", keys::kTickTime.name},
      {"--init_limit", keys::kInitLimit.name},
      {"--sync_limit", keys::kSyncLimit.name},
      {"--data_dir", "dataDir"},
      {"--client_port", "clientPort"},
      {"--min_session_timeout", keys::kMinSessionTimeout.name},
      {"--max_session_timeout", keys::kMaxSessionTimeout.name}};
  const Origin& origin = startup.container().command_origin;
  Properties settings = sample_zoo_cfg(startup);
  for (const std::string& argument : arguments) {
    const Words parts = split_at(argument, "=");
    if (parts.front() == "--servers")
      add_numbered_servers(startup, settings, parts.back(), pod_prefix(startup), 0, origin);
    for (const auto& [option, key] : kKeys) {
      if (parts.front() == option) settings.set(key, parts.back(), origin);
    }
  }
  startup.start_zookeeper(std::move(settings), {});
}

bool defines_zookeeper_server(const Properties& environment) {
  const bool has_id = environment.contains("ZOO_MY_ID") || environment.contains("ZOO_SERVER_ID") ||
                      environment.contains("ZOOKEEPER_SERVER_ID");
  return !defines_node(environment) &&
         (has_id || (environment.contains("ZOOKEEPER_CLIENT_PORT") && environment.contains("ZOOKEEPER_TICK_TIME")));
}

}  // namespace kraftsim::tools::containers
