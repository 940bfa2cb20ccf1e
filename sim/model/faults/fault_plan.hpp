// Carrying faults out. `inject` is the one place that turns a fault into acts on a world, `revert` the one that ends
// what has a length. Neither knows which protocol coordinates, nor which faults there are.
#pragma once

#include <span>
#include <string>

#include "core/base/rng.hpp"
#include "sim/model/host/control_plane.hpp"
#include "sim/model/faults/fault.hpp"
#include "sim/model/faults/target_labels.hpp"

namespace kraftsim::cluster {

/// Acts on the plane's world at its present time. `most`: no length is longer, and one that had no end has this
/// (Duration::max(): none has).
[[nodiscard]] Injected inject(ControlPlane& plane, const FaultAction& action, kraft::Rng& rng, TargetLabels& labels,
                              Duration most = Duration::max(), const NodeIds& ids = {});
/// It sets a machine to something for as long as it stands: of several such on one machine, the latest counts.
[[nodiscard]] bool sets_machine(const FaultAction& action);
/// Ends what has a length: heals the cuts, restores disks and clocks, starts again who went down by it. `standing`: the
/// others that set machines and are not over, in the order in which they struck.
void revert(ControlPlane& plane, Injected& injected, std::span<const Injected* const> standing = {});
/// How long until its cuts are healed, or made again; zero: they stand.
[[nodiscard]] Duration stays(const Injected& injected);
/// Heals its cuts, or makes them again.
void toggle(ControlPlane& plane, Injected& injected);

}  // namespace kraftsim::cluster
