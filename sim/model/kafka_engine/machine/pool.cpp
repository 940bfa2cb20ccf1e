// The process-wide pool of engine processes. A run takes one, and returns it so that the next run finds it warm.
#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "sim/model/kafka_engine/detail/machine/engine_process.hpp"
#include "sim/model/kafka_engine/detail/machine/launch.hpp"
#include "sim/model/kafka_engine/detail/machine/process_wide.hpp"
#include "sim/model/kafka_engine/machine/environment.hpp"
#include "sim/model/kafka_engine/transport.hpp"

namespace kraftsim::external {
namespace pooling {
namespace {

/// Processes beyond the highest number of concurrent runs. They let a comparison alternate between releases.
constexpr std::size_t kSpareProcesses = 2;
constexpr std::chrono::seconds kWhileDebugging = std::chrono::days(7);  // for one response

/// Processes are started and stopped outside the lock.
class Pool {
 public:
  std::mutex mutex;

  Pool() { std::atexit(stop_idle_processes); }

  std::unique_ptr<EngineProcess> take(const Launch& launch) {
    std::unique_ptr<EngineProcess> process;
    do {
      process = take_idle(launch.command);
    } while (process && !process->is_reusable());
    if (!process) process = std::make_unique<EngineProcess>(launch.command, launch.name);
    std::vector<std::unique_ptr<EngineProcess>> evicted;
    const std::lock_guard lock(mutex);
    most_in_use_ = std::max(most_in_use_, ++in_use_);
    while (!idle_.empty() && in_use_ + idle_.size() > most_in_use_ + kSpareProcesses) {
      evicted.push_back(std::move(idle_.front()));
      idle_.erase(idle_.begin());
    }
    idle_.reserve(in_use_ + idle_.size());  // so that give_back cannot throw
    return process;
  }

  void give_back(std::unique_ptr<EngineProcess> process) {
    const bool is_reusable = process->is_reusable();
    const std::lock_guard lock(mutex);
    --in_use_;
    if (is_reusable) idle_.push_back(std::move(process));
  }

  void stop_idle() {
    std::vector<std::unique_ptr<EngineProcess>> stopped;
    const std::lock_guard lock(mutex);
    std::ranges::move(idle_, std::back_inserter(stopped));
    idle_.clear();
    most_in_use_ = in_use_;
  }

 private:
  /// The most recently used one, whose code is the most optimised.
  std::unique_ptr<EngineProcess> take_idle(const ProcessCommand& command) {
    const std::lock_guard lock(mutex);
    const auto found =
        std::find_if(idle_.rbegin(), idle_.rend(), [&](const auto& p) { return p->command() == command; });
    if (found == idle_.rend()) return nullptr;
    std::unique_ptr<EngineProcess> process = std::move(*found);
    idle_.erase(std::next(found).base());
    return process;
  }

  std::vector<std::unique_ptr<EngineProcess>> idle_;  // least recently used first
  std::size_t in_use_ = 0;
  std::size_t most_in_use_ = 0;
};

class PooledTransport final : public Transport {
 public:
  explicit PooledTransport(const Launch& launch)
      : timeout_(launch.debugger_port ? kWhileDebugging : response_timeout()),
        build_(launch.build),
        process_(process_wide<Pool>().take(launch)) {}
  ~PooledTransport() override { process_wide<Pool>().give_back(std::move(process_)); }

  kraft::protocol::ByteSpan exchange(kraft::protocol::ByteSpan request) override {
    return process_->exchange(request, timeout_);
  }
  [[nodiscard]] EngineBuild build() const override { return build_; }
  [[nodiscard]] BuildChanges build_changes() const override {
    return build_.is_local ? declared_build_changes() : BuildChanges();
  }

 private:
  std::chrono::seconds timeout_;
  EngineBuild build_;
  std::unique_ptr<EngineProcess> process_;
};

}  // namespace
}  // namespace pooling

std::unique_ptr<Transport> connect(std::string_view release, bool installed_only) {
  return std::make_unique<pooling::PooledTransport>(launch_for(release, installed_only, {}));
}

void stop_idle_processes() { process_wide<pooling::Pool>().stop_idle(); }

}  // namespace kraftsim::external
