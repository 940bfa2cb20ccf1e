// The nodes are upgraded in the first half of the run, so that the second has a cluster to finalize or to roll back.
#include "sim/analysis/swarm/detail/draw_engine_upgrade.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/analysis/swarm/detail/drawn_faults.hpp"

namespace kraftsim::scenario {
namespace engine_upgrade {
namespace {

using kraft::Duration;

std::string series_of(const std::string& release) { return release.substr(0, release.rfind('.')); }

class UpgradeGenerator {
 public:
  UpgradeGenerator(Dice dice, const GeneratedScenario& scenario, std::string from, std::string to)
      : dice_(dice),
        scenario_(scenario),
        faults_(scenario.document, scenario.horizon),
        from_(std::move(from)),
        to_(std::move(to)) {}

  void generate() {
    choose_first_metadata_version();
    roll();
    if (dice_.chance(1, 3)) roll_back();
    finalize();
  }

 private:
  [[nodiscard]] Document& cluster() const { return scenario_.document["cluster"]; }

  [[nodiscard]] bool upgrades_quorum() const {
    const auto is_upgrade = [](const Document& load) { return load.contains("finalize"); };
    return std::ranges::any_of(scenario_.document["workload"], is_upgrade);
  }

  /// An earlier upgrade was never finalized. Dynamic quorums need 3.9, and several log directories 3.7.
  void choose_first_metadata_version() {
    const bool is_dynamic = cluster()["controllers"].contains("kraft_version") || upgrades_quorum();
    const bool is_old = dice_.chance(1, 3);
    const char* const old = dice_.weighted<const char*>({{"3.3", 1}, {"3.5", 1}, {"3.6", 2}, {"3.7", 2}, {"3.8", 2}});
    if (is_dynamic) {
      cluster()["metadata_version"] = is_old ? "3.9" : series_of(from_);
    } else if (is_old) {
      cluster()["metadata_version"] = cluster()["brokers"].contains("log_dirs") ? "3.7" : old;
    } else {
      cluster()["metadata_version"] = series_of(from_);
    }
  }

  /// A combined node is restarted through its controller.
  [[nodiscard]] std::vector<std::string> nodes() const {
    const std::int64_t controllers = scenario_.coordinators + cluster()["controllers"].value("observers", 0);
    const std::int64_t first_broker = cluster().value("combined", false) ? controllers + 1 : 1;
    std::vector<std::string> all;
    for (std::int64_t number = 1; number <= controllers; ++number) all.push_back(fmt::format("controller:{}", number));
    for (std::int64_t number = first_broker; number <= scenario_.brokers; ++number) {
      all.push_back(fmt::format("broker:{}", number));
    }
    return all;
  }

  void restart(Duration at, const std::string& node, const std::string& release) {
    const Duration downtime = dice_.in_ms(scenario_.timeout / 10, scenario_.timeout);
    faults_.add(at, "restart", {{"node", node}, {"kafka", release}, {"restart_after", duration_value(downtime)}});
  }

  /// At even intervals or at any time. In a quarter of the rolls, some nodes keep the old release.
  void roll() {
    std::vector<std::string> order = nodes();
    if (dice_.chance(1, 2)) dice_.rng().shuffle(order);
    const bool is_paced = dice_.chance(2, 3);
    const bool is_complete = dice_.chance(3, 4);
    const Duration slot = scenario_.horizon / (2 * std::ssize(order));
    Duration begins{};
    for (const std::string& node : order) {
      const Duration at =
          is_paced ? dice_.in_ms(begins, begins + slot / 4) : dice_.in_ms(Duration(0), scenario_.horizon / 2);
      begins += slot;
      if (is_complete || dice_.chance(2, 3)) restart(at, node, to_);
    }
  }

  /// After a successful finalization, the node can no longer run.
  void roll_back() {
    std::vector<std::string> order = nodes();
    dice_.rng().shuffle(order);
    order.resize(dice_.chance(1, 3) ? order.size() : 1);
    for (const std::string& node : order) {
      const Duration at = dice_.in_ms(scenario_.horizon / 2, scenario_.horizon * 3 / 4);
      restart(at, node, from_);
    }
  }

  /// One attempt may come too early, and one comes late.
  void finalize() {
    const bool repeats_quorum_upgrade = upgrades_quorum();
    const auto attempt = [&](Duration earliest, const char* key, const Document& level) {
      const Duration at = dice_.in_ms(earliest, scenario_.horizon * 15 / 16);
      scenario_.document["workload"].push_back({{"finalize", {{"at", duration_value(at)}, {key, level}}}});
    };
    if (dice_.chance(1, 2)) attempt(Duration(0), "metadata_version", series_of(dice_.chance(1, 3) ? from_ : to_));
    attempt(scenario_.horizon * 5 / 8, "metadata_version", series_of(to_));
    if (repeats_quorum_upgrade) attempt(scenario_.horizon / 2, "kraft_version", 1);
  }

  Dice dice_;
  const GeneratedScenario& scenario_;
  DrawnFaults faults_;
  std::string from_;
  std::string to_;
};

}  // namespace
}  // namespace engine_upgrade

void draw_engine_upgrade(Dice dice, const GeneratedScenario& scenario, const std::string& from, const std::string& to) {
  engine_upgrade::UpgradeGenerator(dice, scenario, from, to).generate();
}

}  // namespace kraftsim::scenario
