// Periodic tasks run every few seconds and brokers fail for about a session, so that a short run has several of each.
#include "sim/analysis/swarm/detail/draw_controller_load.hpp"

#include <chrono>
#include <string>
#include <utility>

#include "sim/analysis/swarm/detail/drawn_faults.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::scenario {
namespace controller_load {
namespace {

using kraft::Duration;
using std::chrono::milliseconds;

std::string any_broker(Dice& dice, const GeneratedScenario& scenario) {
  return "broker:" + std::to_string(dice.one_to(scenario.brokers));
}

void add_settings(Dice& dice, const GeneratedScenario& scenario) {
  Document& config = scenario.document["cluster"]["controllers"]["config"];
  if (dice.chance(2, 3)) config[keys::kLeaderImbalanceCheckInterval.name] = dice.one_to(3);
  if (dice.chance(2, 3)) config[keys::kUncleanLeaderElectionInterval.name] = 500 * dice.one_to(4);
  if (dice.chance(1, 4)) config[keys::kEligibleLeaderReplicasVersion.name] = 0;
  if (dice.chance(1, 5)) scenario.document["cluster"]["combined"] = true;
  if (dice.chance(1, 4)) scenario.document["cluster"]["brokers"]["racks"] = {"a", "b"};
}

void add_producers(Dice& dice, const GeneratedScenario& scenario) {
  Document& workload = scenario.document["workload"];
  const milliseconds every(50 * dice.one_to(2));
  workload.push_back({{"administration", {{"every", duration_value(every)}}}});
  workload.push_back({{"clients", {{"producers", 1}, {"consumers", 1}, {"every", "100ms"}}}});
  Document& config = scenario.document["cluster"]["brokers"]["config"];
  config[keys::kMinInsyncReplicas.name] = dice.one_to(2);
  config[keys::kReplicaLagTimeMax.name] = 2 * scenario.timeout / milliseconds(1);
}

void add_broker_faults(Dice& dice, const GeneratedScenario& scenario) {
  DrawnFaults faults(scenario.document, scenario.horizon);
  for (std::int64_t left = dice.one_to(4); left > 0; --left) {
    const Duration at = dice.in_ms(Duration(0), scenario.horizon * 3 / 4);
    const std::string broker = any_broker(dice, scenario);
    const std::string length = duration_value(dice.in_ms(scenario.timeout / 4, scenario.timeout * 8));
    switch (dice.rng().below(5)) {
      case 0: faults.add(at, "pause", {{"node", broker}, {"for", length}}); break;
      case 1: faults.add(at, "partition", {{"isolate", broker}, {"for", length}}); break;
      case 2: faults.add(at, "stop", {{"node", broker}, {"restart_after", length}}); break;
      default: faults.add(at, "crash", {{"node", broker}, {"restart_after", length}, {"machine", dice.chance(1, 3)}});
    }
  }
  if (!dice.chance(1, 3)) return;
  scenario.document["cluster"]["brokers"]["log_dirs"] = 3;
  for (std::int64_t left = dice.one_to(2); left > 0; --left) {
    const Duration at = dice.in_ms(Duration(0), scenario.horizon);
    const std::string broker = any_broker(dice, scenario);
    faults.add(at, "fail_log_dir", {{"node", broker}, {"directory", 1 + dice.one_to(2)}});  // not the metadata log's
  }
}

}  // namespace
}  // namespace controller_load

void draw_fuzzing(Dice& dice, const GeneratedScenario& scenario) {
  const auto every = scenario.timeout / dice.weighted<std::int64_t>({{25, 1}, {50, 2}});
  if (!scenario.document.contains("workload")) scenario.document["workload"] = Document::array();
  scenario.document["workload"].push_back(
      {{"administration", {{"every", duration_value(every)}, {"requests", "fuzz"}}}});
}

void vary_controller_load(Dice dice, Document& document) {
  if (!document.contains("workload")) return;
  for (Document& load : document["workload"]) {
    if (!load.contains("administration") || load["administration"].value("requests", "") != "fuzz") continue;
    if (dice.chance(1, 3)) load["administration"]["requests"] = "limits";
    Document& config = document["cluster"]["controllers"]["config"];
    if (dice.chance(1, 6)) config[keys::kUncleanLeaderElectionEnable.name] = 1;
    if (dice.chance(1, 6)) config[keys::kMinInsyncReplicas.name] = 2;
    if (dice.chance(1, 8)) config[keys::kAutoLeaderRebalanceEnable.name] = 0;
  }
}

void draw_controller_load(Dice& dice, const GeneratedScenario& scenario) {
  controller_load::add_settings(dice, scenario);
  if (dice.chance(2, 3)) {
    draw_fuzzing(dice, scenario);
  } else {
    controller_load::add_producers(dice, scenario);
  }
  controller_load::add_broker_faults(dice, scenario);
}

}  // namespace kraftsim::scenario
