// What the user states about a build of Kafka that differs from its release.
// It comes from the command line and never from a scenario, as the directory of the build does.
#pragma once

#include <set>
#include <string>

namespace kraftsim::external {

struct BuildChanges {
  std::set<std::string, std::less<>> fixed_bugs{};  // their signatures no longer explain a violation
  bool changes_decisions = false;                   // the controller's are not compared with the native controller's
};

}  // namespace kraftsim::external
