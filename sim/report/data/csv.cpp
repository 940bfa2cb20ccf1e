// Lines of fields; a field is quoted when it must be. Every table has one header and the same fields in every line, so
// that whatever reads it needs no options.
#include "sim/report/data/csv.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/experiment/missing_metrics.hpp"

namespace kraftsim::report {
namespace {

std::string number(const std::optional<std::int64_t>& value) { return value ? fmt::format("{}", *value) : ""; }

/// count, mean, min, p50, p90, p99, max.
std::string quantiles(const measure::Sorted& samples) {
  const auto mean = samples.mean();
  return fmt::format("{},{},{},{},{},{},{}", samples.count(), mean ? mean_data(*mean) : "", number(samples.min()),
                     number(samples.quantile(500'000)), number(samples.quantile(900'000)),
                     number(samples.quantile(990'000)), number(samples.max()));
}

/// The columns that qualify those of quantiles(), each with a leading comma.
std::string qualifier_names(const std::string& prefix) {
  std::string names = "," + csv_field(prefix + "status") + "," + csv_field(prefix + "open");
  for (const AtLeast& one : lower_bounds_of({})) names += "," + csv_field(prefix + at_least_name(one.statistic));
  return names;
}

std::string qualifiers(const Samples& samples, const Side& side) {
  const std::size_t open = samples.observed.open();
  std::string fields = fmt::format(",{},{}", open > 0 ? "lower bound" : "", open);
  if (!samples.recorded) fields = fmt::format(",{},", missing_label(Missing::kNotRecorded));
  if (is_of_other_mode(*samples.metric, side.coordination)) {
    fields = fmt::format(",{},{}", missing_label(Missing::kOtherMode), open);
  }
  for (const AtLeast& one : lower_bounds_of(samples)) fields += "," + (one.bound ? mean_data(*one.bound) : "");
  return fields;
}

/// The grid parameters, then the comma-separated `results`. A result that has a parameter's name becomes metrics.NAME.
std::string header_with_parameters(const std::vector<PointValue>& parameters, std::string_view results) {
  std::string header;
  for (const PointValue& parameter : parameters) header += csv_field(parameter.name) + ",";
  for (;;) {
    const std::string_view name = results.substr(0, results.find(','));
    if (std::ranges::count(parameters, name, &PointValue::name) > 0) header += "metrics.";
    header += name;
    if (name.size() == results.size()) return header + "\n";
    header += ",";
    results.remove_prefix(name.size() + 1);
  }
}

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
  std::string csv = "side,coordination,seed,metric,unit,sample\n";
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

std::string sweep_csv(const std::vector<Summary>& sides, const SweepFacts& facts) {
  const std::string results = "side,coordination,metric,unit,per,count,mean,min,p50,p90,p99,max" + qualifier_names("");
  std::string csv = header_with_parameters(sides.front().side->point, results);
  for (const Summary& summary : sides) {
    std::string point;
    for (const PointValue& value : summary.side->point) point += csv_field(value.value) + ",";
    for (const Samples& samples : summary.metrics) {
      const bool other_mode = is_of_other_mode(*samples.metric, summary.side->coordination);
      if (!facts.shows(*samples.metric) || (other_mode && facts.metrics.empty())) continue;
      csv += fmt::format("{}{},{},{},{},{},{}\n", point, csv_field(summary.side->label),
                         line(summary.side->coordination),
                         samples.metric->name, line(samples.metric->unit), samples.metric->per,
                         quantiles(other_mode ? measure::Sorted() : samples.all) + qualifiers(samples, *summary.side));
    }
  }
  return csv;
}

std::string compare_csv(const std::vector<Summary>& sides, const Comparison& comparison) {
  ENSURE_GE(sides.size(), 2U);
  std::string csv = "metric,unit,per";
  for (const Summary& summary : sides) {
    for (const std::string_view column : {"count", "mean", "min", "p50", "p90", "p99", "max"}) {
      csv += "," + csv_field(fmt::format("{} {}", summary.side->label, column));
    }
  }
  const auto of_variant = [&](std::size_t side, std::string_view column) {
    return sides.size() == 2 ? std::string(column) : csv_field(fmt::format("{} {}", sides[side].side->label, column));
  };
  for (std::size_t i = 1; i < sides.size(); ++i) {
    for (const std::string_view column : {"pairs", "difference", "difference_low", "difference_high", "ks"}) {
      csv += "," + of_variant(i, column);
    }
  }
  for (const Summary& summary : sides) csv += qualifier_names(summary.side->label + " ");
  for (std::size_t i = 1; i < sides.size(); ++i) csv += "," + of_variant(i, "finding");
  csv += '\n';
  for (const measure::Metric& metric : measure::metrics()) {
    csv += fmt::format("{},{},{}", metric.name, line(metric.unit), metric.per);
    for (const Summary& summary : sides) csv += "," + quantiles(summary[metric.name]);
    for (std::size_t i = 1; i < sides.size(); ++i) {
      const Difference d = difference(sides[0], sides[i], metric, error_of(comparison));
      csv += fmt::format(",{}", d.pairs);
      csv += d.mean ? fmt::format(",{},{},{}", mean_data(d.mean->mean), mean_data(d.mean->low), mean_data(d.mean->high))
                    : ",,,";
      csv += d.ks ? fmt::format(",{:.6f}", *d.ks) : ",";
    }
    for (const Summary& summary : sides) csv += qualifiers(summary.of(metric.name), *summary.side);
    for (std::size_t i = 1; i < sides.size(); ++i) {
      const Versus* const versus = find_versus(comparison, i, metric);
      csv += "," + (versus != nullptr ? line(versus->judged.finding) : "");
    }
    csv += '\n';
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
