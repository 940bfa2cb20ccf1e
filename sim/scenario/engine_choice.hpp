// How a front end selects an engine: as overrides of the scenario's keys, so that saved files and reproduction lines
// carry the choice. Nothing here starts an engine or reads its files.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/model/spec/engine_kind.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::scenario {

inline constexpr std::string_view kEnginePointer = "/engine";

/// None if the name is not in `cluster::kEngineNames`.
[[nodiscard]] std::optional<cluster::Engine> parse_engine(std::string_view name);
/// Whether it is the name of an engine other than the native one.
[[nodiscard]] bool is_kafka_engine(std::string_view name);

/// Makes every controller run this engine, whatever the file says about single controllers.
[[nodiscard]] Override engine_override(cluster::Engine engine);

/// Why the jars of a Kafka directory cannot run a scenario that names this release. A series, such as "4.1",
/// matches its patch releases.
[[nodiscard]] std::optional<std::string> kafka_home_conflict(std::string_view jars_release, std::string_view named);

/// Makes `external::known_release(jars_release)` the scenario's "kafka". Reading fails if the scenario names another
/// release. A scenario with several releases is not changed, and one of them must be that release.
/// `directory` only appears in reproduction lines.
[[nodiscard]] Override kafka_home_override(std::string_view jars_release, std::string directory);

/// Whether the scenario names a Kafka engine, even if the modes that were read do not use it.
[[nodiscard]] bool selects_kafka_engine(const Scenario& scenario);

/// The releases that the scenario's runs need, such as "4.4.0" or "4.4.0-local"; none if they are all native.
[[nodiscard]] std::vector<std::string> engine_releases(const Scenario& scenario);

}  // namespace kraftsim::scenario
