// Chooses the command that starts the engine, and remembers it, since finding it starts Java and reads every jar.
#include "sim/model/kafka_engine/detail/machine/launch.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <optional>

#include <fmt/format.h>

#include "sim/model/kafka_engine/detail/machine/installed_release.hpp"
#include "sim/model/kafka_engine/detail/machine/process_wide.hpp"
#include "sim/model/kafka_engine/detail/machine/tool.hpp"
#include "sim/model/kafka_engine/error.hpp"
#include "sim/model/kafka_engine/machine/cache.hpp"
#include "sim/model/kafka_engine/machine/environment.hpp"
#include "sim/model/kafka_engine/releases.hpp"

namespace kraftsim::external {
namespace launching {
namespace {

struct KafkaHome {
  KafkaJars jars{};
  std::string stamp{};  // changes when a jar is rebuilt
};

struct Choices {
  std::mutex mutex;
  std::optional<KafkaHome> home;
  BuildChanges changes;
  Instrumentation instrumentation;
  std::map<std::string, int> debugger_ports;           // by the digest of the jars
  std::map<std::vector<std::string>, JavaHost> hosts;  // by everything that their choice depends on
};

std::optional<KafkaHome> current_home() {
  auto& choices = process_wide<Choices>();
  const std::lock_guard lock(choices.mutex);
  return choices.home;
}

void set_home(std::optional<KafkaHome> home) {
  auto& choices = process_wide<Choices>();
  const std::lock_guard lock(choices.mutex);
  choices.home = std::move(home);
}

Launch custom_launch(const std::string& program, std::string_view release) {
  if (current_home()) {
    throw EngineError(EngineError::Kind::kUnavailable,
                      fmt::format("a Kafka directory cannot be used while {} is set", kCommandVariable));
  }
  const std::optional<std::filesystem::path> path = find_program(program);
  if (!path) {
    throw EngineError(
        EngineError::Kind::kUnavailable,
        fmt::format("{}: expected an executable file without arguments, got '{}'", kCommandVariable, program));
  }
  return {.command = {.arguments = {path->string(), full_release(release)}},
          .name = fmt::format("the engine '{}'", program),
          .build = {.program = path->string()}};
}

JavaHost host_for_home(const KafkaHome& home, const ProgressLine& progress) {
  JavaHost host(find_jdk(), home.jars, cache_directory() / "kafka-home");
  host.build_if_missing(progress);
  return host;
}

/// The directory that serves this release, if any.
std::optional<KafkaHome> home_for(std::string_view release, bool installed_only) {
  std::optional<KafkaHome> home = current_home();
  const bool matches = home && known_release(home->jars.release) == full_release(release);
  if (is_local(release) && !matches) {
    throw EngineError(EngineError::Kind::kUnavailable,
                      fmt::format("the release {} needs --kafka-home with a build of Kafka {}{}", release,
                                  full_release(release), home ? ", found " + home->jars.release : ""));
  }
  return matches && (is_local(release) || !installed_only) ? home : std::nullopt;
}

/// JVM options precede the class path, so they can follow the program's name.
void instrument(Launch& launch) {
  auto& choices = process_wide<Choices>();
  const std::lock_guard lock(choices.mutex);
  const Instrumentation& wanted = choices.instrumentation;
  std::vector<std::string>& arguments = launch.command.arguments;
  if (wanted.debugger_port) {
    const int next = *wanted.debugger_port + static_cast<int>(choices.debugger_ports.size());
    const int port = choices.debugger_ports.emplace(launch.build.jars, next).first->second;
    launch.debugger_port = port;
    arguments.insert(
        arguments.begin() + 1,
        fmt::format("-agentlib:jdwp=transport=dt_socket,server=y,suspend=y,quiet=y,address=127.0.0.1:{}", port));
  }
  if (!wanted.java_agent.empty()) arguments.insert(arguments.begin() + 1, "-javaagent:" + wanted.java_agent);
}

JavaHost java_host(std::string_view release, const std::optional<KafkaHome>& home, const ProgressLine& progress) {
  const std::vector<std::string> key{home ? home->stamp : std::string(release), cache_directory().string(),
                                     environment_variable("JAVA_HOME").value_or(""),
                                     environment_variable("PATH").value_or("")};
  auto& choices = process_wide<Choices>();
  {
    const std::lock_guard lock(choices.mutex);
    const auto known = choices.hosts.find(key);
    if (known != choices.hosts.end() && std::filesystem::exists(known->second.directory())) return known->second;
  }
  JavaHost host = home ? host_for_home(*home, progress) : installed_host(release, progress);
  const std::lock_guard lock(choices.mutex);
  choices.hosts.insert_or_assign(key, host);
  return host;
}

Launch java_launch(std::string_view release, bool installed_only, const ProgressLine& progress) {
  const std::optional<KafkaHome> home = home_for(release, installed_only);
  Launch launch = java_host(full_release(release), home, progress).launch();
  launch.build.is_local = home.has_value();
  instrument(launch);
  return launch;
}

}  // namespace
}  // namespace launching

Launch launch_for(std::string_view release, bool installed_only, const ProgressLine& progress) {
  if (const auto program = environment_variable(kCommandVariable)) return launching::custom_launch(*program, release);
  return with_file_errors_reported([&] { return launching::java_launch(release, installed_only, progress); });
}

void prepare(const std::vector<std::string>& releases, const ProgressLine& progress) {
  static_cast<void>(response_timeout());
  for (const std::string& name : releases) {
    const Launch launch = launch_for(name, std::ranges::any_of(releases, is_local), progress);
    const std::string release = full_release(name);
    if (!progress) continue;
    if (launch.debugger_port) {
      progress(fmt::format("{} will wait for a debugger on 127.0.0.1:{}", launch.name, *launch.debugger_port));
    }
    if (launch.has_server_classes || !runs_server_classes(release)) continue;
    progress(fmt::format(
        "warning: the jars of Kafka {} lack the server (kafka_2.13), so models replace ControllerApis, the "
        "registration of nodes and, before 4.3, the metadata log; {}",
        release, launch.build.is_local ? "use a complete build" : "run: kraftsim engine install " + release));
  }
}

void set_instrumentation(Instrumentation instrumentation) {
  auto& choices = process_wide<launching::Choices>();
  const std::lock_guard lock(choices.mutex);
  choices.instrumentation = std::move(instrumentation);
}

std::optional<std::string> custom_program() {
  const std::optional<std::string> program = environment_variable(kCommandVariable);
  return program ? std::optional(find_program(*program).value_or(*program).string()) : std::nullopt;
}

void declare_build_changes(BuildChanges changes) {
  auto& choices = process_wide<launching::Choices>();
  const std::lock_guard lock(choices.mutex);
  choices.changes = std::move(changes);
}

BuildChanges declared_build_changes() {
  auto& choices = process_wide<launching::Choices>();
  const std::lock_guard lock(choices.mutex);
  return choices.changes;
}

std::string use_kafka_home(const std::filesystem::path& home) {
  return with_file_errors_reported([&] {
    launching::KafkaHome found{.jars = find_kafka_jars(home)};
    for (const std::filesystem::path& jar : found.jars.files) {
      const auto modified = static_cast<std::int64_t>(std::filesystem::last_write_time(jar).time_since_epoch().count());
      found.stamp += fmt::format("{} {} {}\n", jar.string(), std::filesystem::file_size(jar), modified);
    }
    launching::set_home(found);
    return found.jars.release;
  });
}

void use_cache() { launching::set_home(std::nullopt); }

std::optional<std::string> kafka_home_release() {
  const std::optional<launching::KafkaHome> home = launching::current_home();
  return home ? std::optional(home->jars.release) : std::nullopt;
}

}  // namespace kraftsim::external
