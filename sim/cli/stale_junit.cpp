// The command's inputs are not known yet. Only content shows that a file is not one of them.
#include "sim/cli/stale_junit.hpp"

#include <algorithm>
#include <string_view>

#include "sim/cli/command.hpp"
#include "sim/report/junit.hpp"

namespace kraftsim::cli {
namespace {

void replace_if_junit(const std::string& path) {
  constexpr std::size_t kInspectedBytes = 1024;
  try {
    const OutputFile file(path, "--junit");
    const std::string text = file.beginning(kInspectedBytes);
    const std::size_t first = text.find_first_not_of("\xEF\xBB\xBF \t\r\n");
    if (first == std::string::npos || text[first] != '<' || !text.contains("<testsuite")) return;
    const report::junit::TestCase error{.name = "completion",
                                        .outcome = report::junit::Outcome::kError,
                                        .message = "kraftsim did not produce a result; see its error output"};
    file.write(report::junit::document(report::junit::suite_xml("kraftsim", {error}, "")));
  } catch (const OutputError&) {  // NOLINT(bugprone-empty-catch): the command reports it when it reserves the file
  }
}

}  // namespace

void replace_stale_junit(const std::vector<std::string>& arguments) {
  if (std::ranges::count(arguments, "--help") + std::ranges::count(arguments, "-h") > 0) return;
  constexpr std::string_view kWithValue = "--junit=";
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    if (arguments[i].starts_with(kWithValue)) replace_if_junit(arguments[i].substr(kWithValue.size()));
    if (arguments[i] == "--junit" && i + 1 < arguments.size()) replace_if_junit(arguments[i + 1]);
  }
}

}  // namespace kraftsim::cli
