// The part of the Recorder that follows process starts and the supervisor.
#include <algorithm>
#include <utility>

#include "sim/measure/recorder.hpp"

namespace kraftsim::measure {

void Recorder::launched(NodeId node, Duration start_delay, Time at) {
  chronicle_.start_delay = start_delay;
  if (start_delay > Duration{}) note_restart(node, at);
}

void Recorder::note_restart(NodeId node, Time at) {
  const auto found = chronicle_.partners.find(node);
  const NodeId partner = found == chronicle_.partners.end() ? node : found->second;
  for (FaultSeen& fault : chronicle_.faults) {
    const auto struck = [&](NodeId each) { return each == node || each == partner; };
    if (fault.ended == at && std::ranges::any_of(fault.nodes, struck)) fault.started.push_back(node);
  }
}

void Recorder::note_process_run(NodeId node, bool began, Time at) {
  std::vector<ProcessRun>& runs = chronicle_.process_runs;
  if (began) return runs.push_back({.node = node, .from = at});
  const auto latest = std::find_if(runs.rbegin(), runs.rend(), [&](const ProcessRun& run) { return run.node == node; });
  if (latest != runs.rend()) latest->to = at;
}

void Recorder::supervised(SupervisorEvent event) {
  causes_.supervised(event);
  if (event.type == SupervisorEvent::Type::kProbeFailed) {
    for (const NodeId node : event.nodes) {
      if (presence_.state(node) == ProcessState::kDown) continue;
      told_to_end_.insert(node);
      chronicle_.stops.push_back({.node = node, .asked = event.at, .ended = {}});
    }
  } else if (event.type == SupervisorEvent::Type::kKill) {
    killed_while_stopping(event.nodes, event.at);
  }
  chronicle_.supervisor_events.push_back(std::move(event));
}

void Recorder::count_supervisor_events(Measures& measures) const {
  if (!chronicle_.is_supervised) return;
  const auto count = [&](SupervisorEvent::Type type) {
    return std::ranges::count_if(chronicle_.supervisor_events, [&](const SupervisorEvent& event) {
      return event.type == type && event.at >= began_;
    });
  };
  measures.supervisor_restarts = count(SupervisorEvent::Type::kRestart);
  measures.probe_kills = count(SupervisorEvent::Type::kProbeFailed);
}

}  // namespace kraftsim::measure
