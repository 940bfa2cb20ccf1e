// Candidates: changes that might remove the causes of a survey's rows.
// They are only guesses; suggestions.hpp reruns each and keeps those that help.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/assess/survey.hpp"

namespace kraftsim::assess {

/// The figures that a change is meant to improve.
enum class Aim : std::uint8_t { kSurvival, kPartitionOutage, kControllerOutage, kClientOutage, kRecovery };

/// Changes to the same area are alternatives, so they are not combined.
enum class Area : std::uint8_t { kNone, kReplication, kQuorum };

struct Candidate {
  std::string title{};
  Overrides overrides{};
  std::string trade_off{};
  Aim aim = Aim::kSurvival;
  Area area = Area::kNone;
  const Row* row = nullptr;  // the worst row that it addresses, in the survey
};

/// Changes to the cluster's structure come first.
[[nodiscard]] std::vector<Candidate> propose_changes(const Subject& subject, const Survey& survey);

}  // namespace kraftsim::assess
