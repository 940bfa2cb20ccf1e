// A release in the cache, as a run needs it.
// installation.cpp defines it next to `install`, which creates what it reads.
#pragma once

#include <string_view>

#include "sim/model/kafka_engine/detail/machine/java_host.hpp"

namespace kraftsim::external {

/// Builds the host if this version of kraftsim has not done so yet. Throws EngineError if the release is not
/// supported or not installed, or if there is no suitable Java.
[[nodiscard]] JavaHost installed_host(std::string_view release, const ProgressLine& progress);

}  // namespace kraftsim::external
