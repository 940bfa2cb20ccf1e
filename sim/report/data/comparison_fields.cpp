// The tables of a comparison. Each difference is the variant's value minus the baseline's.
#include "sim/report/comparison_notes.hpp"
#include "sim/report/data/run_fields.hpp"
#include "sim/report/data/sweep_result.hpp"
#include "sim/report/sweep/trade_offs.hpp"

namespace kraftsim::report {
namespace comparison_declaration {
namespace {

using Summaries = std::vector<Summary>;

/// The position of a configuration, for a row that does not have it.
struct Position {
  std::size_t side;
};

double rounded_fraction(double value) { return std::round(value * 1e6) / 1e6; }

template <class Row> Field configuration_of() {
  return field("configuration", "the name of the configuration",
               [](const Row& row, const ConfigurationNames& all) { return all.names.at(row.side); });
}

template <class Row> Fields metric_of() {
  return {configuration_of<Row>(), field("metric", "the metric", [](const Row& row) { return row.metric->name; }),
          field("unit", "its unit", [](const Row& row) { return row.metric->unit; })};
}

/// The items of one list for each configuration.
template <class Item> auto of_each(std::vector<std::vector<Item>> Comparison::* lists) {
  return [lists](const Comparison& comparison) {
    std::vector<std::pair<Position, Item>> all;
    for (std::size_t side = 0; side < (comparison.*lists).size(); ++side) {
      for (const Item& item : (comparison.*lists)[side]) all.emplace_back(Position{side}, item);
    }
    return all;
  };
}

Field findings() {
  using enum measure::Finding;
  using measure::Estimate;
  using measure::Judged;
  const auto part = [](double Estimate::* member) {
    return
        [member](const Judged& its) { return its.difference ? std::optional(*its.difference.*member) : std::nullopt; };
  };
  const Fields judged{
      field("finding", "the family-wise error rate of all findings is at most 5 %", &Judged::finding)
          .one_of({line(kBetter), line(kWorse), line(kAlike), line(kOpen)}),
      field("pairs", "seeds in which both have a value", &Judged::pairs),
      mean_field(field("difference", "mean of the variant minus the baseline", part(&Estimate::mean))),
      mean_field(field("low", "lower end of its 95 % confidence interval", part(&Estimate::low))),
      mean_field(field("high", "upper end of that interval", part(&Estimate::high))),
      field("win_rate", "fraction of the seeds in which the variant was better; ties count half",
            [](const Judged& its) { return its.better ? std::optional(rounded_fraction(*its.better)) : std::nullopt; }),
      field("pairs_needed", "pairs that detect the effect size with 80 % power", &Judged::wanted),
      field("baseline_lower_bounds", "pairs in which the baseline has only a lower bound", &Judged::baseline_open),
      field("variant_lower_bounds", "pairs in which the variant has only a lower bound", &Judged::design_open)};
  return rows("findings", "each variant against the baseline, by metric", &Comparison::versus,
              metric_of<Versus>() + Fields{field("entry", "the clients entry, if there are several", &Versus::entry)} +
                  with([](const Versus& versus) { return versus.judged.known(); }, judged));
}

Field quantiles() {
  using Row = MetricQuantiles;
  return rows(
      "quantiles", "the samples that each configuration is compared by", &Comparison::quantiles,
      metric_of<Row>() +
          Fields{field("entry", "the clients entry, if there are several", &Row::entry),
                 field("count", "number of samples", &Row::count),
                 field("missing", "why there are none",
                       [](const Row& row) { return std::string(row.missing ? reason_name(*row.missing) : ""); })} +
          with([](const Row& row) { return Percentiles{row.p50, row.p99}; }, percentile_fields()));
}

}  // namespace
}  // namespace comparison_declaration

Fields comparison_fields() {
  using namespace comparison_declaration;
  using scenario::Contrast;
  return {field("baseline", "the name of the first configuration",
                [](const ConfigurationNames& all) { return all.names.front(); }),
          field("effect_size", "the smallest relevant difference, as a fraction of the mean",
                [](const Comparison& comparison) { return comparison.question.matters; }),
          rows("interim_analyses", "each analysis at which it could have stopped", &Comparison::looks,
               {field("seeds", "number of seeds", &measure::Look::seeds),
                field("information_fraction", "their share of the seeds needed",
                      [](const measure::Look& look) { return rounded_fraction(look.known); })}),
          field("has_power", "whether the seeds suffice to detect the effect size", &Comparison::enough),
          findings(),
          rows("limits", "each --limit for each variant", &Comparison::limits,
               {configuration_of<LimitKept>(), field("limit", "as it was written", &LimitKept::limit),
                field("passed", "null if that is inconclusive", &LimitKept::held),
                field("entries", "the clients entries that do not pass it", &LimitKept::entries)}),
          quantiles(),
          rows("outcomes", "the runs of each configuration, by failover", &Comparison::outcomes,
               with([](RowNumber row) { return Position{row.value}; }, {configuration_of<Position>()}) +
                   Fields{field("failovers", "runs with a completed failover", &Outcomes::failovers),
                          field("none", "runs without a failover", &Outcomes::none),
                          field("unfinished", "runs that ended without a controller", &Outcomes::unfinished)}),
          rows("other_differences", "what differs from the baseline beside the varied settings",
               of_each(&Comparison::also_different),
               {configuration_of<Position>(), field("description", "the setting or property", &Contrast::what),
                field("baseline", "its value in the baseline", &Contrast::a),
                field("variant", "its value in the variant", &Contrast::b)}),
          rows("differing", "every metric that differs from the baseline in some run", of_each(&Comparison::differing),
               {configuration_of<Position>(), field("metric", "the metric", &measure::Metric::name)}),
          rows(
              "worst", "the worst run of each configuration",
              [](const Summaries& sides, const Comparison& comparison) { return worst_runs(sides, comparison); },
              metric_of<WorstRun>() + Fields{seed_field("seed", "its seed", &WorstRun::seed),
                                             field("command", "repeats the run",
                                                   [](const WorstRun& run, const Summaries& sides) {
                                                     return reproduce_line(*sides[run.side].side, run.seed);
                                                   })}),
          field("trade_offs", "costs of the variants that no metric shows",
                [](const Summaries& sides, const ConfigurationNames& all) { return to_be_weighed(sides, all.names); }),
          field("notes", "how to read the metrics", [](const Summaries& sides, const Comparison& comparison) {
            return comparison_notes(sides, comparison);
          })};
}

}  // namespace kraftsim::report
