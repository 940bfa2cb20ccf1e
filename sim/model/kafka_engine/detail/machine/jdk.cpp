// Finds Java and reads its version and home directory from its system properties.
#include "sim/model/kafka_engine/detail/machine/jdk.hpp"

#include <charconv>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "sim/model/kafka_engine/detail/machine/output_excerpt.hpp"
#include "sim/model/kafka_engine/detail/machine/tool.hpp"
#include "sim/model/kafka_engine/error.hpp"
#include "sim/model/kafka_engine/machine/environment.hpp"

namespace kraftsim::external {
namespace java_probe {
namespace {

constexpr int kOldestVersion = 25;

[[noreturn]] void refuse(const std::string& finding, const std::string& output = {}) {
  throw EngineError(EngineError::Kind::kUnavailable,
                    fmt::format("the Kafka engine needs JDK {0} or later, but {1}{2}\nInstall a JDK (on Debian or "
                                "Ubuntu: apt install openjdk-{0}-jdk-headless), or set JAVA_HOME to one.",
                                kOldestVersion, finding, output_excerpt(output)));
}

/// From the output of -XshowSettings:properties. Empty if it is absent.
std::string property(const std::string& settings, std::string_view name) {
  const std::string label = fmt::format(" {} = ", name);
  const std::size_t found = settings.find(label);
  if (found == std::string::npos) return {};
  const std::size_t start = found + label.size();
  return settings.substr(start, settings.find('\n', start) - start);
}

}  // namespace
}  // namespace java_probe

ProcessCommand Jdk::command(std::vector<std::string> arguments) const {
  arguments.insert(arguments.begin(), java.string());
  return {.arguments = std::move(arguments),
          .removed_variables = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", "JDK_JAVAC_OPTIONS",
                                "_JAVA_LAUNCHER_DEBUG", "CLASSPATH"}};
}

void Jdk::require_compiler() const {
  if (!has_compiler) java_probe::refuse(description + " is a runtime (JRE) without the compiler javac");
}

void require_class_path_entry(const std::filesystem::path& path) {
  if (!path.string().contains(':')) return;
  throw EngineError(EngineError::Kind::kUnavailable,
                    fmt::format("Java cannot load classes from '{}', since the path contains a colon", path.string()));
}

Jdk find_jdk() {
  const std::optional<std::string> home = environment_variable("JAVA_HOME");
  const std::optional<std::filesystem::path> java = find_program(home ? *home + "/bin/java" : "java");
  if (!java && home) java_probe::refuse(fmt::format("JAVA_HOME is '{}', which has no bin/java", *home));
  if (!java) java_probe::refuse("JAVA_HOME is not set and there is no 'java' in PATH");
  const std::string location = fmt::format("{} (from {})", java->string(), home ? "JAVA_HOME" : "PATH");

  Jdk jdk{.java = *java};
  const ToolResult probe =
      run_tool(jdk.command({"-XX:-UsePerfData", "-XshowSettings:properties", "-version"}), std::chrono::minutes(1));
  const std::string version = java_probe::property(probe.output, "java.version");
  if (probe.failed() || version.empty()) {
    java_probe::refuse(fmt::format("{} {} without reporting its version", location, probe.status.text()), probe.output);
  }
  jdk.description = fmt::format("Java {} at {}", version, location);
  int feature_version = 0;  // 1 for Java 8, which calls itself 1.8
  std::from_chars(version.data(), version.data() + version.size(), feature_version);
  if (feature_version < java_probe::kOldestVersion) java_probe::refuse("found " + jdk.description);
  jdk.has_compiler = find_program(java_probe::property(probe.output, "java.home") + "/bin/javac").has_value();
  return jdk;
}

}  // namespace kraftsim::external
