// The first analysis uses 50 seeds and each later one twice as many; sim/support/stats/looks.hpp adjusts the intervals.
// The limits are not part of the plan, so saved runs can be judged again with other limits.
#include "sim/analysis/search/comparison_search.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sim/analysis/experiment/comparison_runner.hpp"
#include "sim/analysis/search/sweep_header.hpp"

namespace kraftsim::search {

scenario::OptionTable options_of(ComparisonSettings& settings) {
  return {{"effect-size", &settings.effect_size, "PERCENT",
           "add seeds until a difference of this size would be detected with 80% power"},
          {.flag = "limit",
           .target = &settings.limits,
           .value_name = "METRIC=LIMIT",
           .help = "exit with code 1 if a variant is worse than the baseline by more than this (10%, 500ms or a "
                   "count), or with code 4 if that is inconclusive, as it always is with fewer than 20 seeds; may be "
                   "repeated",
           .keyword = "limits",
           .is_repeated = true,
           .splits = false},
          {.flag = "metric",
           .target = &settings.metrics,
           .value_name = "NAME",
           .help = "compare this metric instead of the default impact and latency metrics; may be repeated",
           .keyword = "metrics",
           .is_repeated = true}};
}

ComparisonSearch::ComparisonSearch(report::Plan its_plan, std::vector<report::Point> its_points,
                                   const std::vector<Variant>& variants, const ComparisonSettings& settings,
                                   bool stops_early, const std::string& command)
    : SweepSearch(std::move(its_plan), std::move(its_points), {}, command) {
  ENSURE(plan().grid.empty() && variants.size() == points().size());
  constexpr double kSmallestEffect = 0.001;
  if (settings.effect_size < kSmallestEffect)
    throw scenario::OptionError("effect-size", "expected a percentage from 0.1% to 100%");
  std::vector<report::Configuration> all;
  all.reserve(variants.size());
  for (const auto& [name, is_named, pointers] : variants)
    all.push_back({&points()[all.size()].scenario, name, is_named, pointers});
  Document keys = sweep_keys(plan(), points(), {});
  keys["plan"].update(
      {{"stops_early", stops_early}, {"effect_size", settings.effect_size}, {"metrics", settings.metrics}});
  keys.update({{"labels", labels_of(all)}, {"varied", varied_pointers(all)}, {"limits", settings.limits}});
  read_question(keys);
  replace_header(Header::of_this_build(Kind::kComparison, command, keys));
}

ComparisonSearch::ComparisonSearch(const Header& saved) : SweepSearch(saved) {
  saved.with_json([this](const Document& json) { read_question(json); });
}

void ComparisonSearch::read_question(const Document& json) {
  constexpr std::uint64_t kFirstLook = 50;
  json.at("plan").at("stops_early").get_to(stops_early_);
  seeds_ = stops_early_ ? std::min(kFirstLook, plan().seeds.count()) : plan().seeds.count();
  json.at("plan").at("effect_size").get_to(question_.matters);
  json.at("varied").get_to(question_.named);
  json.at("labels").get_to(labels_);
  if (labels_.size() < 2 || labels_.size() != SweepSearch::sides().size()) {
    throw scenario::OptionError("variant",
                                "expected at least two configurations, got one; name a scenario with two "
                                "metadata modes, several scenarios, or a variant");
  }
  for (std::set<std::string> seen; const std::string& label : labels_) {
    if (!seen.insert(label).second)
      throw scenario::OptionError("variant",
                                  fmt::format("duplicate name '{}'; give each variant a unique name", label));
  }
  for (const std::string& name : json.at("plan").at("metrics").get<std::vector<std::string>>()) {
    const measure::Metric* const metric = measure::find_metric(name);
    if (metric == nullptr)
      throw scenario::OptionError("metric", "unknown metric '" + name + "'; see kraftsim list metrics");
    if (std::ranges::count(question_.metrics, metric) == 0) question_.metrics.push_back(metric);
  }
  try {
    for (const Document& text : json.at("limits")) question_.limits.push_back(report::parse_limit(text));
  } catch (const std::invalid_argument& error) {
    throw scenario::OptionError("limit", error.what());
  }
}

std::vector<report::Side> ComparisonSearch::sides() const {
  std::vector<report::Side> all = SweepSearch::sides();
  for (std::size_t i = 0; i < all.size(); ++i) all[i].label = labels_[i];
  return all;
}

std::optional<report::Comparison> ComparisonSearch::comparison(const std::vector<report::Summary>& sides) const {
  const bool lacks_runs = std::ranges::any_of(sides, [](const report::Summary& its) { return !its.side->complete; });
  return report::compare(sides, question_, looks_, seeds_ == plan().seeds.count() || lacks_runs);
}

/// A shard has some seeds of every configuration, so that its own report has pairs.
Pieces ComparisonSearch::planned(report::Shard shard) const {
  if (stops_early_ && shard.of > 1) {
    throw scenario::OptionError("shard",
                                "expected fixed seeds and no effect size, because early stopping depends on "
                                "the results of all seeds");
  }
  Pieces pieces;
  for (const Piece& seeds : shard_of(1, seeds_, shard)) {
    for (std::size_t point = 0; point < points().size(); ++point) pieces.push_back({point, seeds.first, seeds.end});
  }
  return pieces;
}

bool ComparisonSearch::extend() {
  if (seeds_ == plan().seeds.count()) return false;
  const std::vector<report::Side> all = sides();
  report::Comparison analysis = comparison(summarise(all)).value();
  if (analysis.enough) return false;
  looks_ = std::move(analysis.looks);
  seeds_ = std::min(2 * seeds_, plan().seeds.count());
  return true;
}

/// The configurations take turns, so that an interrupted comparison has runs of each.
std::optional<external::EngineError> ComparisonSearch::run(const Pieces& pieces, const Execution& execution) {
  constexpr std::uint64_t kSeedsPerJob = 10;
  const std::uint64_t turn = kSeedsPerJob * static_cast<std::uint64_t>(execution.jobs);
  for (std::uint64_t first = 0; first < seeds_ && execution.keep_going(); first += turn) {
    Pieces some;
    for (const auto& [point, from, end] : pieces) {
      if (from < first + turn && end > first)
        some.push_back({point, std::max(from, first), std::min(end, first + turn)});
    }
    if (auto error = SweepSearch::run(some, execution)) return error;
  }
  return std::nullopt;
}

}  // namespace kraftsim::search
