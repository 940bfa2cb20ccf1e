// Engine names and Kafka directory releases, converted to overrides.
#include "sim/scenario/engine_choice.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "sim/external/error.hpp"
#include "sim/external/releases.hpp"
#include "sim/support/json_text.hpp"

namespace kraftsim::scenario {
namespace {

/// {4, 5, 0} for "4.5.0-SNAPSHOT". A missing number is 0.
std::array<int, 3> release_numbers(std::string_view release) {
  std::array<int, 3> numbers{};
  for (int& number : numbers) {
    std::from_chars(release.data(), release.data() + release.size(), number);
    const std::size_t dot = release.find('.');
    if (dot == std::string_view::npos) break;
    release.remove_prefix(dot + 1);
  }
  return numbers;
}

}  // namespace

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

std::string known_release(std::string_view jars_release) {
  const auto newer = std::ranges::upper_bound(external::kReleases, release_numbers(jars_release), {}, release_numbers);
  if (newer == external::kReleases.begin()) {
    throw external::EngineError(external::EngineError::Kind::kUnsupported,
                                fmt::format("expected Kafka {} or later in the Kafka home directory, found {}",
                                            external::kReleases.front(), jars_release));
  }
  return std::string(*std::prev(newer));
}

std::optional<std::string> kafka_home_conflict(std::string_view jars_release, std::string_view named) {
  const std::string release = known_release(jars_release);
  if (release == named || release.starts_with(std::string(named) + ".")) return std::nullopt;
  return fmt::format("expected release {}, because the Kafka home directory contains {}, got '{}'", release,
                     jars_release, shown(named));
}

Override kafka_home_override(std::string_view jars_release, std::string directory) {
  static_cast<void>(known_release(jars_release));  // fail before any scenario is read
  return {.pointer = "/kafka", .value = std::string(jars_release), .kafka_home = std::move(directory)};
}

bool selects_kafka_engine(const Scenario& scenario) {
  return std::ranges::any_of(scenario.stated, [](const auto& stated) {
    return stated.first.ends_with(kEnginePointer) && is_kafka_engine(stated.second);
  });
}

std::optional<std::string> engine_release(const Scenario& scenario) {
  const auto found = std::ranges::find_if(scenario.clusters, cluster::uses_external_engine);
  if (found == scenario.clusters.end()) return std::nullopt;
  return external::full_release(found->release);
}

}  // namespace kraftsim::scenario
