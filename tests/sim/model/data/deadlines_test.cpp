// The earliest deadline is that of a plain scan, whenever it is asked for.
#include "sim/model/data/deadlines.hpp"

#include <doctest/doctest.h>

#include "core/base/rng.hpp"

namespace kraftsim::data {

TEST_CASE("the earliest deadline is the least of all") {
  constexpr std::size_t kSize = 6;
  kraft::Rng rng = kraft::Rng::stream(1, 0, "deadlines");
  Deadlines deadlines(kSize);
  std::vector<kraft::Time> plain(kSize, kraft::kNever);
  for (int step = 0; step < 5'000; ++step) {
    const std::size_t index = rng.below(kSize);
    const auto drawn = static_cast<std::int64_t>(rng.below(8));
    plain[index] = drawn >= 4 ? kraft::kNever : kraft::Time(kraft::Duration(drawn));
    deadlines.set(index, plain[index]);
    if (rng.chance(1, 3)) REQUIRE(deadlines.earliest() == std::ranges::min(plain));
  }
}

}  // namespace kraftsim::data
