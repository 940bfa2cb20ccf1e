// Each step aims 10 % above the estimated need, and multiplies the seeds by 1.5 to 10.
// A metadata mode in which no run has a value does not count, so a metric of one mode can be a goal for both.
#include "sim/analysis/search/precision.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <utility>

#include "core/base/check.hpp"
#include "sim/support/layout.hpp"
#include "sim/support/options.hpp"

namespace kraftsim::search {
namespace {

constexpr std::uint64_t kFirstAnalysis = 50;  // seeds

}  // namespace

Goal Goal::parse(const std::string& text) {
  const auto error = [&](std::string_view expected) {
    return scenario::OptionError("until", fmt::format("expected {}, got '{}'", expected, text));
  };
  const auto percent = [](const std::string& number, std::string_view unit) {
    char* end = nullptr;
    const double value = std::strtod(number.c_str(), &end);
    return end == unit && value > 0 && value < 100 ? value / 100 : 0;
  };
  const std::size_t equals = text.find('=');
  const std::string subject = text.substr(0, equals);
  const std::size_t space = subject.find(" p");
  const Goal goal{.metric = measure::find_metric(subject.substr(0, space)),
                  .quantile = space == std::string::npos ? 0.5 : percent(subject.substr(space + 2), ""),
                  .within = equals == std::string::npos ? 0 : percent(text.substr(equals + 1), "%")};
  if (goal.metric == nullptr || goal.quantile == 0) {
    throw error("a metric and an optional quantile, as in 'commit_latency p99=5%'");
  }
  if (goal.within == 0) throw error("a precision between 0% and 100%, as in 'commit_latency p99=5%'");
  return goal;
}

std::string Goal::subject() const { return fmt::format("{} p{:g}", metric->name, 100 * quantile); }

std::string Goal::text() const { return fmt::format("{}={:g}%", subject(), 100 * within); }

Precision::Precision(std::vector<Goal> goals, std::uint64_t most_seeds)
    : goals_(std::move(goals)), most_seeds_(most_seeds), seeds_(std::min(kFirstAnalysis, most_seeds)) {
  ENSURE(!goals_.empty() && most_seeds > 0);
}

bool Precision::advance(const Lookup& samples, std::uint64_t least_seeds) {
  if (has_ended_) return false;
  error_ /= 2;
  missed_.clear();
  const auto miss = [&](const std::string& text) {
    if (std::ranges::count(missed_, text) == 0) missed_.push_back(text);
  };
  std::optional<std::uint64_t> needed;  // none: more seeds would not help, because they end no open outage
  for (const Goal& goal : goals_) {
    const std::vector<measure::SamplesByRun> sides = samples(*goal.metric, seeds_);
    if (sides.empty()) miss(goal.subject() + " (no run has a value)");
    for (const measure::SamplesByRun& runs : sides) {
      const measure::QuantileInterval known = quantile_interval(runs, goal.quantile, error_);
      if (known.within(goal.within)) continue;
      miss(goal.subject() + (known.open ? " (only a lower bound)" : ""));
      if (known.open) continue;
      needed =
          std::max(needed.value_or(0), runs_for_precision(runs, goal.quantile, goal.within, error_ / 2).value_or(0));
    }
  }
  const std::uint64_t next = needed ? std::max(seeds_ * 3 / 2, std::min(*needed * 11 / 10, 10 * seeds_)) : least_seeds;
  has_ended_ = std::min(next, most_seeds_) <= seeds_;
  if (!has_ended_) seeds_ = std::min(next, most_seeds_);
  return !has_ended_;
}

std::string Precision::outcome() const {
  ENSURE(has_ended_);
  const std::string after = "reached after " + report::count_text(seeds_, "seed", "seeds");
  return missed_.empty() ? "The target precision was " + after + "."
                         : fmt::format("The target precision was not {}: {}.", after, fmt::join(missed_, ", "));
}

}  // namespace kraftsim::search
