// Checker: every invariant, after every event, incrementally; a value, so that a forked run goes on being checked.
//
// It looks only at the node that the event concerned, compares it with what it was, and asks the invariants that look
// at what differs, or at what the node heard and said. Under ZooKeeper there is no Raft to judge and nothing to do
// here.
#pragma once

#include <optional>
#include <vector>

#include "core/base/boxed.hpp"
#include "sim/observe/check/committed_history.hpp"
#include "sim/observe/check/invariant_info.hpp"
#include "sim/observe/check/known_bugs/detector.hpp"
#include "sim/observe/check/marker.hpp"

namespace kraftsim::check {

/// The descriptors of the invariants that Checker evaluates.
[[nodiscard]] std::vector<InvariantInfo> invariants();

class Checker {
 public:
  Checker();

  /// To be called after each event that the cluster handled.
  [[nodiscard]] std::optional<Violation> after_event(const kraft_host::KraftCluster& cluster,
                                                     const world::Happening& happening);
  [[nodiscard]] const MarkerCounts& markers() const;
  [[nodiscard]] const CommittedHistory& committed() const;
  [[nodiscard]] KnownBugDetector& known_bugs();
  [[nodiscard]] const KnownBugDetector& known_bugs() const;

 private:
  class Impl;  // holds the invariants, so that a change to one recompiles no other module
  kraft::Boxed<Impl> impl_;
};

}  // namespace kraftsim::check
