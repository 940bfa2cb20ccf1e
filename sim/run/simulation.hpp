// Simulation: a run that somebody drives. It can be stopped at any time, looked into, given more faults, copied, and
// taken to its end, where it is an ordinary run.
//
// The Python package and a web page are made on top of it: what goes in and comes out is plain values and text, JSON
// where there is structure. Times count from the scenario's time 0; the cluster is ready when a Simulation is made.
//
// A fault that is put in becomes an item of the scenario, with its time. The run goes on as if it had been there from
// the start (engine::Place), so that the scenario as it is then (`source`) makes the same run again, to the digest.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/run/forkable_run.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::scenario {

class Simulation {
 public:
  /// A scenario before it is read: text, the name of its file, and what is set on top.
  struct Source {
    std::string text;
    std::string path;
    std::vector<Override> overrides;
  };
  /// Asked after each event. True: stop here; the simulation can be taken up again.
  using Stop = std::function<bool()>;

  /// Starts the cluster and runs it to time 0. Nobody knows here which fault is the last: a scenario that ends with its
  /// first failover, or turns to liveness after its last fault, goes on to the end of its duration instead, and its
  /// source says so. `coordination`: as `choose` has it. Throws ScenarioError.
  Simulation(Source source, std::uint64_t seed, const std::optional<std::string>& coordination, const Stop& stop = {},
             external::LogLevel engine_log = external::LogLevel::kOff);
  /// A fork. On an external engine it replays the run so far, and throws EngineError if `stop` ends the replay.
  Simulation(const Simulation& other, const Stop& stop = {});
  Simulation(Simulation&&) = default;
  /// A fork that draws other random numbers from now on; its source records that. At time 0 it repeats the warm-up.
  [[nodiscard]] Simulation fork(std::uint64_t seed, const Stop& stop = {}) const;

  /// Everything before this moment has happened; what is put in next strikes at it.
  [[nodiscard]] std::int64_t time_ns() const { return (next_ - zero()).count(); }
  /// The run has come to its end, or a promise was broken.
  [[nodiscard]] bool is_over() const { return run_->is_over(); }
  /// By name, "controller 2"; none: nobody is.
  [[nodiscard]] std::optional<std::string> active_controller() const;
  /// {"time_ns", "over", "broken", "active_controller", "nodes": {"controller 1": {...}}}.
  [[nodiscard]] std::string state() const;
  /// Kafka's metrics by node: {"UnderReplicatedPartitions": {"broker 1": 0, ...}, ...}.
  [[nodiscard]] std::string metrics() const;
  /// The value on `node` ("broker:1"), or the cluster's value as a condition sees it; none if it is not reported.
  /// Throws std::invalid_argument for an unknown metric or node.
  [[nodiscard]] std::optional<std::int64_t> metric(const std::string& name,
                                                   const std::optional<std::string>& node = {}) const;
  /// By the committed metadata: [{"topic", "partition", "leader", "replicas", "isr", "min_isr"}, ...].
  [[nodiscard]] std::string partitions() const;

  /// Runs to this moment, or to its end if that comes first.
  void run_until(std::int64_t time_ns, const Stop& stop = {});
  /// Runs until a condition holds, which is JSON like the "when" of a fault. False if its timeout, `latest_ns` or the
  /// end of the run comes first. Throws ScenarioError.
  bool run_until_condition(const std::string& condition, std::int64_t latest_ns, const Stop& stop = {});
  /// One event: what happened, as a trace has it. Empty: the run is over.
  std::string step();
  /// A fault as a scenario has it. Without a time it strikes now, and what it did is returned. Throws ScenarioError.
  std::string inject(const std::string& fault, const Stop& stop = {});
  /// What came of it until now. Expectations are judged as if this were the end.
  [[nodiscard]] RunResult so_far() const { return run_->result(); }
  /// To its end. Can be asked for again.
  [[nodiscard]] RunResult finish(const Stop& stop = {});

  /// The scenario with every fault that was put in, for `read_text`.
  [[nodiscard]] const Source& source() const { return source_; }
  [[nodiscard]] Coordination coordination() const { return coordination_; }
  [[nodiscard]] cluster::Naming naming() const { return scenario_->spec(coordination_).naming(); }
  [[nodiscard]] bool uses_external_engine() const {
    return cluster::uses_external_engine(scenario_->spec(coordination_));
  }

 private:
  [[nodiscard]] Time zero() const { return run_->began().value_or(Time{}); }
  [[nodiscard]] Time absolute(std::int64_t time_ns) const;
  void run_to(Time until, const Stop& stop);
  [[nodiscard]] cluster::Fault read_fault(const std::string& text) const;
  [[nodiscard]] cluster::Condition read_condition(const std::string& text) const;

  Source source_;
  std::shared_ptr<const Scenario> scenario_;  // as it was at the beginning; copies share it
  std::size_t faults_;                        // so many are in the source now
  std::size_t reseedings_;                    // likewise
  std::uint64_t seed_;
  external::LogLevel engine_log_;
  Coordination coordination_;
  ForkableRun run_;
  Time next_{};
  Duration wall_{};  // spent on simulating
};

}  // namespace kraftsim::scenario
