// Fills the places of page.html that hold data.
#include "sim/report/html/page.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "sim/report/build.hpp"
#include "sim/report/data/json.hpp"
#include "sim/report/sweep_notes.hpp"
#include "sim/scenario/built_in.hpp"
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

/// A run that people want to see: its place on its side, and why.
using Notable = std::pair<std::size_t, std::string>;

std::vector<Notable> notable(const std::vector<RunValues>& runs) {
  std::vector<std::size_t> order(runs.size());
  std::iota(order.begin(), order.end(), 0U);
  const measure::Metric& outage = *measure::find_metric("unavailable_controller_longest");
  const auto longest = [&](std::size_t i) { return runs[i].of(outage).observed.value_or(measure::RunValue{}).mean; };
  std::ranges::stable_sort(order, {}, longest);
  if (order.empty()) return {};
  std::vector<Notable> found{{order[(order.size() - 1) / 2], "in the middle"},
                             {order.back(), "longest without a controller"}};
  const auto failed = std::ranges::find_if(runs, [](const RunValues& run) { return run.failure.has_value(); });
  if (failed != runs.end()) {
    found.emplace_back(static_cast<std::size_t>(failed - runs.begin()), "the first that did not hold");
  }
  return found;
}

Document side_for_page(const Summary& summary, const RunLookup& run_at, Document& examples) {
  const Side& side = *summary.side;
  Document seeds = Document::array(), broken = Document::object(), values = Document::object();
  Document open = Document::object();
  for (const RunValues& run : summary.values) {
    seeds.push_back(std::to_string(run.seed));
    if (run.failure) broken[std::to_string(run.seed)] = *run.failure;
  }
  for (const measure::Metric& metric : measure::metrics()) {
    if (!exists(metric, side)) continue;
    Document means = Document::array(), bounds = Document::array();
    for (const RunValues& run : summary.values) {
      const auto& mean = run.of(metric).observed;
      means.push_back(mean ? Document::parse(mean_data(mean->mean)) : Document());
      bounds.push_back(mean && mean->open);
    }
    if (!std::ranges::all_of(means, &Document::is_null)) values[metric.name] = std::move(means);
    if (std::ranges::count(bounds, Document(true)) > 0) open[metric.name] = std::move(bounds);
  }
  const std::string label = label_of(side);
  for (const auto& [place, why] : notable(summary.values)) {
    examples.push_back({{"side", label},
                        {"seed", seeds[place]},
                        {"why", why},
                        {"duration_ns", side.scenario->duration.count()},
                        {"result", Document::parse(run_json(this_build(), *side.scenario, {run_at(summary, place)}))}});
  }
  return {{"label", label},
          {"command", fmt::format("kraftsim run {} --coordination {}{}", scenario::shell_word(side.scenario->path),
                                  line(side.coordination), side.scenario->arguments)},
          {"seeds", std::move(seeds)},
          {"broken", std::move(broken)},
          {"values", std::move(values)},
          {"open", std::move(open)}};
}

}  // namespace

std::string page(const scenario::Scenario& scenario, const std::string& result, const std::string& command,
                 const std::vector<std::string>& events) {
  const Document about{{"description", scenario.description},
                       {"command", command},
                       {"duration_ns", scenario.duration.count()}};
  std::string page(scenario::report_page());
  put(page, "about", compact(about));
  put(page, "result", result);
  std::string list;
  for (const std::string& one : events) list += (list.empty() ? "[" : ",\n") + one;
  if (!list.empty()) put(page, "events", list + "]");
  return page;
}

std::string page(const std::vector<Summary>& sides, const std::string& command, const Comparison* comparison) {
  PageSource source{.run_at = [](const Summary& side, std::size_t place) { return *side.side->runs[place]; },
                    .notes = caveat_sentences(sides)};
  for (const Summary& side : sides) {
    for (const auto& result : side.expect) source.notes.push_back(expectation_sentence(side, result));
  }
  for (const std::string& sentence : role_sentences(sides)) source.notes.push_back(sentence);
  return page(sides, command, comparison, source);
}

std::string page(const std::vector<Summary>& sides, const std::string& command, const Comparison* comparison,
                 const PageSource& source) {
  ENSURE(!sides.empty());
  Document examples = Document::array(), list = Document::array();
  for (const Summary& side : sides) list.push_back(side_for_page(side, source.run_at, examples));
  for (std::size_t i = 0; i < source.code.size(); ++i) list.at(i)["see"] = source.code[i];
  const scenario::Scenario& scenario = *sides.front().side->scenario;
  const Document about{{"name", scenario.name}, {"description", scenario.description}, {"command", command},
                       {"version", this_build().version}};
  Document many{{"metrics", metrics_for_page()}, {"sides", std::move(list)}, {"examples", std::move(examples)}};
  many["notes"] = source.notes;
  if (comparison != nullptr) many["comparison"] = comparison_json(sides, *comparison);
  std::string page(scenario::report_page());
  put(page, "about", compact(about));
  put(page, "many", compact(many));
  return page;
}

Document metrics_for_page() {
  Document list = Document::array();
  for (const measure::Metric& metric : measure::metrics()) {
    if (!metric.alias_of.empty()) continue;
    list.push_back({{"name", metric.name}, {"what", metric.what}, {"unit", line(metric.unit)}, {"per", metric.per}});
  }
  return list;
}

Document values_for_page(const RunResult& run) {
  Document values = Document::object();
  for (const measure::Metric& metric : measure::metrics()) {
    if (metric.only && metric.only != run.coordination) continue;
    const auto value = measure::run_value(metric.observed(run.measures));
    values[metric.name] = value ? Document::parse(mean_data(value->mean)) : Document();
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
