// Most generated scenarios have none of these mechanisms, so that the swarm still spends its time on elections.
#include "sim/analysis/swarm/detail/draw_operations.hpp"

#include <string_view>

namespace kraftsim::scenario {

void draw_operations(std::uint64_t seed, const GeneratedScenario& scenario) {
  if (!Dice(seed, "swarm operations").chance(1, 4)) return;
  const auto sometimes = [&](std::string_view stream, void (*draw)(Dice&, const GeneratedScenario&)) {
    Dice dice(seed, stream);
    if (dice.chance(1, 2)) draw(dice, scenario);
  };
  sometimes("swarm recovery", draw_recovery);
  sometimes("swarm storage", draw_storage);
  sometimes("swarm supervision", draw_supervision);
  sometimes("swarm dns", draw_dns);
  sometimes("swarm roll", draw_roll);
  sometimes("swarm releases", draw_releases);
  sometimes("swarm clients", draw_clients);
  sometimes("swarm partition changes", draw_partition_changes);
  sometimes("swarm operator actions", draw_operator_actions);
}

}  // namespace kraftsim::scenario
