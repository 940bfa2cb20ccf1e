// The schedule of the faults of `swarm FILE`. Faults come in episodes, in each of which at most `overlap` failure
// domains fail. The next episode begins after a settling time, and only once all brokers are in sync.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/analysis/swarm/domain_faults.hpp"

namespace kraftsim::scenario {

inline constexpr std::string_view kRollingRestartType = "rolling_restart";

struct FaultSearchSettings {
  std::int64_t overlap = 1;
  kraft::Duration settle = std::chrono::seconds(60);
  std::vector<std::string> types{};  // empty: the default ones that apply to the cluster
  bool keep_faults = false;          // the scenario's own faults are injected too, and do not count towards `overlap`
};

/// Each type has a suitable domain, and there is a type unless `rolls` is set.
struct FaultChoices {
  std::vector<FailureDomain> domains{};
  std::vector<DomainFaultType> types{};
  bool rolls = false;
};

/// Makes the faults of one episode last longer. The episodes before it stay the same, and those after it are left out.
struct Extension {
  std::size_t episode = 0;
  kraft::Duration by{};
};

struct GeneratedFault {
  Document item{};  // of a scenario's "faults"
  std::size_t episode = 0;
  kraft::Duration at{};
  kraft::Duration length{};  // zero for a rolling restart
};

struct GeneratedFaults {
  std::vector<GeneratedFault> faults{};
  kraft::Duration duration{};  // that a run needs to see the cluster recover from the last
};

/// The episodes are spread over at least `spread`.
[[nodiscard]] GeneratedFaults generate_episodes(std::uint64_t seed, const cluster::ClusterSpec& spec,
                                                const FaultChoices& choices, const FaultSearchSettings& settings,
                                                kraft::Duration spread, std::optional<Extension> extension);

}  // namespace kraftsim::scenario
