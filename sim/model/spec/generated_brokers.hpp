// The IDs of the brokers that the `fuzz` and `limits` request mixes register.
// These brokers exist only in the metadata: they have no process, and reports show their IDs unchanged.
#pragma once

#include <cstdint>

#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

inline constexpr NodeId kFirstGeneratedBroker{20'001};
inline constexpr std::int32_t kGeneratedBrokers = 3;
static_assert(!is_broker(kFirstGeneratedBroker), "a scenario's brokers must not use these IDs");

[[nodiscard]] constexpr bool is_generated_broker(NodeId node) {
  return node >= kFirstGeneratedBroker && node.value() < kFirstGeneratedBroker.value() + kGeneratedBrokers;
}

}  // namespace kraftsim::cluster
