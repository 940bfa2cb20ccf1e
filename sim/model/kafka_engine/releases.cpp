// Compares the version numbers of Kafka builds.
#include "sim/model/kafka_engine/releases.hpp"

#include <fmt/format.h>

#include <charconv>
#include <iterator>

#include "sim/model/kafka_engine/error.hpp"

namespace kraftsim::external {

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

std::string known_release(std::string_view jars_release) {
  const auto newer = std::ranges::upper_bound(kReleases, release_numbers(jars_release), {}, release_numbers);
  if (newer == kReleases.begin()) {
    throw EngineError(EngineError::Kind::kUnsupported,
                      fmt::format("expected Kafka {} or later in the Kafka home directory, found {}", kReleases.front(),
                                  jars_release));
  }
  return std::string(*std::prev(newer));
}

}  // namespace kraftsim::external
