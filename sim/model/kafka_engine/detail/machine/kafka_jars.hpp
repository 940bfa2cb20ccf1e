// The jars that the engine's JVM loads, and the Kafka release that they belong to.
// They come from the cache, an unpacked distribution or a built source tree. Nothing here writes a file.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace kraftsim::external {

struct KafkaJars {
  std::string release{};                       // as the jars' names state it
  std::vector<std::filesystem::path> files{};  // absolute, in class path order

  /// Whether they include Kafka's server, kafka_2.13.
  [[nodiscard]] bool has_server() const;
};

/// Searches libs/ of a distribution, the build directories of a source tree, or the directory itself. Leaves out
/// logging backends, since the host brings its own. Throws EngineError unless it finds one release, 3.9 or later.
[[nodiscard]] KafkaJars find_kafka_jars(const std::filesystem::path& directory);

}  // namespace kraftsim::external
