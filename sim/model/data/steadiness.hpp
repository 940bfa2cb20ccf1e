// Steadiness: whether a part of the data plane would go on as it is, for as long as nothing else changes.
// The values are ordered, and several parts together have the lowest of theirs.
#pragma once

#include <cstdint>

namespace kraftsim::data {

enum class Steadiness : std::uint8_t {
  kChanging,
  kWaiting,  // for a node or a partition; that is steady once all timeouts have had their turn
  kFlowing,
};

}  // namespace kraftsim::data
