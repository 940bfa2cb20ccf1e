// Binary search for positions that are usually near the end of a sequence, such as offsets in a log.
// The cost is logarithmic in the distance from the end, and only the elements that close to the end are read.
#pragma once

#include <cstddef>

namespace kraft {

/// The index of the first element for which `precedes` is false, or the size if there is none. As for
/// std::partition_point, all elements for which it is true must come first.
template <class Sequence, class Predicate>
[[nodiscard]] std::size_t partition_point_from_end(const Sequence& sequence, Predicate precedes) {
  std::size_t low = 0;
  std::size_t high = sequence.size();
  for (std::size_t stride = 1; stride <= high; stride *= 2) {
    if (precedes(sequence[high - stride])) {
      low = high - stride + 1;
      break;
    }
    high -= stride;
  }
  while (low < high) {
    const std::size_t middle = low + (high - low) / 2;
    if (precedes(sequence[middle])) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

}  // namespace kraft
