// Compares BatchList with a std::vector of the same batches.
#include "core/records/batch_list.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <vector>

namespace kraft::records {
namespace {

TEST_CASE("a batch list keeps its batches in order as it grows, and when it is copied or moved") {
  BatchList list;
  std::vector<BatchRef> expected;
  for (std::int64_t offset = 0; offset < 4; ++offset) {
    CHECK(list.empty() == expected.empty());
    BatchList converted = expected;
    expected.push_back(make_batch(Offset(offset), Epoch(1), Time{}, MetadataRecords{NoOpRecord{}}));
    list.push_back(expected.back());
    converted.push_back(expected.back());
    BatchList copy = list;
    const BatchList moved = std::move(copy);
    CHECK(list.size() == expected.size());
    CHECK(list.front().get() == expected.front().get());
    CHECK(list.back().get() == expected.back().get());
    CHECK(std::ranges::equal(list, expected));
    CHECK(std::ranges::equal(converted, expected));
    CHECK(std::ranges::equal(moved, expected));
  }
}

}  // namespace
}  // namespace kraft::records
