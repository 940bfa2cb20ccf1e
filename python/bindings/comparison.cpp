// Comparisons and HTML reports of the sweeps that Python holds.
// Each run's report::RunValues travel as text in a private table, and the functions of the command line evaluate them.
#include "sim/experiment/comparison.hpp"

#include <pybind11/stl.h>

#include <algorithm>
#include <deque>
#include <nlohmann/json.hpp>
#include <tuple>

#include "python/bindings/away.hpp"
#include "python/bindings/bindings.hpp"
#include "sim/report/comparison_notes.hpp"
#include "sim/report/html/page.hpp"
#include "sim/report/sweep_notes.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;
using ValuesJson = nlohmann::json;

/// The scenario, the coordination, the label, and the encoded values of each run.
using SideData = std::tuple<ScenarioPtr, std::string, std::string, std::vector<std::string>>;
/// For each side, the names and values of the grid parameters.
using GridPoints = std::vector<std::vector<std::pair<std::string, std::string>>>;
using Looks = std::vector<std::pair<std::uint64_t, double>>;
/// The smallest relevant difference, the earlier interim analyses, whether this is the last one, and the metrics.
using Analysis = std::tuple<double, Looks, bool, std::vector<std::string>>;
/// A metric, the baseline's values, the design's for the same seeds, and how many of each are lower bounds.
using Pairs = std::tuple<std::string, std::vector<double>, std::vector<double>, std::uint64_t, std::uint64_t>;

/// A number if the three means are equal and exact, which is the usual case; otherwise a list of all three.
ValuesJson encode_means(const report::MetricMeans& means) {
  const auto encode = [](const std::optional<measure::RunValue>& value) {
    return value ? ValuesJson::array({value->mean, value->open}) : ValuesJson();
  };
  const auto is_recorded = [&](const std::optional<measure::RunValue>& value) {
    return value && !value->open && value->mean == means.recorded;
  };
  ValuesJson recorded = means.recorded ? ValuesJson(*means.recorded) : ValuesJson();
  if (is_recorded(means.observed) && is_recorded(means.compared)) return recorded;
  return ValuesJson::array({encode(means.observed), encode(means.compared), recorded});
}

report::MetricMeans decode_means(const ValuesJson& json) {
  if (json.is_number()) {
    const measure::RunValue value{json.get<double>(), false};
    return {value, value, value.mean};
  }
  const auto decode = [](const ValuesJson& value) -> std::optional<measure::RunValue> {
    if (value.is_null()) return std::nullopt;
    return measure::RunValue{value.at(0).get<double>(), value.at(1).get<bool>()};
  };
  return {decode(json.at(0)), decode(json.at(1)),
          json.at(2).is_null() ? std::nullopt : std::optional(json.at(2).get<double>())};
}

report::RunValues decode_run_values(const std::string& text) {
  const ValuesJson json = ValuesJson::parse(text);
  report::RunValues values;
  json.at("seed").get_to(values.seed);
  if (json.contains("failure")) values.failure = json.at("failure").get<std::string>();
  if (json.contains("loss_observed")) {
    values.data_loss = json.at("loss_observed") ? measure::DataLoss::kObserved : measure::DataLoss::kPossible;
  }
  json.at("failovers").get_to(values.failovers);
  json.at("ends_in_failover").get_to(values.ends_in_failover);
  json.at("live_brokers_fenced").get_to(values.live_brokers_fenced);
  const ValuesJson& means = json.at("means");
  for (const measure::Metric& metric : measure::metrics()) {
    const auto found = means.find(std::string(metric.name));
    values.metrics.push_back(found == means.end() ? report::MetricMeans{} : decode_means(*found));
  }
  return values;
}

/// Summaries that have only `side` and `values`. They refer to the scenarios of `data`.
class DecodedSides {
 public:
  explicit DecodedSides(const std::vector<SideData>& data) {
    for (const auto& [subject, coordination, label, runs] : data) {
      report::Summary& summary = summaries_.emplace_back();
      summary.side = &sides_.emplace_back(report::Side{
          .label = label, .scenario = subject.get(), .coordination = choose(*subject, coordination), .runs = {}});
      for (const std::string& run : runs) summary.values.push_back(decode_run_values(run));
      std::ranges::sort(summary.values, {}, &report::RunValues::seed);
      const auto repeated = std::ranges::unique(summary.values, {}, &report::RunValues::seed);
      summary.values.erase(repeated.begin(), repeated.end());
    }
  }
  DecodedSides(const DecodedSides&) = delete;
  DecodedSides& operator=(const DecodedSides&) = delete;

  [[nodiscard]] const std::vector<report::Summary>& summaries() const { return summaries_; }

 private:
  std::deque<report::Side> sides_;
  std::vector<report::Summary> summaries_;
};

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

/// `samples(side, metric)` returns (value, open) pairs. If it is None, the result has no quantiles.
report::Comparison analyse(const DecodedSides& sides, const Analysis& analysis, const py::object& samples) {
  const auto& [matters, before, last, names] = analysis;
  report::Question question{.matters = matters};
  for (const std::string& name : names) {
    const measure::Metric* metric = &metric_named(name);
    if (std::ranges::count(question.metrics, metric) == 0) question.metrics.push_back(metric);
  }
  const auto lookup = [&](std::size_t side, const measure::Metric& metric) {
    std::vector<measure::Sample> all;
    if (samples.is_none()) return measure::Censored();
    for (const auto& [value, open] : samples(side, metric.name).cast<std::vector<std::pair<std::int64_t, bool>>>()) {
      all.push_back({value, open});
    }
    return measure::Censored(all);
  };
  return report::compare(sides.summaries(), question, looks_of(before), last, lookup);
}

py::list compared_quantiles(const std::vector<SideData>& data, const Analysis& analysis, const py::object& samples) {
  const auto value = [](const std::optional<measure::Sample>& sample, bool open) {
    return sample && sample->open == open ? std::optional(sample->value) : std::nullopt;
  };
  const report::Comparison comparison = analyse(DecodedSides(data), analysis, samples);
  py::list rows;
  for (const report::MetricQuantiles& row : comparison.quantiles) {
    rows.append(py::make_tuple(row.side, row.metric->name, row.missing ? reason_name(*row.missing) : "", row.count,
                               value(row.p50, false), value(row.p99, false), value(row.p50, true),
                               value(row.p99, true)));
  }
  return rows;
}

std::vector<std::string> compared_notes(const std::vector<SideData>& data, const Analysis& analysis) {
  const DecodedSides sides(data);
  return report::comparison_notes(sides.summaries(), analyse(sides, analysis, py::none()));
}

py::tuple compare_sides(const std::vector<SideData>& data, const Analysis& analysis) {
  const report::Comparison comparison = analyse(DecodedSides(data), analysis, py::none());
  py::list findings;
  for (const report::Versus& versus : comparison.versus) {
    findings.append(py::make_tuple(versus.metric->name, versus.side, judged_for_python(versus.judged.known()),
                                   versus.judged.baseline_open, versus.judged.design_open));
  }
  py::list outcomes;
  for (const report::Outcomes& side : comparison.outcomes) {
    outcomes.append(py::make_tuple(side.failovers, side.none, side.unfinished));
  }
  return py::make_tuple(findings, outcomes, looks_for_python(comparison.looks), comparison.enough,
                        error_of(comparison));
}

py::dict mean_differences(const SideData& a, const SideData& b, double error) {
  const DecodedSides sides({a, b});
  py::dict all;
  for (const measure::Metric& metric : measure::metrics()) {
    const report::Difference found = mean_difference(sides.summaries()[0], sides.summaries()[1], metric, error);
    all[py::cast(metric.name)] =
        py::make_tuple(found.pairs, part_of(found.mean, &measure::Estimate::mean),
                       part_of(found.mean, &measure::Estimate::low), part_of(found.mean, &measure::Estimate::high),
                       found.open, why_unpaired(sides.summaries()[0], sides.summaries()[1], metric));
  }
  return all;
}

std::optional<bool> within_limit(const SideData& a, const SideData& b, const std::string& name, double share,
                                 double error) {
  const measure::Metric& metric = metric_named(name);
  const DecodedSides sides({a, b});
  return report::held({.metric = &metric, .share = share, .amount = 0, .text = {}},
                      pairs_of(sides.summaries()[0], sides.summaries()[1], metric), error);
}

std::string sweep_page(const std::vector<SideData>& data, const std::vector<std::string>& notes,
                       const std::vector<std::string>& code, const std::optional<Analysis>& analysis,
                       const py::object& samples, const GridPoints& grid) {
  const DecodedSides sides(data);
  std::vector<std::vector<report::PointValue>> points;
  for (const auto& values : grid) {
    points.emplace_back();
    for (const auto& [name, value] : values) points.back().push_back({.name = name, .pointer = {}, .value = value});
  }
  const report::Comparison comparison = analysis ? analyse(sides, *analysis, samples) : report::Comparison();
  return away_from_python(
      [&](const std::atomic<bool>& going) {
        const auto rerun = [&](const report::Summary& summary, std::size_t place) {
          return scenario::run(*summary.side->scenario, summary.side->coordination, summary.values[place].seed,
                               {.keep_going = [&](std::uint64_t, kraft::Time) { return going.load(); }});
        };
        return report::page(sides.summaries(), "", analysis ? &comparison : nullptr,
                            {.run_at = rerun, .notes = notes, .code = code, .points = points});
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

std::string encode_run_values(const scenario::RunResult& run) {
  const report::RunValues values = report::run_values(run);
  ValuesJson json{{"seed", values.seed},
                  {"failovers", values.failovers},
                  {"ends_in_failover", values.ends_in_failover},
                  {"live_brokers_fenced", values.live_brokers_fenced},
                  {"means", ValuesJson::object()}};
  if (values.failure) json["failure"] = *values.failure;
  if (values.data_loss) json["loss_observed"] = values.data_loss == measure::DataLoss::kObserved;
  for (const measure::Metric& metric : measure::metrics()) {
    const report::MetricMeans& means = values.of(metric);
    if (means.observed || means.recorded) json["means"][std::string(metric.name)] = encode_means(means);
  }
  return json.dump(-1, ' ', false, ValuesJson::error_handler_t::replace);
}

void bind_comparison(py::module_& module) {
  module.attr("MOST_COMPARED_SEEDS") = report::kMostComparedSeeds;
  module.def(
      "passes_with_loss",
      [](const std::vector<std::string>& runs) {
        report::Summary summary;
        for (const std::string& run : runs) {
          if (run.find("loss_observed") != std::string::npos) summary.values.push_back(decode_run_values(run));
        }
        return report::passes_with_loss(std::span(&summary, 1));
      },
      py::arg("runs"), "Counts, in words, the runs that passed but lost data. Takes their encoded values.");
  module.def("next_look", &report::next_look, py::arg("done"), py::arg("most"),
             "The number of seeds at the next interim analysis.");
  module.def("compare", &compare_sides, py::arg("sides"), py::arg("analysis"),
             "Findings, outcomes, interim analyses, whether to stop, and the error rate of the intervals.");
  module.def("compared_quantiles", &compared_quantiles, py::arg("sides"), py::arg("analysis"), py::arg("samples"),
             "By metric and side: why it is missing, the count, p50, p99 and their lower bounds.");
  module.def("comparison_notes", &compared_notes, py::arg("sides"), py::arg("analysis"),
             "The sentences that explain the metrics of a comparison.");
  module.def("mean_differences", &mean_differences, py::arg("a"), py::arg("b"), py::arg("error"),
             "By metric: pairs, the mean difference and its interval, the seeds with a lower bound, and why "
             "there is no pair.");
  module.def("within_limit", &within_limit, py::arg("a"), py::arg("b"), py::arg("metric"), py::arg("share"),
             py::arg("error"), "Whether b is worse than a by at most this fraction; None if that is inconclusive.");
  module.def("sweep_page", &sweep_page, py::arg("sides"), py::arg("notes"), py::arg("code"), py::arg("analysis"),
             py::arg("samples") = py::none(), py::arg("points") = GridPoints(),
             "The HTML report of a sweep, or of a comparison if `analysis` is given.");
  module.def("judge", &judge, py::arg("family"), py::arg("looks"), py::arg("seeds"), py::arg("matters"),
             py::arg("last"), "Evaluates paired numbers: findings, the interim analyses, and whether to stop.");
  module.def(
      "error_of_last", [](const Looks& looks, double error) { return measure::error_of_last(looks_of(looks), error); },
      py::arg("looks"), py::arg("error"), "The error rate of the last of these interim analyses.");
}

}  // namespace kraftsim::python
