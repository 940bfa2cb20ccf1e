// The part of the operating system's page cache that decides which appends survive a power loss.
// Kafka does not fsync topic logs by default.
#pragma once

#include <chrono>

#include "core/base/time.hpp"

namespace kraftsim::data {

/// A write reaches the disk within this time (Linux, vm.dirty_expire_centisecs).
inline constexpr kraft::Duration kWritebackDelay = std::chrono::seconds(30);

}  // namespace kraftsim::data
