// Generates disks that hang until the page cache is full, and metadata disks with a capacity.
#include <chrono>
#include <string>

#include "sim/analysis/swarm/detail/draw_operations.hpp"
#include "sim/analysis/swarm/detail/drawn_faults.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::scenario {
namespace {

/// The page cache is small, so that it fills within a few timeouts.
void draw_hung_data_disks(Dice& dice, const GeneratedScenario& scenario) {
  const std::string_view page_cache = dice.weighted<const char*>({{"100kB", 1}, {"2MB", 2}, {"20MB", 1}});
  scenario.document["recovery"]["page_cache"] = page_cache;
  scenario.document["recovery"]["file_system"] = page_cache == "2MB" ? "xfs" : "ext4";
  DrawnFaults faults(scenario.document, scenario.horizon);
  for (std::int64_t left = dice.one_to(2); left > 0; --left) {
    const kraft::Duration at = dice.in_ms(kraft::Duration(0), scenario.horizon);
    const kraft::Duration length = dice.in_ms(scenario.timeout / 2, scenario.timeout * 6);
    const std::string broker = "broker:" + std::to_string(dice.one_to(scenario.brokers));
    Document fields{{"node", broker}, {"for", duration_value(length)}};
    const bool stalls = dice.chance(2, 3);
    if (!stalls) fields["bandwidth"] = "100kB/s";
    faults.add(at, stalls ? "stall_disk" : "slow_disk", std::move(fields));
  }
}

/// A small disk fills during the run. The others only have their usage counted.
void draw_disk_sizes(Dice& dice, const GeneratedScenario& scenario) {
  Document& cluster = scenario.document["cluster"];
  cluster["controllers"]["disk"]["size"] = "1GB";
  if (dice.chance(1, 2)) cluster["controllers"]["config"][keys::kMetadataLogSegmentBytes.name] = 8 << 20;
  if (dice.chance(1, 2)) cluster["controllers"]["config"][keys::kMetadataLogSegmentTime.name] = dice.one_to(5) * 1000;
  if (scenario.coordinators < 3 || dice.chance(1, 3)) return;
  const std::string controller = "controller:" + std::to_string(dice.one_to(scenario.coordinators));
  cluster["nodes"][controller]["disk"]["size"] = std::to_string(dice.one_to(40)) + "kB";
}

}  // namespace

void draw_storage(Dice& dice, const GeneratedScenario& scenario) {
  if (scenario.brokers > 0 && scenario.document.contains("recovery")) draw_hung_data_disks(dice, scenario);
  if (scenario.coordination == cluster::Coordination::kKraft && dice.chance(1, 2)) draw_disk_sizes(dice, scenario);
}

}  // namespace kraftsim::scenario
