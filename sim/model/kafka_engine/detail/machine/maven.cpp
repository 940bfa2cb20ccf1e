// Writes a project that depends on the artifacts, and has Maven copy its dependencies.
#include "sim/model/kafka_engine/detail/machine/maven.hpp"

#include <fmt/format.h>

#include "sim/model/kafka_engine/detail/machine/output_excerpt.hpp"
#include "sim/model/kafka_engine/detail/machine/tool.hpp"
#include "sim/model/kafka_engine/error.hpp"
#include "sim/model/kafka_engine/machine/cache.hpp"

namespace kraftsim::external {
namespace {

constexpr std::string_view kMavenProject = R"(<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.kraftsim</groupId>
  <artifactId>kafka-engine</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <properties>
    <outputDirectory>${{project.basedir}}/{1}</outputDirectory>
  </properties>
  <dependencies>{0}
  </dependencies>
</project>
)";

constexpr std::string_view kMavenDependency = R"(
    <dependency>
      <groupId>{}</groupId>
      <artifactId>{}</artifactId>
      <version>{}</version>{}
    </dependency>)";

}  // namespace

void fetch_with_maven(const MavenDownload& download, const std::filesystem::path& directory,
                      std::string_view subdirectory, const ProgressLine& progress) {
  const std::optional<std::filesystem::path> maven = find_program("mvn");
  if (!maven) {
    throw EngineError(EngineError::Kind::kUnavailable,
                      fmt::format("fetching {} needs Maven, but there is no 'mvn' in PATH\nInstall it (on Debian or "
                                  "Ubuntu: apt install maven){}.",
                                  download.name, download.alternative));
  }
  std::string dependencies;
  for (const MavenArtifact& each : download.artifacts) {
    if (progress) {
      progress(fmt::format("fetching {}:{}:{} and its dependencies with Maven", each.group, each.id, each.version));
    }
    const std::string classifier = each.classifier.empty() ? "" : "<classifier>" + each.classifier + "</classifier>";
    dependencies += fmt::format(kMavenDependency, each.group, each.id, each.version, classifier);
  }
  const std::filesystem::path project = directory / "pom.xml";
  write_cache_file(project, fmt::format(kMavenProject, dependencies, subdirectory));

  std::string first_error;  // the later ones are general advice
  const auto on_line = [&](std::string_view line) {
    if (first_error.empty() && line.starts_with("[ERROR]")) first_error = line;
    const std::size_t artifact = line.rfind("/kafka-");
    const bool is_kafka_jar = artifact != std::string_view::npos && line.ends_with(".jar");
    if (progress && is_kafka_jar && line.starts_with("[INFO] Downloading")) {
      progress(fmt::format("downloading {}", line.substr(artifact + 1)));
    }
  };
  // By default, Maven only warns about a wrong checksum, and remembers for a day that a mirror lacked a file.
  const ToolResult result =
      run_tool({.arguments = {maven->string(), "--batch-mode", "--strict-checksums", "--update-snapshots", "--file",
                              project.string(), "dependency:copy-dependencies"}},
               std::chrono::hours(1), on_line);
  if (result.failed() || !std::filesystem::is_directory(directory / subdirectory)) {
    throw EngineError(
        EngineError::Kind::kUnavailable,
        fmt::format("Maven did not fetch {} and {}{}\nCheck the network and the mirrors and proxies in "
                    "~/.m2/settings.xml{}.",
                    download.name, result.status.text(),
                    output_excerpt(first_error.empty() ? result.output : first_error), download.alternative));
  }
}

}  // namespace kraftsim::external
