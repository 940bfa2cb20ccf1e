// Candidates: changes that might remove one cause of a survey's failing rows.
// They are only guesses; suggestions.hpp reruns each and keeps those that help.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/analysis/assess/survey.hpp"

namespace kraftsim::assess {

/// What a change costs, in ascending order. The costs of several changes add up.
enum Cost : std::uint8_t { kCostOfSetting = 1, kCostOfReassignment = 2, kCostOfMachines = 4, kCostOfSite = 8 };

struct Candidate {
  std::string title{};
  std::vector<Change> changes{};  // without their texts; empty if there is nothing to change
  Overrides overrides{};
  std::string trade_off{};
  int cost = kCostOfSetting;
  bool lowers_durability = false;
  bool is_fallback = false;  // it is tried only if no earlier candidate for the same cause helps

  /// Appends changes that were derived from the cluster with this candidate applied.
  void add(const Candidate& next);
};

/// Sets a key on all nodes that have it, and removes their own values. It has no override if the key is not simulated,
/// and is empty if the deployment cannot set the key.
[[nodiscard]] Candidate set_key(const Subject& subject, std::string_view key, const std::string& value);
/// Empty if the cluster has that many.
[[nodiscard]] Candidate add_brokers(const Subject& subject, std::int32_t count);

/// Removes every weakness whose fix is known.
[[nodiscard]] Candidate fix_weaknesses(const Subject& subject);
/// Changes to replication factors, min.insync.replicas and replica placement.
[[nodiscard]] std::vector<Candidate> topic_candidates(CauseKind cause, const Subject& subject, const Survey& survey);
/// Changes to timeouts, probes, the rolling restart and the speed of recovery.
[[nodiscard]] std::vector<Candidate> tuning_candidates(CauseKind cause, const Subject& subject, const Survey& survey);
/// Alternatives of every kind.
[[nodiscard]] std::vector<Candidate> candidates_for(CauseKind cause, const Subject& subject, const Survey& survey);

}  // namespace kraftsim::assess
