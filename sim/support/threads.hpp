// Threads, as far as sweeps and swarms need them: one run never has more than one.
//
// Whoever starts sweeps brings these functions: the command and Python those of machine/, a web page, which has one
// thread for everything, its own.
#pragma once

#include <functional>
#include <memory>

namespace kraftsim::scenario {

/// For std::lock_guard.
class Mutex {
 public:
  Mutex();
  Mutex(const Mutex&) = delete;
  Mutex& operator=(const Mutex&) = delete;
  ~Mutex();
  void lock();
  void unlock();

 private:
  struct Native;
  std::unique_ptr<Native> native_;
};

/// Calls `work` on so many threads at once, the caller's among them, and returns when all have returned. `work` throws
/// nothing.
void on_threads(int count, const std::function<void()>& work);

}  // namespace kraftsim::scenario
