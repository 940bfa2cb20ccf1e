// Healing: the second part of a run that asks for liveness. The faults have done what they could; a core of nodes that
// could serve is healed for good, and must come back. Who they are and what is demanded is sim/observe/check's.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/base/boxed.hpp"
#include "sim/model/cluster.hpp"
#include "sim/run/judge.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::check {
class Liveness;
}

namespace kraftsim::scenario {

class Healing {
 public:
  [[nodiscard]] bool has_begun() const { return static_cast<bool>(liveness_); }
  /// Heals a core; returns when it must live. None: there is no core, and the run ends inconclusive.
  std::optional<Time> begin(const Scenario& scenario, std::uint64_t seed, model::Cluster& cluster, Judge& judge);
  /// Whether it lives; ends the run if it does, or has had its time.
  void look(model::Cluster& cluster, Judge& judge);
  /// It lives: nothing more is to be seen.
  [[nodiscard]] bool lives() const { return result_.took.has_value(); }
  /// Of the core, a process that ends is started again, as a service manager would. One that keeps exiting
  /// waits for the next look, or simulated time would never advance.
  void ended(cluster::NodeId node, world::World& world);

  /// How it went, if it was tried.
  [[nodiscard]] std::optional<LivenessResult> result() const;

 private:
  kraft::Boxed<check::Liveness> liveness_;  // once the core is healed
  LivenessResult result_;
  bool has_control_plane_ = false;  // it has recovered, and only replication may be pending
  std::map<cluster::NodeId, Time> last_exit_;
};

}  // namespace kraftsim::scenario
