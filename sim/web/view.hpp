// All that the page shows of a work at one time, as JSON.
// The page puts these values and fragments in their places, and computes none.
#pragma once

#include <span>

#include "sim/web/playback.hpp"

namespace kraftsim::web {

/// "name", "description", "duration_ns", "problems": the scenario and its warnings
/// "modes": [{"name", "title"}] that can be chosen, and "mode": the name of the one that is shown
/// "now_ns", "over": the time, which is not after the end of the runs, and whether they have all ended
/// "latest": {"text", "tone"} of the last thing that happened
/// "faults": as FaultRow
/// "clusters": [{"mode", "title", "tiles": as Tile, "nodes": as NodeView, "timeline": {"html", "charts"}}]
/// "result": once it is over, the HTML of the run's report without its timelines; otherwise null
[[nodiscard]] Document view_of(const Reading& reading, std::span<const Moment> moments, kraft::Duration now);

/// [{"line", "column", "pointer", "message", "suggestion", "warning"}]
[[nodiscard]] Document problems_of(const std::vector<scenario::Diagnostic>& diagnostics);

}  // namespace kraftsim::web
