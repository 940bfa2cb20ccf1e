// Records the calls on a run and replays them. Consecutive steps with the same time limit are stored as one call.
#include "sim/run/forkable_run.hpp"

#include <utility>

#include "core/base/digest.hpp"
#include "sim/model/kafka_engine/error.hpp"

namespace kraftsim::scenario {

using external::EngineError;

ForkableRun::ForkableRun(const Scenario& scenario, Coordination coordination, std::uint64_t seed,
                         const RunOptions& options, bool always_replay)
    : run_(scenario, coordination, seed, options) {
  if (always_replay || cluster::uses_external_engine(scenario.spec(coordination))) {
    history_ = History{&scenario, coordination, seed, options, {}, run_.plane().world().digest()};
  }
}

ForkableRun::ForkableRun(const ForkableRun& other, const Stop& stop)
    : run_(other.history_ ? replay(*other.history_, stop) : Run(other.run_)), history_(other.history_) {}

const Run* ForkableRun::operator->() const {
  expect_intact();
  return &run_;
}

bool ForkableRun::step_until(Time until) {
  expect_intact();
  try {
    const bool stepped = run_.step_until(until);
    if (history_) record({.kind = Call::Kind::kStep, .until = until});
    return stepped;
  } catch (const EngineError& error) {
    failure_ = error.what();
    throw;
  }
}

void ForkableRun::add(const cluster::Fault& fault) {
  expect_intact();
  run_.add(fault);
  if (history_) record({.kind = Call::Kind::kAddFault, .fault = std::make_shared<const cluster::Fault>(fault)});
}

void ForkableRun::add(const Reseeding& reseeding) {
  expect_intact();
  run_.add(reseeding);
  if (history_) record({.kind = Call::Kind::kReseed, .reseeding = reseeding});
}

void ForkableRun::trace() {
  expect_intact();
  run_.trace();
  if (history_) record({.kind = Call::Kind::kTrace});
}

std::vector<engine::TraceEntry> ForkableRun::take_trace() {
  expect_intact();
  if (history_) record({.kind = Call::Kind::kTakeTrace});
  return run_.take_trace();
}

void ForkableRun::expect_intact() const {
  if (!failure_) return;
  throw EngineError(EngineError::Kind::kFailed,
                    "this simulation has lost its engine; fork it to continue. The cause was: " + *failure_);
}

void ForkableRun::record(Call call) {
  history_->digest = run_.plane().world().digest();
  std::vector<Call>& calls = history_->calls;
  const auto is_same_step = [&](const Call& other) {
    return call.kind == Call::Kind::kStep && other.kind == call.kind && other.until == call.until;
  };
  if (!calls.empty() && is_same_step(calls.back())) {
    ++calls.back().repeats;
  } else {
    calls.push_back(std::move(call));
  }
}

Run ForkableRun::replay(const History& history, const Stop& stop) {
  Run replayed(*history.scenario, history.coordination, history.seed, history.options);
  for (const Call& call : history.calls) {
    for (std::uint64_t i = 0; i < call.repeats; ++i) {
      switch (call.kind) {
        case Call::Kind::kStep: replayed.step_until(call.until); break;
        case Call::Kind::kAddFault: replayed.add(*call.fault); break;
        case Call::Kind::kReseed: replayed.add(call.reseeding); break;
        case Call::Kind::kTrace: replayed.trace(); break;
        case Call::Kind::kTakeTrace: static_cast<void>(replayed.take_trace()); break;
      }
      if (stop && stop()) throw EngineError(EngineError::Kind::kInterrupted, "interrupted while replaying a run");
    }
  }
  if (const std::uint64_t digest = replayed.plane().world().digest(); digest != history.digest) {
    throw EngineError(EngineError::Kind::kFailed, "cannot fork the run: expected its replay to have the digest " +
                                                      kraft::hex(history.digest) + ", got " + kraft::hex(digest) +
                                                      "; the engine has changed or is not deterministic");
  }
  return replayed;
}

}  // namespace kraftsim::scenario
