// A passed test case has its body as output, so that CI servers show it too.
#include "sim/report/junit.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/report/markup.hpp"

namespace kraftsim::report::junit {

std::optional<TestCase> completion_case(const scenario::Conclusion& conclusion) {
  if (conclusion.verdict != scenario::Verdict::kInconclusive) return std::nullopt;
  return TestCase{.name = "completion",
                  .outcome = Outcome::kError,
                  .message = conclusion.reasons.rbegin()->first.text(),
                  .body = fmt::format("{}", fmt::join(conclusion.sentences(), "\n"))};
}

std::string suite_xml(const std::string& name, const std::vector<TestCase>& tests, const std::string& output,
                      const SuiteDetails& details) {
  std::string xml =
      fmt::format("<testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\"{}>\n", markup_text(name),
                  tests.size(), std::ranges::count(tests, Outcome::kFailure, &TestCase::outcome),
                  std::ranges::count(tests, Outcome::kError, &TestCase::outcome),
                  details.seconds ? fmt::format(" time=\"{:.3f}\"", *details.seconds) : "");
  std::string properties;
  for (const auto& [key, value] : details.properties) {
    properties += fmt::format("<property name=\"{}\" value=\"{}\"/>\n", markup_text(key), markup_text(value));
  }
  if (!properties.empty()) xml += "<properties>\n" + properties + "</properties>\n";
  for (const TestCase& test : tests) {
    xml += fmt::format("<testcase classname=\"{}\" name=\"{}\">\n", markup_text(name), markup_text(test.name));
    if (test.outcome == Outcome::kPassed) {
      xml += fmt::format("<system-out>{}</system-out>\n", markup_text(test.body));
    } else {
      xml += fmt::format("<{0} message=\"{1}\">{2}</{0}>\n", test.outcome == Outcome::kFailure ? "failure" : "error",
                         markup_text(test.message), markup_text(test.body));
    }
    xml += "</testcase>\n";
  }
  return xml + fmt::format("<system-out>{}</system-out>\n</testsuite>\n", markup_text(output));
}

std::string document(const std::string& suites) {
  return "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n" + suites + "</testsuites>\n";
}

}  // namespace kraftsim::report::junit
