// The five mistakes and mishaps that a move is known for, and what may happen to any cluster. It must not know what
// comes of them.
#include "sim/swarm/draw_migration.hpp"

#include <fmt/format.h>

#include <chrono>
#include <string>

#include "sim/cluster/observation.hpp"
#include "sim/swarm/dice.hpp"
#include "sim/swarm/draw_zookeeper.hpp"
#include "sim/swarm/drawn_faults.hpp"

namespace kraftsim::scenario {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class DrawnMove : private Dice {
 public:
  explicit DrawnMove(std::uint64_t seed) : Dice(seed, "swarm.migration"), seed_(seed) {}

  Document draw() {
    const std::int64_t brokers = weighted<std::int64_t>({{3, 3}, {4, 1}, {2, 1}});
    const std::int64_t topics = weighted<std::int64_t>({{2, 2}, {10, 3}, {40, 2}});
    const char* last = weighted<const char*>(
        {{"finalize", 5}, {"kraft_brokers", 2}, {"migrating_brokers", 2}, {"controllers", 1}});
    Document plan{{"controllers", "1s"}, {"brokers", "1s"},     {"kraft_brokers", duration_value(wait())},
                  {"finalize", "2s"},    {"restart", "1s"},     {"last_step", last}};
    const std::string without_controller = duration_value(wait());
    if (std::string_view(last) != "finalize" && chance(3, 4)) {
      plan["roll_back"] = duration_value(wait());
      plan["delete_controller"] = without_controller;
    }
    Document document{{"version", 1},
                      {"name", fmt::format("swarm_{}", seed_)},
                      {"description", "Drawn by kraftsim swarm."},
                      {"coordination", "migration"},
                      {"duration", "150s"},
                      {"warm_up", "1s"},
                      {"replay", {{"seed", std::to_string(seed_)}, {"shuffle_ties", chance(1, 4)}}}};
    document["cluster"] = {{"controllers", {{"count", 3}}},
                           {"zookeeper", {{"count", 3}}},
                           {"brokers", {{"count", brokers}}},
                           {"topics", Document::array({{{"count", topics},
                                                        {"partitions", one_to(8)},
                                                        {"replication", std::min(brokers, one_to(3))}}})}};
    document["migration"] = std::move(plan);
    document["workload"] = Document::array({{{"create_topics", {{"every", "700ms"}, {"keep", 3}}}}});
    if (chance(1, 3)) document["workload"].push_back({{"clients", {{"producers", 1}, {"partitions", 8}}}});
    if (chance(1, 2)) document["workload"].push_back({{"administration", {{"every", "300ms"}}}});
    document["faults"] = Document::array();
    for (std::int64_t i = weighted<std::int64_t>({{1, 5}, {0, 1}, {2, 3}, {3, 1}}); i > 0; --i) {
      document["faults"].push_back(fault());
    }
    draw_zookeeper_brokers(seed_, document);
    return document;
  }

 private:
  kraft::Duration wait() { return in_ms(milliseconds(500), seconds(12)); }

  Document fault() {
    const auto states = cluster::migration_states();
    Document fault = what();
    fault["at"] = duration_value(chance(2, 3) ? in_ms(milliseconds(1), milliseconds(300)) : wait());
    fault["when"] = {{"migration", states[2 + rng().below(states.size() - 2)]}};  // of a driver that works
    return fault;
  }

  Document what() {
    const std::string length = duration_value(wait());
    switch (rng().below(9)) {
      case 0: return {{"crash", {{"node", "coordinator:leader"}, {"restart_after", length}}}};
      case 1: return {{"crash", {{"node", "zookeeper:leader"}, {"restart_after", length}}}};
      case 2: return restarted("broker:any");
      case 3: return restarted("controller:any");
      case 4:
        return {{"slow_disk",
                 {{"node", {"zookeeper:1", "zookeeper:2", "zookeeper:3"}}, {"fsync", "150ms"}, {"for", length}}}};
      case 5: return {{"pause", {{"node", "coordinator:leader"}, {"for", length}}}};
      case 6: return {{"crash", {{"node", "broker:any"}, {"restart_after", length}}}};
      case 7: return {{"pause", {{"node", "broker:any"}, {"for", length}}}};
      default:
        return {{"cut",
                 {{"from", {fmt::format("controller:{}", one_to(3))}},
                  {"to", {"zookeeper:1", "zookeeper:2", "zookeeper:3"}},
                  {"both", true},
                  {"for", length}}}};
    }
  }

  /// With the settings of before.
  Document restarted(const char* node) {
    return {{"restart",
             {{"node", node}, {"config", {{std::string(cluster::kMigrationEnable), 0}}}, {"restart_after", "1s"}}}};
  }

  std::uint64_t seed_;
};

}  // namespace

Document draw_migration(std::uint64_t seed) { return DrawnMove(seed).draw(); }

}  // namespace kraftsim::scenario
