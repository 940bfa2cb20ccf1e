// The programs that a container's script can run: Kafka's start scripts and tools, and other scripts.
#include <utility>

#include <fmt/format.h>

#include "sim/ops/config/detail/containers/filters.hpp"
#include "sim/ops/config/detail/containers/known_programs.hpp"
#include "sim/ops/config/detail/containers/startup.hpp"
#include "sim/ops/config/secrets.hpp"

namespace kraftsim::tools::containers {

std::string Startup::find_program(const std::string& name) {
  for (const std::string directory : {"", "/usr/local/bin/", "/usr/bin/", "/"}) {
    const bool is_searched = directory.empty() || (directory == "/" ? !name.starts_with('/') : !contains(name, "/"));
    if (is_searched && read_file(directory + name)) return absolute(directory + name);
  }
  return absolute(name);
}

Status Startup::run_program(const Words& command) {
  const std::string path = find_program(command.front());
  // Scripts append to the image's own scripts, so only a mounted file replaces one of them.
  const std::optional<Container::MountedFile> file = mounted(path);
  if (!(file && file->content) &&
      (run_kafka_tool(command) || run_image_script(command) || edit_with_bitnami_library(command))) {
    return Status::kSuccess;
  }
  const std::optional<std::string> script = read_file(path);
  if (script && !script->starts_with("${") &&
      (!script->starts_with("#!") || contains(script->substr(0, script->find('\n')), "sh"))) {
    return run_child(*script, command);
  }
  run_unknown_program(command);
  return Status::kPresumedSuccess;
}

void Startup::run_unknown_program(const Words& command) {
  const std::string_view name = tool_name(command.front());
  record(command);
  print(placeholder("OUTPUT") + "\n");
  if (is_standard_program(name)) return;
  if (command.front().ends_with(".sh") || contains(command.front(), "/") || is_unknown(name) ||
      contains_any(name, {"start", "entrypoint", "supervisord"}))
    outcome_.unread_scripts.push_back(command.front());
  for (const std::string& argument : words_from(command, 1)) {
    if (argument.ends_with(".properties") || argument.ends_with(".cfg"))
      write_file(argument, placeholder("OUTPUT") + "\n");
  }
}

Status Startup::source_file(const Words& command) {
  const std::string path = absolute(command.front());
  if (!is_supplied(path)) return run_image_script(command) ? Status::kSuccess : Status::kPresumedSuccess;
  const std::string script = content_of(path);
  if (script.starts_with("${") || contains(script, "\n${OUTPUT}")) {
    throw StartupError(fmt::format("its script reads variables from {}, which is not in the input; supply that file",
                                   printable_value("path", path)));
  }
  return evaluate(script);
}

bool Startup::run_kafka_tool(const Words& command) {
  const std::string_view name = tool_name(command.front());
  const Words arguments = words_from(command, 1);
  const Words operands = Options(arguments, "").operands;
  const auto main_class = std::ranges::find(arguments, "kafka.Kafka");
  if (name == "kafka-server-start") {
    run_server_start(arguments);
  } else if (is_one_of(name, {"kafka-run-class", "java"}) && main_class != arguments.end()) {
    run_server_start(Words(main_class + 1, arguments.end()));
  } else if (name == "kafka-storage") {
    record(command);
    run_storage_tool(arguments);
  } else if (name == "zookeeper-server-start" && !operands.empty()) {
    start_zookeeper(read_settings(operands.front()), {});
  } else if (name == "zkServer" && !operands.empty() && operands.front().starts_with("start")) {
    if (operands.size() > 1) {
      start_zookeeper(read_settings(operands[1]), {});
    } else {
      run_zookeeper_image(*this);
    }
  } else if (name == "start-zookeeper") {
    run_kubernetes_zookeeper(*this, arguments);
  } else {
    return false;
  }
  return true;
}

bool Startup::run_image_script(const Words& command) {
  const std::string& path = command.front();
  const std::string_view name = base_name(path);
  const bool is_zookeeper = image_.product == Image::Product::kZookeeper;
  const bool is_confluent = path.starts_with("/etc/confluent/docker/");
  const auto run_default = [&] { is_zookeeper ? run_zookeeper_image(*this) : run_kafka_image(*this); };
  if (is_one_of(name, {"entrypoint.sh", "docker-entrypoint.sh", "app-entrypoint.sh", "__cacert_entrypoint.sh"}) &&
      image_.vendor != Image::Vendor::kUnknown && !is_supplied(absolute(path))) {
    if (command.size() > 1 && command[1] != "start") {
      invoke(words_from(command, 1));
    } else {
      run_default();
    }
  } else if (is_confluent && name == "configure" && !is_zookeeper) {
    configure_confluent(*this);
  } else if (is_confluent && name == "launch" && !is_zookeeper && image_.vendor != Image::Vendor::kUnknown) {
    start_kafka(read_settings(kConfluentFile));
  } else if ((is_confluent || path.starts_with("/etc/kafka/docker/")) && is_one_of(name, {"run", "launch"})) {
    for (const std::string& argument : words_from(command, 1)) {
      if (const std::string variable = assigned_name(argument); !variable.empty())
        set_environment(variable, argument.substr(argument.find('=') + 1), script_origin());
    }
    run_default();
  } else if ((name == "run.sh" && image_.vendor == Image::Vendor::kBitnami && !is_supplied(absolute(path))) ||
             (name == "start-kafka.sh" && !is_supplied(absolute(path)))) {
    run_default();
    return outcome_.kafka || outcome_.zookeeper;
  } else {
    return is_confluent || path.starts_with("/etc/kafka/docker/") || path.starts_with("/opt/bitnami/scripts/") ||
           name == "zkGenConfig.sh";
  }
  return true;
}

/// Many entrypoints write every KAFKA_ variable to the configuration, in a loop that cannot be evaluated. Nothing
/// unless the variables define the node unambiguously and agree with the lines of the file that are known.
std::optional<Properties> Startup::settings_of_mapping_script(const std::string& path) {
  if (!defines_node(container_.environment) ||
      !scripts_mention({"${!KAFKA_", "compgen -e", "compgen -v", "$(env", "`env", "env |", "env|", "$(printenv)"})) {
    return std::nullopt;
  }
  const std::string original = content_of(path);
  std::string known;
  bool has_unknown_keys = false;
  for (const std::string& line : split_lines(original)) {
    if (line.starts_with("${/")) return std::nullopt;  // the content of a file that is not in the input
    if (is_unknown(line.substr(0, line.find('=')))) {
      has_unknown_keys = true;
    } else {
      known += line + "\n";
    }
  }
  if (!has_unknown_keys) return std::nullopt;
  write_file(path, known);
  Properties settings = read_settings(path);
  write_file(path, original);

  Properties mapped = settings_of_either_prefix(*this);
  const bool is_kraft = !mapped.value("process.roles").empty();
  if (is_kraft && release_ && release_->major >= 4) mapped.erase("zookeeper.connect");
  // Given both, the script chooses the metadata mode.
  if (is_kraft == !mapped.value("zookeeper.connect").empty()) return std::nullopt;
  if (!mapped.contains("node.id") && !mapped.contains("broker.id")) return std::nullopt;
  if (!is_kraft && settings.contains("process.roles")) return std::nullopt;
  for (const auto& [key, text] : mapped) {
    const bool is_written = settings.contains(key) && settings.origin(key).kind != Origin::Kind::kDefault;
    if (is_written && !is_unknown(settings.value(key)) && settings.value(key) != text) return std::nullopt;
  }
  settings.overlay(mapped);
  assume("a script that cannot be evaluated writes each KAFKA_ variable to the configuration and adds no other setting",
         kWithholdsPass);
  return settings;
}

/// The working directory of an unrecognised image is unknown, so a relative path is matched against the mounts.
std::string Startup::configuration_path(const std::string& given) {
  std::string path = absolute(given);
  const bool has_known_base =
      image_.vendor != Image::Vendor::kUnknown || !container_.working_directory.empty() || scripts_mention({"cd "});
  if (given.starts_with('/') || is_unknown(given) || has_known_base || is_supplied(path)) return path;
  Words parts = split_words(given, "/");
  std::erase_if(parts, [](const std::string& part) { return part == "." || part == ".."; });
  const std::string ending = "/" + join_words(parts, "/");
  Words found;
  for (const auto& [mount, volume] : container_.mount_points) {
    for (const std::string& file : {mount, mount + "/" + std::string(base_name(given))}) {
      if (file.ends_with(ending) && read_file(file)) found.push_back(file);
    }
  }
  if (found.size() == 1) {
    assume("the relative path of the configuration leads to the only mounted file that matches it");
    return found.front();
  }
  if (read_file(path)) return path;
  throw StartupError(
      fmt::format("it reads its configuration from {}, relative to a working directory that only the "
                  "image knows; set the container's working directory, or import that file",
                  printable_value("path", given)));
}

void Startup::run_server_start(const Words& arguments) {
  const Words rest = words_from(arguments, !arguments.empty() && arguments.front() == "-daemon" ? 1 : 0);
  if (rest.empty()) throw StartupError("expected a configuration file after kafka-server-start, found none");
  const std::string path = configuration_path(rest.front());
  const bool is_from_image = !is_supplied(path);
  std::optional<Properties> mapped = settings_of_mapping_script(path);
  Properties settings = mapped ? std::move(*mapped) : read_settings(path);
  if (std::ranges::any_of(rest, [](const std::string& word) { return word.starts_with("${"); })) {
    throw StartupError("the arguments of kafka-server-start are only known at run time");
  }
  for (const std::string& each : option_values(rest, {"--override"})) {
    const std::size_t equals = each.find('=');
    if (equals == std::string::npos) continue;
    settings.set(each.substr(0, equals), each.substr(equals + 1), script_origin());
  }
  const auto is_explicit = [&](std::string_view key) {
    return settings.contains(key) && settings.origin(key).kind != Origin::Kind::kDefault;
  };
  if (is_from_image && image_.vendor == Image::Vendor::kUnknown) {
    if (!is_explicit("zookeeper.connect") && !is_explicit("controller.quorum.voters") &&
        !is_explicit("controller.quorum.bootstrap.servers")) {
      throw StartupError(fmt::format("its configuration {} is inside an unrecognised image; import that file",
                                     printable_value("path", path)));
    }
    assume("an unrecognised image contains the configuration files of Kafka's distribution", kWithholdsPass);
  }
  start_kafka(std::move(settings));
}

void Startup::run_storage_tool(const Words& arguments) {
  if (arguments.empty() || arguments.front() != "format") return print(placeholder("UUID") + "\n");
  const Words ids = option_values(arguments, {"-t", "--cluster-id"});
  if (ids.empty()) return;
  outcome_.cluster_id = ids.back();
  outcome_.cluster_id_origin = script_origin();
  outcome_.is_standalone =
      std::ranges::any_of(arguments, [](const std::string& word) { return word == "--standalone" || word == "-s"; });
  outcome_.initial_controllers =
      split_words(join_words(option_values(arguments, {"-I", "--initial-controllers"})), ", ");
}

/// The functions of Bitnami's libkafka.sh and libfile.sh that the init container of its Helm chart calls.
bool Startup::edit_with_bitnami_library(const Words& command) {
  const std::string& name = command.front();
  if (name == "replace_in_file" && command.size() > 3) {
    invoke({"sed", "-E", "-i", "s\x01" + command[2] + "\x01" + command[3] + "\x01g", command[1]});
  } else if (name == "kafka_server_conf_set" && command.size() == 3) {
    const std::string path = value("KAFKA_CONF_FILE");
    write_file(path, content_of(path) + "\n" + command[1] + "=" + command[2] + "\n");
  } else if (name == "kafka_common_conf_set" && command.size() == 4) {
    write_file(command[1], content_of(command[1]) + "\n" + command[2] + "=" + command[3] + "\n");
  } else {
    return false;
  }
  return true;
}

}  // namespace kraftsim::tools::containers
