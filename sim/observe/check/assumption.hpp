// The assumptions that an invariant can declare, and the one function that decides exemptions.
// broken_assumptions.hpp finds the assumptions that a run has broken.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>

namespace kraftsim::check {

/// If several are broken, the first in this order is reported.
enum class Assumption : std::uint8_t {
  kCleanElections,       // unclean.leader.election.enable has not made an out-of-sync replica the partition's leader
  kDurableReplicas,      // no broker has lost unflushed records or its disk
  kElectableCore,        // the healed controllers can still form a majority
  kSameVoters,           // all nodes have always had the same static voter set
  kFreshMigrationZnode,  // no quorum has reused the /migration znode of an earlier one
  kCorruptionDetected,   // no node has started with corruption that no checksum covers
  kDurableQuorum,        // any two majorities share a voter that has kept its synced writes
  kQuorumStateKept,      // no controller's quorum-state file was deleted
  kDurableControllers,   // every controller has kept its synced writes
  kCurrentLeaderEpochs,  // no leader has reused an epoch, or accepted one from a former KRaft controller
  kDurableEnsemble,      // no ZooKeeper server has lost its disk
};

class Assumptions {
 public:
  constexpr Assumptions(std::initializer_list<Assumption> members) {
    for (const Assumption member : members) bits_ |= bit(member);
  }

  [[nodiscard]] constexpr bool contains(Assumption assumption) const { return (bits_ & bit(assumption)) != 0; }
  [[nodiscard]] constexpr Assumptions with(Assumptions more) const {
    more.bits_ |= bits_;
    return more;
  }

 private:
  static constexpr std::uint32_t bit(Assumption assumption) { return 1U << static_cast<unsigned>(assumption); }

  std::uint32_t bits_ = 0;
};

/// "clean leader elections, durable replicas"
[[nodiscard]] std::string assumption_names(Assumptions assumptions);

namespace assumes {

inline constexpr Assumptions kNothing{};
inline constexpr Assumptions kDurableEnsemble{Assumption::kDurableEnsemble};
/// For a rule that each node follows by itself, given the files that it read at start-up.
inline constexpr Assumptions kIntactFiles{Assumption::kCorruptionDetected};
inline constexpr Assumptions kKnownVoters = kIntactFiles.with({Assumption::kSameVoters});
inline constexpr Assumptions kRememberedVotes = kKnownVoters.with({Assumption::kQuorumStateKept});
/// For a property that follows from one leader per epoch and one committed log.
inline constexpr Assumptions kConsensus = kRememberedVotes.with({Assumption::kDurableQuorum});
inline constexpr Assumptions kRecoverableQuorum = kConsensus.with({Assumption::kElectableCore});
/// A process can notice lost writes even if no two majorities could have missed them.
inline constexpr Assumptions kIntactControllers = kConsensus.with({Assumption::kDurableControllers});
/// For a property that also needs the metadata to survive a migration.
inline constexpr Assumptions kContinuousMetadata = kConsensus.with({Assumption::kFreshMigrationZnode});
inline constexpr Assumptions kCompleteLeaders =
    kContinuousMetadata.with({Assumption::kCleanElections, Assumption::kDurableReplicas});

}  // namespace assumes

struct BrokenAssumption {
  Assumption assumption;
  std::string message{};  // for the verdict of an inconclusive run
};

struct Exemption {
  enum class Effect : std::uint8_t {
    kDataLoss,      // Kafka's documented behaviour: the run reports the loss and continues
    kInconclusive,  // the violation is not evidence of a bug
  };
  Effect effect;
  Assumption assumption;
  std::string message;
};

/// The exemption, if any, for a violation of an invariant that declares `needed`.
[[nodiscard]] std::optional<Exemption> exemption(Assumptions needed, std::span<const BrokenAssumption> broken);

}  // namespace kraftsim::check
