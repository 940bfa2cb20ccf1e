// The JSON of an exploration. Each example carries its whole scenario, so a program needs no file.
#include "core/base/digest.hpp"
#include "sim/measure/catalogue/metrics.hpp"
#include "sim/report/conclusion.hpp"
#include "sim/report/exploration/report.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report::exploration {
namespace {

using scenario::Document;

Document text_or_none(const std::string& text) { return text.empty() ? Document() : Document(text); }

Document example_json(const Report& report, const explore::Example& example) {
  return {{"seed", std::to_string(example.seed)},
          {"faults", example.faults},
          {"file", text_or_none(report.file_of(example.scenario))},
          {"scenario", scenario::parse_document(example.scenario)}};
}

Document occurrences_json(const Report& report, const std::map<std::string, explore::Occurrences>& all) {
  Document list = Document::array();
  for (const auto& [name, these] : all) {
    Document one{{"name", name}, {"runs", these.runs}, {"text", these.text}};
    one.update(example_json(report, these.first));
    list.push_back(std::move(one));
  }
  return list;
}

Document failure_json(const Report& report, const explore::FailureGroup& group) {
  const scenario::SwarmFailure& first = group.first;
  Document one{{"invariant", first.invariant},
               {"expectation", text_or_none(first.expectation)},
               {"known_bug", text_or_none(first.known_bug)},
               {"allowed", !first.is_fatal(report.plan.allow_known_bugs)},
               {"coordination", line(first.coordination)},
               {"detail", first.detail},
               {"violated_at_ns", kraft::nanos(first.violated_at)},
               {"digest", kraft::hex(first.digest)},
               {"placements", group.placements},
               {"by_fault", Document::array()},
               {"windows", Document::array()}};
  for (const auto& [label, fault] : group.faults) {
    one["by_fault"].push_back({{"fault", label},
                               {"placements", fault.placements},
                               {"width_ns", fault.width_ns},
                               {"has_more_windows", fault.has_more_windows}});
    for (const explore::FailingWindow& window : fault.windows) {
      one["windows"].push_back({{"fault", label},
                                {"seed", std::to_string(window.seed)},
                                {"after", text_or_none(window.after)},
                                {"from_ns", window.from_ns},
                                {"width_ns", window.to_ns - window.from_ns}});
    }
  }
  one.update(example_json(report, {first.seed, group.first_faults, first.scenario}));
  return one;
}

Document worst_json(const Report& report, const std::string& mode, const std::string& metric,
                    const explore::Worst& worst) {
  const measure::Metric* const known = measure::find_metric(metric);
  Document one{{"metric", metric},
               {"coordination", mode},
               {"unit", known != nullptr ? line(known->unit) : ""},
               {"value", worst.value},
               {"lower_bound", worst.is_lower_bound()},
               {"until_failure_ends", worst.lasting > 0},
               {"runs", worst.runs}};
  one.update(example_json(report, worst.example));
  one["points"] = Document::array();
  for (const auto& [type, points] : worst.series) {
    for (const auto& [interval, point] : points) {
      one["points"].push_back({{"type", type},
                               {"fault", point.fault},
                               {"at_ns", point.at_ns},
                               {"value", point.value},
                               {"lower_bound", point.is_lower_bound || point.lasts},
                               {"until_failure_ends", point.lasts}});
    }
  }
  return one;
}

}  // namespace

std::string json(const Build& build, const Report& report) {
  const explore::Plan& plan = report.plan;
  const explore::Result& result = report.result;
  Document all{{"kraftsim", {{"version", build.version}, {"commit", build.commit}, {"compiler", build.compiler}}},
               {"name", plan.name},
               {"reproduce", report.command},
               {"complete", report.rule.ending == Ending::kComplete},
               {"interrupted", report.rule.ending == Ending::kInterrupted},
               {"budget_exhausted", report.rule.ending == Ending::kBudget},
               {"seeds", plan.seeds},
               {"coordination", plan.modes},
               {"engine_release", text_or_none(plan.engine_release)},
               {"window", {{"from_ns", plan.from_ns}, {"to_ns", plan.to_ns}}},
               {"fault_types", plan.types},
               {"depth", plan.depth},
               {"placements", result.placements()},
               {"held", result.passed},
               {"violated", result.failed()},
               {"placements_by_type", result.by_type},
               {"first_placements", result.first_placements},
               {"first_placements_planned", plan.placements()},
               {"equivalent_placements", plan.equivalent()},
               {"second_placements", result.second_placements},
               {"recoveries_covered", result.recoveries},
               {"failures", Document::array()},
               {"inconclusive", occurrences_json(report, result.inconclusive)},
               {"known_bugs", occurrences_json(report, result.known_bugs)},
               {"passed_with", occurrences_json(report, result.passed_with)},
               {"not_modelled", occurrences_json(report, result.not_modelled)},
               {"worst", Document::array()},
               {"coverage", coverage(report)},
               {"caveats", caveats(report)},
               {"doubts", doubts(report)},
               {"events", result.events},
               {"digest", kraft::hex(result.digest)},
               {"wall_ns", report.wall_ns}};
  add_conclusion_keys(conclusion(report), all);
  for (const explore::FailureGroup* group : failures(result)) all["failures"].push_back(failure_json(report, *group));
  for (const auto& [mode, metrics] : result.worst) {
    for (const auto& [metric, worst] : metrics) all["worst"].push_back(worst_json(report, mode, metric, worst));
  }
  return all.dump(2, ' ', false, Document::error_handler_t::replace) + '\n';
}

}  // namespace kraftsim::report::exploration
