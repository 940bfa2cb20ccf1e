// Generates single faults for the swarm: their type, targets and duration, but not their injection time.
// Durations are multiples of the cluster's failure detection timeout, which decides whether a fault is short or long.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "sim/analysis/swarm/dice.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

/// The cluster that faults are generated for.
struct FaultScope {
  bool zookeeper = false;
  std::int64_t coordinators = 0;  // controllers or ZooKeeper servers
  std::int64_t brokers = 0;
  kraft::Duration timeout{};  // the fetch timeout, or ZooKeeper's session timeout
};

class FaultGenerator {
 public:
  /// `dice` must outlive the generator.
  FaultGenerator(Dice& dice, const FaultScope& scope) : dice_(dice), scope_(scope) {}

  /// Enables each fault type with probability 1/2. Returns false if none is enabled.
  bool choose_types();
  /// A fault of an enabled type.
  Document next();
  /// A crash, clean shutdown, pause or isolation of the current leader that is long enough to cause an election.
  Document leader_failure();

 private:
  struct Type {
    Document (FaultGenerator::*generate)();
    std::uint64_t weight;
  };

  std::string duration();
  [[nodiscard]] std::string coordinator(std::int64_t number) const;
  std::string any_coordinator();
  std::string target();

  Document crash();
  Document stop();
  Document pause();
  Document partition();
  Document cut();
  Document flaky();
  Document bad_link();
  Document clock();
  Document bad_disk();
  Document slow_disk();
  Document slow_cpu();

  Dice& dice_;
  FaultScope scope_;
  std::vector<Type> enabled_;
  std::uint64_t total_weight_ = 0;
};

}  // namespace kraftsim::scenario
