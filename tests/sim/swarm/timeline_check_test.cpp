// Each kind of inconsistency in a timeline is found.
#include "sim/swarm/timeline_check.hpp"

#include <doctest/doctest.h>

TEST_CASE("a timeline with an impossible time, count or cause is an error") {
  using kraftsim::scenario::timeline_error;
  kraftsim::measure::Measures measures;
  measures.end = kraft::at_nanos(9);
  measures.story = {{.at = kraft::at_nanos(1)}, {.at = kraft::at_nanos(1), .cause = 0, .count = 2, .total = 2}};
  CHECK_FALSE(timeline_error(measures));
  SUBCASE("after the end") { measures.story[1].at = kraft::at_nanos(10); }
  SUBCASE("too many") { measures.story[1].count = 3; }
  SUBCASE("a cycle") { measures.story[0].cause = 1; }
  SUBCASE("before its cause") { measures.story[0].at = kraft::at_nanos(2); }
  CHECK(timeline_error(measures));
}
