// The order in which an exploration on the Kafka engine tries its placements.
#include "sim/analysis/explore/detail/rarity.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/base/rng.hpp"

namespace kraftsim::explore::rarity_test {

constexpr std::uint32_t kNodes = 4;
constexpr std::int64_t kInstants = 50;

TEST_CASE("the first placement hits the node of the only change of voters, and follows that change at once") {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    CAPTURE(seed);
    kraft::Rng rng(seed);
    const auto leader = static_cast<std::uint32_t>(rng.below(kNodes));
    const auto change = static_cast<std::int64_t>(1 + rng.below(kInstants - 1));
    std::vector<cluster::NodeState> states;
    std::vector<Candidate> candidates;
    for (std::uint32_t index = 0; index < kNodes; ++index) {
      const NodeId node(static_cast<std::int32_t>(index + 1));
      states.push_back({.node = node});
      candidates.push_back({.type = "crash", .nodes = {node}});
    }

    Rarity rarity;
    std::vector<Placement> placements;
    for (std::int64_t instant = 0; instant < kInstants; ++instant) {
      states[rng.below(kNodes)].log_end = instant;
      if (instant == change) states[leader].led_voters = {states[leader].node};
      rarity.observe(Duration(10 * instant), states);
      for (std::uint32_t index = 0; index < kNodes; ++index) {
        placements.push_back({.at = Duration((10 * instant) + 1), .candidate = index});
      }
    }
    rarity.rank(placements, candidates);

    const auto first = std::ranges::min_element(placements, {}, &Placement::rank);
    CHECK(first->at == Duration((10 * change) + 1));
    CHECK(first->candidate == leader);
    CHECK(std::ranges::count(placements, first->rank, &Placement::rank) == 1);
  }
}

}  // namespace kraftsim::explore::rarity_test
