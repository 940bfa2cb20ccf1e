// Progress on stderr, for whatever takes longer than two seconds: a live line at 10 Hz on a terminal, a plain line
// every 30 s elsewhere. stdout stays the result's alone.
#pragma once

#include <chrono>
#include <cstdint>
#include <mutex>
#include <string>

#include "sim/support/provisional.hpp"

namespace kraftsim::cli {

class Progress {
 public:
  /// `what` names the unit: "runs"; `total` 0: nobody knows how many. A silent one never prints.
  Progress(std::string what, std::uint64_t total, bool silent);
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;
  /// Wipes the live line.
  ~Progress();

  /// Any thread may call it, as often as it likes. `note` is shown at the end of the line.
  void update(std::uint64_t done, const std::string& note = {});
  /// A finding that should not wait for the report. It gets a line of its own.
  void print(const std::string& text);
  /// Offers a provisional answer, and shows the latest one if it is due. `update` does the latter too.
  void answer(const std::string& text = {});
  /// See ProvisionalAnswer::is_wanted.
  [[nodiscard]] bool wants_answer() { return !silent_ && answer_.is_wanted(); }
  /// For work whose total becomes known as it proceeds.
  void set_total(std::uint64_t total);

 private:
  using Clock = std::chrono::steady_clock;

  std::string what_;
  std::uint64_t total_;
  bool silent_;
  bool live_;
  bool drawn_ = false;
  std::mutex mutex_;
  Clock::time_point start_;
  Clock::time_point next_;
  scenario::ProvisionalAnswer answer_;
};

}  // namespace kraftsim::cli
