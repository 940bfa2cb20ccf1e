// The common heading, and the formats of a result that has none of its own.
#include "sim/report/data/result.hpp"

#include "sim/report/html/static_page.hpp"
#include "sim/report/junit.hpp"
#include "sim/report/markup.hpp"
#include "sim/scenario/assumptions.hpp"

namespace kraftsim::report {

Fields reason_fields() {
  return {field("code", "a stable name, such as lower_bound or runs_missing", &VerdictReason::code),
          field("subject", "the invariant, expectation, limit or marker that it concerns", &VerdictReason::subject),
          field("runs", "runs with this reason; 0 if it concerns the result as a whole", &VerdictReason::runs),
          field("text", "the reason as a sentence", &VerdictReason::text)};
}

Field verdict_field(Field verdict) {
  using enum scenario::Verdict;
  return std::move(verdict).one_of({line(kHeld), line(kViolated), line(kInconclusive)});
}

ScenarioIdentity identity_of(const scenario::Scenario& scenario) {
  return {scenario.name, scenario.hash, assumptions_of(scenario).sentences};
}

Fields identity_fields() {
  return {field("name", "its name", &ScenarioIdentity::name),
          field("hash", "hash of its text, profile and settings",
                [](const ScenarioIdentity& its) { return its.hash ? kraft::hex(*its.hash) : ""; }),
          field("assumptions", "sizes and rates that the recovery model assumed", &ScenarioIdentity::assumptions)};
}

void Heading::conclude(const scenario::Conclusion& conclusion) {
  verdict = conclusion.verdict;
  if (verdict == scenario::Verdict::kViolated) reasons.push_back({.code = "failures", .text = summary});
  for (const auto& [reason, runs] : conclusion.reasons)
    reasons.push_back({line(reason.code), reason.subject, runs, reason.text()});
}

void Heading::conclude(scenario::Verdict found, const std::string& code) {
  verdict = found;
  if (verdict != scenario::Verdict::kHeld) reasons.push_back({.code = code, .text = summary});
}

Fields heading_fields() {
  return {
      record("kraftsim", "the build that wrote the result", [] { return this_build(); },
             {field("version", "its release", &Build::version), field("commit", "its commit", &Build::commit),
              field("compiler", "its compiler", &Build::compiler)}),
      field("command", "a command that gives the same result", &Heading::command),
      record("scenario", "the scenario; null if there is none", &Heading::scenario, identity_fields()),
      field("seeds", "the seeds, as --seeds takes them; null if nothing was simulated", &Heading::seeds),
      verdict_field(field("verdict", "the outcome, which the exit code repeats", &Heading::verdict)),
      rows("reasons", "why it did not pass", &Heading::reasons, reason_fields()),
      field("summary", "the result in one sentence", &Heading::summary),
      field("caveats", "what the verdict does not cover, such as data loss in a run that passed", &Heading::caveats),
      field("interrupted", "whether work that was asked for is missing", &Heading::interrupted),
      field("wall_ns", "wall-clock time of the command", &Heading::wall_ns)};
}

Field tolerated_runs_field() {
  return field("tolerated_runs", "inconclusive runs within --max-inconclusive", &scenario::Conclusion::tolerated);
}

scenario::Document Result::json() const {
  ENSURE(heading.verdict == scenario::Verdict::kHeld || !heading.reasons.empty(), "a verdict has a reason");
  scenario::Document all = object_of(heading_fields(), Scope(), heading);
  scenario::Document rest = body(layout().fields);
  auto& members = all.get_ref<scenario::Document::object_t&>();
  members.reserve(members.size() + rest.size());  // growing would copy every table
  for (const auto& each : rest.items()) members.emplace_back(each.key(), std::move(each.value()));
  return all;
}

std::string Result::json_text() const {
  // Only the names in a user's files can be invalid UTF-8.
  return json().dump(2, ' ', false, scenario::Document::error_handler_t::replace) + '\n';
}

std::string Result::page() const {
  if (own_page) return own_page();
  constexpr std::array<std::string_view, 3> kTones{"ok", "bad", "warn"};  // by Verdict
  const std::string verdict = line(heading.verdict);
  return static_page::page({.verb = layout().name,
                            .kind = layout().name,
                            .subject = heading.scenario ? heading.scenario->name : layout().name,
                            .command = heading.command,
                            .tone = kTones.at(static_cast<std::size_t>(heading.verdict)),
                            .badge = verdict,
                            .headline = heading.summary,
                            .style = "<style>pre { overflow-x: auto; }</style>"},
                           static_page::card("Report", "<pre>" + markup_text(text({})) + "</pre>"), this_build());
}

std::string Result::junit() const {
  if (own_junit) return own_junit();
  using enum junit::Outcome;
  constexpr std::array kOutcomes{kPassed, kFailure, kError};  // by Verdict
  const junit::TestCase test{.name = "verdict",
                             .outcome = kOutcomes.at(static_cast<std::size_t>(heading.verdict)),
                             .message = heading.reasons.empty() ? heading.summary : heading.reasons.front().text,
                             .body = text({})};
  std::string caveats;
  for (const std::string& sentence : heading.caveats) caveats += sentence + "\n";
  const std::string suite = layout().name + (heading.scenario ? "." + heading.scenario->name : "");
  return junit::document(junit::suite_xml(suite, {test}, caveats));
}

std::vector<std::string> settings_of(const std::vector<scenario::Override>& overrides) {
  std::vector<std::string> settings;
  settings.reserve(overrides.size());
  for (const scenario::Override& each : overrides) settings.push_back(each.pointer + "=" + each.value);
  return settings;
}

}  // namespace kraftsim::report
