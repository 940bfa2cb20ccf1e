// Reseed: moves the random streams of a run in progress to other sequences, so that copies of the run diverge.
//
// Every type that holds a stream, or a seed for streams that it creates later, has a `reseed` member that passes this
// object to each of them and to its parts. Values that were drawn before, such as a running election timeout, remain.
#pragma once

#include <cstdint>

#include "core/base/rng.hpp"

namespace kraftsim::engine {

/// The new state of a stream depends on its old state and on the seed, so independent streams remain independent.
class Reseed {
 public:
  explicit Reseed(std::uint64_t seed) : seed_(seed) {}

  void apply(std::uint64_t& seed) const {
    seed = kraft::Rng::stream(seed_, static_cast<std::int64_t>(seed), "reseed").next();
  }
  void apply(kraft::Rng& stream) const {
    std::uint64_t seed = stream.next();
    apply(seed);
    stream = kraft::Rng(seed);
  }

 private:
  std::uint64_t seed_;
};

}  // namespace kraftsim::engine
