// Pauses: the recorded pauses of a garbage collector (`pauses` of a scenario or profile), played by every process.
//
// Each process begins at a random moment of the recording and goes round in it, so that its pauses keep their order and
// spacing, and no two processes pause together by construction. They belong to the machines, as latencies do, and are
// no faults.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/model/spec/spec.hpp"
#include "sim/model/world/world.hpp"

namespace kraftsim::scenario {

class Pauses {
 public:
  /// `spec` must outlive this.
  Pauses(const cluster::ClusterSpec& spec, std::uint64_t seed) : recording_(&spec.pauses), spec_(&spec), seed_(seed) {}

  /// Schedules the first pause of every process.
  void begin(world::World& world);
  /// One of them, by the number that was scheduled; and the next.
  /// Returns the length of the pause.
  Duration strike(std::size_t player, world::World& world);

 private:
  struct Player {
    cluster::NodeId node;
    std::size_t next;  // in the recording
  };

  const std::vector<cluster::PauseSpec>* recording_;
  const cluster::ClusterSpec* spec_;
  std::uint64_t seed_;
  std::vector<Player> players_;
};

}  // namespace kraftsim::scenario
