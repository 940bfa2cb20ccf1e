// A run that can be copied on every engine.
// A native run is copied as a value. A run on an external engine records the calls that advanced it, and its copy
// replays them from the seed in an engine process of its own.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/run/runner.hpp"

namespace kraftsim::scenario {

class ForkableRun {
 public:
  /// Called after each replayed event. True abandons the copy.
  using Stop = std::function<bool()>;

  /// `scenario` must outlive the run and its copies. `always_replay` makes a native run replay too, for tests.
  ForkableRun(const Scenario& scenario, Coordination coordination, std::uint64_t seed, const RunOptions& options,
              bool always_replay = false);
  /// Throws EngineError if `stop` returns true, the engine fails, or the replay does not reach the same state.
  ForkableRun(const ForkableRun& other, const Stop& stop = {});
  ForkableRun(ForkableRun&&) noexcept = default;
  ForkableRun& operator=(const ForkableRun&) = delete;
  ForkableRun& operator=(ForkableRun&&) = delete;
  ~ForkableRun() = default;

  /// Throws EngineError if the engine has failed, because the run then stopped in the middle of an event. So do the
  /// methods below. A copy is still possible, and continues after the last complete event.
  const Run* operator->() const;

  // As in Run.
  bool step_until(Time until);
  void add(const cluster::Fault& fault);
  void add(const Reseeding& reseeding);
  void trace();
  [[nodiscard]] std::vector<engine::TraceEntry> take_trace();

 private:
  struct Call {
    enum class Kind : std::uint8_t { kStep, kAddFault, kReseed, kTrace, kTakeTrace };
    Kind kind{};
    Time until{};
    std::uint64_t repeats = 1;
    std::shared_ptr<const cluster::Fault> fault{};
    Reseeding reseeding{};
  };
  struct History {
    const Scenario* scenario = nullptr;
    Coordination coordination{};
    std::uint64_t seed = 0;
    RunOptions options{};
    std::vector<Call> calls{};
    std::uint64_t digest = 0;  // after the last call
  };

  [[nodiscard]] static Run replay(const History& history, const Stop& stop);
  void expect_intact() const;
  void record(Call call);

  Run run_;
  std::optional<History> history_;  // none if the run is copied as a value
  std::optional<std::string> failure_;
};

}  // namespace kraftsim::scenario
