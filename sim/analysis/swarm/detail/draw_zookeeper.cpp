// Intervals are short enough for several elections and shutdown attempts within one run.
#include "sim/analysis/swarm/detail/draw_zookeeper.hpp"

#include <algorithm>
#include <array>

#include "sim/analysis/swarm/dice.hpp"
#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::scenario {

void draw_zookeeper_brokers(std::uint64_t seed, Document& document) {
  Dice dice(seed, "swarm.zookeeper_brokers");
  Document config = document["cluster"]["brokers"].value("config", Document::object());
  const auto sometimes = [&](const char* key, std::array<std::int64_t, 2> values) {
    if (dice.chance(1, 4)) config[key] = values[dice.chance(1, 2) ? 0 : 1];
  };
  if (dice.chance(1, 2)) config[keys::kLeaderImbalanceCheckInterval.name] = dice.one_to(5);
  if (dice.chance(1, 8)) config[keys::kAutoLeaderRebalanceEnable.name] = false;
  if (dice.chance(1, 8)) config[keys::kControlledShutdownEnable.name] = false;
  sometimes(keys::kLeaderImbalancePerBrokerPercentage.name, {0, 50});
  sometimes(keys::kControlledShutdownMaxRetries.name, {1, 5});
  sometimes(keys::kControlledShutdownRetryBackoff.name, {100, 1000});
  sometimes(keys::kControllerSocketTimeout.name, {3000, 10'000});
  sometimes(keys::kZookeeperConnectionTimeout.name, {2000, 30'000});
  sometimes(keys::kZookeeperMaxInFlightRequests.name, {1, 100});
  // Unclean elections lose records by design, so they are generated only without producers.
  const bool has_producers = std::ranges::any_of(document["workload"], [](const Document& load) {
    return load.contains("clients") && load["clients"].contains("producers");
  });
  if (!has_producers && dice.chance(1, 3)) config[keys::kUncleanLeaderElectionEnable.name] = true;
  sometimes(keys::kRequestTimeout.name, {2000, 10'000});
  sometimes(keys::kConnectionsMaxIdle.name, {300, -1});
  if (dice.chance(1, 8)) config[keys::kControlledShutdownReadsZookeeper.name] = 1;
  document["cluster"]["brokers"]["config"] = std::move(config);
  if (dice.chance(1, 4)) document["workload"].push_back({{"administration", {{"every", "300ms"}}}});
}

}  // namespace kraftsim::scenario
