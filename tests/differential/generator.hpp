// Generates the steps of one sequence from a seed and the native controller's current image.
// A sequence starts the controller, registers the brokers, and continues with a weighted mix of steps.
#pragma once

#include <cstdint>
#include <optional>
#include <set>

#include "core/base/rng.hpp"
#include "sim/model/kafka_engine/differential/choices.hpp"

namespace kraft::differential {

class Generator {
 public:
  explicit Generator(std::uint64_t seed) : rng_(Rng::stream(seed, 0, "requests")) {}

  [[nodiscard]] Step next(const Image& image);
  /// Must be called with each step and the native controller's outcome.
  void observe(const Step& step, const Outcome& outcome, const Image& after);

 private:
  [[nodiscard]] Step mixed_step(Choices& choose);
  [[nodiscard]] Step approach_wait(const Image& image);

  Rng rng_;
  int steps_ = 0;
  std::set<std::string> to_delete_;  // topics whose replicas the two controllers have placed differently
  std::set<NodeId> heard_;           // brokers whose sessions outlast the next wait
  std::optional<NodeId> silent_;     // the broker that sends no heartbeat before the coming waits
  int waits_ = 0;                    // the number of waits that come next
};

}  // namespace kraft::differential
