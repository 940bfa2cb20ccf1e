// What a KRaft cluster reports when releases, feature levels or static voter sets do not fit together. The events
// travel as the fact UpgradeObserved; sim/observe/narrative/upgrade_entries.cpp puts them into words.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/variant.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

/// The active controller has refused to finalize a feature level.
struct FinalizationRefused {
  /// A node whose registration lacks the level.
  struct Blocker {
    NodeId node{};
    std::string supported{};  // the nearest level that it supports; empty: a voter that has not registered
    bool is_down = false;
  };
  QuorumChange::Kind change{};
  std::vector<Blocker> blockers{};
  std::string finalized{};           // set if the request was for a lower level than this
  std::string controller_release{};  // set if the active controller's release cannot make this change
};

/// The node's release cannot run the finalized level of a feature.
struct LevelUnsupported {
  std::string release{};
  std::string feature{};
  std::string finalized{};
  std::string supported{};  // the nearest level that it supports
  bool is_too_old = false;  // the finalized level, not the release
  bool halts = false;       // otherwise its registration is rejected
};

/// The node refuses to start, because its quorum-state file does not fit its controller.quorum.voters.
struct QuorumStateMismatch {
  std::string release{};
  std::vector<NodeId> configured{};
  std::vector<NodeId> recorded{};
  std::optional<NodeId> leader{};  // set if only the recorded leader is missing from `configured`
  bool omits_self = false;         // a controller must list itself, whatever the file says
  bool is_original = false;        // `configured` is the list that the quorum was created with
};

/// The controller lists itself as a voter, but the leader that it follows does not.
struct NotCountedAsVoter {
  NodeId leader{};
  std::vector<NodeId> voters{};  // the leader's
};

/// The node learns of a leader that is not in its controller.quorum.voters, which its release cannot follow.
struct UnlistedLeader {
  std::string release{};
  NodeId leader{};
  std::vector<NodeId> configured{};
  bool halts = false;  // otherwise it has no address for the leader
};

/// The node starts with a new controller.quorum.voters.
struct VotersRewritten {
  std::shared_ptr<const ClusterSpec> spec{};  // with the list of each node's last start
};

struct UpgradeEvent {
  kraft::Variant<FinalizationRefused, LevelUnsupported, QuorumStateMismatch, NotCountedAsVoter, UnlistedLeader,
                 VotersRewritten>
      what;
};

}  // namespace kraftsim::cluster
