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

TestCase runs_case(const Summary& summary) {
  constexpr std::size_t kMostListed = 20;
  const Verdicts& verdicts = summary.verdicts;
  TestCase test{.name = shown_label(*summary.side) + ": runs",
                .message = fmt::format("{} passed, {} violated, {} inconclusive", verdicts.held, verdicts.violated,
                                       verdicts.inconclusive)};
  if (verdicts.inconclusive > 0) test.outcome = Outcome::kError;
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

void add_cases(const Summary& summary, std::vector<TestCase>& tests) {
  const std::string label = shown_label(*summary.side);
  if (!summary.side->runs.empty()) tests.push_back(runs_case(summary));
  for (const scenario::ExpectationResult& result : summary.expect) {
    const std::string sentence = expectation_sentence(summary, result);
    TestCase test{
        .name = label + ": " + result.text, .outcome = Outcome::kError, .message = sentence, .body = sentence};
    if (result.held) test.outcome = *result.held ? Outcome::kPassed : Outcome::kFailure;
    tests.push_back(std::move(test));
  }
  if (summary.unmet.empty()) return;
  TestCase markers{.name = label + ": coverage markers", .outcome = Outcome::kError, .message = "no run hit"};
  for (const check::Marker marker : summary.unmet) markers.message += " " + line(marker);
  tests.push_back(std::move(markers));
}

}  // namespace
}  // namespace sweep_as_junit

std::string sweep_junit(const std::vector<Summary>& sides, const std::string& incomplete) {
  std::vector<junit::TestCase> tests;
  for (const Summary& side : sides) sweep_as_junit::add_cases(side, tests);
  if (!incomplete.empty()) {
    tests.push_back({.name = "completion", .outcome = junit::Outcome::kError, .message = incomplete});
  }
  std::string caveats;
  for (const std::string& sentence : caveat_sentences(sides)) caveats += sentence + "\n";
  return junit::document(junit::suite_xml("sweep." + sides.front().side->scenario->name, tests, caveats));
}

}  // namespace kraftsim::report
