// A passed test case has its body as output, so that CI servers show it too.
#include "sim/report/junit.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/report/markup.hpp"

namespace kraftsim::report::junit {

std::string suite_xml(const std::string& name, const std::vector<TestCase>& tests, const std::string& output) {
  std::string xml =
      fmt::format("<testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\">\n", markup_text(name),
                  tests.size(), std::ranges::count(tests, Outcome::kFailure, &TestCase::outcome),
                  std::ranges::count(tests, Outcome::kError, &TestCase::outcome));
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
