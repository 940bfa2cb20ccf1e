// The pending items that only the partitions and the outages of a run show. They never depend on its timeline.
// pending.cpp has those of the nodes.
#pragma once

#include "sim/observe/measure/recording.hpp"

namespace kraftsim::scenario {

/// What a run has recorded up to now.
struct RunEvidence {
  const cluster::ClusterSpec& spec;
  const measure::Recording& recording;  // as of Recorder::outages at least, with the results of the actions
  std::vector<measure::ReasonLog::Occurrence> recurring;  // since the last fault began or ended
};

/// `state` has its nodes, its partitions and the pending items of its nodes.
void add_measured_pending(const RunEvidence& evidence, measure::FinalState& state);

}  // namespace kraftsim::scenario
