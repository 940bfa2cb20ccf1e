// Sets of seeds: one range, or a list such as 1,5,9-12.
// A list is stored as its gaps, so a range of any length takes constant space.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace kraftsim::scenario {

/// Both ends included.
struct SeedRange {
  std::uint64_t first = 1;
  std::uint64_t last = 1;
  [[nodiscard]] std::uint64_t count() const { return last - first + 1; }
};

/// The seeds from `first` to `last` that are in none of the gaps, in ascending order.
struct SeedList {
  std::uint64_t first = 1;
  std::uint64_t last = 1;
  std::vector<SeedRange> gaps{};  // ascending, with a seed on both sides of each

  /// The union of at least one range.
  [[nodiscard]] static SeedList of(std::vector<SeedRange> ranges);

  [[nodiscard]] std::uint64_t count() const;
  /// The seed at this position, counted from 0.
  [[nodiscard]] std::uint64_t at(std::uint64_t position) const;
  [[nodiscard]] bool contains(std::uint64_t seed) const;
  [[nodiscard]] std::vector<SeedRange> ranges() const;
  /// The seeds at these positions.
  [[nodiscard]] SeedList slice(SeedRange positions) const;
};

/// As --seeds takes it: "1-200" or "1,5,9-12".
[[nodiscard]] std::string line(const SeedList& seeds);

}  // namespace kraftsim::scenario
