// The Recorder's handlers for the observations of the recovery model.
#include "sim/measure/recorder.hpp"

namespace kraftsim::measure {

void Recorder::on(const cluster::Observation& observation, const cluster::LogLoading& loading) {
  chronicle_.recovery.add(observation.node, observation.at, loading);
}

void Recorder::on(const cluster::Observation& observation, const cluster::CatchUp& catch_up) {
  chronicle_.recovery.add(observation.node, observation.at, catch_up);
}

void Recorder::on(const cluster::Observation& observation, const cluster::LeftDuringRecovery& departure) {
  chronicle_.recovery.departures.push_back({.broker = observation.node, .at = departure.since, .what = departure});
}

void Recorder::on(const cluster::Observation& observation, const cluster::ReplicationOverloaded& overload) {
  chronicle_.recovery.overloads.push_back({.broker = observation.node, .at = observation.at, .what = overload});
}

}  // namespace kraftsim::measure
