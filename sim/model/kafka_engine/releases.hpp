// The Kafka releases that the engine can run.
// A scenario names one with "kafka", and a series such as "4.1" stands for its first release.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "sim/model/spec/engine_kind.hpp"

namespace kraftsim::external {

/// Oldest first.
inline constexpr std::array<std::string_view, 16> kReleases{"3.9.0", "3.9.1", "3.9.2", "4.0.0", "4.0.1", "4.0.2",
                                                            "4.1.0", "4.1.1", "4.1.2", "4.2.0", "4.2.1", "4.2.2",
                                                            "4.3.0", "4.3.1", "4.3.2", "4.4.0"};

/// "4.4.0-local" stands for the jars of a Kafka directory, next to the installed release "4.4.0".
[[nodiscard]] inline bool is_local(std::string_view named) { return named.ends_with(cluster::kLocalSuffix); }

/// "4.1.0" for "4.1" and "4.1.0-local", and the newest release for an empty text. It need not be in `kReleases`.
[[nodiscard]] inline std::string full_release(std::string_view named) {
  if (named.empty()) return std::string(kReleases.back());
  if (is_local(named)) named.remove_suffix(cluster::kLocalSuffix.size());
  return std::string(named) + (std::ranges::count(named, '.') == 1 ? ".0" : "");
}

/// The same, but a local release keeps its suffix.
[[nodiscard]] inline std::string full_name(std::string_view named) {
  return is_local(named) ? std::string(named) : full_release(named);
}

/// {4, 5, 0} for "4.5.0-SNAPSHOT". A missing number is 0.
[[nodiscard]] std::array<int, 3> release_numbers(std::string_view release);

/// The release of `kReleases` that stands for the jars of a Kafka directory: the newest that is not newer than they
/// are, so "4.4.0" for "4.5.0-SNAPSHOT". Throws EngineError if they are older than all of them.
[[nodiscard]] std::string known_release(std::string_view jars_release);

/// From this release on, the engine runs Kafka's metadata log and BrokerLifecycleManager, which need its server's jars.
inline constexpr std::string_view kFirstWithServerClasses = "4.1.0";

/// A release that is not in `kReleases` counts as newer than all of them.
[[nodiscard]] inline bool runs_server_classes(std::string_view release) {
  return std::ranges::find(kReleases, release) >= std::ranges::find(kReleases, kFirstWithServerClasses);
}

}  // namespace kraftsim::external
