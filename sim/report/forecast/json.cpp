// A forecast for programs. docs/forecast.md describes the keys.
#include "sim/report/conclusion.hpp"
#include "sim/report/forecast/wording.hpp"

namespace kraftsim::report::year {
namespace {

using scenario::Document;

Document text_or_null(const std::string& value) { return value.empty() ? Document() : Document(value); }

Document row_of(const Report& report, std::size_t configuration, const Document& keys) {
  const forecast::ConfigurationSummary& its = report.plan->configurations[configuration];
  Document row{{"coordination", its.coordination}, {"variant", text_or_null(its.variant)}};
  row.update(keys);
  return row;
}

Document example_file(const Report& report, std::size_t configuration, std::optional<std::uint64_t> episode) {
  const auto found = episode ? report.examples.find({configuration, *episode}) : report.examples.end();
  return found == report.examples.end() ? Document() : Document(found->second.file);
}

Document estimate_keys(std::size_t quantity, const forecast::YearlyEstimate& estimate,
                       Document keys = Document::object()) {
  constexpr std::array kUnits{"ns", "ppm", "count", "probability"};  // by Scale
  const forecast::QuantityRow& row = forecast::kQuantities[quantity];
  keys.update(Document{{"metric", row.name},
                       {"unit", kUnits.at(static_cast<std::size_t>(row.scale))},
                       {"value", estimate.is_observed ? Document(estimate.interval.mean) : Document()},
                       {"low", estimate.interval.low},
                       {"high", estimate.interval.high},
                       {"may_be_higher", text_or_null(estimate.gap)},
                       {"main_rate", text_or_null(estimate.main_rate)},
                       {"elasticity", estimate.elasticity}});
  return keys;
}

void add_year(const Report& report, std::size_t configuration, Document& all) {
  constexpr std::array kParts{"other_failures", "site_failures", "background"};  // by Part
  const forecast::Year& year = report.result.years[configuration];
  const auto add = [&](const char* list, const Document& keys) {
    all[list].push_back(row_of(report, configuration, keys));
  };
  for (std::size_t quantity = 0; quantity < year.estimates.size(); ++quantity) {
    const forecast::YearlyEstimate& estimate = year.estimates[quantity];
    const forecast::QuantityRow& row = forecast::kQuantities[quantity];
    add("estimates", estimate_keys(quantity, estimate));
    for (const auto& [part, own] : year.parts)
      add("parts", estimate_keys(quantity, own[quantity], {{"part", kParts.at(static_cast<std::size_t>(part))}}));
    if (const auto& by = estimate.difference)
      add("differences", {{"metric", row.name}, {"value", by->mean}, {"low", by->low}, {"high", by->high}});
    for (const forecast::Cause& cause : estimate.causes) {
      add("causes", {{"metric", row.name},
                     {"cause", cause.name},
                     {"share", cause.share},
                     {"example", example_file(report, configuration, cause.example)}});
    }
  }
  for (std::size_t i = 0; i < year.clients.size(); ++i) {
    const std::string& name = report.plan->configurations[configuration].clients[i];
    for (const forecast::Quantity quantity : forecast::kClientQuantities)
      add("clients", estimate_keys(quantity, year.clients[i][quantity], {{"clients", name}}));
  }
  add("unrecovered",
      {{"per_year", year.unrecovered}, {"example", example_file(report, configuration, year.unrecovered_example)}});
}

}  // namespace

std::string json(const Build& build, const Report& report) {
  const forecast::Settings& settings = report.plan->settings;
  Document all{{"kraftsim", {{"version", build.version}, {"commit", build.commit}, {"compiler", build.compiler}}},
               {"scenario", report.plan->subject},
               {"command", report.command},
               {"seed", settings.seed},
               {"episodes", report.outcomes->size()},
               {"episodes_planned", report.plan->episodes.size()},
               {"objective_ns", settings.objective.count()},
               {"long_outage_ns", settings.long_outage.count()},
               {"repair_time_ns", settings.repair_time ? Document(settings.repair_time->count()) : Document()},
               {"wall_ns", report.wall_ns}};
  add_conclusion_keys(report.result.conclusion, all);
  for (const char* const list : {"estimates", "parts", "clients", "differences", "limits", "causes", "unrecovered"})
    all[list] = Document::array();
  for (std::size_t i = 0; i < report.result.years.size(); ++i) add_year(report, i, all);
  for (const forecast::LimitResult& limit : report.result.limits) {
    all["limits"].push_back(row_of(report, limit.configuration,
                                   {{"metric", forecast::kQuantities[limit.limit.quantity].name},
                                    {"clients", text_or_null(limit.clients)},
                                    {"most", limit.limit.most},
                                    {"verdict", line(limit.verdict)}}));
  }
  all["rates"] = report.plan->rates;
  all["assumptions"] = assumptions(report);
  all["examples"] = Document::object();
  for (const auto& [key, example] : report.examples) all["examples"][example.file] = example.scenario;
  return all.dump(2, ' ', false, Document::error_handler_t::replace) + '\n';
}

}  // namespace kraftsim::report::year
