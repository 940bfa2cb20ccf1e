// The descriptor of an invariant, and the record of a violation. Code that lists invariants includes this, and not
// the checkers with all that they look at.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/observe/check/assumption.hpp"

namespace kraftsim::check {

/// What an invariant says when it is broken; none while it holds.
using Broken = std::optional<std::string>;

/// What an invariant can be judged on.
enum class InvariantKind : std::uint8_t {
  kBasic,     // the cluster as it is, with what was committed until then
  kDelta,     // a step: what changed, was heard or said, and what went before
  kHistory,   // all that clients were told in a run
  kLiveness,  // whether something comes about in time
};

/// An invariant's card, for `list invariants`, reports and docs.
struct InvariantInfo {
  const char* name;
  const char* statement;  // one sentence
  const char* source;
  InvariantKind kind;
  Assumptions assumptions;  // a violation is exempt only if one of these is broken
};
inline constexpr InvariantKind kBasic = InvariantKind::kBasic;
inline constexpr InvariantKind kDelta = InvariantKind::kDelta;

inline constexpr InvariantInfo kAssertion{"Assertion", "No assertion (ENSURE) in the code fails.",
                                          "core/base/check.hpp", kDelta,
                                          assumes::kIntactControllers.with({Assumption::kCurrentLeaderEpochs})};

struct Violation {
  std::string invariant;  // its name
  std::string detail;
  InvariantKind kind = kBasic;
  Assumptions assumptions = assumes::kNothing;
  /// Assumptions that are broken for the partition or the nodes concerned, though not for the whole cluster.
  std::vector<BrokenAssumption> broken_locally{};
};

[[nodiscard]] Violation violation_of(const InvariantInfo& info, std::string detail);

/// The descriptors of all invariants, in the order in which `list invariants` has them.
[[nodiscard]] std::vector<InvariantInfo> all_invariants();

}  // namespace kraftsim::check
