// Draws recovery times on the scale of the scenario's timeouts, and restarts brokers under them.
#include <chrono>
#include <string>

#include "sim/analysis/swarm/detail/draw_operations.hpp"
#include "sim/analysis/swarm/detail/drawn_faults.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::scenario {
namespace {

void draw_broker_restart(Dice& dice, const GeneratedScenario& scenario, DrawnFaults& faults) {
  const kraft::Duration at = dice.in_ms(kraft::Duration(0), scenario.horizon);
  const kraft::Duration downtime = dice.in_ms(std::chrono::milliseconds(1), scenario.timeout * 2);
  Document fields{{"node", "broker:" + std::to_string(dice.one_to(scenario.brokers))},
                  {"restart_after", duration_value(downtime)}};
  const bool is_clean = dice.chance(1, 3);
  if (!is_clean && dice.chance(1, 3)) fields["machine"] = true;
  faults.add(at, is_clean ? "stop" : "crash", std::move(fields));
}

}  // namespace

void draw_recovery(Dice& dice, const GeneratedScenario& scenario) {
  Document& recovery = scenario.document["recovery"];
  recovery["process_start"] = duration_value(dice.in_ms(kraft::Duration(0), scenario.timeout / 2));
  recovery["partition_size"] = dice.weighted<const char*>({{"0B", 1}, {"1MB", 2}, {"20MB", 2}});
  recovery["produce_rate"] = dice.weighted<const char*>({{"10kB/s", 1}, {"1MB/s", 2}, {"5MB/s", 1}});
  recovery["fetcher_rate"] = dice.weighted<const char*>({{"2MB/s", 1}, {"10MB/s", 2}, {"100MB/s", 1}});
  recovery["log_recovery"] = dice.weighted<const char*>({{"0s", 1}, {"5ms", 2}, {"50ms", 1}});
  if (scenario.brokers == 0) return;
  Document& config = scenario.document["cluster"]["brokers"]["config"];
  if (dice.chance(1, 3)) config[keys::kNumReplicaFetchers.name] = dice.one_to(4);
  if (dice.chance(1, 3)) config[keys::kLogSegmentBytes.name] = dice.one_to(8) << 20;
  if (dice.chance(1, 4)) config[keys::kReplicaSocketReceiveBufferBytes.name] = dice.one_to(4) << 20;
  if (dice.chance(1, 4)) config[keys::kSocketSendBufferBytes.name] = dice.one_to(4) << 20;
  DrawnFaults faults(scenario.document, scenario.horizon);
  for (std::int64_t left = dice.one_to(3); left > 0; --left) draw_broker_restart(dice, scenario, faults);
}

}  // namespace kraftsim::scenario
