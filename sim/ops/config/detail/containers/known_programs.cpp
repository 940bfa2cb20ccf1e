// The lists of programs, and the options with which a tool only reads. Source: the scripts in Kafka's bin directory.
#include "sim/ops/config/detail/containers/known_programs.hpp"

namespace kraftsim::tools::containers {
namespace {

/// Shell builtins, and programs that read files, wait, or change only owners and permissions.
constexpr std::string_view kHarmlessPrograms =
    " : . [ awk base64 basename break cat cd chgrp chmod chown compgen continue cub cut date declare df diff dig "
    "dirname"
    " du echo envsubst exit export expr false getent grep head host hostname id ip jq keytool let local ls mkdir nc"
    " netstat nslookup pgrep pidof ping printenv printf ps pwd read readlink readonly realpath return rev seq set shift"
    " shopt sleep sort source ss stat sync tail telnet test tr true typeset ub ulimit umask uname uniq unset wait"
    " wait-for wait-for-it wc which whoami ";

/// Tools that start or stop a server in the usual way, or that act as clients.
constexpr std::string_view kHarmlessTools =
    " kafka-acls kafka-broker-api-versions kafka-consumer-groups kafka-delegation-tokens kafka-dump-log"
    " kafka-get-offsets kafka-log-dirs kafka-mirror-maker kafka-server-start kafka-server-stop kafkacat kcat zkServer"
    " zookeeper-server-start zookeeper-server-stop ";

bool is_listed(std::string_view list, std::string_view name) {
  return !name.empty() && !contains(name, " ") && contains(list, " " + std::string(name) + " ");
}

bool is_client_tool(std::string_view name) {
  return is_listed(kHarmlessTools, name) || contains_any(name, {"-console-", "kafka-consumer-", "kafka-producer-",
                                                                "kafka-verifiable-", "connect-", "kafka_connect"});
}

/// Whether an administration tool only reads, or changes what does not affect replication.
bool only_reads(std::string_view name, const Words& arguments) {
  if (arguments.empty()) return !is_one_of(name, {"zookeeper-shell", "zkCli"});
  if (has_option(arguments, {"--list", "--describe", "--help", "--version"})) return true;
  if (name == "kafka-leader-election") return has_option(arguments, {"preferred", "PREFERRED"});
  if (name == "kafka-configs") {
    const Words changes =
        split_words(join_words(option_values(arguments, {"--add-config", "--delete-config"}), ","), ",");
    const auto is_unrelated = [](const std::string& change) {
      const std::string key = change.substr(0, change.find('='));
      return is_one_of(key,
                       {"retention.ms", "retention.bytes", "cleanup.policy", "compression.type", "max.message.bytes",
                        "segment.ms", "delete.retention.ms", "min.compaction.lag.ms", "message.timestamp.type"});
    };
    if (!changes.empty() && std::ranges::all_of(changes, is_unrelated)) return true;
    const Words types = option_values(arguments, {"--entity-type"});
    return has_option(arguments, {"--user", "--client"}) ||
           (!types.empty() && is_one_of(types.front(), {"users", "clients", "ips"}));
  }
  if (has_option(arguments, {"--verify"})) return true;
  // A word such as "info" is a subcommand unless it is the value of an option, such as the name of a topic.
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const bool is_value = i > 0 && arguments[i - 1].starts_with('-') && !contains(arguments[i - 1], "=");
    if (!is_value && is_one_of(arguments[i], {"describe", "cluster-id", "list-endpoints", "random-uuid", "info", "ls",
                                              "get", "stat", "list"}))
      return true;
  }
  return false;
}

}  // namespace

std::string_view tool_name(std::string_view path) {
  const std::string_view name = base_name(path);
  return name.ends_with(".sh") ? name.substr(0, name.size() - 3) : name;
}

Words option_values(const Words& arguments, std::initializer_list<std::string_view> names) {
  Words values;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::size_t equals = arguments[i].find('=');
    if (!is_one_of(std::string_view(arguments[i]).substr(0, equals), names)) continue;
    if (equals != std::string::npos) {
      values.push_back(arguments[i].substr(equals + 1));
    } else if (i + 1 < arguments.size()) {
      values.push_back(arguments[++i]);
    }
  }
  return values;
}

bool has_option(const Words& arguments, std::initializer_list<std::string_view> names) {
  return std::ranges::any_of(arguments,
                             [&](std::string_view word) { return is_one_of(word.substr(0, word.find('=')), names); });
}

bool is_standard_program(std::string_view name) {
  return is_listed(kHarmlessPrograms, name) || is_client_tool(name) || is_administration_tool(name) ||
         is_one_of(name, {"curl", "find", "kubectl"});
}

bool is_administration_tool(std::string_view name) {
  return is_one_of(name, {"kafka-cluster", "kafka-configs", "kafka-delete-records", "kafka-features",
                          "kafka-leader-election", "kafka-metadata-quorum", "kafka-preferred-replica-election",
                          "kafka-reassign-partitions", "kafka-remove-brokers", "kafka-run-class", "kafka-storage",
                          "kafka-topics", "kafkactl", "rpk", "topicctl", "zkCleanup", "zkCli", "zookeeper-shell"});
}

bool is_harmless(const Words& command) {
  const std::string_view name = tool_name(command.front());
  const Words arguments = words_from(command, 1);
  if (is_administration_tool(name)) return only_reads(name, arguments);
  if (name == "sort" && has_option(arguments, {"-o", "--output"})) return false;
  if (name == "awk" && contains_any(join_words(arguments), {"system(", "> \"", ">\""})) return false;
  if (name == "install" && has_option(arguments, {"-d"})) return true;
  if (name == "find") {
    const auto action = std::ranges::find_if(arguments, [](const auto& word) { return word.starts_with("-exec"); });
    if (has_option(arguments, {"-delete"})) return false;
    return action == arguments.end() || (action + 1 != arguments.end() && is_listed(kHarmlessPrograms, action[1]));
  }
  if (name == "sed")
    return std::ranges::none_of(arguments, [](const auto& word) {
      return word.starts_with("-i") || word.starts_with("--in-place") || word == "-Ei" || word == "-ri";
    });
  return is_listed(kHarmlessPrograms, name) || is_client_tool(name);
}

bool controls_containers(const Words& command) {
  return is_one_of(tool_name(command.front()), {"kubectl", "oc", "docker", "helm"}) &&
         has_option(command, {"apply", "cordon", "delete", "drain", "exec", "kill", "patch", "replace", "restart", "rm",
                              "scale", "set", "stop", "taint", "uninstall", "upgrade"});
}

}  // namespace kraftsim::tools::containers
