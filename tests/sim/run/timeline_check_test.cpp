// Each kind of inconsistency in a timeline is found.
#include "sim/run/timeline_check.hpp"

#include <doctest/doctest.h>

TEST_CASE("a timeline with an impossible time, count or cause is an error") {
  using namespace kraftsim::scenario;
  RunResult run;
  kraftsim::measure::Measures& measures = run.measures;
  measures.end = kraft::at_nanos(9);
  measures.events = {{.at = kraft::at_nanos(1)}, {.at = kraft::at_nanos(1), .cause = 0, .count = 2, .total = 2}};
  check_timeline(run);
  CHECK(run.verdict == Verdict::kHeld);
  SUBCASE("after the end") { measures.events[1].at = kraft::at_nanos(10); }
  SUBCASE("too many") { measures.events[1].count = 3; }
  SUBCASE("a cycle") { measures.events[0].cause = 1; }
  SUBCASE("before its cause") { measures.events[0].at = kraft::at_nanos(2); }
  check_timeline(run);
  CHECK(run.invariant == "Assertion");
}
