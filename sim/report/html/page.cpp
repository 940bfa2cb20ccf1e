// Fills the places of page.html that hold data.
#include "sim/report/html/page.hpp"

#include <algorithm>
#include <numeric>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "sim/model/spec/versions.hpp"
#include "sim/report/data/run_result.hpp"
#include "sim/report/data/sweep_result.hpp"
#include "sim/report/detail/html/series.hpp"
#include "sim/report/engine_notes.hpp"
#include "sim/report/sweep_notes.hpp"
#include "sim/report/text/trade_offs.hpp"
#include "sim/scenario/built_in.hpp"
#include "sim/scenario/fields.hpp"
#include "sim/support/build.hpp"
#include "sim/support/document.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::report {
namespace {

using scenario::Document;
using scenario::RunResult;

/// JSON between the tags of a script: there, a text that says "</script>" would end it.
void put(std::string& page, const std::string& place, const std::string& json) {
  std::string safe;
  safe.reserve(json.size() + json.size() / 50);
  for (const char c : json) c == '<' ? static_cast<void>(safe += "\\u003c") : safe.push_back(c);
  const std::string before = "id=\"" + place + "\">";
  const std::size_t at = page.find(before);
  ENSURE_NE(at, std::string::npos, "page.html has a place for it");
  const std::size_t from = at + before.size();
  page.replace(from, page.find("</script>", from) - from, safe);
}

std::string compact(const Document& document) {
  return document.dump(-1, ' ', false, Document::error_handler_t::replace);
}

Document cluster_for_page(const scenario::Scenario& scenario, scenario::Coordination mode) {
  const cluster::ClusterSpec& spec = scenario.spec(mode);
  const auto stated = [&](const std::string& pointer, std::string_view fallback) {
    const auto found = scenario.stated.find(pointer);
    return found == scenario.stated.end() ? std::string(fallback) : found->second;
  };
  const auto& releases = cluster::kafka_versions();
  const auto newest =
      std::find_if(releases.rbegin(), releases.rend(), [&](std::string_view one) { return cluster::has(one, mode); });
  const auto servers = std::ranges::count_if(spec.coordinators, [&](const cluster::NodeSpec& node) {
    return mode == scenario::Coordination::kZookeeper || cluster::is_of_ensemble(node.id);
  });
  std::int64_t partitions = 0;
  for (const cluster::TopicSpec& topics : spec.topics) partitions += std::int64_t{topics.count} * topics.partitions;
  std::set<std::string> racks;
  for (const auto* nodes : {&spec.coordinators, &spec.brokers}) {
    for (const cluster::NodeSpec& node : *nodes) {
      if (node.rack) racks.insert(*node.rack);
    }
  }
  return {{"release", stated("/kafka", newest == releases.rend() ? "" : *newest)},
          {"profile", stated("/profile", scenario::object_type("scenario").find("profile")->fallback)},
          {"controllers", std::ssize(spec.coordinators) - servers},
          {"zookeeper_servers", servers},
          {"brokers", spec.brokers.size()},
          {"combined", spec.combined},
          {"partitions", partitions},
          {"racks", racks}};
}

/// What the report shows of each run beyond its JSON result: [{"cluster", "series"}].
Document details_for_page(const scenario::Scenario& scenario, const Document& result, bool with_series) {
  const std::uint64_t seed = std::stoull(result.at("seeds").get<std::string>());
  Document details = Document::array();
  for (const Document& run : result.at("runs")) {
    const scenario::Coordination mode = scenario::choose(scenario, run.at("coordination").get<std::string>());
    details.push_back({{"cluster", cluster_for_page(scenario, mode)},
                       {"series", with_series ? time_series(scenario, seed, run) : Document()}});
  }
  return details;
}

/// The findings, with the words that the text report uses for configurations and for settings that are not set.
Document comparison_for_page(const std::vector<Summary>& sides, const Comparison& comparison) {
  ConfigurationNames titles;
  for (const Summary& summary : sides) titles.names.push_back(title_of(*summary.side));
  Document json = object_of(comparison_fields(), Scope(), sides, comparison, titles);
  for (Document& difference : json["other_differences"]) {
    for (const char* side : {"baseline", "variant"}) {
      if (difference[side] == std::string(scenario::kNotSet)) difference[side] = "not set";
    }
  }
  return json;
}

/// The two means behind each finding, over the seeds that were paired: [[baseline, variant]].
Document compared_means(const std::vector<Summary>& sides, const Comparison& comparison) {
  const auto mean = [](const std::vector<double>& values) {
    if (values.empty()) return Document();
    const double sum = std::accumulate(values.begin(), values.end(), 0.0);
    return scenario::parse_document(mean_data(sum / static_cast<double>(values.size())));
  };
  Document means = Document::array();
  for (const Versus& versus : comparison.versus) {
    const measure::Pairs pairs = pairs_of(sides.front(), sides[versus.side], *versus.metric, versus.entry);
    means.push_back(Document::array({mean(pairs.baseline), mean(pairs.design)}));
  }
  return means;
}

/// A run that people want to see: its place on its side, and why.
using Notable = std::pair<std::size_t, std::string>;

/// The metrics that the distribution opens with, in order of preference.
measure::Metrics preferred_metrics(const SweepFacts& facts, const Comparison* comparison) {
  measure::Metrics preferred = facts.metrics;
  if (comparison == nullptr) return preferred;
  for (const Versus& versus : comparison->versus) {
    const measure::Finding finding = versus.judged.finding;
    if (finding == measure::Finding::kBetter || finding == measure::Finding::kWorse) preferred.push_back(versus.metric);
  }
  return preferred;
}

/// `shown` is the metric that the distribution opens with.
std::vector<Notable> notable(const std::vector<RunValues>& runs, const measure::Metric& shown) {
  std::vector<std::size_t> order(runs.size());
  std::iota(order.begin(), order.end(), 0U);
  const measure::Metric& outage = longest_outage(runs);
  const auto value_of = [&](const measure::Metric& metric) {
    return [&](std::size_t i) { return runs[i].of(metric).observed.value_or(measure::RunValue{}).mean; };
  };
  std::ranges::stable_sort(order, {}, value_of(outage));
  if (order.empty()) return {};
  std::vector<Notable> found{{order[(order.size() - 1) / 2], "median run"}, {order.back(), std::string(outage.title)}};
  const std::size_t largest = std::ranges::max(order, {}, value_of(shown));
  if (value_of(shown)(largest) > value_of(shown)(order.back())) {
    found.emplace_back(largest, fmt::format("maximum of {}", shown.title));
  }
  const auto failed = std::ranges::find_if(runs, [](const RunValues& run) { return run.failure.has_value(); });
  if (failed != runs.end()) {
    found.emplace_back(static_cast<std::size_t>(failed - runs.begin()), "first run that did not pass");
  }
  return found;
}

Document side_for_page(const Summary& summary, const measure::Metric& shown, bool with_series, Document& examples) {
  const Side& side = *summary.side;
  Document seeds = Document::array(), broken = Document::object(), values = Document::object();
  Document open = Document::object();
  for (const RunValues& run : summary.values) {
    seeds.push_back(std::to_string(run.seed));
    if (run.failure) broken[std::to_string(run.seed)] = *run.failure;
  }
  for (const measure::Metric& metric : measure::metrics()) {
    if (is_of_other_mode(metric, side.coordination)) continue;
    Document means = Document::array(), bounds = Document::array();
    for (const RunValues& run : summary.values) {
      const auto& mean = run.of(metric).observed;
      means.push_back(mean ? scenario::parse_document(mean_data(mean->mean)) : Document());
      bounds.push_back(mean && mean->open);
    }
    if (!std::ranges::all_of(means, &Document::is_null)) values[metric.name] = std::move(means);
    if (std::ranges::count(bounds, Document(true)) > 0) open[metric.name] = std::move(bounds);
  }
  const std::string label = title_of(side) + label_of(side).substr(title_of(side).size());
  for (const auto& [place, why] : notable(summary.values, shown)) {
    const std::vector<RunResult> runs{*side.runs[place]};
    Document result = run_result(*side.scenario, runs).json();
    examples.push_back({{"side", label},
                        {"seed", seeds[place]},
                        {"why", why},
                        {"duration_ns", side.scenario->duration.count()},
                        {"details", details_for_page(*side.scenario, result, with_series && runs[0].began)},
                        {"result", std::move(result)}});
  }
  return {{"label", label},
          {"command", fmt::format("kraftsim run {} --coordination {}{}", scenario::shell_word(side.scenario->path),
                                  line(side.coordination), side.scenario->arguments)},
          {"seeds", std::move(seeds)},
          {"broken", std::move(broken)},
          {"values", std::move(values)},
          {"open", std::move(open)}};
}

std::vector<std::string> notes_for_page(const std::vector<Summary>& sides, const SweepFacts& facts) {
  std::vector<std::string> notes = caveat_sentences(sides);
  if (std::string assumed = assumptions_sentence(sides); !assumed.empty()) notes.push_back(std::move(assumed));
  std::ranges::move(engine_sentences(sides), std::back_inserter(notes));
  for (const Summary& side : sides) {
    for (const auto& result : side.expect) notes.push_back(expectation_sentence(side, result));
  }
  for (const std::string& sentence : missing_metric_sentences(sides, facts.metrics)) notes.push_back(sentence);
  return notes;
}

}  // namespace

std::string page(const scenario::Scenario& scenario, const Document& result, const std::vector<std::string>& events) {
  const Document about{{"description", scenario.description},
                       {"command", result.at("command")},
                       {"duration_ns", scenario.duration.count()},
                       {"details", details_for_page(scenario, result, /*with_series=*/true)},
                       {"metrics", metrics_for_page()}};
  std::string page(scenario::report_page());
  put(page, "about", compact(about));
  put(page, "result", compact(result));
  std::string list;
  for (const std::string& one : events) list += (list.empty() ? "[" : ",\n") + one;
  if (!list.empty()) put(page, "events", list + "]");
  return page;
}

std::string page(const SweepFacts& facts, const std::vector<Summary>& sides, const Comparison* comparison,
                 const std::vector<std::string>& code) {
  ENSURE(!sides.empty());
  Document examples = Document::array(), list = Document::array();
  constexpr std::size_t kMostSidesWithSeries = 12;  // each embedded run is repeated for its series
  const bool with_series = sides.size() <= kMostSidesWithSeries;
  const measure::Metrics preferred = preferred_metrics(facts, comparison);
  const measure::Metric& varying = varying_metric(sides);
  const measure::Metric& shown = preferred.empty() ? varying : *preferred.front();
  for (const Summary& side : sides) {
    const bool can_repeat =
        !lacks_runs(facts.rule.ending) || !uses_external_engine(side.side->scenario->spec(side.side->coordination));
    list.push_back(side_for_page(side, shown, with_series && can_repeat, examples));
  }
  for (std::size_t i = 0; i < code.size(); ++i) list.at(i)["see"] = code[i];
  for (std::size_t i = 0; i < sides.size(); ++i) {
    list[i]["coordination"] = line(sides[i].side->coordination);
    Document& point = list[i]["point"] = Document::array();
    for (const PointValue& value : sides[i].side->point) {
      point.push_back({{"name", value.name}, {"value", value.value}});
    }
  }
  const scenario::Scenario& scenario = *sides.front().side->scenario;
  const Document about{{"name", scenario.name},
                       {"description", scenario.description},
                       {"command", facts.command},
                       {"version", this_build().version}};
  Document many{{"metrics", metrics_for_page()}, {"sides", std::move(list)}, {"examples", std::move(examples)}};
  many["notes"] = notes_for_page(sides, facts);
  many["passes_with_loss"] = passes_with_loss(sides);
  many["preferred"] = Document::array();
  for (const measure::Metric* metric : preferred) many["preferred"].push_back(metric->name);
  many["varying"] = varying.name;
  if (comparison != nullptr) {
    many["comparison"] = comparison_for_page(sides, *comparison);
    many["means"] = compared_means(sides, *comparison);
  }
  std::string page(scenario::report_page());
  put(page, "about", compact(about));
  put(page, "many", compact(many));
  return page;
}

Document metrics_for_page() {
  Document list = Document::array();
  for (const measure::Metric& metric : measure::metrics()) {
    list.push_back({{"name", metric.name},
                    {"label", metric.title},
                    {"role", line(metric.role)},
                    {"subject", line(metric.subject)},
                    {"parent", metric.parent},
                    {"what", metric.what},
                    {"unit", line(metric.unit)},
                    {"per", metric.per},
                    {"more_is_better", metric.more_is_better}});
  }
  return list;
}

Document values_for_page(const RunResult& run) {
  Document values = Document::object();
  for (const measure::Metric& metric : measure::metrics()) {
    if (metric.only && metric.only != run.coordination) continue;
    const auto value = measure::run_value(metric.observed(run.measures));
    values[metric.name] = value ? scenario::parse_document(mean_data(value->mean)) : Document();
  }
  return values;
}

Document open_for_page(const RunResult& run) {
  Document names = Document::array();
  for (const measure::Metric& metric : measure::metrics()) {
    if (std::ranges::any_of(metric.observed(run.measures), &measure::Sample::open)) names.push_back(metric.name);
  }
  return names;
}

}  // namespace kraftsim::report
