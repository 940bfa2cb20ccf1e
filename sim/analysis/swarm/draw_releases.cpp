// Generates upgrades and downgrades of single nodes at arbitrary times, with attempts to finalize the new
// metadata.version before, between and after them. Voter lists are left alone: a changed one excuses every violation.
#include <fmt/format.h>

#include <string>
#include <string_view>

#include "sim/analysis/swarm/detail/draw_operations.hpp"
#include "sim/analysis/swarm/detail/drawn_faults.hpp"

namespace kraftsim::scenario {
namespace release_draws {
namespace {

struct UpgradePath {
  const char* from = nullptr;
  const char* to = nullptr;
};

/// In KRaft mode, only releases that can have a dynamic quorum.
UpgradePath draw_path(Dice& dice, cluster::Coordination coordination) {
  if (coordination == cluster::Coordination::kZookeeper) {
    return dice.weighted<UpgradePath>({{{"2.8", "3.9"}, 1}, {{"3.6", "3.7"}, 1}});
  }
  return dice.weighted<UpgradePath>({{{"3.9", "4.1"}, 2}, {{"4.0", "4.2"}, 1}, {{"4.1", "4.3"}, 2}});
}

}  // namespace
}  // namespace release_draws

void draw_releases(Dice& dice, const GeneratedScenario& scenario) {
  Document& document = scenario.document;
  if (document.contains("raft_paper") || document.contains("kafka") || scenario.brokers == 0) return;
  const bool kraft = scenario.coordination == cluster::Coordination::kKraft;
  const release_draws::UpgradePath path = release_draws::draw_path(dice, scenario.coordination);
  document["kafka"] = path.from;

  DrawnFaults faults(document, scenario.horizon);
  const auto restart = [&](kraft::Duration at, const std::string& node, const char* release) {
    const kraft::Duration downtime = dice.in_ms(scenario.timeout / 4, scenario.timeout * 2);
    faults.add(at, "restart", {{"node", node}, {"kafka", release}, {"restart_after", duration_value(downtime)}});
  };
  const bool is_complete = dice.chance(2, 3);
  const auto upgrade = [&](std::string_view role, std::int64_t count) {
    for (std::int64_t number = 1; number <= count; ++number) {
      if (!is_complete && dice.chance(1, 4)) continue;
      const kraft::Duration at = dice.in_ms(kraft::Duration(0), scenario.horizon / 3);
      restart(at, fmt::format("{}:{}", role, number), path.to);
    }
  };
  upgrade("broker", scenario.brokers);
  if (kraft) upgrade("controller", scenario.coordinators + document["cluster"]["controllers"].value("observers", 0));
  if (dice.chance(1, 2)) {
    const kraft::Duration at = dice.in_ms(scenario.horizon / 2, scenario.horizon);
    restart(at, kraft && dice.chance(1, 2) ? "controller:any" : "broker:any", path.from);
  }
  if (!kraft) return;

  for (Document& fault : document["faults"]) {
    if (fault.contains("rolling_restart") && dice.chance(1, 2)) fault["rolling_restart"]["release_version"] = path.from;
  }
  if (!document.contains("workload")) document["workload"] = Document::array();
  for (std::int64_t left = dice.one_to(3); left > 0; --left) {
    const kraft::Duration at = dice.in_ms(scenario.horizon / 2, scenario.horizon);
    const char* const key = dice.chance(1, 3) ? "release_version" : "metadata_version";
    document["workload"].push_back({{"finalize", {{"at", duration_value(at)}, {key, path.to}}}});
  }
  if (dice.chance(1, 3)) {
    const std::int64_t broker = dice.one_to(scenario.brokers);
    const kraft::Duration at = dice.in_ms(kraft::Duration(0), scenario.horizon / 2);
    document["workload"].push_back({{"unregister", {{"at", duration_value(at)}, {"broker", broker}}}});
    restart(at, fmt::format("broker:{}", broker), path.to);
  }
}

}  // namespace kraftsim::scenario
