// The distribution of a sweep's runs, and the few runs that its page embeds with their timelines.
// The section and the chart data list the runs in the same order.
#include <fmt/format.h>

#include <algorithm>

#include "sim/analysis/experiment/compared_metrics.hpp"
#include "sim/report/data/run_result.hpp"
#include "sim/report/run/page.hpp"
#include "sim/report/sweep/page.hpp"
#include "sim/report/sweep_notes.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::report {
namespace sweep_examples {
namespace {

using scenario::Document;

/// A run that is embedded.
struct Example {
  std::size_t side = 0;
  const scenario::RunResult* run = nullptr;
  std::string why;

  [[nodiscard]] std::string anchor() const { return fmt::format("run-{}-{}", side, run->seed); }
};

const measure::Metric& opening_metric(const SweepView& sweep) {
  const measure::Metrics shown = shown_metrics(sweep);
  return shown.empty() || (sweep.facts->metrics.empty() && sweep.comparison == nullptr) ? varying_metric(*sweep.sides)
                                                                                        : *shown.front();
}

/// The positions of the runs that have a value, in ascending order of it.
std::vector<std::size_t> ordered_by(const std::vector<RunValues>& runs, const measure::Metric& metric) {
  std::vector<std::size_t> order;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    if (runs[i].of(metric).observed) order.push_back(i);
  }
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return runs[i].of(metric).observed->mean; });
  return order;
}

/// Each is repeated for its charts, so only the first sides have any.
std::vector<Example> examples_of(const SweepView& sweep) {
  constexpr std::size_t kMostSides = 6;
  const measure::Metric& metric = opening_metric(sweep);
  std::vector<Example> examples;
  for (std::size_t side = 0; side < std::min(kMostSides, sweep.sides->size()); ++side) {
    const Summary& summary = sweep.sides->at(side);
    const auto add = [&](std::size_t position, std::string why) {
      const scenario::RunResult* const run = summary.side->runs[position];
      if (std::ranges::count(examples, run, &Example::run) == 0) examples.push_back({side, run, std::move(why)});
    };
    const auto failed =
        std::ranges::find_if(summary.values, [](const RunValues& run) { return run.failure.has_value(); });
    if (failed != summary.values.end())
      add(static_cast<std::size_t>(failed - summary.values.begin()), "the first that did not pass");
    const std::vector<std::size_t> order = ordered_by(summary.values, metric);
    if (order.empty()) continue;
    add(order[(order.size() - 1) / 2], fmt::format("the median of \"{}\"", metric.title));
    add(order.back(), fmt::format("the maximum of \"{}\"", metric.title));
  }
  return examples;
}

/// For each metric: "dots", as [position of the run, value, whether that is a lower bound] in ascending order.
Document side_data(const Summary& summary, const measure::Metrics& metrics) {
  const Side& side = *summary.side;
  Document data{{"label", shown_label(side)},
                {"command", fmt::format("kraftsim run {} --coordination {}{} --seed {{seed}} --html run.html",
                                        scenario::shell_word(side.scenario->path), line(side.coordination),
                                        side.scenario->arguments)},
                {"seeds", Document::array()},
                {"failed", Document::object()},
                {"embedded", Document::object()}};
  for (const RunValues& run : summary.values) {
    data["seeds"].push_back(std::to_string(run.seed));
    if (run.failure) data["failed"][std::to_string(run.seed)] = *run.failure;
  }
  for (const measure::Metric* metric : metrics) {
    Document& dots = data["dots"][metric->name] = Document::array();
    for (const std::size_t i : ordered_by(summary.values, *metric)) {
      const measure::RunValue& value = *summary.values[i].of(*metric).observed;
      dots.push_back({i, static_cast<float>(value.mean), static_cast<int>(value.open)});
    }
  }
  return data;
}

}  // namespace
}  // namespace sweep_examples

void add_examples(const SweepView& sweep, doc::Page& page) {
  page.section("Distribution over the seeds")
      .add(doc::Viewer{.kind = doc::Viewer::Kind::kDistribution})
      .add(doc::Paragraph{
          "In the HTML report, each dot is one run, or the mean of its samples. Squares are runs that did not pass."});
  for (std::size_t chart = 1; const sweep_examples::Example& example : sweep_examples::examples_of(sweep)) {
    const Side& side = *sweep.sides->at(example.side).side;
    doc::Section& section =
        page.section(fmt::format("{}, seed {}: {}", shown_label(side), example.run->seed, example.why));
    section.is_collapsed = true;
    section.anchor = example.anchor();
    doc::Items items = impact_items(*side.scenario, *example.run);
    items.push_back(doc::command("Repeat", reproduce_line(*side.scenario, *example.run)));
    section.add(std::move(items)).add(timeline_viewer(example.run->measures, chart++));
  }
}

scenario::Document distribution_data(const SweepView& sweep) {
  using scenario::Document;
  const std::vector<Summary>& sides = *sweep.sides;
  measure::Metrics metrics;
  Document distribution{{"shown", sweep_examples::opening_metric(sweep).name}, {"metrics", Document::array()}};
  for (const measure::Metric& metric : measure::metrics()) {
    if (std::ranges::all_of(sides, [&](const Summary& side) { return why_missing(side, metric).has_value(); }))
      continue;
    metrics.push_back(&metric);
    distribution["metrics"].push_back(
        {{"name", metric.name}, {"title", metric.title}, {"what", metric.what}, {"unit", line(metric.unit)}});
  }
  for (const Summary& side : sides) distribution["sides"].push_back(sweep_examples::side_data(side, metrics));
  for (std::size_t i = 0; i < sweep.facts->run_code.size(); ++i)
    distribution["sides"].at(i)["command"] = sweep.facts->run_code[i];
  return distribution;
}

scenario::Document sweep_chart_data(const SweepView& sweep) {
  using scenario::Document;
  const std::vector<Summary>& sides = *sweep.sides;
  Document distribution = distribution_data(sweep);
  Document all = Document::array({Document()});
  for (const sweep_examples::Example& example : sweep_examples::examples_of(sweep)) {
    const Side& side = *sides[example.side].side;
    distribution["sides"][example.side]["embedded"][std::to_string(example.run->seed)] = example.anchor();
    // After Ctrl-C, the process of a Kafka engine is gone.
    const bool can_repeat =
        !lacks_runs(sweep.facts->rule.ending) || !uses_external_engine(side.scenario->spec(side.coordination));
    all.push_back(timeline_data(*side.scenario, *example.run, can_repeat && example.run->began, /*with_events=*/false));
  }
  all[0] = std::move(distribution);
  return all;
}

}  // namespace kraftsim::report
