// Changes between Kafka releases that are not modelled: an older release behaves here as the newer ones do. A run that
// depends on one of them reports it. The changes that are modelled are in versions.hpp.
#pragma once

#include <cstdint>
#include <string_view>

namespace kraftsim::cluster {

enum class ReleaseGap : std::uint8_t { kIsrWrittenByLeader, kZookeeperResolvedOnce, kAlterConfigs };

struct ReleaseGapDescription {
  std::string_view since;      // the first series that behaves as simulated
  std::string_view mechanism;  // its name in JSON
  std::string_view text;       // continues "Not modelled: "
};

[[nodiscard]] constexpr ReleaseGapDescription describe(ReleaseGap gap) {
  switch (gap) {
    case ReleaseGap::kIsrWrittenByLeader:
      return {"2.7", "isr_written_by_leader",
              "ISR changes before Kafka 2.7 (KIP-497). A leader then wrote them to ZooKeeper itself, so they needed "
              "its ZooKeeper session but no controller. Here they go through the controller, and in this run only one "
              "of the two was available."};
    case ReleaseGap::kZookeeperResolvedOnce:
      return {"2.0", "zookeeper_resolved_once",
              "the ZooKeeper client of Kafka 1.0 and 1.1, which resolves the servers' names only once "
              "(ZOOKEEPER-2184). A real broker would not have found the server that this run's broker reached at a new "
              "address."};
    case ReleaseGap::kAlterConfigs:
      return {"2.3", "alter_configs",
              "configuration changes before Kafka 2.3 (KIP-339). A client then replaced a resource's whole "
              "configuration with AlterConfigs. This run's latencies are those of IncrementalAlterConfigs."};
  }
  return {};
}

}  // namespace kraftsim::cluster
