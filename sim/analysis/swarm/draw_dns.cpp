// Generates DNS failures and addresses that change with a restart. Cache lifetimes are of the order of the timeouts, so
// that both expired and live entries occur in a short run.
#include <algorithm>

#include "sim/analysis/swarm/detail/draw_operations.hpp"
#include "sim/analysis/swarm/detail/drawn_faults.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::scenario {
namespace {

/// Whether the fault can keep a node from noticing that a peer's connections have closed.
bool can_hide_close(const Document& fault) {
  if (fault.contains("crash")) return fault["crash"].value("machine", false);
  return fault.contains("partition") || fault.contains("cut") || fault.contains("flaky") || fault.contains("bad_link");
}

}  // namespace

void draw_dns(Dice& dice, const GeneratedScenario& scenario) {
  const kraft::Duration timeout = scenario.timeout;
  const auto up_to = [&](kraft::Duration most) { return duration_value(dice.in_ms(kraft::Duration(0), most)); };
  Document& dns = scenario.document["network"]["dns"];
  dns["ttl"] = up_to(timeout * 2);
  dns["negative_ttl"] = up_to(timeout);
  if (dice.chance(1, 3)) dns["propagation"] = up_to(timeout);

  Document& cluster = scenario.document["cluster"];
  // A server that starts while its name does not resolve exits, and only a supervisor would restart it.
  const bool is_supervised =
      cluster.contains("supervision") && cluster["supervision"].value("manager", "none") != "none";
  if (scenario.coordination == cluster::Coordination::kZookeeper && !is_supervised) {
    cluster["zookeeper"]["config"][keys::kElectionPortBindRetry.name] = 0;
  }
  if (dice.chance(2, 3)) {
    if (!cluster.contains("supervision")) cluster["supervision"]["manager"] = "none";
    cluster["supervision"]["new_address"] = true;
    // ZooKeeper's election connections have no timeout. A server that misses a peer's exit and next election sends its
    // votes to the old address until TCP gives up, which is not modelled and takes longer than the liveness bound.
    if (scenario.coordination == cluster::Coordination::kZookeeper &&
        std::ranges::any_of(scenario.document["faults"], can_hide_close)) {
      cluster["zookeeper"]["supervision"]["new_address"] = false;
    }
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
