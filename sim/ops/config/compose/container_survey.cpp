// Reads one container into a scratch deployment to find out what it runs.
#include "sim/ops/config/compose/container_survey.hpp"

#include <filesystem>

#include "sim/ops/log_file.hpp"

namespace kraftsim::tools {

ContainerSurvey survey_container(const Container& container) {
  Deployment scratch;
  try {
    read_containers({container}, scratch, ContainerReading::kServersOnly);
  } catch (const FileError&) {
    return {.program = ContainerSurvey::Program::kUnreadableNode};
  }
  if (!scratch.nodes.empty()) {
    const Properties& settings = scratch.nodes.front().settings;
    ContainerSurvey survey{ContainerSurvey::Program::kKafka,
                           settings.list(settings.contains("log.dirs") ? "log.dirs" : "log.dir")};
    if (settings.contains("metadata.log.dir")) survey.data_directories.push_back(settings.value("metadata.log.dir"));
    survey.node_id = settings.value(settings.contains("node.id") ? "node.id" : "broker.id");
    return survey;
  }
  if (scratch.zookeeper.empty()) return {};
  return {ContainerSurvey::Program::kZookeeper, scratch.zookeeper.front().settings.list("dataDir")};
}

std::optional<std::string> path_below(const std::string& directory, const std::string& path) {
  const auto normalized = [](const std::string& text) {
    return std::filesystem::path("/" + text + "/").lexically_normal().generic_string();
  };
  const std::string prefix = normalized(directory);
  std::string rest = normalized(path);
  if (!rest.starts_with(prefix)) return std::nullopt;
  rest.erase(0, prefix.size());
  if (!rest.empty()) rest.pop_back();
  return rest;
}

}  // namespace kraftsim::tools
