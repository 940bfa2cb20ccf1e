// Engine names and Kafka directory releases, converted to overrides.
#include "sim/scenario/engine_choice.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/model/kafka_engine/releases.hpp"
#include "sim/support/json_text.hpp"

namespace kraftsim::scenario {

std::optional<cluster::Engine> parse_engine(std::string_view name) {
  const auto found = std::ranges::find(cluster::kEngineNames, name);
  if (found == cluster::kEngineNames.end()) return std::nullopt;
  return static_cast<cluster::Engine>(found - cluster::kEngineNames.begin());
}

bool is_kafka_engine(std::string_view name) {
  return parse_engine(name).value_or(cluster::Engine::kNative) != cluster::Engine::kNative;
}

Override engine_override(cluster::Engine engine) {
  return {.pointer = std::string(kEnginePointer), .value = line(engine)};
}

std::optional<std::string> kafka_home_conflict(std::string_view jars_release, std::string_view named) {
  const std::string release = external::known_release(jars_release);
  if (release == external::full_release(named) || release.starts_with(std::string(named) + ".")) return std::nullopt;
  return fmt::format("expected release {}, because the Kafka home directory contains {}, got '{}'", release,
                     jars_release, shown(named));
}

Override kafka_home_override(std::string_view jars_release, std::string directory) {
  static_cast<void>(external::known_release(jars_release));  // fail before any scenario is read
  return {.pointer = "/kafka", .value = std::string(jars_release), .kafka_home = std::move(directory)};
}

bool selects_kafka_engine(const Scenario& scenario) {
  return std::ranges::any_of(scenario.stated, [](const auto& stated) {
    return stated.first.ends_with(kEnginePointer) && is_kafka_engine(stated.second);
  });
}

std::vector<std::string> engine_releases(const Scenario& scenario) {
  const auto found = std::ranges::find_if(scenario.clusters, cluster::uses_external_engine);
  return found == scenario.clusters.end() ? std::vector<std::string>() : found->engine_releases;
}

}  // namespace kraftsim::scenario
