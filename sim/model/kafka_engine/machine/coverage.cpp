// Installs JaCoCo in the engine's cache, and runs the report as a single-file Java program.
#include "sim/model/kafka_engine/machine/coverage.hpp"

#include <fmt/format.h>

#include <chrono>
#include <stdexcept>
#include <vector>

#include "sim/model/kafka_engine/detail/machine/installed_release.hpp"
#include "sim/model/kafka_engine/detail/machine/maven.hpp"
#include "sim/model/kafka_engine/detail/machine/output_excerpt.hpp"
#include "sim/model/kafka_engine/detail/machine/tool.hpp"
#include "sim/model/kafka_engine/error.hpp"
#include "sim/model/kafka_engine/machine/cache.hpp"
#include "sim/model/kafka_engine/machine/host_sources.hpp"

namespace kraftsim::external {
namespace coverage {
namespace {

constexpr const char* kVersion = "0.8.14";
constexpr std::string_view kJars = "jars";

/// The exit codes of ChangedLines.java, beside 0.
constexpr int kBadInput = 2;
constexpr int kNothingExecuted = 4;

std::filesystem::path directory() { return cache_directory() / fmt::format("jacoco-{}", kVersion); }

std::filesystem::path installed_jars() {
  std::filesystem::path jars = directory() / kJars;
  if (std::filesystem::is_directory(jars)) return jars;
  throw EngineError(EngineError::Kind::kUnavailable,
                    "coverage needs JaCoCo, which is not installed; run: kraftsim engine install --coverage");
}

void add_jars(const char* option, const KafkaJars& jars, std::vector<std::string>& arguments) {
  for (const std::filesystem::path& jar : jars.files) {
    if (jar.filename().string().starts_with("kafka")) arguments.insert(arguments.end(), {option, jar.string()});
  }
}

bool report(const CoverageQuery& query, const std::function<void(std::string_view)>& on_line) {
  std::vector<std::string> arguments{"-XX:-UsePerfData", "-cp", (installed_jars() / "*").string()};
  const Jdk jdk = find_jdk();
  jdk.require_compiler();
  const CacheEntry scratch(cache_directory() / "coverage-report", {});  // is never published
  const std::filesystem::path program = scratch.staging() / "ChangedLines.java";
  write_cache_file(program, host_source("tools/ChangedLines.java"));
  arguments.insert(arguments.end(), {program.string(), "--data", query.data.string()});
  add_jars("--jar", find_kafka_jars(query.kafka_home), arguments);
  if (!query.diff.empty()) {
    arguments.insert(arguments.end(), {"--diff", query.diff.string()});
  } else if (std::filesystem::exists(query.baseline)) {
    add_jars("--baseline", find_kafka_jars(query.baseline), arguments);
  } else {
    add_jars("--baseline", installed_host(query.baseline, {}).jars(), arguments);
  }
  std::vector<std::string> lines;
  const ToolResult result = run_tool(jdk.command(std::move(arguments)), std::chrono::minutes(15),
                                     [&](std::string_view line) { lines.emplace_back(line); });
  if (result.status.code == kBadInput && !lines.empty()) throw std::invalid_argument(lines.back());
  if (result.failed() && result.status.code != kNothingExecuted) {
    throw EngineError(EngineError::Kind::kFailed,
                      fmt::format("the coverage report {}{}", result.status.text(), output_excerpt(result.output)));
  }
  for (const std::string& line : lines) on_line(line);
  return !result.failed();
}

}  // namespace
}  // namespace coverage

std::filesystem::path install_coverage(const ProgressLine& progress) {
  return with_file_errors_reported([&] {
    const CacheEntry entry(coverage::directory(), progress);
    if (std::filesystem::exists(coverage::directory())) return coverage::directory();
    const MavenArtifact agent{
        .group = "org.jacoco", .id = "org.jacoco.agent", .version = coverage::kVersion, .classifier = "runtime"};
    const MavenArtifact library{.group = "org.jacoco", .id = "org.jacoco.core", .version = coverage::kVersion};
    fetch_with_maven({.name = "JaCoCo", .artifacts = {agent, library}}, entry.staging(), coverage::kJars, progress);
    entry.publish();
    return coverage::directory();
  });
}

std::string coverage_agent(const std::filesystem::path& data) {
  const std::string file = std::filesystem::absolute(data).string();
  if (file.contains(',')) {
    throw EngineError(EngineError::Kind::kUnavailable,
                      fmt::format("JaCoCo cannot write to '{}', since the path contains a comma", file));
  }
  const auto agent = coverage::installed_jars() / fmt::format("org.jacoco.agent-{}-runtime.jar", coverage::kVersion);
  return fmt::format("{}=destfile={},append=true,includes=org.apache.kafka.*:kafka.*", agent.string(), file);
}

bool report_coverage(const CoverageQuery& query, const std::function<void(std::string_view)>& on_line) {
  return with_file_errors_reported([&] { return coverage::report(query, on_line); });
}

}  // namespace kraftsim::external
