// A finding of `quorum describe` or `import`, with its stable code.
// Scripts branch on the code, because the wording of a message may change in any release.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/model/spec/quorum_mistakes.hpp"
#include "sim/ops/config/origin.hpp"

namespace kraftsim::tools {

/// The names and descriptions are in problem.cpp, in the same order.
enum class ProblemCode : std::uint8_t {
  // Identity
  kDuplicateNodeId,
  kNodeIdMismatch,
  kClusterIdMismatch,
  kConfiguredClusterIdMismatch,
  kDuplicateDirectoryId,
  kDirectoryNotRegistered,
  kNotFormatted,
  kInvalidMetaProperties,
  kModeMismatch,
  // Commands, volumes and replicas
  kLogDirectoryErased,
  kLogDirectoryUnusable,
  kLogDirectoryTemporary,
  kRandomClusterId,
  kReplicasOnMissingBroker,
  kOfflinePartitions,
  // Configuration
  kInvalidConfiguration,
  kInvalidValue,
  kByteOrderMark,
  kMinIsrOverridden,
  kNoControllerAddress,
  kTimeoutConflict,
  // Voters and endpoints
  kVotersDiffer,
  kVotersChanged,
  kStaticVotersMissing,
  kStaticVotersIgnored,
  kConflictingVoterSet,
  kVoterDirectoryIdMissing,
  kVoterDiskReplaced,
  kTwoVoters,
  kSharedVoterAddress,
  kVoterAddressMismatch,
  kControllerListenerMismatch,
  kControllerProtocolMismatch,
  kSharedAdvertisedAddress,
  kAdvertisedAddressMismatch,
  kInterBrokerListenerMismatch,
  kPublishedPortConflict,
  kNodeUnreachable,
  kNodeNotAuthorized,
  kRoleMismatch,
  kRegistrationMismatch,
  // Metadata log and elections
  kUnreadableLog,
  kBootstrapTooLarge,
  kBootstrapMismatch,
  kSplitVote,
  kEpochAheadOfLeader,
  kQuorumStateBehindLog,
  kTwoLeaders,
  kDivergingLogs,
  kQuorumStateVersionMismatch,
  kMetadataVersionUnsupported,
  kDescribedQuorumMismatch,
  kVoterLagging,
  kNewerFormat,
  // ZooKeeper
  kZookeeperConnectDiffers,
  kZookeeperServersDiffer,
  kZookeeperStandalone,
  kZookeeperServerIdConflict,
  kZookeeperClusterIdMismatch,
  // Fault tolerance and simulation, reported by `import`
  kSingleNode,
  kTooFewVoters,
  kEphemeralMetadataStorage,
  kReplicationFactorOne,
  kMinIsrTooHigh,
  kReplicationFactorExceedsBrokers,
  kSingleRackMajority,
  kUnsupportedRelease,
  kIncompleteInput,
  kScenarioWarning,
};

struct ProblemCodeInfo {
  ProblemCode code;
  std::string_view name;  // part of the JSON output: never change it
  std::string_view description;
  /// Why an assessment may pass despite such a problem. Without a reason it does not pass.
  std::string_view why_assessable{};
};
[[nodiscard]] std::span<const ProblemCodeInfo> problem_codes();
[[nodiscard]] std::string_view code_name(ProblemCode code);

struct Problem : cluster::Problem {
  Problem(ProblemCode its_code, cluster::Problem problem) : cluster::Problem(std::move(problem)), code(its_code) {}
  Problem(ProblemCode its_code, std::string message, cluster::Advice its_advice = {},
          Severity its_severity = Severity::kProblem)
      : cluster::Problem{std::move(message), std::move(its_advice), its_severity}, code(its_code) {}

  /// Adds a node id, unless it is negative or listed.
  void add_node(std::int32_t id);
  /// Adds an origin, unless it is empty or listed.
  void add_origin(const Origin& origin);

  /// Whether a pass of the imported scenario would say nothing about this problem.
  [[nodiscard]] bool withholds_pass() const;

  /// Whether the cluster certainly fails or loses data, whatever the runs show.
  [[nodiscard]] bool is_certain_defect() const;

  ProblemCode code;
  std::vector<std::int32_t> nodes{};
  std::vector<Origin> origins{};
  std::optional<bool> is_simulated{};  // overrides ProblemCodeInfo::why_assessable for this problem
  bool is_certain = false;             // a certain defect, although its code or severity does not imply one
  std::vector<std::string> fix{};      // as scenario::Weakness::fix
};

/// "problem", "warning" or "unknown".
[[nodiscard]] std::string_view severity_name(Problem::Severity severity);
/// The message and its advice, each line terminated.
[[nodiscard]] std::string text(const Problem& problem);

}  // namespace kraftsim::tools
