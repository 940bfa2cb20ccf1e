// Test names contain no seeds or results, so that a CI server can follow a test from one commit to the next.
#include "sim/report/sweep_junit.hpp"

#include <fmt/format.h>

#include "sim/report/junit.hpp"
#include "sim/report/sweep_notes.hpp"

namespace kraftsim::report {
namespace sweep_as_junit {
namespace {

using junit::Outcome;
using junit::TestCase;

TestCase runs_case(const Summary& summary, const scenario::PassRule& rule) {
  constexpr std::size_t kMostListed = 20;
  const Verdicts& verdicts = summary.verdicts;
  TestCase test{.name = shown_label(*summary.side) + ": runs",
                .message = fmt::format("{} passed, {} failed, {} inconclusive", verdicts.held, verdicts.violated,
                                       verdicts.inconclusive)};
  const scenario::Evidence of_runs{.passed = verdicts.held, .failed = verdicts.violated, .doubts = verdicts.reasons};
  if (!conclude(of_runs, {.max_inconclusive = rule.max_inconclusive}).reasons.empty()) test.outcome = Outcome::kError;
  if (verdicts.violated > 0) test.outcome = Outcome::kFailure;
  test.body = test.message + "\n";
  std::size_t listed = 0;
  for (const scenario::Verdict verdict : {scenario::Verdict::kViolated, scenario::Verdict::kInconclusive}) {
    for (const scenario::RunResult* run : summary.side->runs) {
      if (run->verdict != verdict || ++listed > kMostListed) continue;
      test.body += fmt::format("seed {}: {}: {}\n  {}\n", run->seed, run->invariant.value_or("inconclusive"),
                               run->detail, reproduce_line(*summary.side->scenario, *run));
    }
  }
  if (listed > kMostListed) test.body += fmt::format("and {} more\n", listed - kMostListed);
  return test;
}

Outcome outcome_of(std::optional<bool> held) {
  if (!held) return Outcome::kError;
  return *held ? Outcome::kPassed : Outcome::kFailure;
}

TestCase limit_case(const std::vector<Summary>& sides, const LimitKept& kept) {
  const std::string result = !kept.held   ? scenario::InconclusiveReason{kept.why_undecided}.text()
                             : *kept.held ? "passed"
                                          : "exceeded";
  const std::string text = result + kept.entries_text();
  return {shown_label(*sides[kept.side].side) + ": limit " + kept.limit, outcome_of(kept.held), text, text};
}

void add_cases(const Summary& summary, const scenario::PassRule& rule, bool needs_markers,
               std::vector<TestCase>& tests) {
  const std::string label = shown_label(*summary.side);
  if (!summary.side->runs.empty()) tests.push_back(runs_case(summary, rule));
  for (const scenario::ExpectationResult& result : summary.expect) {
    const std::string sentence = expectation_sentence(summary, result);
    tests.push_back({label + ": " + result.text, outcome_of(result.held), sentence, sentence});
  }
  if (summary.unmet.empty() || !needs_markers) return;
  TestCase markers{.name = label + ": coverage markers", .outcome = Outcome::kError, .message = "no run hit"};
  for (const check::Marker marker : summary.unmet) markers.message += " " + line(marker);
  tests.push_back(std::move(markers));
}

}  // namespace
}  // namespace sweep_as_junit

std::string sweep_junit(const std::vector<Summary>& sides, const scenario::PassRule& rule,
                        const Comparison* comparison) {
  std::vector<junit::TestCase> tests;
  for (const Summary& side : sides) sweep_as_junit::add_cases(side, rule, comparison == nullptr, tests);
  if (comparison != nullptr) {
    for (const LimitKept& kept : comparison->limits) tests.push_back(sweep_as_junit::limit_case(sides, kept));
  }
  if (auto incomplete = junit::completion_case(conclude({}, rule))) tests.push_back(*std::move(incomplete));
  std::string caveats;
  for (const std::string& sentence : caveat_sentences(sides)) caveats += sentence + "\n";
  const std::string command = comparison != nullptr ? "compare." : "sweep.";
  return junit::document(junit::suite_xml(command + sides.front().side->scenario->name, tests, caveats));
}

}  // namespace kraftsim::report
