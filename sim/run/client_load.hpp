// ClientLoad: what the clients and administrators of a scenario ask of the cluster, and when. What becomes of it is for
// others to say.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "core/base/rng.hpp"
#include "sim/model/host/admin_callers.hpp"
#include "sim/model/host/control_plane.hpp"
#include "sim/model/host/timer_phases.hpp"
#include "sim/model/world/reseed.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

/// The event of a request is numbered among those of its `Due` kind, and so the first action follows this many
/// requests.
[[nodiscard]] std::size_t count_quorum_changes(const cluster::Workload& workload);

class ClientLoad {
 public:
  /// `spec` must outlive it.
  ClientLoad(const cluster::ClusterSpec& spec, std::uint64_t seed);

  /// `start` is the scenario's time 0.
  void begin(world::World& world, Time start, const cluster::TimerPhases& phases);
  /// The operations that are due. They are the caller's to submit.
  [[nodiscard]] std::vector<cluster::Operation> create_topic(std::size_t load, cluster::ControlPlane& plane);
  /// Deletes the load's oldest topic.
  [[nodiscard]] std::vector<cluster::Operation> delete_topic(std::size_t load, Time now);
  [[nodiscard]] cluster::Operation change_quorum(const cluster::QuorumChange& change);
  /// None if there is nobody to ask.
  [[nodiscard]] std::optional<cluster::Operation> administer(std::size_t load, cluster::ControlPlane& plane);
  /// Its client may ask for something else now.
  void answered(std::uint64_t operation, Time now);
  [[nodiscard]] bool awaits_quorum_change() const { return !quorum_changes_.empty(); }
  /// For an operation that is built elsewhere.
  [[nodiscard]] std::uint64_t next_operation() { return ++operations_; }
  void reseed(const engine::Reseed& reseed) { reseed.apply(rng_); }

 private:
  /// The call of one client, and those of its rivals.
  std::vector<cluster::Operation> calls(std::size_t load, cluster::Operation::Kind kind, const std::string& topic,
                                        Time now);
  /// Operation::client for the next operation of that entry of `callers_`.
  std::uint32_t next_client(std::size_t entry, Time now);

  const cluster::ClusterSpec* spec_;
  kraft::Rng rng_;
  Time start_{};
  std::uint64_t operations_ = 0;
  std::vector<std::uint64_t> quorum_changes_;        // the operations without a response
  std::vector<std::deque<std::string>> topics_;      // per create_topics load, the oldest first
  std::vector<cluster::AdminCallers> callers_;       // per create_topics load, then per administration load
};

}  // namespace kraftsim::scenario
