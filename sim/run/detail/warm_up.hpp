// The warm-up: the time between the cluster becoming ready and time 0, in which its timers get their phases.
//
// A random phase is produced in three ways. Heartbeats are aligned during the warm-up, because they must never be late.
// Scheduled tasks are moved at time 0, so a period of minutes needs no simulated time. Loops that have no deadline to
// move, such as long polls, get their phase from a random extension of the warm-up.
#pragma once

#include <cstdint>

#include "sim/model/cluster.hpp"
#include "sim/model/host/timer_phases.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::scenario {

/// Begins the warm-up of a cluster that has just become ready, and returns its length.
[[nodiscard]] Duration begin_warm_up(const Scenario& scenario, const cluster::ClusterSpec& spec, std::uint64_t seed,
                                     model::Cluster& cluster);
/// The phases of the scheduled tasks and the workload at time 0. They move nothing if the scenario fixes the phase.
[[nodiscard]] cluster::TimerPhases task_phases(const Scenario& scenario, const cluster::ClusterSpec& spec,
                                               std::uint64_t seed);

}  // namespace kraftsim::scenario
