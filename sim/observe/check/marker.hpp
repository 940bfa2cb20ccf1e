// Marker: the names of rare and interesting things that a run may meet, and how often each was met. A sweep in which
// none ever happened has shown less than it seems (FoundationDB's CODE_PROBE); a scenario names under `sometimes` those
// that its runs exist for.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace kraftsim::check {

enum class Marker : std::uint8_t {
  kSplitVote,
  kPreVoteDenied,
  kVoteDenied,
  kVoteDeniedStaleLog,
  kVoteRepeated,
  kCheckQuorumResignation,
  kLeaderWithoutMajority,
  kStaleLeaderFenced,
  kTruncation,
  kDivergingFetch,
  kRestartAsResigned,
  kRestartAsCandidate,
  kUnsyncedLost,
  kVotersChanged,
  kVoterChangeRefused,
  kVoterChangeInherited,
  kVoterChangeRolledBack,
  kLeaderRemovedItself,
  kVoteByObserver,
  kAutoJoined,
  kWipedVoterReplaced,
  kLogCut,
  kBelowLogStart,
  kSnapshotFetched,
  kSnapshotInChunks,
  kSnapshotGone,
  kSnapshotDuringVoterChange,
  kSnapshotChangedVoters,
};
inline constexpr std::size_t kMarkers = 28;

struct MarkerName {
  std::string_view name;  // "split_vote"
  std::string_view what;
};
/// In Marker's order.
[[nodiscard]] const std::array<MarkerName, kMarkers>& marker_names();
[[nodiscard]] std::string line(Marker marker);
[[nodiscard]] std::optional<Marker> parse_marker(std::string_view name);

/// How often each was met, in Marker's order.
using MarkerCounts = std::array<std::uint64_t, kMarkers>;

}  // namespace kraftsim::check
