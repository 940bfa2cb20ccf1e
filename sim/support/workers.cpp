// Who takes a number does so alone; everything else happens at the same time.
#include "sim/support/workers.hpp"

#include <algorithm>
#include <mutex>

namespace kraftsim::scenario {

void Workers::work(int jobs, const std::function<void(std::uint64_t)>& perform) {
  on_threads(jobs, [this, &perform] { drain(perform); });
  if (error_) std::rethrow_exception(error_);
}

/// Nothing may leave a thread but through `error_`.
void Workers::drain(const std::function<void(std::uint64_t)>& perform) {
  try {
    while (keep_going()) {
      const std::uint64_t number = next_++;
      if (!wanted(number)) return;
      perform(number);
    }
  } catch (...) {
    const std::lock_guard lock(mutex_);
    if (!error_) error_ = std::current_exception();
    end_ = 0;
  }
}

bool Workers::keep_going() {
  if (!interrupted_ && keep_going_ && !keep_going_()) interrupted_ = true;
  return !interrupted_;
}

void Workers::end_after(std::uint64_t number) {
  const std::lock_guard lock(mutex_);
  end_ = std::min<std::uint64_t>(end_, number + 1);
}

}  // namespace kraftsim::scenario
