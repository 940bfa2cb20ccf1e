// What two designs have different beside what was named.
#include "sim/analysis/experiment/contrast.hpp"

#include <doctest/doctest.h>

#include "sim/run/run.hpp"
#include "sim/scenario/reader.hpp"

namespace {

using namespace kraftsim::scenario;

Scenario cluster(const std::string& more, std::vector<Override> settings = {}) {
  return read_text(R"({"version": 1, "description": "d", "duration": "10s", "coordination": ["kraft", "zookeeper"],
    "cluster": {"controllers": {"count": 3}, "brokers": {"count": 3)" + more + "}}}",
                   "x.json", {.overrides = std::move(settings), .only = {}});
}

TEST_CASE("two scenarios differ in what they state, but for what was named") {
  const Scenario a = cluster("");
  const Scenario b = cluster(R"(, "racks": ["a", "b"])", {{"/cluster/controllers/count", "5"}});
  const auto found = contrast({&a, Coordination::kKraft}, {&b, Coordination::kKraft}, {"/cluster/controllers"});
  CHECK(found == std::vector<Contrast>{{"/cluster/brokers/racks/0", "nothing", "a"},
                                       {"/cluster/brokers/racks/1", "nothing", "b"}});
  CHECK(contrast({&a, Coordination::kKraft}, {&a, Coordination::kKraft}, {}).empty());
}

TEST_CASE("coordinations differ in how patient they are") {
  const Scenario a = cluster("");
  const auto found = contrast({&a, Coordination::kKraft}, {&a, Coordination::kZookeeper}, {});
  const std::string session = "zookeeper.session.timeout.ms";
  CHECK(found ==
        std::vector<Contrast>{{"controller timeout", "2s", "18s", "controller.quorum.fetch.timeout.ms", session},
                              {"broker session timeout", "9s", "18s", "broker.session.timeout.ms", session},
                              {"append linger", "25ms", "none", "controller.quorum.append.linger.ms", ""}});
}

}  // namespace
