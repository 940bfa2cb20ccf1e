// Checks partition_point_from_end for every partition point of short sequences.
#include "core/base/search.hpp"

#include <doctest/doctest.h>

#include <cstddef>
#include <vector>

TEST_CASE("partition_point_from_end finds every partition point") {
  std::vector<std::size_t> indexes;
  for (std::size_t size = 0; size < 40; ++size) {
    for (std::size_t point = 0; point <= size; ++point) {
      CHECK(kraft::partition_point_from_end(indexes, [&](std::size_t index) { return index < point; }) == point);
    }
    indexes.push_back(size);
  }
}
