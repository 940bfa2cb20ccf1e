// Optimal string alignment, and how near is near enough. A wrong suggestion wastes more time than none, so the bound
// is a third of the name that would be suggested.
#include "sim/support/suggest.hpp"

#include <algorithm>

#include "sim/support/text.hpp"

namespace kraftsim::scenario {

using support::lower;

std::size_t edit_distance(std::string_view a, std::string_view b) {
  // Optimal string alignment over three rows of the usual table.
  std::vector<std::size_t> before(b.size() + 1);
  std::vector<std::size_t> above(b.size() + 1);
  std::vector<std::size_t> row(b.size() + 1);
  for (std::size_t j = 0; j <= b.size(); ++j) row[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    before.swap(above);
    above.swap(row);
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const bool same = a[i - 1] == b[j - 1];
      row[j] = std::min({above[j] + 1, row[j - 1] + 1, above[j - 1] + (same ? 0 : 1)});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1]) row[j] = std::min(row[j], before[j - 2] + 1);
    }
  }
  return row[b.size()];
}

std::string nearest(std::string_view name, const std::vector<std::string>& names) {
  // In full where the short name is meant: "kafka.controller:type=KafkaController,name=ActiveControllerCount".
  constexpr std::size_t kLongEnough = 8;
  for (const std::string& candidate : names) {
    if (candidate.size() >= kLongEnough && lower(name).ends_with(lower(candidate))) return candidate;
  }
  // Of a version, its release: 3.6 for 3.6.1. Numbers that look alike mean something else.
  if (!name.empty() && name.find_first_not_of("0123456789.") == std::string_view::npos) {
    const auto is_its_release = [&](const std::string& each) { return name.starts_with(each + "."); };
    const auto release = std::ranges::find_if(names, is_its_release);
    return release == names.end() ? std::string() : *release;
  }
  constexpr std::size_t kLongestName = 200;  // nobody mistyped more than that; keeps the table small
  if (name.size() > kLongestName) return {};
  std::string best;
  std::size_t best_distance = 0;
  for (const std::string& candidate : names) {
    const std::size_t distance = edit_distance(lower(name), lower(candidate));
    if (distance > std::max<std::size_t>(1, (candidate.size() + 1) / 3)) continue;
    if (best.empty() || distance < best_distance) {
      best = candidate;
      best_distance = distance;
    }
  }
  return best;
}

}  // namespace kraftsim::scenario
