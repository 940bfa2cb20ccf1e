// The faults of a work as the page lists them: which are still to come, which are in effect, and what each has hit.
// The scenario's own faults and the injected ones are treated alike.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/web/playback.hpp"

namespace kraftsim::web {

struct FaultRow {
  std::size_t number = 0;   // in the work
  std::string text;         // as it is scheduled
  std::string outcome;      // "hit controller 3 in KRaft mode only"; empty while it is still to come
  bool has_missed = false;  // in some mode it has hit no node
  bool can_end = false;
  std::optional<kraft::Time> last{};  // its latest occurrence
};
/// In order of time.
[[nodiscard]] std::vector<FaultRow> fault_rows(const Reading& reading, std::span<const Moment> moments);

/// The occurrence of the fault that keeps a node down. Null if the node runs, or has exited by itself.
[[nodiscard]] const measure::FaultSeen* fault_that_holds(const Moment& moment, kraft::NodeId node);
/// Whether an end of the fault can be set.
[[nodiscard]] bool has_duration(cluster::FaultAction action);

/// For the timeline: [{"at_ns", "to_ns", "fault"}] of the occurrences after `now` whose earliest time is known.
[[nodiscard]] Document planned_faults(const scenario::Scenario& scenario, kraft::Time now);

}  // namespace kraftsim::web
