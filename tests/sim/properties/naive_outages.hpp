// A naive recomputation of a run's outage figures. It shares no code with sim/observe/measure: it looks at the whole
// cluster after every event and adds up the time that passes.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "sim/model/data/partition_state.hpp"
#include "sim/run/runner.hpp"

namespace kraftsim::properties {

class NaiveOutages {
 public:
  struct Figure {
    kraft::Duration longest{};
    kraft::Duration total{};
    bool open = false;
  };

  explicit NaiveOutages(const cluster::ClusterSpec& spec) : spec_(spec) {}
  /// Runs to the end.
  void watch(scenario::Run& run);

  Figure writing;
  Figure reading;
  Figure partitions;
  std::int64_t most_partitions = 0;
  kraft::Duration without_running_controller{};
  std::vector<kraft::Time> commits;    // by the active KRaft controller, since time 0
  std::vector<kraft::Time> successes;  // of metadata changes, since time 0
  std::int64_t lost_records = 0;

 private:
  using NodeId = kraft::NodeId;
  using Time = kraft::Time;

  void pass_time(Time to);
  void take(const cluster::Observation& observation);
  void look(const scenario::Run& run);
  void end_client_wait(std::int32_t client, Time since, Time to, bool open);
  [[nodiscard]] bool serves(const world::World& world, NodeId broker) const;

  const cluster::ClusterSpec& spec_;
  Time zero_ = kraft::kNever;
  Time now_{};
  std::optional<NodeId> active_;
  bool active_runs_ = false;
  std::set<NodeId> restarting_;                     // down, or not unfenced since
  std::map<cluster::ClassId, bool> awaits_leader_;  // its canary does
  std::int64_t unserved_ = 0;
  std::set<data::Place> unserved_partitions_;
  std::map<data::Place, Time> unserved_since_;
  std::map<std::pair<std::int32_t, std::int32_t>, Time> stalled_since_;
};

}  // namespace kraftsim::properties
