// The fault `rolling_restart`: its keys and its descriptions. fault.hpp explains what a fault declares.
// Injecting it only selects the nodes; roll.hpp restarts them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/model/faults/applied_fault.hpp"
#include "sim/model/faults/fault_keys.hpp"
#include "sim/model/faults/node_change.hpp"
#include "sim/model/spec/fault_words.hpp"

namespace kraftsim::cluster {

enum class RollOrder : std::uint8_t { kActiveControllerLast, kId, kReverse, kRack, kControllersFirst };
/// What must hold before a node is stopped, and after it has been started.
enum class RollGate : std::uint8_t { kInSync, kMinIsr, kPort, kNone, kControllerPort };
/// The treatment of a node that is not running although the roll has not stopped it.
enum class DownNodes : std::uint8_t { kWait, kRestart, kIgnore };
/// The treatment of a node whose gate is closed before its restart.
enum class BlockedNodes : std::uint8_t { kWait, kRetry };

struct RollingRestartFault {
  Targets node{};
  RollOrder order = RollOrder::kActiveControllerLast;
  RollGate gate = RollGate::kInSync;
  DownNodes down_nodes = DownNodes::kWait;
  Duration wait{};
  Duration grace{};  // zero: that of the node's supervision, or else unlimited
  Duration downtime{};
  Duration timeout{};  // zero: none
  NodeChange change{};
  std::string metadata_version{};
  std::string release_version{};
  Duration initial_delay{};
  std::vector<Target> wipe{};
  BlockedNodes blocked_nodes = BlockedNodes::kWait;
  /// Not a key. The restart of each process is recorded as a fault of its own, which is number `step` of `steps`.
  std::int32_t step = 0;
  std::int32_t steps = 0;

  static constexpr FaultInfo kInfo{
      .name = "rolling_restart",
      .what = "Restarts nodes one at a time, and waits for the cluster to recover after each.",
      .example = R"({"node": "brokers", "grace": "30s", "timeout": "5m"})"};
  static constexpr FaultUse kUse = kOnlyWithRate;  // `swarm FILE` gives it an episode of its own
  [[nodiscard]] FaultTraits traits() const {
    return {FaultScope::kProcess,         Mechanism::kDown,
            Termination::kRollingRestart, wipe.empty() ? LostData::kNone : LostData::kDisk,
            Persistence::kNone,           FaultModes::kAll};
  }
  void keys(Keys& keys);
  /// The upgrade that follows the last restart. Its version is empty if there is none.
  [[nodiscard]] QuorumChange finalization() const {
    return {.kind = QuorumChange::Kind::kFinalizeMetadataVersion,
            .metadata_version = release_version.empty() ? metadata_version : release_version,
            .raises_all_features = !release_version.empty()};
  }
  [[nodiscard]] std::vector<ValidationError> mistakes() const {
    if (metadata_version.empty() || release_version.empty()) return {};
    return {{"release_version", "expected at most one of metadata_version and release_version, got both"}};
  }
  [[nodiscard]] std::string text() const;
  [[nodiscard]] std::string told(const Telling& of) const;
  [[nodiscard]] std::string over(const Telling& of) const;
  void strike(FaultContext& context) const;
  friend bool operator==(const RollingRestartFault&, const RollingRestartFault&) = default;
};

}  // namespace kraftsim::cluster
