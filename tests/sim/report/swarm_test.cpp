// What continuous integration is told of a swarm that failed, and of one that met too little.
#include "sim/report/swarm.hpp"

#include <doctest/doctest.h>

#include <string>

#include "tests/sim/report/fixture.hpp"

namespace {

using namespace kraftsim;
using namespace kraftsim::report;

scenario::SwarmResult failed() {
  scenario::SwarmResult result;
  result.planned = result.last = 20;
  result.held = 19;
  result.violated = 1;
  result.failures.push_back({.seed = 17,
                             .invariant = "VoteOnce",
                             .detail = "n1 voted for n2 <& n3>\nat 50 % of its epoch",
                             .violated_at = {},
                             .digest = 1});
  return result;
}

bool has(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }

}  // namespace

TEST_CASE("JUnit: a case for all that held and one a failing seed, with what its XML must not hold escaped") {
  const std::string xml = swarm_junit({.seeds = {1, 20}, .wall_ns = 2'500'000'000, .kept = {}}, failed());
  CHECK(has(xml, R"(<testsuite name="swarm" tests="2" failures="1" errors="0" time="2.500">)"));
  CHECK(has(xml, R"(name="19 of seeds 1-20 passed")"));
  CHECK(has(xml, R"(<testcase classname="swarm" name="seed 17">)"));
  CHECK(has(xml, R"(<failure message="VoteOnce">n1 voted for n2 &lt;&amp; n3&gt;)"));
  CHECK(has(xml, "reproduce: kraftsim swarm --seeds 17"));
}

TEST_CASE("a failure that was shrunk is told with its files") {
  SwarmFacts facts{.seeds = {1, 20}, .wall_ns = 1, .kept = {}};
  facts.kept.push_back(
      {17, "out/seed_17.json", "out/seed_17.shrunk.json", scenario::ShrinkResult{}, "out/seed_17.html"});
  const std::string text = fixture::text(swarm_result(facts, failed()));
  for (const char* part : {"  kraftsim replay out/seed_17.shrunk.json\n",
                           "  kraftsim explain out/seed_17.shrunk.json\n",
                           "  out/seed_17.html\n"}) {
    CHECK(has(text, part));
  }
  CHECK(has(swarm_junit(facts, failed()),
            "\nreplay: kraftsim replay out/seed_17.shrunk.json\nHTML report: out/seed_17.html<"));
  CHECK(has(swarm_result(facts, failed()).json_text(), R"("page": "out/seed_17.html")"));
}

TEST_CASE("annotations: one line a failing seed, whatever its detail holds") {
  CHECK(swarm_annotations({}, failed()) ==
        "::error title=swarm seed 17: VoteOnce::n1 voted for n2 <& n3>%0Aat 50 %25 of its epoch%0A"
        "reproduce: kraftsim swarm --seeds 17\n");
}

TEST_CASE("a swarm that is large enough to meet every marker and did not is reported as inconclusive") {
  scenario::SwarmResult result;
  result.held = scenario::kRunsThatMeetAll - 1;
  CHECK(result.unmet().empty());
  CHECK(swarm_annotations({}, result).empty());
  ++result.held;
  result.markers.fill(1);
  result.markers.front() = 0;
  const std::string name(check::marker_names().front().name);
  CHECK(swarm_annotations({}, result) == "::error title=swarm: coverage markers not hit::" + name + "\n");
  const std::string xml = swarm_junit({.seeds = {1, 3'000}, .wall_ns = 0, .kept = {}}, result);
  CHECK(has(xml, R"(tests="2" failures="0" errors="1")"));
  CHECK(has(xml, "<error message=\"" + name + ": "));
}
