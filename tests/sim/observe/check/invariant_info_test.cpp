// The descriptors of the invariants and liveness checks:
// each has a unique name, a description and a source.
#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sim/observe/check/checker.hpp"
#include "sim/observe/check/liveness/liveness.hpp"

namespace kraftsim::check {

TEST_CASE("every invariant has a card with a name of its own") {
  std::vector<std::string> names;
  for (const InvariantInfo& info : invariants()) {
    CHECK(std::string(info.statement).size() > 10);
    CHECK(std::string(info.source).size() > 3);
    names.emplace_back(info.name);
  }
  CHECK(names.size() >= 25);
  for (const InvariantInfo& info : liveness_demands()) names.emplace_back(info.name);
  std::sort(names.begin(), names.end());
  CHECK(std::adjacent_find(names.begin(), names.end()) == names.end());
}

}  // namespace kraftsim::check
