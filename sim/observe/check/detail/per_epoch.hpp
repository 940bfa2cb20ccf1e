// A table with one value per Raft epoch, created at first use.
// Nearly every lookup is for the latest epoch, which takes one comparison.
#pragma once

#include <cstddef>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/search.hpp"

namespace kraftsim::check {

template <class T> class PerEpoch {
 public:
  /// The reference is valid until another epoch is added.
  [[nodiscard]] T& operator[](kraft::Epoch epoch) {
    return !entries_.empty() && entries_.back().epoch == epoch ? entries_.back().value : find_or_add(epoch);
  }

 private:
  struct Entry {
    kraft::Epoch epoch;
    T value{};
  };

  [[gnu::noinline]] T& find_or_add(kraft::Epoch epoch) {
    const std::size_t index =
        kraft::partition_point_from_end(entries_, [&](const Entry& entry) { return entry.epoch < epoch; });
    if (index == entries_.size() || entries_[index].epoch != epoch) {
      entries_.insert(entries_.begin() + static_cast<std::ptrdiff_t>(index), Entry{.epoch = epoch});
    }
    return entries_[index].value;
  }

  std::vector<Entry> entries_;  // sorted by epoch
};

}  // namespace kraftsim::check
