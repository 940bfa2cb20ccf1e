// State that all threads of a process share, and that survives a fork() from Python.
// It is never destroyed, since threads may outlive main().
#pragma once

#include <pthread.h>

namespace kraftsim::external {

/// The only instance of `State`. Its `mutex` is held across a fork(), so no thread may hold those of two such states.
/// `after_fork()`, if it exists, runs in the child.
template <class State> State& process_wide() {
  // tidy: allow(static) because child processes and their settings belong to the process and not to a run
  static State* const instance = [] {
    ::pthread_atfork([] { process_wide<State>().mutex.lock(); }, [] { process_wide<State>().mutex.unlock(); },
                     [] {
                       if constexpr (requires(State state) { state.after_fork(); }) process_wide<State>().after_fork();
                       process_wide<State>().mutex.unlock();
                     });
    return new State;
  }();
  return *instance;
}

}  // namespace kraftsim::external
