// Follows the startup of one container, from its command to the servers that it starts.
// It adds mounted files, Kafka's tools and the entrypoints of known images to the static shell.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/config/containers/container.hpp"
#include "sim/ops/config/detail/containers/image.hpp"
#include "sim/ops/config/detail/containers/shell.hpp"

namespace kraftsim::tools::containers {

/// The commands that run in one container, which must outlive this object.
struct ContainerCommands {
  const Container* container = nullptr;
  Origin origin{};
  std::vector<ScriptCommand> commands{};
  bool lacks_script = false;  // it runs a script that the input does not contain
};

/// What a container starts.
struct Outcome {
  std::optional<Properties> kafka{};
  std::optional<Properties> zookeeper{};
  std::string zookeeper_id{};
  std::string cluster_id{};  // with which the storage is formatted
  Origin cluster_id_origin{};
  bool generates_cluster_id = false;  // the image does, if it is given none
  bool is_standalone = false;         // formatted as the only voter of a dynamic quorum
  Words initial_controllers{};        // the voters of a dynamic quorum, as ID@HOST:PORT:DIRECTORY
  bool is_exact = true;               // no part of the startup was guessed
  Words unread_scripts{};             // scripts that it runs, but that the input does not contain
  std::vector<Deployment::Topic> topics{};
  std::vector<Note> notes{};
  Properties variables{};  // exported when a server starts
};

class Startup : public Shell {
 public:
  Startup(const Container& container, Image image, WorkLimit& work);
  /// Evaluates the init containers and the command. Throws StartupError.
  void start();

  [[nodiscard]] const Container& container() const { return container_; }
  [[nodiscard]] const Image& image() const { return image_; }
  [[nodiscard]] const std::optional<Release>& release() const { return release_; }
  Outcome& outcome() { return outcome_; }
  /// Those of the init containers and of the container itself, also after `start` has thrown.
  [[nodiscard]] std::vector<ContainerCommands> all_commands() const;
  /// Whether a script names a command that starts a server, whether or not it was reached.
  [[nodiscard]] bool mentions_server() const;

  /// The value of an exported variable, as the image's scripts see it. Empty if there is none.
  std::string environment(std::string_view name);
  [[nodiscard]] Origin origin_of(std::string_view variable) const;
  [[nodiscard]] Origin image_default() const { return Origin::default_of(image_.owner()); }
  /// Sets a variable that is unset or empty to a default of the image.
  void default_environment(const std::string& name, std::string text);
  /// Sets `key` to the variable's value, or else to `fallback`, a default of the image, unless that is empty too.
  void set_from(Properties& settings, const std::string& key, std::string_view variable,
                std::string_view fallback = {});
  void assume(std::string text, bool withholds_pass = false);

  /// Whether a script or a mount provides this file, or a mount that is not in the input provides its directory.
  bool is_supplied(const std::string& path);
  /// Throws StartupError if any part of the file is unknown.
  Properties read_settings(std::string_view path);
  void write_settings(std::string_view path, const Properties& settings);
  void start_kafka(Properties settings);
  void start_zookeeper(Properties settings, std::string id);

 private:
  std::optional<std::string> original_file(const std::string& path) override;
  Status exists_unread(const std::string& path) override;
  Status run_program(const Words& command) override;
  Status source_file(const Words& command) override;

  [[nodiscard]] std::optional<Container::MountedFile> mounted(const std::string& path) const;
  /// "VOLUME/PATH" if the path is in a volume that the pod's containers share.
  [[nodiscard]] std::optional<std::string> shared_name(const std::string& path) const;
  void run_init_container(const Container& init);
  void run_command();
  void keep_variables();
  std::string text_of(const Properties& settings);
  std::string find_program(const std::string& name);
  bool run_image_script(const Words& command);
  bool run_kafka_tool(const Words& command);
  std::string configuration_path(const std::string& given);
  void run_server_start(const Words& arguments);
  std::optional<Properties> settings_of_mapping_script(const std::string& path);
  void run_storage_tool(const Words& arguments);
  bool edit_with_bitnami_library(const Words& command);
  void run_unknown_program(const Words& command);

  const Container& container_;
  Image image_;
  std::optional<Release> release_;
  Outcome outcome_;
  std::vector<ContainerCommands> init_commands_;
  bool is_complete_ = false;                         // the command has been evaluated to its end
  std::map<std::string, std::string> shared_files_;  // written by init containers, by shared_name
  std::map<std::string, Origin> line_origins_;       // by text, so that a line keeps its origin when it is copied
};

/// The settings of a file in Kafka's distribution, such as config/server.properties. Nothing for any other path.
[[nodiscard]] std::optional<Properties> shipped_file(std::string_view path, const Startup& startup);

/// The default command of a Kafka image. Does nothing if an unknown image does not appear to run a node.
void run_kafka_image(Startup& startup);
inline constexpr std::string_view kConfluentFile = "/etc/kafka/kafka.properties";
/// Writes kConfluentFile.
void configure_confluent(Startup& startup);
/// The settings that KAFKA_ and KAFKA_CFG_ variables stand for, whichever prefix an entrypoint reads.
[[nodiscard]] Properties settings_of_either_prefix(Startup& startup);
/// Whether the variables configure a broker or controller, rather than a client.
[[nodiscard]] bool defines_node(const Properties& environment);

void run_bitnami_kafka(Startup& startup);

void run_zookeeper_image(Startup& startup);
/// The `start-zookeeper` script of the Kubernetes ZooKeeper images.
void run_kubernetes_zookeeper(Startup& startup, const Words& arguments);
[[nodiscard]] bool defines_zookeeper_server(const Properties& environment);

/// Whether a variable named KAFKA_* is meant as a Kafka setting, rather than for the JVM or a script.
[[nodiscard]] bool is_setting_variable(std::string_view name);

}  // namespace kraftsim::tools::containers
