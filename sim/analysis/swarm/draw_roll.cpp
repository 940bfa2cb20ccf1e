// Generates rolling restarts, and faults that wait for a condition. A ZooKeeper scenario must be live after its faults,
// so there no fault is skipped, no roll gives up, and the run is extended by the usual duration of both.
#include <algorithm>
#include <chrono>
#include <utility>

#include "sim/analysis/swarm/detail/draw_operations.hpp"
#include "sim/analysis/swarm/detail/drawn_faults.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/support/duration_text.hpp"

namespace kraftsim::scenario {
namespace roll_draws {
namespace {

using kraft::Duration;

Document draw_condition(Dice& dice, const GeneratedScenario& scenario) {
  const std::uint64_t with_brokers = scenario.brokers > 0 ? 1 : 0;
  const std::uint64_t with_kraft = scenario.coordination == cluster::Coordination::kKraft ? 1 : 0;
  const auto state = [](const char* node, const char* name) { return Document{{"node", node}, {"state", name}}; };
  const auto metric = [](const char* name, const char* comparison, int limit) {
    return Document{{"metric", name}, {comparison, limit}};
  };
  Document when = dice.weighted<Document>({{state("coordinator:1", "down"), 2},
                                           {state("coordinators", "caught_up"), 2},
                                           {state("coordinator:1", "running"), 1},
                                           {state("coordinator:1", "paused"), 1},
                                           {state("coordinators", "listening"), 1},
                                           {state("coordinator:1", "active_controller"), with_kraft},
                                           {metric("ActiveControllerCount", "equals", 0), 2},
                                           {metric("ActiveControllerCount", "equals", 1), 1},
                                           {state("broker:1", "fenced"), with_brokers},
                                           {state("brokers", "unfenced"), with_brokers},
                                           {state("broker:1", "out_of_sync"), with_brokers},
                                           {metric("UnderMinIsrPartitionCount", "below", 1), with_brokers},
                                           {state("brokers", "in_sync"), with_brokers},
                                           {metric("UnderReplicatedPartitions", "above", 0), with_brokers}});
  if (dice.chance(1, 4)) when["for"] = duration_value(dice.in_ms(Duration(0), scenario.timeout / 2));
  if (dice.chance(1, 2)) when["delay"] = duration_value(dice.in_ms(Duration(0), scenario.timeout / 2));
  when["timeout"] = duration_value(dice.in_ms(scenario.timeout, scenario.timeout * 4));
  when["on_timeout"] = dice.weighted<const char*>({{"inject", 1}, {"skip", with_kraft}});
  return when;
}

Document draw_rolling_restart(Dice& dice, const GeneratedScenario& scenario) {
  const std::uint64_t with_brokers = scenario.brokers > 0 ? 2 : 0;
  const std::uint64_t may_block = scenario.coordination == cluster::Coordination::kKraft ? 1 : 0;
  const auto up_to_timeout = [&] { return duration_value(dice.in_ms(std::chrono::milliseconds(1), scenario.timeout)); };
  Document roll;
  roll["node"] = dice.weighted<const char*>({{"coordinators", 3}, {"*", 2 * may_block}, {"brokers", with_brokers}});
  roll["order"] = dice.weighted<const char*>({{"active_controller_last", 3}, {"id", 1}, {"reverse", 1}, {"rack", 1}});
  roll["gate"] = dice.weighted<const char*>({{"in_sync", 4 * may_block + 1}, {"min_isr", 2}, {"port", 1}, {"none", 1}});
  if (may_block == 0 || dice.chance(1, 2)) roll["grace"] = up_to_timeout();
  roll["down_nodes"] = dice.weighted<const char*>({{"restart", 1}, {"wait", may_block}});
  if (roll["node"] == "brokers" && dice.chance(1, 2)) roll["config"] = {{keys::kReplicaFetchWaitMax.name, 100}};
  if (dice.chance(1, 2)) roll["downtime"] = up_to_timeout();
  if (dice.chance(1, 3)) roll["wait"] = up_to_timeout();
  if (dice.chance(may_block, 3)) roll["timeout"] = duration_value(scenario.timeout * 5);
  if (roll["order"] == "active_controller_last" && dice.chance(1, 4)) roll["order"] = "controllers_first";
  if (roll["gate"] == "port" && dice.chance(1, 2)) roll["gate"] = "controller_port";
  if (dice.chance(1, 8)) roll["initial_delay"] = up_to_timeout();
  if (roll["node"] == "brokers" && dice.chance(may_block, 8)) roll["wipe"] = "broker:1";
  // The combinations of a Parallel StatefulSet and of Strimzi.
  if (roll["order"] == "reverse" && roll["down_nodes"] == "wait") roll["down_nodes"] = "ignore";
  if (roll["order"] == "controllers_first") roll["blocked_nodes"] = roll["gate"] == "min_isr" ? "retry" : "wait";
  return roll;
}

}  // namespace
}  // namespace roll_draws

void draw_roll(Dice& dice, const GeneratedScenario& scenario) {
  using kraft::Duration;
  Document& document = scenario.document;
  Duration extension{};
  if (dice.chance(1, 2)) {
    const Duration at = dice.in_ms(Duration(0), scenario.horizon / 2);
    Document when = roll_draws::draw_condition(dice, scenario);
    const char* const node = dice.weighted<const char*>({{"coordinator:leader", 2}, {"coordinator:any", 1}});
    const Duration downtime = dice.in_ms(scenario.timeout / 4, scenario.timeout * 2);
    document["faults"].push_back({{"at", duration_value(at)},
                                  {"when", std::move(when)},
                                  {"crash", {{"node", node}, {"restart_after", duration_value(downtime)}}}});
    extension += scenario.timeout * 7;
  }
  if (extension == Duration{} || dice.chance(2, 3)) {
    const Duration at = dice.in_ms(Duration(0), scenario.horizon / 2);
    DrawnFaults(document, scenario.horizon)
        .add(at, "rolling_restart", roll_draws::draw_rolling_restart(dice, scenario));
    extension += (scenario.timeout * 3 + std::chrono::seconds(1)) * std::max(scenario.coordinators, scenario.brokers);
  }
  if (scenario.coordination != cluster::Coordination::kZookeeper) return;
  const Duration duration = *parse_duration(document["duration"].get<std::string>()).value;
  document["duration"] = duration_value(duration + extension);
}

}  // namespace kraftsim::scenario
