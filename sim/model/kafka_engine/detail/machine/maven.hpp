// Fetches jars through the user's Maven, and so with the mirrors, proxies and credentials of its settings.
// This is the only code in kraftsim that starts a download.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/model/kafka_engine/machine/installation.hpp"

namespace kraftsim::external {

struct MavenArtifact {
  std::string group{};
  std::string id{};
  std::string version{};
  std::string classifier{};
};

struct MavenDownload {
  std::string name{};  // in error messages: "Kafka 4.4.0"
  std::vector<MavenArtifact> artifacts{};
  std::string alternative{};  // continues the advice in an error message: ", or ..."
};

/// Puts the artifacts and their dependencies into `directory`/`subdirectory`. Throws EngineError.
void fetch_with_maven(const MavenDownload& download, const std::filesystem::path& directory,
                      std::string_view subdirectory, const ProgressLine& progress);

}  // namespace kraftsim::external
