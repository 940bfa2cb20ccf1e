// The first analysis uses 50 seeds and each later one twice as many; sim/support/stats/looks.hpp adjusts the intervals.
#include "sim/analysis/experiment/comparison_runner.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <stdexcept>
#include <utility>

#include "core/base/check.hpp"
#include "sim/support/duration_text.hpp"

namespace kraftsim::report {
namespace {

/// The finite number that `suffix` follows.
std::optional<double> number_before(const std::string& text, std::string_view suffix) {
  char* end = nullptr;
  const double number = std::strtod(text.c_str(), &end);
  return end != text.c_str() && end == suffix && std::isfinite(number) ? std::optional(number) : std::nullopt;
}

std::optional<double> amount_in_unit(const std::string& text, measure::Unit unit) {
  if (!is_time(unit)) return number_before(text, "");
  const auto duration = scenario::parse_duration(text).value;
  return duration ? std::optional(static_cast<double>(duration->count())) : std::nullopt;
}

std::string side_label(const Configuration& configuration, cluster::Coordination mode, bool modes_differ) {
  const bool name_suffices = configuration.is_named && configuration.scenario->coordination.size() == 1;
  std::string label = modes_differ && !name_suffices ? title(mode) : std::string();
  if (!configuration.name.empty()) label += (label.empty() ? "" : ", ") + configuration.name;
  return label.empty() ? "baseline" : label;
}

}  // namespace

std::vector<std::string> labels_of(std::span<const Configuration> configurations) {
  const std::vector<cluster::Coordination> first_mode{configurations.front().scenario->coordination.front()};
  const bool modes_differ = std::ranges::any_of(
      configurations, [&](const Configuration& each) { return each.scenario->coordination != first_mode; });
  std::vector<std::string> labels;
  for (const Configuration& each : configurations) {
    for (const cluster::Coordination mode : each.scenario->coordination)
      labels.push_back(configurations.size() > 1 ? side_label(each, mode, modes_differ) : line(mode));
  }
  return labels;
}

std::vector<std::vector<std::string>> varied_pointers(std::span<const Configuration> configurations) {
  std::vector<std::vector<std::string>> by_side;
  for (const Configuration& each : configurations) {
    by_side.insert(by_side.end(), each.scenario->coordination.size(), each.pointers);
  }
  return by_side;
}

std::optional<double> parse_percentage(const std::string& text) {
  const auto percent = number_before(text, "%");
  return percent ? std::optional(*percent / 100) : std::nullopt;
}

Limit parse_limit(const std::string& text) {
  const std::size_t equals = text.find('=');
  const std::string name = text.substr(0, equals);
  const measure::Metric* metric = measure::find_metric(name);
  if (metric == nullptr) {
    throw std::invalid_argument(fmt::format("unknown metric '{}'; see kraftsim list metrics", name));
  }
  const std::string value = equals == std::string::npos ? std::string() : text.substr(equals + 1);
  if (const auto share = parse_percentage(value)) return {.metric = metric, .share = share, .text = text};
  if (const auto amount = amount_in_unit(value, metric->unit)) {
    return {.metric = metric, .share = {}, .amount = *amount, .text = text};
  }
  throw std::invalid_argument(
      fmt::format("expected the largest acceptable regression, such as {0}=10% or {0}={1}, got '{2}'", metric->name,
                  !is_time(metric->unit) ? "3" : "500ms", text));
}

scenario::Conclusion comparison_conclusion(const std::vector<Summary>& sides, const Comparison& comparison,
                                           const scenario::PassRule& rule) {
  scenario::Evidence of_limits;
  for (const LimitKept& limit : comparison.limits) {
    if (limit.held == false) ++of_limits.failed;
    if (!limit.held) of_limits.doubts[{limit.why_undecided, "limit " + limit.limit}];
  }
  for (const Summary& side : sides) {
    if (comparison.limits.empty()) break;
    for (const std::string& doubt : side.side->scenario->doubts)
      of_limits.doubts[{scenario::ReasonCode::kNotModelled, doubt}];
  }
  scenario::Conclusion conclusion = conclude(of_limits, rule);
  for (const Summary& side : sides) conclusion.add(conclude(side.evidence(), rule));
  return conclusion;
}

}  // namespace kraftsim::report
