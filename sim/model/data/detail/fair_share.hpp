// Max-min fair sharing of bandwidth: every transfer grows at the same pace until one of its resources is used up.
// This is how competing TCP connections and fetcher threads divide disks and links.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace kraftsim::data {

struct Share {
  std::int64_t rate = 0;
  std::size_t bottleneck = 0;  // the resource that limits it
};

/// Each transfer lists at least one resource, by its index in `capacities`. The result is in the order of `transfers`.
[[nodiscard]] std::vector<Share> fair_shares(std::vector<std::int64_t> capacities,
                                             const std::vector<std::vector<std::size_t>>& transfers);

}  // namespace kraftsim::data
