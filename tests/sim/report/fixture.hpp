// A small sweep written by hand: numbers that a reader can check in the head, so that golden texts mean something.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "sim/analysis/experiment/summary.hpp"
#include "sim/report/data/result.hpp"
#include "sim/report/document/render.hpp"
#include "sim/report/sweep_facts.hpp"

namespace kraftsim::report::fixture {

using cluster::Coordination;
using cluster::Phase;
using namespace kraft::literals;

inline std::string text(const Result& result) { return as_text(brief(result.page())); }

/// Without the build, which is the last item.
inline std::string verbose(const Result& result) {
  doc::Page page = result.page();
  page.tail.pop_back();
  return as_text(page);
}

inline scenario::Scenario scenario() {
  scenario::Scenario scenario;
  scenario.name = "leader_killed";
  scenario.description = "The active controller is killed on a quiet cluster.";
  scenario.path = "scenarios/leader_killed.json";
  scenario.hash = 0xabcdef;
  scenario.duration = 60s;
  scenario.coordination = {Coordination::kKraft, Coordination::kZookeeper};
  for (const Coordination coordination : scenario.coordination) {
    cluster::ClusterSpec& spec = scenario.clusters.emplace_back();
    spec.coordination = coordination;
    spec.coordinators.resize(3);
    spec.brokers.resize(3);
  }
  scenario.faults.push_back(
      {.at = kraft::Time(30s),
       .action = cluster::CrashFault{.node = cluster::Target{cluster::Target::Kind::kActiveController}}});
  return scenario;
}

inline void reach(measure::Failover& failover, Phase phase, kraft::Duration after) {
  failover.at(phase) = after;
}

/// Seed n is n milliseconds later than seed 0 in every phase; every fourth KRaft election splits and takes 1 s more.
inline scenario::RunResult run(Coordination coordination, std::uint64_t seed) {
  const auto late = std::chrono::milliseconds(seed);
  scenario::RunResult run;
  run.coordination = coordination;
  run.seed = seed;
  run.digest = 0x1000 + seed;
  run.events = 1000 + seed;
  run.simulated = 60s;
  run.wall = 7ms;
  run.measures.coordination = coordination;
  run.measures.end = kraft::Time(60s);
  measure::Failover failover{
      .fault = "crash controller:1",
      .fault_at = kraft::Time(30s),
      .cause = "fetch timeout",
      .epochs = 1,
      .elections = coordination == Coordination::kKraft ? 1 : 0,
      .leader = cluster::coordinator_id(2),
      .phases = {},
      .previous_leader = coordination == Coordination::kKraft ? cluster::coordinator_id(1) : cluster::broker_id(1),
      .epoch = 2,
      .is_of_a_fault = true};
  if (coordination == Coordination::kKraft) {
    const bool split = seed % 4 == 0;
    const auto extra = split ? 1s : 0s;
    failover.epochs = failover.elections = split ? 2 : 1;
    reach(failover, Phase::kDetected, 1980ms + late);
    reach(failover, Phase::kPreVote, 1980ms + late);
    reach(failover, Phase::kCandidate, 2000ms + late);
    reach(failover, Phase::kElected, 2010ms + late + extra);
    reach(failover, Phase::kEstablished, 2015ms + late + extra);
    reach(failover, Phase::kWritable, 2040ms + late + extra);
    reach(failover, Phase::kActive, 2050ms + late + extra);
    reach(failover, Phase::kBrokersServed, 2300ms + late + extra);
    run.measures.commit = {.lingered_ns = {25'000'000, 20'000'000},
                           .leader_durable_ns = {160'000, 200'000},
                           .replicated_ns = {500'000, 600'000},
                           .total_ns = {25'660'000, 20'800'000},
                           .when = {measure::When::kBefore, measure::When::kAfter},
                           .at = {kraft::Time(10s), kraft::Time(40s)},
                           .lingered_tail = {},
                           .leader_durable_tail = {},
                           .replicated_tail = {},
                           .total_tail = {}};
    run.measures.propagations = {{.committed = kraft::Time(10s), .took = 2ms},
                                 {.committed = kraft::Time(40s), .took = 480ms}};
    run.measures.unavailable.controller = run.measures.unavailable.controller_longest = 2050ms + late + extra;
  } else {
    failover.fault = "crash broker:1";
    failover.cause = "session expired";
    reach(failover, Phase::kSessionExpired, 7s + late);
    reach(failover, Phase::kEphemeralDeleted, 7005ms + late);
    reach(failover, Phase::kElected, 7010ms + late);
    reach(failover, Phase::kStateLoaded, 7500ms + late);
    reach(failover, Phase::kActive, 7500ms + late);
    reach(failover, Phase::kLastBrokerTold, 7600ms + late);
    reach(failover, Phase::kBrokersServed, 7601ms + late);
    run.measures.propagations = {{.committed = kraft::Time(10s), .took = 7ms}};
    run.measures.unavailable.controller = run.measures.unavailable.controller_longest = 7500ms + late;
  }
  const kraft::Duration lost = run.measures.unavailable.controller;
  run.measures.summary = "no controller could act for " + measure::about(lost);
  run.measures.events = {{.at = kraft::Time(30s),
                          .kind = measure::Kind::kFault,
                          .nodes = {cluster::coordinator_id(1)},
                          .text = "fault: it is killed",
                          .cause = {},
                          .duration = {}},
                         {.at = kraft::Time(30s),
                          .kind = measure::Kind::kControllerLost,
                          .nodes = {cluster::coordinator_id(1)},
                          .text = run.measures.summary,
                          .cause = 0,
                          .duration = lost}};
  run.measures.story = run.measures.events;
  run.measures.failovers.push_back(std::move(failover));
  run.measures.operations = {.ok = 2,
                             .failed = 1,
                             .errors = {{"REQUEST_TIMED_OUT", 1}},
                             .asked = {{.at = kraft::Time(10s), .took = 30ms},
                                       {.at = kraft::Time(30s), .took = 2500ms},
                                       {.at = kraft::Time(31s), .took = 30s, .error = "REQUEST_TIMED_OUT"}}};
  return run;
}

inline scenario::SweepResult sweep(std::uint64_t seeds) {
  scenario::SweepResult result;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    result.runs.push_back(run(Coordination::kKraft, seed));
    result.runs.push_back(run(Coordination::kZookeeper, seed));
  }
  result.planned = 2 * seeds;
  return result;
}

inline SweepFacts facts(std::uint64_t seeds) {
  return {.seeds = {.first = 1, .last = seeds}, .samples = false};
}

}  // namespace kraftsim::report::fixture
