// The environment and the files that a starting container sees.
#include "sim/ops/config/detail/containers/startup.hpp"

#include <ranges>
#include <utility>

#include <fmt/format.h>

#include "sim/ops/config/detail/containers/known_programs.hpp"
#include "sim/ops/config/secrets.hpp"
#include "sim/ops/log_file.hpp"

namespace kraftsim::tools::containers {
namespace {

std::string parent_path(const std::string& path) { return path.substr(0, path.rfind('/')); }

}  // namespace

Startup::Startup(const Container& container, Image image, WorkLimit& work)
    : Shell(work, container.command_origin.source.empty() ? container.origin : container.command_origin),
      container_(container),
      image_(std::move(image)),
      release_(image_.release(container.image_origin)) {
  if (image_.vendor != Image::Vendor::kUnknown) return;
  const Origin reason = Origin::assumed("KAFKA_VERSION is the release in an unrecognised image");
  std::optional<Release> named = parse_release(container.environment.value("KAFKA_VERSION"), reason);
  if (named && is_kafka_release(*named)) release_ = std::move(named);
}

void Startup::start() {
  for (const Container& init : container_.init) run_init_container(init);
  run_command();
}

void Startup::run_init_container(const Container& init) {
  Startup other(init, identify_image(init.image), work());
  for (const auto& [name, text] : shared_files_) work().spend(name.size() + text.size());
  work().spend(line_origins_.size() * sizeof(Origin));
  other.shared_files_ = shared_files_;
  other.line_origins_ = line_origins_;
  const auto ignore = [&](std::string text) {
    outcome_.is_exact = false;
    const bool may_edit_configuration = !init.shared_volumes.empty() && !shared_files_.empty();
    outcome_.notes.push_back(
        {Note::Kind::kIgnored, std::move(text), "init container", init.origin, may_edit_configuration});
  };
  try {
    other.run_command();
  } catch (const StartupError&) {
    work().spend(0);
  }
  init_commands_.push_back(other.all_commands().back());
  if (!other.is_complete_) return ignore("an init container whose script cannot be evaluated");
  for (const auto& [path, content] : other.written_files()) {
    work().spend(init.shared_volumes.size() * path.size());
    if (const auto name = other.shared_name(path); name && content) shared_files_[*name] = *content;
  }
  if (!other.outcome_.unread_scripts.empty()) ignore("a script that is not in the input");
  line_origins_ = std::move(other.line_origins_);
  if (other.outcome_.cluster_id.empty()) return;
  outcome_.cluster_id = other.outcome_.cluster_id;
  outcome_.cluster_id_origin = other.outcome_.cluster_id_origin;
  outcome_.is_standalone = other.outcome_.is_standalone;
  outcome_.initial_controllers = other.outcome_.initial_controllers;
}

void Startup::run_command() {
  change_directory(image_.vendor == Image::Vendor::kApache ? "/" : image_.home());
  change_directory(container_.working_directory);
  set_environment("HOSTNAME", container_.hostname.empty() ? placeholder("HOSTNAME") : container_.hostname,
                  container_.origin);
  set_environment("KAFKA_HOME", image_.home(), image_default());
  for (const auto& [name, text] : container_.environment)
    set_environment(name, text, container_.environment.origin(name));
  Words command = container_.entrypoint;
  command.insert(command.end(), container_.command.begin(), container_.command.end());
  const bool has_own_entrypoint = container_.entrypoint.empty();
  if (has_own_entrypoint && !command.empty()) {
    // The images of these tools have them as their entrypoint.
    Words of_tool = command;
    of_tool.insert(of_tool.begin(), image_.name);
    if (controls_containers(of_tool)) record(std::move(of_tool));
  }
  // The arguments of an unknown entrypoint are not a command.
  const bool has_only_arguments =
      has_own_entrypoint && !command.empty() && (command.front().starts_with('-') || command.front() == "start");
  for (const std::string script : {"/etc/confluent/docker/run", "/etc/kafka/docker/run"}) {
    // A mount can replace the image's default command.
    if (const auto file = command.empty() ? mounted(script) : std::nullopt; file && file->content) command = {script};
  }
  if (!command.empty() && !has_only_arguments) {
    invoke(command);
  } else if (image_.product == Image::Product::kZookeeper || defines_zookeeper_server(container_.environment)) {
    run_zookeeper_image(*this);
  } else {
    run_kafka_image(*this);
  }
  is_complete_ = true;
}

std::vector<ContainerCommands> Startup::all_commands() const {
  std::vector<ContainerCommands> all = init_commands_;
  all.push_back({&container_, script_origin(), commands(), !outcome_.unread_scripts.empty()});
  if (!is_complete_) {
    const std::string text = join_words(container_.entrypoint) + " " + join_words(container_.command);
    all.back().commands.push_back({{"eval", text, scripts()}, "/", ScriptCommand::Reach::kNotAtFirstStart});
  }
  return all;
}

void Startup::keep_variables() {
  for (const auto& [name, variable] : variables()) {
    if (variable.is_exported && !variable.values.empty())
      outcome_.variables.set(name, variable.values.front(), variable.origin);
  }
}

bool Startup::mentions_server() const {
  return scripts_mention({"kafka-server-start", "zookeeper-server-start", "start-foreground", "/docker/run",
                          "/docker/launch", "/kafka/run.sh", "start-kafka.sh"});
}

std::string Startup::environment(std::string_view name) {
  const auto found = variables().find(name);
  return found != variables().end() && found->second.is_exported ? value(name) : "";
}

Origin Startup::origin_of(std::string_view variable) const {
  const auto found = variables().find(variable);
  return found == variables().end() ? image_default() : found->second.origin;
}

void Startup::default_environment(const std::string& name, std::string text) {
  if (environment(name).empty()) set_environment(name, std::move(text), image_default());
}

void Startup::set_from(Properties& settings, const std::string& key, std::string_view variable,
                       std::string_view fallback) {
  if (std::string text = environment(variable); !text.empty()) {
    settings.set(key, std::move(text), origin_of(variable));
  } else if (!fallback.empty()) {
    settings.set(key, std::string(fallback), image_default());
  }
}

void Startup::assume(std::string text, bool withholds_pass) {
  outcome_.is_exact = false;
  outcome_.notes.push_back({Note::Kind::kAssumed, std::move(text), {}, container_.origin, withholds_pass});
}

std::optional<Container::MountedFile> Startup::mounted(const std::string& path) const {
  return container_.mounted && !is_unknown(path) ? container_.mounted(path) : std::nullopt;
}

std::optional<std::string> Startup::shared_name(const std::string& path) const {
  for (const auto& [mount, volume] : std::views::reverse(container_.shared_volumes)) {
    if (path == mount || path.starts_with(mount + "/")) return volume + path.substr(mount.size());
  }
  return std::nullopt;
}

std::optional<std::string> Startup::original_file(const std::string& path) {
  if (const std::optional<Container::MountedFile> file = mounted(path); file && file->content) {
    int number = file->content->first_line;
    for (const std::string& line : split_lines(file->content->text)) {
      work().spend(line.size() + sizeof(Origin) + file->content->name.size());
      line_origins_[line] = Origin::file(file->content->name, number++);
    }
    return file->content->text;
  }
  work().spend(container_.shared_volumes.size() * path.size());
  if (const std::optional<std::string> name = shared_name(path)) {
    if (const auto found = shared_files_.find(*name); found != shared_files_.end()) return found->second;
    if (!container_.init.empty()) return std::nullopt;
  }
  if (path == "/etc/hostname")
    return (container_.hostname.empty() ? placeholder("HOSTNAME") : container_.hostname) + "\n";
  const std::optional<Properties> shipped = shipped_file(path, *this);
  if (!shipped || exists_unread(path) == Status::kSuccess || is_supplied(path)) return std::nullopt;
  // Scripts often enable these commented lines with sed.
  return std::string(shipped->contains("listeners") ? "" : "#listeners=PLAINTEXT://:9092\n") +
         (shipped->contains("advertised.listeners") ? "" : "#advertised.listeners=PLAINTEXT://your.host.name:9092\n") +
         text_of(*shipped);
}

Status Startup::exists_unread(const std::string& path) {
  if (written_files().contains(path)) return Status::kFailure;
  if (const std::optional<Container::MountedFile> file = mounted(path)) return status_of(file->is_exact);
  // The evaluation follows the first start, when the data directories are empty.
  const bool is_state = shared_name(path) || contains_any(path, {"/tmp/", "/data/", "/var/lib/", "/bitnami/kafka/",
                                                                 "/.", "meta.properties", "myid"});
  return is_state ? Status::kFailure : Status::kUnknown;
}

bool Startup::is_supplied(const std::string& path) {
  if (const auto written = written_files().find(path); written != written_files().end())
    return written->second.has_value();
  if (const std::optional<std::string> name = shared_name(path);
      name && (shared_files_.contains(*name) || container_.shared_volumes.contains(path)))
    return true;
  const std::optional<Container::MountedFile> file = mounted(path);
  if (!file || file->content || file->is_exact) return file.has_value();
  const std::string directory = parent_path(path);
  const std::optional<Container::MountedFile> above = mounted(directory);
  return !above || above->is_exact;
}

std::string Startup::text_of(const Properties& settings) {
  std::string text;
  for (const auto& [key, setting] : settings) {
    const std::string line = property_line(key, setting);
    line_origins_[line] = settings.origin(key);
    work().spend(line.size() + sizeof(Origin));
    text += line + "\n";
  }
  return text;
}

void Startup::write_settings(std::string_view path, const Properties& settings) { write_file(path, text_of(settings)); }

Properties Startup::read_settings(std::string_view path) {
  const std::string name = printable_value("path", absolute(path));
  const std::string text = content_of(path);
  const Words lines = split_lines(text);
  for (const std::string& line : lines) {
    if (!line.starts_with("${")) continue;
    const std::string source = first_placeholder(line);
    if (source.starts_with("${/")) {
      throw StartupError(
          fmt::format("it reads its configuration from {}, which is not in the input; supply the mounted file or its "
                      "ConfigMap, or import the file itself",
                      printable_value("path", source.substr(2, source.size() - 3))));
    }
    throw StartupError(
        fmt::format("its configuration {} is written in a way that cannot be evaluated; import that file from the "
                    "running container",
                    name));
  }
  Properties settings;
  try {
    settings = parse_properties({.name = name, .text = text});
  } catch (const FileError& error) {
    throw StartupError(error.what());
  }
  for (auto& [key, origin] : settings.origins) {
    const auto index = static_cast<std::size_t>(origin.line - 1);
    const auto known = index < lines.size() ? line_origins_.find(lines[index]) : line_origins_.end();
    origin = known != line_origins_.end() ? known->second : script_origin();
  }
  return settings;
}

void Startup::start_kafka(Properties settings) {
  if (outcome_.kafka && *outcome_.kafka != settings) {
    throw StartupError(
        "its script starts Kafka with more than one configuration, or chooses one at run time; import the "
        "server.properties of each running node");
  }
  outcome_.kafka = std::move(settings);
  keep_variables();
}

void Startup::start_zookeeper(Properties settings, std::string id) {
  if (outcome_.zookeeper && *outcome_.zookeeper != settings) {
    throw StartupError("its script starts ZooKeeper with more than one configuration, or chooses one at run time");
  }
  if (const auto stored = read_file(settings.value("dataDir") + "/myid")) id = strip(*stored);
  outcome_.zookeeper = std::move(settings);
  outcome_.zookeeper_id = std::move(id);
  keep_variables();
}

}  // namespace kraftsim::tools::containers
