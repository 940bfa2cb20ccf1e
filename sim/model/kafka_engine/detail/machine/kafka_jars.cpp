// Finds Kafka's jars in a directory, and reads the release from their names.
#include "sim/model/kafka_engine/detail/machine/kafka_jars.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/model/kafka_engine/error.hpp"
#include "sim/model/kafka_engine/releases.hpp"

namespace kraftsim::external {
namespace jar_search {
namespace {

using Path = std::filesystem::path;
using Paths = std::vector<Path>;

constexpr std::array<std::string_view, 4> kRequiredModules{"kafka-clients", "kafka-server-common", "kafka-raft",
                                                           "kafka-metadata"};
constexpr std::array<std::string_view, 5> kLoggingPrefixes{"slf4j-", "log4j-", "logback-", "reload4j-", "kafka-log4j-"};
constexpr std::array<std::string_view, 6> kSecondaryArtifacts{"-test.jar",    "-tests.jar",   "-test-fixtures.jar",
                                                              "-sources.jar", "-javadoc.jar", "-scaladoc.jar"};

/// Sorted. Empty if the directory cannot be read.
Paths entries(const Path& directory) {
  Paths found;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(directory, ignored)) found.push_back(entry.path());
  std::ranges::sort(found);
  return found;
}

bool is_wanted(const std::string& name) {
  if (!name.ends_with(".jar") || name.starts_with('.')) return false;
  if (name.starts_with("slf4j-api-") || name.starts_with("log4j-api-")) return true;
  return std::ranges::none_of(kLoggingPrefixes, [&](std::string_view prefix) { return name.starts_with(prefix); }) &&
         std::ranges::none_of(kSecondaryArtifacts, [&](std::string_view suffix) { return name.ends_with(suffix); });
}

/// Of several jars with the same name, the first is kept.
Paths jars_in(const Paths& directories) {
  Paths jars;
  std::set<std::string> names;
  for (const Path& directory : directories) {
    for (const Path& file : entries(directory)) {
      const std::string name = file.filename().string();
      if (is_wanted(name) && names.insert(name).second) jars.push_back(file);
    }
  }
  return jars;
}

/// A module's own output comes before the copies in dependant-libs, which a partial build leaves outdated. Some modules
/// are nested, such as storage/api.
Paths build_directories(const Path& tree) {
  Paths modules = entries(tree);
  for (const Path& module : entries(tree)) std::ranges::copy(entries(module), std::back_inserter(modules));
  Paths directories;
  for (const std::string_view prefix : {"libs", "dependant-libs"}) {
    for (const Path& module : modules) {
      for (const Path& output : entries(module / "build")) {
        const std::string name = output.filename().string();
        if (name.starts_with(prefix) && !name.ends_with("-test")) directories.push_back(output);
      }
    }
  }
  return directories;
}

/// "4.1.1" for kafka-raft-4.1.1.jar and the module "kafka-raft".
std::optional<std::string> version_of(const Path& jar, std::string_view module) {
  const std::string stem = jar.stem().string();
  const std::size_t start = module.size() + 1;
  const bool matches = stem.size() > start && stem.starts_with(module) && stem[start - 1] == '-' &&
                       stem[start] >= '0' && stem[start] <= '9';
  return matches ? std::optional(stem.substr(start)) : std::nullopt;
}

std::set<std::string> versions_in(const Paths& jars) {
  std::set<std::string> versions;
  for (const Path& jar : jars) {
    for (const std::string_view module : kRequiredModules) {
      if (auto version = version_of(jar, module)) versions.insert(std::move(*version));
    }
  }
  return versions;
}

std::pair<int, int> series_of(std::string_view release) {
  std::pair<int, int> series;
  const char* end = release.data() + release.size();
  const char* dot = std::from_chars(release.data(), end, series.first).ptr;  // NOLINT(bugprone-*-data-usage)
  if (dot != end) std::from_chars(dot + 1, end, series.second);
  return series;
}

[[noreturn]] void refuse(const Path& directory, const std::string& problem,
                         EngineError::Kind kind = EngineError::Kind::kUnavailable) {
  throw EngineError(kind, fmt::format("'{}' {}", directory.string(), problem));
}

void check_release(const Path& directory, const std::string& release) {
  if (release.ends_with("-ccs") || release.ends_with("-ce")) {
    refuse(directory,
           fmt::format("holds Confluent Platform {}; the engine needs a build with Apache Kafka's version numbers",
                       release),
           EngineError::Kind::kUnsupported);
  }
  if (series_of(release) < series_of(kReleases.front())) {
    refuse(directory, fmt::format("holds Kafka {}; the engine needs {} or later", release, kReleases.front()),
           EngineError::Kind::kUnsupported);
  }
}

}  // namespace
}  // namespace jar_search

bool KafkaJars::has_server() const {
  return std::ranges::any_of(files, [](const auto& jar) { return jar.filename().string().starts_with("kafka_2."); });
}

KafkaJars find_kafka_jars(const std::filesystem::path& directory) {
  using namespace jar_search;
  std::error_code error;
  const Path root = std::filesystem::canonical(directory, error);
  if (error) refuse(directory, "cannot be opened: " + error.message());
  if (!std::filesystem::is_directory(root, error)) refuse(directory, "is not a directory; unpack an archive first");

  Paths jars = jars_in({root / "libs"});
  if (versions_in(jars).empty()) jars = jars_in({root});
  if (versions_in(jars).empty()) jars = jars_in(build_directories(root));
  const std::set<std::string> versions = versions_in(jars);
  const bool is_source_tree = std::filesystem::exists(root / "gradlew", error);
  const std::string_view advice = is_source_tree ? ". Build it with: ./gradlew clean jar" : "";
  if (versions.empty()) {
    refuse(directory, fmt::format("has no Kafka jars; expected an unpacked distribution (libs/kafka-raft-*.jar) or a "
                                  "built source tree (raft/build/libs/kafka-raft-*.jar){}",
                                  advice));
  }
  if (versions.size() > 1) {
    refuse(directory, fmt::format("has jars of several Kafka releases: {}{}", fmt::join(versions, ", "), advice));
  }
  const std::string& release = *versions.begin();
  check_release(directory, release);
  const auto require = [&](std::string_view module) {
    if (std::ranges::any_of(jars, [&](const Path& jar) { return version_of(jar, module).has_value(); })) return;
    refuse(directory, fmt::format("holds Kafka {} but no {} jar{}", release, module, advice));
  };
  std::ranges::for_each(kRequiredModules, require);
  require("slf4j-api");
  return {.release = release, .files = std::move(jars)};
}

}  // namespace kraftsim::external
