// The interval between polls suits the Kafka engine, whose events are the slowest.
#include "sim/analysis/explain/detail/stepping.hpp"

#include <cstdint>

#include "sim/model/kafka_engine/error.hpp"

namespace kraftsim::scenario {

bool run_before(Run& run, Time at, const KeepGoing& keep_going) {
  constexpr std::uint64_t kStepsPerPoll = 256;
  for (std::uint64_t steps = 1;; ++steps) {
    const std::optional<Time> zero = run.began();
    const Time last = zero && at != kraft::kNever ? *zero + at.time_since_epoch() - Duration(1) : kraft::kNever;
    if (!run.step_until(last)) return true;
    if (steps % kStepsPerPoll == 0 && keep_going && !keep_going()) return false;
  }
}

void unless_interrupted(const KeepGoing& keep_going, const std::function<void()>& work) {
  try {
    work();
  } catch (const external::EngineError& error) {
    if (error.kind() != external::EngineError::Kind::kInterrupted || !keep_going || keep_going()) throw;
  }
}

}  // namespace kraftsim::scenario
