// Tune: the smallest time-outs with which a controller that lives is not replaced more often than is wanted, on the
// network and with the pauses of a scenario.
//
// For each length of the time-outs the cluster runs for many hours in which nothing dies, so that every failover is a
// false one; then the active controller is killed, and it is seen how long that takes to be noticed. What was chosen is
// tried again with fresh seeds, and so is the next smaller length, which must not do.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/analysis/experiment/missing_metrics.hpp"
#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/run/sweep.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/stats/paired.hpp"

namespace kraftsim::scenario {

/// What one length of the time-outs does.
struct Trade {
  Duration timeout{};
  std::vector<Override> settings{};
  std::uint64_t runs = 0;
  std::uint64_t not_ready = 0;    // runs whose cluster never got ready
  std::uint64_t failovers = 0;    // of controllers that lived
  double hours = 0;               // in which they could have happened
  double most_per_hour = 0;       // upper bound of their rate, with 95 % confidence
  measure::Censored noticed{};    // ns, after a controller was killed
  measure::Censored back{};       // until another one could act
  [[nodiscard]] bool keeps(double wanted_per_hour) const { return not_ready == 0 && most_per_hour < wanted_per_hour; }
};

/// What another value of one setting does to a metric. Of failovers only that counts which the kill has led to.
struct Influence {
  std::string setting;
  bool simulator_only = false;  // Kafka has no such key
  std::int64_t usual = 0;
  std::int64_t tried = 0;
  std::uint64_t false_usual = 0;  // failovers of controllers that lived, over all runs
  std::uint64_t false_tried = 0;
  measure::Judged judged;
};

struct TuneOptions {
  double wanted_per_hour = 1.0 / 24;
  const measure::Metric* metric = nullptr;  // for the influences
  int jobs = 1;
  std::function<bool()> keep_going;         // false ends it
  std::function<void(const std::string&)> tell;  // what is done now
};

struct Tuned {
  std::vector<Trade> curve;             // in the order of time-outs
  std::optional<Duration> chosen;       // none: not even the longest does, or the runs cannot tell
  bool has_pauses = false;              // the scenario pauses a process that can be the controller
  bool lacks_evidence = false;          // no timeout is chosen, because nothing in the scenario endangers the lowest
  std::optional<std::string> not_modelled{};  // no timeout is chosen, because this gap can hide failovers
  std::optional<Trade> fresh;           // the chosen one with fresh seeds
  std::optional<Trade> fresh_smaller;   // the next smaller one with the same; none: there is none
  std::vector<Influence> influences;    // the strongest first
  std::optional<report::Missing> metric_missing{};  // why there are none
  std::uint64_t influence_runs = 0;     // with each value
  Duration influence_length{};          // the part of each run in which false failovers are counted
  bool interrupted = false;             // by keep_going, or by `engine_error`
  std::optional<external::EngineError> engine_error{};  // it is not thrown
  std::vector<external::EngineBuild> engine_builds{};  // that ran; empty if the runs were native
};

/// "1/day" as a rate per hour; none unless it is from 1/week to 60/hour.
[[nodiscard]] std::optional<double> false_failovers_per_hour(const std::string& text);

/// Why a scenario cannot be tuned with; empty if it can: its faults must go on to the end, and kill nobody.
[[nodiscard]] std::string why_not_tunable(const Scenario& scenario);

/// `text`: a scenario with one coordination, to be read with `options`. Throws ScenarioError.
[[nodiscard]] Tuned tune(const std::string& text, const std::string& path, const ReadOptions& options,
                         const TuneOptions& how);

}  // namespace kraftsim::scenario
