// The Java host of the Kafka engine, compiled for one set of jars.
// Its directory is named by a hash of the sources and the jars, so a change of either leads to a new build.
#pragma once

#include <filesystem>

#include "sim/model/kafka_engine/detail/machine/jdk.hpp"
#include "sim/model/kafka_engine/detail/machine/kafka_jars.hpp"
#include "sim/model/kafka_engine/detail/machine/launch.hpp"
#include "sim/model/kafka_engine/machine/installation.hpp"

namespace kraftsim::external {

class JavaHost {
 public:
  /// The host for these jars in the directory `parent` of the cache. It may not have been built yet.
  JavaHost(Jdk jdk, KafkaJars jars, const std::filesystem::path& parent);

  [[nodiscard]] const std::filesystem::path& directory() const { return directory_; }
  [[nodiscard]] const KafkaJars& jars() const { return jars_; }
  /// Compiles and checks the host unless it exists. Returns false if it did. Throws EngineError.
  bool build_if_missing(const ProgressLine& progress) const;
  /// Starts a JVM and exchanges Hello with it. Throws EngineError.
  void check() const { check(directory_); }
  [[nodiscard]] Launch launch() const { return launch(directory_); }

 private:
  void compile(const std::filesystem::path& directory) const;
  void check(const std::filesystem::path& directory) const;
  [[nodiscard]] Launch launch(const std::filesystem::path& directory) const;

  Jdk jdk_;
  KafkaJars jars_;
  std::string jars_digest_;
  std::filesystem::path directory_;
};

}  // namespace kraftsim::external
