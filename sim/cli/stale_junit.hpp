// Keeps a CI server from reading an earlier JUnit report as the result of a command that produced none.
// The report is replaced before the arguments are parsed, which covers invalid input and a killed process.
#pragma once

#include <string>
#include <vector>

namespace kraftsim::cli {

/// If --junit names an existing JUnit report, replaces it with one that has an error. Other files are not touched.
void replace_stale_junit(const std::vector<std::string>& arguments);

}  // namespace kraftsim::cli
