// InlineVector behaves as std::vector does, on both sides of its inline capacity.
#include "core/base/inline_vector.hpp"

#include <doctest/doctest.h>

#include <utility>
#include <vector>

#include "core/base/rng.hpp"

namespace kraft::testing {

TEST_CASE("property: an inline vector and its copies agree with std::vector after any operations") {
  using Values = InlineVector<int, 4>;
  const auto as_vector = [](const Values& values) { return std::vector<int>(values.begin(), values.end()); };
  std::size_t longest = 0;
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    Rng rng = Rng::stream(seed, 0, "inline vector");
    Values values;
    std::vector<int> model;
    for (int step = 0; step < 100; ++step) {
      const Values copy = values;
      const std::vector<int> former = model;
      const auto index = static_cast<std::ptrdiff_t>(rng.below(model.size() + 1));
      const std::vector<int> added(rng.below(4), step);
      switch (rng.below(5)) {
        case 0:
          values.push_back(step);
          model.push_back(step);
          break;
        case 1:
          values.insert(values.begin() + index, added.begin(), added.end());
          model.insert(model.begin() + index, added.begin(), added.end());
          break;
        case 2:
          values.erase(values.begin() + index / 2, values.begin() + index);
          model.erase(model.begin() + index / 2, model.begin() + index);
          break;
        case 3:
          values.assign(values.begin() + index / 4, values.end());
          model.erase(model.begin(), model.begin() + index / 4);
          break;
        default: values = Values(std::move(values));
      }
      REQUIRE(as_vector(values) == model);
      REQUIRE(as_vector(copy) == former);
      REQUIRE((values == copy) == (model == former));
      REQUIRE((values < copy) == (model < former));
      longest = std::max(longest, model.size());
    }
  }
  CHECK(longest > 16);
}

}  // namespace kraft::testing
