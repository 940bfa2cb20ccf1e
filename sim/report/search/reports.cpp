// Everything but the results comes from a search's header, so a merge reports as the original command does.
#include "sim/report/search/reports.hpp"

#include <algorithm>
#include <utility>

namespace kraftsim::search {

report::SwarmFacts facts_of(const SwarmSearch& swarm, const scenario::PassRule& rule) {
  const Header header = swarm.header();
  report::SwarmFacts facts;
  facts.seeds = swarm.parts().seeds();
  facts.command = header.command;
  facts.files = header.files;
  facts.path = header.scenario_path().value_or("");
  header.with_json([&](const Document& json) {
    const Document& plan = json.at("plan");
    plan.at("engine_release").get_to(facts.engine_release);
    plan.at("engine_program").get_to(facts.engine_program);
    plan.at("upgrade_from").get_to(facts.upgrade_from);
    json.at("kafka_home_argument").get_to(facts.kafka_home_argument);
    json.at("file_arguments").get_to(facts.file_arguments);
    json.at("notes").get_to(facts.notes);
  });
  facts.rule = rule;
  facts.is_merged = swarm.is_saved();
  const bool is_timed = swarm.is_open_ended() || (rule.ending == scenario::Ending::kBudget && facts.seeds.gaps.empty());
  if (is_timed) facts.seeds.last = std::max(facts.seeds.first, swarm.parts().sum().last);
  return facts;
}

report::exploration::Report report_of(const ExplorationSearch& search, const scenario::PassRule& rule) {
  explore::Result result = search.parts().sum();
  result.append(search.unfinished());
  report::exploration::Report summed = report::exploration::report_of(search.plan(), std::move(result), rule);
  const Header header = search.header();
  summed.command = header.command;
  summed.inputs = header.files;
  header.with_json([&](const Document& json) { json.at("kafka_home_argument").get_to(summed.kafka_home_argument); });
  return summed;
}

report::year::Report report_of(const ForecastSearch& search, const scenario::PassRule& rule) {
  const Header header = search.header();
  report::year::Report summed;
  header.with_json([&](const Document& /*json*/) {  // a saved limit can be invalid
    summed =
        report::year::report_of(search.plan(), search.outcomes(),
                                forecast::estimate(search.plan(), search.outcomes(), search.stopping().limits, rule));
  });
  summed.command = header.command;
  summed.rough_year = search.rough_year();
  summed.precision = search.stopping().precision;
  summed.rule = rule;
  summed.model = search.model();
  return summed;
}

std::string provisional_text(const ExplorationSearch& search) {
  return result_of(report_of(search, {.ending = scenario::Ending::kInterrupted})).heading.summary;
}

std::string provisional_text(const ForecastSearch& search) {
  const forecast::Forecast so_far =
      estimate(search.plan(), search.outcomes(), {}, {.ending = scenario::Ending::kInterrupted});
  return report::year::provisional_text(so_far, search.outcomes().size());
}

}  // namespace kraftsim::search
