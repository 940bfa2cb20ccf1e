// Markers: counts what a run meets of the rare and interesting things (marker.hpp). They are read off the same steps as
// the invariants, and decide nothing.
#pragma once

#include <cstdint>

#include "sim/observe/check/marker.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

class Markers {
 public:
  /// The steps for which `hear` and `see` can count a marker.
  static constexpr Facets kHears = about::kResponseSent | about::kSnapshotTransfer | about::kOtherTalk;
  static constexpr Facets kSees = about::kStanding | about::kLogStructure;

  /// What the node said and heard.
  void hear(const Step& step);
  /// What it has become.
  void see(const Step& step);
  [[nodiscard]] const MarkerCounts& counts() const { return counts_; }

 private:
  /// What a process was last seen to know of the voters.
  struct Known {
    std::uint64_t incarnation = 0;
    Offset since{-1};
    kraft::raft::VoterSet voters;
    bool asked_to_join = false;
  };
  void meet(Marker marker) { ++counts_[static_cast<std::size_t>(marker)]; }
  void see_voters(const Step& step);
  void see_snapshots(const Step& step);

  MarkerCounts counts_{};
  PerNode<Known> known_;
};

}  // namespace kraftsim::check
