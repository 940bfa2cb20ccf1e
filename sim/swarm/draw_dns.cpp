// Generates DNS failures and addresses that change with a restart. Cache lifetimes are of the order of the timeouts, so
// that both expired and live entries occur in a short run.
#include "sim/swarm/draw_operations.hpp"
#include "sim/swarm/drawn_faults.hpp"

namespace kraftsim::scenario {

void draw_dns(Dice& dice, const GeneratedScenario& scenario) {
  const kraft::Duration timeout = scenario.timeout;
  const auto up_to = [&](kraft::Duration most) { return duration_value(dice.in_ms(kraft::Duration(0), most)); };
  Document& dns = scenario.document["network"]["dns"];
  dns["ttl"] = up_to(timeout * 2);
  dns["negative_ttl"] = up_to(timeout);
  if (dice.chance(1, 3)) dns["propagation"] = up_to(timeout);

  Document& cluster = scenario.document["cluster"];
  if (dice.chance(2, 3)) {
    if (!cluster.contains("supervision")) cluster["supervision"]["manager"] = "none";
    cluster["supervision"]["new_address"] = true;
  }

  DrawnFaults faults(scenario.document, scenario.horizon);
  for (std::int64_t left = dice.one_to(3) - 1; left > 0; --left) {
    const kraft::Duration at = dice.in_ms(kraft::Duration(0), scenario.horizon);
    const char* const node = dice.weighted<const char*>(
        {{"coordinators", 2}, {"coordinator:leader", 2}, {"*", 1}, {"broker:any", scenario.brokers > 0 ? 1 : 0}});
    const kraft::Duration length = dice.in_ms(timeout / 4, timeout * 3);
    faults.add(at, "dns_failure", {{"node", node}, {"for", duration_value(length)}});
  }
}

}  // namespace kraftsim::scenario
