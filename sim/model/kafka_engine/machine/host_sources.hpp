// The files of engines/kafka, which make up the Java host of the Kafka engine.
// cmake/KafkaHost.cmake generates the definition.
#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

#include "core/base/check.hpp"

namespace kraftsim::external {

struct HostSource {
  std::string_view path;  // relative to engines/kafka
  std::string_view text;
};

[[nodiscard]] std::vector<HostSource> host_sources();

/// The text of the file with this path, which must exist.
[[nodiscard]] inline std::string_view host_source(std::string_view path) {
  const auto sources = host_sources();
  const auto found = std::ranges::find(sources, path, &HostSource::path);
  ENSURE(found != sources.end(), path);
  return found->text;
}

}  // namespace kraftsim::external
