// Frame: the rows of a table (sim/observe/measure/catalogue/tables.hpp), of one run or of many, as columns in memory.
// They are laid out as Arrow wants them, so that data frames can take them without a copy.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/variant.hpp"
#include "sim/observe/measure/catalogue/tables.hpp"
#include "sim/run/run.hpp"

namespace kraftsim::report {

struct Column {
  using Numbers = std::vector<std::int64_t>;
  using Reals = std::vector<double>;
  using Seeds = std::vector<std::uint64_t>;
  struct Texts {
    std::vector<std::int64_t> offsets{0};  // where each text begins, and where the last one ends
    std::string bytes{};

    void push_back(std::string_view text);
    [[nodiscard]] std::string_view at(std::size_t row) const;
    [[nodiscard]] std::size_t size() const { return offsets.size() - 1; }
  };

  std::string name;
  std::string unit;  // as measure::Unit has it
  std::string what;
  kraft::Variant<Numbers, Seeds, Texts, Reals> values;
  std::vector<std::uint8_t> valid{};  // of numbers, 1 where there is one; empty: there is one in every row

  [[nodiscard]] std::size_t size() const;
  [[nodiscard]] bool has(std::size_t row) const { return valid.empty() || valid[row] == 1; }
};

struct Frame {
  std::string name;
  std::string what;
  std::vector<Column> columns;  // all of one length

  [[nodiscard]] std::size_t rows() const { return columns.front().size(); }
};

/// "active_at_least": the column that holds the lower bound of a metric, in the rows where that is all that is known.
[[nodiscard]] std::string at_least_name(std::string_view metric);
/// "timeline.kind": how Measures::not_recorded names a column that is not a metric.
[[nodiscard]] std::string qualified_name(const measure::TableCard& table, const measure::ColumnCard& column);
/// One run's rows of a table.
[[nodiscard]] Frame frame(const measure::TableCard& table, const scenario::RunResult& run);
/// Those of many runs, in their order, behind two columns that tell the runs apart: coordination and seed.
[[nodiscard]] Frame frame(const measure::TableCard& table, std::span<const scenario::RunResult* const> runs);
/// The names of the parameters of a grid: each pointer's last part, or all of it if that part is shared.
[[nodiscard]] std::vector<std::string> names_of(const std::vector<std::string>& pointers);
/// "param_count": the column of a parameter, which no result is named like.
[[nodiscard]] std::string parameter_column(std::string_view name);
/// Samples the table `jmx` every second, unless the scenario states an interval.
void sample_jmx(scenario::Scenario& scenario);
/// Every event of a traced run.
[[nodiscard]] Frame trace_frame(const scenario::RunResult& run);

}  // namespace kraftsim::report
