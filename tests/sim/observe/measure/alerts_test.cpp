// When an alert rule fires, on samples written by hand.
#include "sim/observe/measure/alerts.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <string_view>
#include <vector>

namespace {

using namespace std::chrono_literals;
using namespace kraftsim::measure;

std::size_t metric(std::string_view name) {
  std::size_t place = 0;
  while (jmx_metrics()[place].short_name() != name) ++place;
  return place;
}

/// Second by second what each node reports; -1: it does not run.
std::vector<JmxSample> samples(std::size_t metric, const std::vector<std::vector<std::int64_t>>& of_nodes) {
  std::vector<JmxSample> all;
  for (std::size_t second = 0; second < of_nodes.front().size(); ++second) {
    for (std::size_t node = 0; node < of_nodes.size(); ++node) {
      const std::int64_t value = of_nodes[node][second];
      if (value < 0) continue;
      all.push_back({Time(std::chrono::seconds(second)), NodeId(static_cast<std::int32_t>(node) + 1), metric, value});
    }
  }
  return all;
}

}  // namespace

TEST_CASE("a sum counts over all nodes that run; where none does there is no sum, and the rule is silent") {
  const std::size_t active = metric("ActiveControllerCount");
  const AlertRule rule{.metric = active, .is = AlertRule::Is::kNot, .limit = 1, .lasts = 2s};
  CHECK(line(rule) == "ActiveControllerCount != 1 for 2s");
  // Passed on at once; nobody for two seconds, which is not yet too long; later for longer; then nobody runs at all.
  const auto seen = samples(active, {{1, 0, 0, 0, 1, 0, 0, 0, 0, 1, -1, -1, -1},  //
                                     {0, 1, 0, 0, 0, 0, 0, 0, -1, 0, -1, -1, -1}});
  const Alerts found = alerts(rule, seen, 1s, Time(13s));
  REQUIRE(found.fired.size() == 1);
  const Alert& fired = found.fired[0];
  CHECK_FALSE(fired.node);
  CHECK(fired.at == Time(7s));
  CHECK(fired.stood == 2s);
  CHECK(fired.value == 0);
  CHECK_FALSE(found.undecided);
  CHECK(found.blind == 3s);
}

TEST_CASE("a condition that holds at the end, and not yet for long enough, decides nothing") {
  const std::size_t offline = metric("OfflinePartitionsCount");
  const AlertRule rule{.metric = offline, .is = AlertRule::Is::kAbove, .limit = 0, .lasts = 10s};
  const Alerts found = alerts(rule, samples(offline, {{0, 5, 5, 5}}), 1s, Time(4s));
  CHECK(found.fired.empty());
  CHECK(found.undecided == 3s);
  CHECK_FALSE(alerts(rule, samples(offline, {{0, 5, 5, 0}}), 1s, Time(4s)).undecided);
}

TEST_CASE("of other metrics each node's value counts by itself, as long as it runs") {
  const std::size_t offline = metric("OfflinePartitionsCount");
  const AlertRule rule{.metric = offline, .is = AlertRule::Is::kAbove, .limit = 0, .lasts = 2s};
  const auto seen = samples(offline, {{5, 5, -1, 5, 5, 0}, {0, 0, 0, 7, 7, 7}});
  const std::vector<Alert> fired = alerts(rule, seen, 1s, Time(5500ms)).fired;
  REQUIRE(fired.size() == 1);
  CHECK(fired[0].node == NodeId(2));
  CHECK(fired[0].at == Time(5s));
  CHECK(fired[0].stood == 500ms);  // until the end
  CHECK(fired[0].value == 7);
}

TEST_CASE("a rule without a duration fires at the first sample, and again after a pause") {
  const std::size_t leader = metric("current-leader");
  const AlertRule rule{.metric = leader, .is = AlertRule::Is::kBelow, .limit = 2, .lasts = {}};
  const std::vector<Alert> fired = alerts(rule, samples(leader, {{1, 2, 1, 2}}), 1s, Time(4s)).fired;
  REQUIRE(fired.size() == 2);
  CHECK(fired[0].at == Time(0s));
  CHECK(fired[0].stood == 1s);
  CHECK(fired[1].at == Time(2s));
}
