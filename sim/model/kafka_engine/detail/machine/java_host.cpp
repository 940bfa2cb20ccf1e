// Compiles the embedded sources of the host, checks the result, and composes the command that starts it.
#include "sim/model/kafka_engine/detail/machine/java_host.hpp"

#include <cerrno>
#include <fstream>
#include <memory>
#include <sstream>
#include <utility>

#include <fmt/format.h>

#include "core/base/digest.hpp"
#include "sim/model/kafka_engine/detail/machine/engine_process.hpp"
#include "sim/model/kafka_engine/detail/machine/output_excerpt.hpp"
#include "sim/model/kafka_engine/detail/machine/tool.hpp"
#include "sim/model/kafka_engine/engine_link.hpp"
#include "sim/model/kafka_engine/error.hpp"
#include "sim/model/kafka_engine/machine/cache.hpp"
#include "sim/model/kafka_engine/machine/environment.hpp"
#include "sim/model/kafka_engine/machine/host_sources.hpp"

namespace kraftsim::external {
namespace host_building {
namespace {

constexpr std::string_view kDirectoryPrefix = "host-";
constexpr std::string_view kSources = "source";
constexpr std::string_view kClasses = "classes";
/// Another version of kraftsim may be using a host, so it is deleted only after this time without use.
constexpr std::chrono::days kUnusedHostLifetime{30};

std::string build_key(const std::string& jars_digest) {
  kraft::Digest digest;
  for (const HostSource& source : host_sources()) {
    digest.add(source.path);
    digest.add(source.text);
  }
  digest.add(jars_digest);
  return kraft::hex(digest.value());
}

std::string digest_of(const KafkaJars& jars) {
  kraft::Digest digest;
  std::string piece(1 << 18, '\0');
  for (const std::filesystem::path& jar : jars.files) {
    digest.add(jar.filename().string());
    // tidy: allow(file-read) because jars are large and are only hashed
    std::ifstream file(jar, std::ios::binary);
    while (file.read(piece.data(), static_cast<std::streamsize>(piece.size())).gcount() > 0) {
      digest.add(std::string_view(piece).substr(0, static_cast<std::size_t>(file.gcount())));
    }
    if (!file.eof())
      throw std::filesystem::filesystem_error("jar", jar, std::error_code(errno, std::generic_category()));
  }
  return kraft::hex(digest.value());
}

void remove_unused_hosts(const std::filesystem::path& parent) {
  const auto oldest_kept = std::filesystem::file_time_type::clock::now() - kUnusedHostLifetime;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(parent, error)) {
    if (!entry.path().filename().string().starts_with(kDirectoryPrefix) || !entry.is_directory(error)) continue;
    const auto last_used = entry.last_write_time(error);
    if (!error && last_used < oldest_kept) discard_cache_path(entry.path());
  }
}

class UnpooledTransport final : public Transport {
 public:
  explicit UnpooledTransport(const Launch& launch) : process_(launch.command, launch.name) {}
  ByteSpan exchange(ByteSpan request) override { return process_.exchange(request, response_timeout()); }

 private:
  EngineProcess process_;
};

}  // namespace
}  // namespace host_building

JavaHost::JavaHost(Jdk jdk, KafkaJars jars, const std::filesystem::path& parent)
    : jdk_(std::move(jdk)),
      jars_(std::move(jars)),
      jars_digest_(host_building::digest_of(jars_)),
      directory_(parent /
                 fmt::format("{}{}", host_building::kDirectoryPrefix, host_building::build_key(jars_digest_))) {
  require_class_path_entry(parent);
  for (const std::filesystem::path& jar : jars_.files) require_class_path_entry(jar);
}

bool JavaHost::build_if_missing(const ProgressLine& progress) const {
  if (std::filesystem::exists(directory_)) {
    std::error_code read_only;
    std::filesystem::last_write_time(directory_, std::filesystem::file_time_type::clock::now(), read_only);
    return false;
  }
  jdk_.require_compiler();
  const CacheEntry entry(directory_, progress);
  if (std::filesystem::exists(directory_)) return false;
  if (progress) progress(fmt::format("building the host for Kafka {} with {}", jars_.release, jdk_.description));
  compile(entry.staging());
  check(entry.staging());
  entry.publish();
  host_building::remove_unused_hosts(directory_.parent_path());
  return true;
}

void JavaHost::compile(const std::filesystem::path& directory) const {
  const std::filesystem::path sources = directory / host_building::kSources;
  const std::filesystem::path classes = directory / host_building::kClasses;
  for (const HostSource& source : host_sources()) write_cache_file(sources / source.path, source.text);
  std::filesystem::create_directory(classes);
  std::vector<std::string> arguments{"-XX:-UsePerfData", "-XX:TieredStopAtLevel=1",
                                     "-XX:+UseSerialGC", (sources / "Build.java").string(),
                                     sources.string(),   classes.string()};
  for (const std::filesystem::path& jar : jars_.files) arguments.push_back(jar.string());
  const ToolResult result = run_tool(jdk_.command(std::move(arguments)), std::chrono::minutes(15));
  if (result.failed()) {
    throw EngineError(EngineError::Kind::kUnavailable,
                      fmt::format("cannot build the host for Kafka {} with {}: the compiler {}{}", jars_.release,
                                  jdk_.description, result.status.text(), output_excerpt(result.output)));
  }
}

void JavaHost::check(const std::filesystem::path& directory) const {
  const EngineLink link(std::make_unique<host_building::UnpooledTransport>(launch(directory)));
  if (link.build().release != jars_.release) {
    throw EngineError(EngineError::Kind::kUnavailable,
                      fmt::format("the jars are named as Kafka {}, but report that they are Kafka {}", jars_.release,
                                  link.build().release));
  }
}

Launch JavaHost::launch(const std::filesystem::path& directory) const {
  std::vector<std::string> arguments{"-XX:+ExitOnOutOfMemoryError",
                                     "@" + (directory / host_building::kSources / "jvm.options").string()};
  std::istringstream extra_options(environment_variable(kJavaOptionsVariable).value_or(""));
  for (std::string option; extra_options >> option;) arguments.push_back(option);
  std::string class_path = (directory / host_building::kClasses).string();
  for (const std::filesystem::path& jar : jars_.files) class_path += ":" + jar.string();
  arguments.insert(arguments.end(), {"-cp", class_path, "org.kraftsim.engine.Main"});
  return {.command = jdk_.command(std::move(arguments)),
          .name = "the JVM of Kafka " + jars_.release,
          .has_server_classes = jars_.has_server(),
          .build = {.jars = jars_digest_}};
}

}  // namespace kraftsim::external
