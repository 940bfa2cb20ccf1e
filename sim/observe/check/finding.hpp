// A violation together with the known bug that may explain it, before exemptions are considered.
// Only the KnownBugDetector knows whether the build under test has that bug.
#pragma once

#include <optional>
#include <string>

#include "sim/observe/check/invariant_info.hpp"
#include "sim/observe/check/known_bugs.hpp"

namespace kraftsim::check {

struct Finding {
  const InvariantInfo* info = nullptr;
  std::string detail{};
  std::optional<KnownBugId> signature{};  // of a known bug whose cause is present; the release may not have it
};

}  // namespace kraftsim::check
