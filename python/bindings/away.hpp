// Leaving Python for a while: the work runs on a thread of its own without the GIL, so that other Python threads go on,
// and the calling thread comes back to Python every 50 ms to see to signals (Ctrl-C) and progress.
//
// The work learns from `going` that it is no longer wanted; it is always waited for, so it may refer to the caller's
// variables.
#pragma once

#include <pybind11/pybind11.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <exception>
#include <future>
#include <type_traits>
#include <utility>

#include "sim/model/kafka_engine/error.hpp"
#include "sim/report/markup.hpp"
#include "sim/support/deadline.hpp"
#include "sim/support/provisional.hpp"

namespace kraftsim::python {

/// The number of calls that a signal is stopping. Meanwhile, threads give up waiting for the engine's processes.
inline std::atomic<int>& signalled_calls() {
  static std::atomic<int> count{0};
  return count;
}

/// Returns work(going). What the work throws is thrown here. What a signal handler or `on_tick` throws ends the work
/// and is left in `stopped`; returned is then what the work had done.
template <class Work, class Tick>
auto away_from_python(Work work, Tick on_tick, std::exception_ptr& stopped) {
  using namespace std::chrono_literals;
  std::atomic<bool> going{true};
  const pybind11::gil_scoped_release released;
  auto done = std::async(std::launch::async, [&] { return work(going); });
  bool signalled = false;
  try {
    while (done.wait_for(50ms) != std::future_status::ready) {
      const pybind11::gil_scoped_acquire held;
      signalled = PyErr_CheckSignals() != 0;
      if (signalled) throw pybind11::error_already_set();
      on_tick();
    }
  } catch (...) {
    stopped = std::current_exception();
    going = false;
  }
  if (signalled) {
    ++signalled_calls();
    done.wait();
    --signalled_calls();
  }
  try {
    return done.get();
  } catch (const external::EngineError&) {
    if (stopped) std::rethrow_exception(stopped);  // the engine was interrupted, so there is no partial result
    throw;
  }
}

/// The same for work that is worth nothing unless it is whole: all is thrown.
template <class Work, class Tick> auto away_from_python(Work work, Tick on_tick) {
  std::exception_ptr stopped;
  const auto all = [&] { return away_from_python(std::move(work), std::move(on_tick), stopped); };
  if constexpr (std::is_void_v<decltype(all())>) {
    all();
    if (stopped) std::rethrow_exception(stopped);
  } else {
    auto result = all();
    if (stopped) std::rethrow_exception(stopped);
    return result;
  }
}

/// Of a `time_limit` in seconds, from now on.
inline scenario::Deadline deadline_of(std::optional<double> seconds) {
  constexpr double kTenYears = 3650 * 86400.0;
  return scenario::Deadline(seconds.transform([&](double given) {
    return std::chrono::round<kraft::Duration>(std::chrono::duration<double>(std::clamp(given, 0.0, kTenYears)));
  }));
}

/// Tells Python how far the work is: only when that has changed, and if it wants to know.
class Progress {
 public:
  Progress(const pybind11::object& told, std::uint64_t planned) : told_(told), planned_(planned) {}

  std::atomic<std::uint64_t> done{0};  // set by the work

  /// With the GIL held. Throws what Python raises.
  void tell() {
    const std::uint64_t now = done.load();
    if (told_.is_none() || now == last_) return;
    last_ = now;
    told_(now, planned_);
  }

 private:
  const pybind11::object& told_;
  std::uint64_t planned_;
  std::uint64_t last_ = 0;
};

/// Prints the answer on sys.stderr if it is due. With the GIL held.
inline void show(scenario::ProvisionalAnswer& answer) {
  if (const std::optional<std::string> line = answer.take()) {
    const std::string text = report::printable_text(*line);
    PySys_FormatStderr("%s\n", text.c_str());  // NOLINT(cppcoreguidelines-pro-type-vararg)
  }
}

/// What was left in `stopped`, as a Python exception; None if there is nothing.
inline pybind11::object exception_of(const std::exception_ptr& stopped) {
  if (!stopped) return pybind11::none();
  try {
    std::rethrow_exception(stopped);
  } catch (const pybind11::error_already_set& error) {
    return error.value();
  }
}

}  // namespace kraftsim::python
