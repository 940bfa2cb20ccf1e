// RecoveryLog: folds the recovery model's observations into one episode per log loading and per catch-up.
// The event narrative and the metrics are derived from the episodes when the run has ended.
#pragma once

#include <utility>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "sim/cluster/recovery_facts.hpp"

namespace kraftsim::measure {

struct RecoveryTimes;

template <class Fact> struct RecoveryEpisode {
  kraft::NodeId broker{};
  kraft::Time from{};
  kraft::Time updated{};
  Fact first{};
  Fact last{};
  std::vector<std::pair<cluster::Bottleneck, kraft::Duration>> bottlenecks{};  // of a catch-up, with their total times

  [[nodiscard]] bool is_open() const { return last.stage == cluster::RecoveryStage::kUnderWay; }
  [[nodiscard]] kraft::Time until(kraft::Time end) const { return is_open() ? end : updated; }
};

struct RecoveryLog {
  using Loading = RecoveryEpisode<cluster::LogLoading>;
  using CatchUp = RecoveryEpisode<cluster::CatchUp>;
  template <class Fact> struct Event {
    kraft::NodeId broker{};
    kraft::Time at{};
    Fact what{};
  };

  bool is_modelled = false;
  std::vector<Loading> loadings{};  // each in order of its start
  std::vector<CatchUp> catch_ups{};
  std::vector<Event<cluster::LeftDuringRecovery>> departures{};
  std::vector<Event<cluster::ReplicationOverloaded>> overloads{};

  void add(kraft::NodeId broker, kraft::Time at, const cluster::LogLoading& fact);
  void add(kraft::NodeId broker, kraft::Time at, const cluster::CatchUp& fact);
  [[nodiscard]] RecoveryTimes times(kraft::Time end) const;
};

}  // namespace kraftsim::measure
