// The signatures of the known bugs that halt a Kafka controller.
// Each consists of the exception's class, its innermost frames, and the message and state that provoke it.
#pragma once

#include <optional>

#include "sim/observe/check/known_bugs.hpp"
#include "sim/observe/check/known_bugs/leader_history.hpp"
#include "sim/observe/check/view.hpp"

namespace kraftsim::check {

/// `step` has a fatal fault.
[[nodiscard]] std::optional<KnownBugId> match_fatal_fault(const Step& step, const LeaderHistory& history);

}  // namespace kraftsim::check
