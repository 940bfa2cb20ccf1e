// Lists are typed by hand, so they have few gaps and every operation walks them all.
#include "sim/run/seed_list.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace kraftsim::scenario {

SeedList SeedList::of(std::vector<SeedRange> ranges) {
  std::ranges::sort(ranges, {}, &SeedRange::first);
  SeedList list{.first = ranges.front().first, .last = ranges.front().last};
  for (const SeedRange& range : ranges) {
    if (range.first > list.last && range.first - list.last > 1) list.gaps.push_back({list.last + 1, range.first - 1});
    list.last = std::max(list.last, range.last);
  }
  return list;
}

std::uint64_t SeedList::count() const {
  std::uint64_t seeds = last - first + 1;
  for (const SeedRange& gap : gaps) seeds -= gap.count();
  return seeds;
}

std::uint64_t SeedList::at(std::uint64_t position) const {
  std::uint64_t seed = first + position;
  for (const SeedRange& gap : gaps) {
    if (seed >= gap.first) seed += gap.count();
  }
  return seed;
}

bool SeedList::contains(std::uint64_t seed) const {
  const auto covers = [seed](const SeedRange& range) { return range.first <= seed && seed <= range.last; };
  return covers({first, last}) && std::ranges::none_of(gaps, covers);
}

std::vector<SeedRange> SeedList::ranges() const {
  std::vector<SeedRange> all{{first, last}};
  for (const SeedRange& gap : gaps) {
    all.back().last = gap.first - 1;
    all.push_back({gap.last + 1, last});
  }
  return all;
}

SeedList SeedList::slice(SeedRange positions) const {
  SeedList some{.first = at(positions.first), .last = at(positions.last)};
  for (const SeedRange& gap : gaps) {
    if (some.first < gap.first && gap.last < some.last) some.gaps.push_back(gap);
  }
  return some;
}

std::string line(const SeedList& seeds) {
  std::string text;
  for (const SeedRange& range : seeds.ranges()) {
    text += fmt::format("{}{}", text.empty() ? "" : ",", range.first);
    if (range.last != range.first) text += fmt::format("-{}", range.last);
  }
  return text;
}

}  // namespace kraftsim::scenario
