// An engine that Ctrl-C has ended reports an error, which is not one of the run.
#include "sim/analysis/explain/detail/stepping.hpp"

#include "sim/model/kafka_engine/error.hpp"

namespace kraftsim::scenario {

void unless_interrupted(const KeepGoing& keep_going, const std::function<void()>& work) {
  try {
    work();
  } catch (const external::EngineError& error) {
    if (error.kind() != external::EngineError::Kind::kInterrupted || !keep_going || keep_going()) throw;
  }
}

}  // namespace kraftsim::scenario
