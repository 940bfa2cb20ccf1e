// Growth of a PathIndex. All rows share one array, so a topic needs no allocation of its own.
#include "sim/model/zookeeper/path_map.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace kraftsim::zookeeper {

void PathIndex::assign(const Path& path, Slot slot) {
  ENSURE(path.first >= 0 && path.second >= 0);
  std::vector<Row>& rows = rows_[static_cast<std::size_t>(path.kind)];
  const auto first = static_cast<std::uint32_t>(path.first);
  const auto second = static_cast<std::uint32_t>(path.second);
  while (rows.size() <= first) rows.emplace_back();
  Row& row = rows[first];
  if (row.size <= second) grow(row, second + 1);
  slots_[row.begin + second] = slot;
}

/// The last row grows in place. Any other moves to the end and at least doubles, which bounds the abandoned space.
void PathIndex::grow(Row& row, std::uint32_t size) {
  const auto end = static_cast<std::uint32_t>(slots_.size());
  const Row old = row;
  row = old.begin + old.size == end ? Row{old.begin, size} : Row{end, std::max(size, 2 * old.size)};
  while (slots_.size() < row.begin + row.size) slots_.push_back(kAbsent);
  if (row.begin != old.begin) std::copy_n(slots_.data() + old.begin, old.size, slots_.data() + row.begin);
}

}  // namespace kraftsim::zookeeper
