// The traits that every fault type declares. Code outside this folder branches on these, never on the type.
// They are built only by constructors without defaults, so a declaration that leaves one out does not compile.
#pragma once

#include <cstdint>

#include "sim/model/world/obstruction.hpp"

namespace kraftsim::cluster {

using world::Mechanism;

/// The part of each target that a fault acts on. kMachine is a loss of power.
enum class FaultScope : std::uint8_t { kProcess, kMachine, kDisk, kLinks };

/// How a fault ends the processes of its targets.
enum class Termination : std::uint8_t {
  kNone,
  kKill,
  kReplacement,     // a kill, after which another machine takes the node's place
  kStop,            // SIGTERM
  kRestart,         // SIGTERM, and always a start
  kRollingRestart,  // restarts by a procedure whose duration is not known in advance
};

/// The stored data that a fault can destroy.
enum class LostData : std::uint8_t {
  kNone,
  kPageCache,     // records of topics that were not written back
  kLogDirectory,  // the replicas in one directory of a broker
  kSyncedWrites,  // at a later power loss
  kCorruption,    // bytes of the metadata log, or of its related files
  kDisk,          // everything
};

/// What a fault leaves in effect if the scenario gives it no duration.
enum class Persistence : std::uint8_t {
  kNone,
  kLatent,       // no node is impaired, but the possible harm grows with time
  kFailure,      // a device returns errors
  kDegradation,  // processes run, but their work or their messages are delayed or dropped
};

/// The metadata modes that can simulate a fault. Only KRaft mode models the contents of disks.
enum class FaultModes : std::uint8_t { kAll, kNotMigration, kKraft };

/// What one fault does. A trait may depend on the fault's keys.
struct FaultTraits {
  constexpr FaultTraits(FaultScope acts_on, Mechanism through, Termination ends, LostData destroys, Persistence leaves,
                        FaultModes simulated_in)
      : scope(acts_on),
        mechanism(through),
        termination(ends),
        loss(destroys),
        persistence(leaves),
        modes(simulated_in) {}

  [[nodiscard]] bool ends_processes() const { return termination != Termination::kNone; }
  /// A process may finish its work before it exits.
  [[nodiscard]] bool is_graceful() const { return termination >= Termination::kStop; }
  [[nodiscard]] bool is_roll() const { return termination == Termination::kRollingRestart; }

  FaultScope scope;
  Mechanism mechanism;  // the state of the world that it sets
  Termination termination;
  LostData loss;
  Persistence persistence;
  FaultModes modes;
};

/// The commands that inject a fault type by themselves. Each level includes those before it.
enum class UseLevel : std::uint8_t {
  kScenario,        // none: a scenario must list the fault
  kForecast,        // `forecast`, given a failure rate
  kOnRequest,       // `swarm FILE` and `explore`, given --faults. The fault must end by itself, and destroy no disk
  kSwarmDefault,    // `swarm FILE` without --faults. A further type changes the faults of every seed
  kExploreDefault,  // `explore` without --faults
};

/// When a generated fault is placed on the brokers of a cluster with topics.
enum class OnBrokers : std::uint8_t {
  kAlways,
  kOnRequest,  // if the user names the type, and not through the controller of a combined node
  kNever,
};

/// Where a fault type is used. Only `level` matters unless the type is generated.
struct FaultUse {
  constexpr FaultUse(UseLevel up_to, int position, std::uint64_t frequency, OnBrokers brokers)
      : level(up_to), rank(position), weight(frequency), on_brokers(brokers) {}

  [[nodiscard]] constexpr bool is_generated() const { return level >= UseLevel::kOnRequest; }

  UseLevel level;
  int rank;              // its unique position among the generated types, on which the faults of each seed depend
  std::uint64_t weight;  // its relative frequency in `swarm FILE`; positive
  OnBrokers on_brokers;
};
inline constexpr FaultUse kOnlyInScenarios{UseLevel::kScenario, 0, 0, OnBrokers::kNever};
inline constexpr FaultUse kOnlyWithRate{UseLevel::kForecast, 0, 0, OnBrokers::kNever};

}  // namespace kraftsim::cluster
