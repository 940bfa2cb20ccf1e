// Selects the lines of the newest cluster, if the logs have several cluster ids.
// A line that is not selected is treated as if it were not in its file, except for the settings that it states.
#pragma once

#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/ops/incident/logs/events.hpp"

namespace kraftsim::incident {

/// Both ends are included.
struct Period {
  Millis since = 0;
  Millis until = std::numeric_limits<Millis>::max();
};

/// A file or a directory, and the pod or host in it.
using Origin = std::pair<std::string, std::string>;

/// A line in which a starting server states its cluster id.
struct StatedClusterId {
  std::string id;
  Millis at = 0;
  Citation source{};
  Node node{};
  Origin file{};
  Origin directory{};
};

/// The time from which each file has lines of the newest cluster. The default selects everything.
struct ClusterSelection {
  static constexpr Millis kExcluded = std::numeric_limits<Millis>::max();

  std::map<Origin, Millis> since{};  // of the files and directories that state an id
  Millis others_since = 0;
  std::string note{};

  [[nodiscard]] Millis since_of(const Origin& file, const Origin& directory) const;
};

/// Whether the server exited because its log directory has another id. It then never ran with the stated one.
[[nodiscard]] bool is_rejected(const Logs& logs, const StatedClusterId& stated);

/// None if there is one id, or if a node keeps running with another id beside the newest, which is an error of the
/// deployment. `stated` must be in order of time.
[[nodiscard]] std::optional<ClusterSelection> select_newest_cluster(const Logs& logs,
                                                                    const std::vector<StatedClusterId>& stated,
                                                                    const TimeZone& zone);

}  // namespace kraftsim::incident
