// Lines of fields; a field is quoted when it must be. Every table has one header and the same fields in every line, so
// that whatever reads it needs no options.
#include "sim/report/data/csv.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/analysis/experiment/missing_metrics.hpp"

namespace kraftsim::report {
namespace {

/// Whether a spreadsheet would evaluate the cell. A signed number is harmless.
bool is_formula(std::string_view text) {
  if (text.find_first_of("=+-@\t\r") != 0) return false;
  const bool is_signed = text.front() == '+' || text.front() == '-';
  return !is_signed || text.find_first_not_of("0123456789.", 1) != std::string_view::npos;
}

}  // namespace

std::string csv_field(std::string_view text) {
  if (is_formula(text)) return csv_field("'" + std::string(text));
  if (text.find_first_of(",\"\r\n") == std::string_view::npos) return std::string(text);
  std::string quoted = "\"";
  for (const char c : text) quoted += c == '"' ? std::string("\"\"") : std::string(1, c);
  return quoted + '"';
}

std::string samples_csv(const std::vector<Side>& sides, const SweepFacts& facts) {
  std::string csv = "configuration,coordination,seed,metric,unit,sample\n";
  for (const Side& side : sides) {
    const std::string prefix = fmt::format("{},{}", csv_field(side.label), line(side.coordination));
    for (const scenario::RunResult* run : side.runs) {
      for (const measure::Metric& metric : measure::metrics()) {
        if (!facts.shows(metric)) continue;
        for (const std::int64_t sample : metric.samples(run->measures)) {
          csv += fmt::format("{},{},{},{},{}\n", prefix, run->seed, metric.name, line(metric.unit), sample);
        }
        for (const measure::Sample& sample : metric.observed(run->measures)) {
          if (!sample.open) continue;
          csv += fmt::format("{},{},{},{},{}\n", prefix, run->seed, at_least_name(metric.name), line(metric.unit),
                             sample.value);
        }
      }
    }
  }
  return csv;
}

std::string csv(const Frame& frame) {
  std::string text;
  const auto separate = [&](const Column& column) { return &column == &frame.columns.back() ? '\n' : ','; };
  for (const Column& column : frame.columns) text += csv_field(column.name) + separate(column);
  for (std::size_t row = 0; row < frame.rows(); ++row) {
    for (const Column& column : frame.columns) {
      if (column.has(row)) {
        visit(kraft::overloaded{[&](const Column::Texts& texts) { text += csv_field(texts.at(row)); },
                              [&](const auto& numbers) { text += fmt::to_string(numbers[row]); }},
                   column.values);
      }
      text += separate(column);
    }
  }
  return text;
}

}  // namespace kraftsim::report
