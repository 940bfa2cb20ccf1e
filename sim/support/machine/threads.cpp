// The caller's thread works too, so that one job needs no thread at all.
#include "sim/support/threads.hpp"

#include <future>
#include <mutex>
#include <system_error>
#include <vector>

namespace kraftsim::scenario {

struct Mutex::Native {
  std::mutex mutex;
};

Mutex::Mutex() : native_(std::make_unique<Native>()) {}
Mutex::~Mutex() = default;
void Mutex::lock() { native_->mutex.lock(); }
void Mutex::unlock() { native_->mutex.unlock(); }

void on_threads(int count, const std::function<void()>& work) {
  std::vector<std::future<void>> threads;  // their destructors join; older versions of libc++ lack std::jthread
  try {
    for (int i = 1; i < count; ++i) threads.push_back(std::async(std::launch::async, work));
  } catch (const std::system_error&) {  // a memory or process limit: the threads that started do all the work
  }
  work();
  for (std::future<void>& thread : threads) thread.get();
}

}  // namespace kraftsim::scenario
