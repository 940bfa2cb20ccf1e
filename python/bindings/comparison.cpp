// Comparisons and HTML reports of the sweeps that Python holds.
// The functions of the command evaluate their summaries (sides.hpp).
#include <pybind11/stl.h>

#include <algorithm>
#include <stdexcept>
#include <tuple>

#include "python/bindings/away.hpp"
#include "python/bindings/sides.hpp"
#include "sim/experiment/comparison_runner.hpp"
#include "sim/report/comparison_notes.hpp"
#include "sim/report/data/json.hpp"
#include "sim/report/html/page.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;
using Looks = std::vector<std::pair<std::uint64_t, double>>;
using Texts = std::vector<std::string>;
/// The smallest relevant difference, the earlier interim analyses, whether this is the last one, the metrics, the
/// limits, and Question::named.
using Analysis = std::tuple<double, Looks, bool, Texts, Texts, std::vector<Texts>>;
/// A metric, the baseline's values, the design's for the same seeds, and how many of each are lower bounds.
using Pairs = std::tuple<std::string, std::vector<double>, std::vector<double>, std::uint64_t, std::uint64_t>;

std::vector<measure::Look> looks_of(const Looks& looks) {
  std::vector<measure::Look> all;
  all.reserve(looks.size());
  for (const auto& [seeds, known] : looks) all.push_back({seeds, known});
  return all;
}

Looks looks_for_python(const std::vector<measure::Look>& looks) {
  Looks all;
  for (const measure::Look& look : looks) all.emplace_back(look.seeds, look.known);
  return all;
}

std::optional<double> part_of(const std::optional<measure::Estimate>& estimate, double measure::Estimate::* part) {
  return estimate ? std::optional(*estimate.*part) : std::nullopt;
}

py::tuple judged_for_python(const measure::Judged& judged) {
  return py::make_tuple(line(judged.finding), judged.pairs, part_of(judged.difference, &measure::Estimate::mean),
                        part_of(judged.difference, &measure::Estimate::low),
                        part_of(judged.difference, &measure::Estimate::high), judged.better, judged.wanted);
}

report::Question question_of(const Analysis& analysis) {
  const auto& [matters, before, last, metrics, limits, named] = analysis;
  report::Question question{.matters = matters, .named = named};
  for (const std::string& name : metrics) {
    const measure::Metric* metric = &metric_named(name);
    if (std::ranges::count(question.metrics, metric) == 0) question.metrics.push_back(metric);
  }
  try {
    for (const std::string& text : limits) question.limits.push_back(report::parse_limit(text));
  } catch (const std::invalid_argument& error) {
    throw py::value_error(std::string("limits: ") + error.what());
  }
  return question;
}

/// `samples(side, metric, entry)` returns (value, open) pairs. If it is None, a comparison has no quantiles.
report::SampleLookup lookup_of(const py::object& samples) {
  return [samples](std::size_t side, const measure::Metric& metric, const std::string& entry) {
    std::vector<measure::Sample> all;
    if (samples.is_none()) return measure::Censored();
    for (const auto& [value, open] :
         samples(side, metric.name, entry).cast<std::vector<std::pair<std::int64_t, bool>>>()) {
      all.push_back({value, open});
    }
    return measure::Censored(all);
  };
}

report::Comparison analyse(const Sides& sides, const Analysis& analysis, const py::object& samples = py::none()) {
  return report::compare(sides.summaries(), question_of(analysis), looks_of(std::get<Looks>(analysis)),
                         std::get<bool>(analysis), lookup_of(samples));
}

/// Each configuration is its scenario, its name and its pointers. `mode` selects one metadata mode of each.
py::tuple compared_sides(std::vector<std::tuple<ScenarioPtr, std::string, Texts>> given,
                         const std::optional<std::string>& mode) {
  std::vector<report::Configuration> all;
  all.reserve(given.size());
  for (auto& [subject, name, pointers] : given) {
    if (mode) subject = std::make_shared<scenario::Scenario>(only(*subject, choose(*subject, mode)));
    all.push_back({subject.get(), name, !name.empty(), pointers});
  }
  Texts labels;
  for (const report::Side& side : sides_of(all, std::vector<scenario::SweepResult>(all.size()))) {
    labels.push_back(side.label);
  }
  return py::make_tuple(labels, varied_pointers(all));
}

Looks run_looks(const Analysis& analysis, std::uint64_t most, bool stops_early, const py::object& run_seeds) {
  py::object sides;
  const auto summaries = [&](std::uint64_t seeds) -> const std::vector<report::Summary>& {
    sides = run_seeds(seeds);
    return sides.cast<const Sides&>().summaries();
  };
  return looks_for_python(
      run_comparison(question_of(analysis), most, stops_early, summaries, lookup_of(py::none())).looks);
}

py::list compared_quantiles(const Sides& sides, const Analysis& analysis, const py::object& samples) {
  const auto value = [](const std::optional<measure::Sample>& sample, bool open) {
    return sample && sample->open == open ? std::optional(sample->value) : std::nullopt;
  };
  const report::Comparison comparison = analyse(sides, analysis, samples);
  py::list rows;
  for (const report::MetricQuantiles& row : comparison.quantiles) {
    rows.append(py::make_tuple(row.side, row.metric->name, row.missing ? reason_name(*row.missing) : "", row.count,
                               value(row.p50, false), value(row.p99, false), value(row.p50, true), value(row.p99, true),
                               row.entry));
  }
  return rows;
}

Texts compared_notes(const Sides& sides, const Analysis& analysis) {
  return report::comparison_notes(sides.summaries(), analyse(sides, analysis));
}

py::tuple compared_verdict(const Sides& sides, const Analysis& analysis) {
  const report::Comparison comparison = analyse(sides, analysis);
  py::list limits;
  for (const report::LimitKept& kept : comparison.limits)
    limits.append(py::make_tuple(kept.side, kept.limit, kept.held, kept.entries_text()));
  return py::make_tuple(conclusion_json(comparison_conclusion(sides.summaries(), comparison, sides.rule())), limits);
}

std::string compared_result(const Sides& sides, const py::list& given, const SeedRanges& seeds,
                            const Analysis& analysis, const py::object& samples) {
  const report::SweepFacts facts{.seeds = scenario::SeedList::of(ranges_of(seeds)), .rule = sides.rule()};
  return report::compare_json(report::this_build(), facts, sides.with_runs(given)->summaries,
                              analyse(sides, analysis, samples));
}

py::tuple compare_sides(const Sides& sides, const Analysis& analysis) {
  const report::Comparison comparison = analyse(sides, analysis);
  py::list findings;
  for (const report::Versus& versus : comparison.versus) {
    findings.append(py::make_tuple(versus.metric->name, versus.side, judged_for_python(versus.judged.known()),
                                   versus.judged.baseline_open, versus.judged.design_open, versus.entry));
  }
  py::list outcomes;
  for (const report::Outcomes& side : comparison.outcomes) {
    outcomes.append(py::make_tuple(side.failovers, side.none, side.unfinished));
  }
  return py::make_tuple(findings, outcomes, looks_for_python(comparison.looks), comparison.enough,
                        error_of(comparison));
}

py::dict mean_differences(const Sides& sides, std::size_t side, double error) {
  const report::Summary& baseline = sides.summaries().front();
  const report::Summary& variant = sides.summaries().at(side);
  py::dict all;
  for (const measure::Metric& metric : measure::metrics()) {
    const report::Difference found = mean_difference(baseline, variant, metric, error);
    all[py::cast(metric.name)] =
        py::make_tuple(found.pairs, part_of(found.mean, &measure::Estimate::mean),
                       part_of(found.mean, &measure::Estimate::low), part_of(found.mean, &measure::Estimate::high),
                       found.open, why_unpaired(baseline, variant, metric), found.entry);
  }
  return all;
}

std::optional<bool> within_limit(const Sides& sides, std::size_t side, const std::string& name, double share,
                                 double error) {
  const report::Limit limit{.metric = &metric_named(name), .share = share, .amount = 0, .text = {}};
  return check_limit(sides.summaries().front(), sides.summaries().at(side), limit, error).held;
}

std::string sweep_page(const Sides& sides, const Texts& engine_notes, const Texts& code,
                       const std::optional<Analysis>& analysis, const py::object& samples, bool shuffle_ties) {
  const report::Comparison comparison = analysis ? analyse(sides, *analysis, samples) : report::Comparison();
  return away_from_python(
      [&](const std::atomic<bool>& going) {
        const auto rerun = [&](const report::Summary& summary, std::size_t place) {
          return scenario::run(
              *summary.side->scenario, summary.side->coordination, summary.values[place].seed,
              {.shuffle_ties = shuffle_ties, .keep_going = [&](std::uint64_t, kraft::Time) { return going.load(); }});
        };
        return report::page(sides.summaries(), "", analysis ? &comparison : nullptr,
                            {.run_at = rerun, .engine_notes = engine_notes, .code = code});
      },
      [] {});
}

py::tuple judge(const std::vector<Pairs>& family, const Looks& before, std::uint64_t seeds, double matters, bool last) {
  std::vector<measure::Pairs> pairs;
  pairs.reserve(family.size());
  for (const auto& [name, baseline, design, baseline_open, design_open] : family) {
    pairs.push_back({baseline, design, metric_named(name).more_is_better, baseline_open, design_open});
  }
  const measure::Judgement judgement = measure::judge(pairs, looks_of(before), seeds, matters, last);
  py::list each;
  for (const measure::Judged& judged : judgement.each) each.append(judged_for_python(judged));
  return py::make_tuple(each, looks_for_python(judgement.looks), judgement.enough);
}

}  // namespace

void bind_comparison(py::module_& module) {
  module.attr("MOST_COMPARED_SEEDS") = report::kMostComparedSeeds;
  module.def("compared_sides", &compared_sides, py::arg("configurations"), py::arg("coordination"),
             "The label of each side, and the pointers to what is meant to differ in it.");
  module.def("run_comparison", &run_looks, py::arg("analysis"), py::arg("most"), py::arg("stops_early"),
             py::arg("run_seeds"), "Calls run_seeds(count), which returns Sides, for each analysis. Returns those.");
  module.def(
      "compared_verdict", &compared_verdict, py::arg("sides"), py::arg("analysis"),
      "The conclusion as JSON, and for each limit its side, its text, whether it passed, and for which entries not.");
  module.def("compared_json", &compared_result, "The output of `kraftsim compare --format json`.");
  module.def("compare", &compare_sides, py::arg("sides"), py::arg("analysis"),
             "Findings, outcomes, interim analyses, whether to stop, and the error rate of the intervals.");
  module.def("compared_quantiles", &compared_quantiles, py::arg("sides"), py::arg("analysis"), py::arg("samples"),
             "By metric and side: why it is missing, the count, p50, p99, their lower bounds and the entry.");
  module.def("comparison_notes", &compared_notes, py::arg("sides"), py::arg("analysis"),
             "The sentences that explain the metrics of a comparison.");
  module.def("mean_differences", &mean_differences, py::arg("sides"), py::arg("side"), py::arg("error"),
             "By metric: pairs, the mean difference and its interval, the seeds with a lower bound, why "
             "there is no pair, and the entry.");
  module.def("within_limit", &within_limit, py::arg("sides"), py::arg("side"), py::arg("metric"), py::arg("share"),
             py::arg("error"), "Whether the side is worse by at most this fraction; None if that is inconclusive.");
  module.def("sweep_page", &sweep_page, py::arg("sides"), py::arg("engine_notes"), py::arg("code"), py::arg("analysis"),
             py::arg("samples") = py::none(), py::arg("shuffle_ties") = false,
             "The HTML report of a sweep, or of a comparison if `analysis` is given.");
  module.def("judge", &judge, py::arg("family"), py::arg("looks"), py::arg("seeds"), py::arg("matters"),
             py::arg("last"), "Evaluates paired numbers: findings, the interim analyses, and whether to stop.");
  module.def(
      "error_of_last", [](const Looks& looks, double error) { return measure::error_of_last(looks_of(looks), error); },
      py::arg("looks"), py::arg("error"), "The error rate of the last of these interim analyses.");
}

}  // namespace kraftsim::python
