// Tables: what a run leaves behind, row by row: who had which role, what was committed, what clients could not do. Each
// is declared once, here; JSON, CSV, Python and `kraftsim list tables` follow.
//
// A table's columns are those of its card and then every metric that has one value per row (metrics.hpp). All times are
// nanoseconds on one clock, whose zero is the scenario's time 0.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/variant.hpp"
#include "sim/observe/measure/measures.hpp"
#include "sim/observe/measure/catalogue/metrics.hpp"

namespace kraftsim::measure {

using NumberOf = std::optional<std::int64_t> (*)(const Measures& measures, std::size_t row);
/// Empty: there is nothing to say.
using TextOf = std::string (*)(const Measures& measures, std::size_t row);

struct ColumnCard {
  std::string_view name;
  Unit unit;
  std::string_view what;
  kraft::Variant<NumberOf, TextOf> value;
};

struct TableCard {
  std::string_view name;
  std::string_view per;  // what a row stands for, in the words of the metrics
  std::string_view what;
  std::size_t (*rows)(const Measures& measures);
  std::vector<ColumnCard> columns;
  bool timeline = false;  // short enough for the result object of a run
};

[[nodiscard]] const std::vector<TableCard>& tables();
/// The table that has a row for each "failover", "batch" and so on.
[[nodiscard]] const TableCard& table_per(std::string_view per);
/// Its own columns, and the metrics.
[[nodiscard]] std::vector<ColumnCard> columns_of(const TableCard& table);

/// The broker of that row of the table of brokers, with the place of its failover.
[[nodiscard]] std::pair<std::size_t, const Turned*> turned_at(const Measures& measures, std::size_t row);

}  // namespace kraftsim::measure
