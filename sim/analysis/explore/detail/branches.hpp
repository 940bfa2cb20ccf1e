// Variant: the given scenario in one metadata mode, as an exploration runs it. Trunk: one run of it, from which
// branches with one more fault are taken. A branch is the same run as that of its saved scenario, to the digest.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/analysis/explore/detail/instants.hpp"
#include "sim/analysis/explore/detail/stepping.hpp"
#include "sim/analysis/swarm/length_rule.hpp"

namespace kraftsim::explore {

/// A finished run with some placed faults. It has the ends of the extensible ones, in order.
struct Branch : scenario::Attempt {
  std::vector<Placement> placements;
  Settled settled;                                // its time is the duration of the branch's scenario
  const scenario::RunLimit* undecided = nullptr;  // by something that outlasts its faults and the wait after them
};

/// Always has a liveness check: `liveness` in KRaft mode, and otherwise an expectation. It does not change, so threads
/// share it. With expectations of its own, it has a step by default.
class Variant {
 public:
  /// `document` is from scenario::mode_document. Throws ScenarioError.
  Variant(const scenario::Document& document, const std::string& path, const Settings& settings);
  Variant(const Variant&) = delete;
  Variant& operator=(const Variant&) = delete;

  [[nodiscard]] const scenario::Scenario& scenario() const { return scenario_; }
  [[nodiscard]] const cluster::ClusterSpec& spec() const { return scenario_.clusters.front(); }
  [[nodiscard]] const Catalog& catalog() const { return catalog_; }
  /// The expectations for a single run that the given scenario has.
  [[nodiscard]] std::size_t own_expectations() const { return own_expectations_; }
  [[nodiscard]] const scenario::LengthRule& rule() const { return rule_; }
  [[nodiscard]] Duration settle() const { return settle_; }
  /// Whether a run can be copied. Otherwise each branch is replayed from the start.
  [[nodiscard]] bool forks() const;
  /// The scenario that replays the branch.
  [[nodiscard]] scenario::Document document_of(const Branch& branch) const;

 private:
  Variant(const scenario::Document& document, const scenario::Scenario& original, const std::string& path,
          const Settings& settings);

  std::size_t own_expectations_;
  Duration settle_;
  scenario::Document document_;
  scenario::Scenario scenario_;
  Catalog catalog_;
  scenario::LengthRule rule_;
};

/// Belongs to one thread. Its methods throw what Stepper throws.
class Trunk {
 public:
  /// `faults` are placed in the trunk itself. With `is_checked_whole`, no branch ends before the scenario's duration,
  /// because a check may depend on the rest of the run. `variant` and `stepper` must outlive it.
  Trunk(const Variant& variant, std::uint64_t seed, std::vector<Placement> faults, bool is_checked_whole,
        Stepper& stepper);

  /// See find_instants. Branches that are replayed are slow and may come in any order, so the most severe come first.
  [[nodiscard]] Instants instants(Window window, scenario::Positions wanted = {}) const;
  /// When the cluster has recovered from the trunk's faults.
  [[nodiscard]] Duration recovery_time() const;
  /// The trunk itself.
  [[nodiscard]] Branch finish() const;
  /// Placements must come in the order of `instants`.
  [[nodiscard]] Branch branch(const Placement& placement);
  /// The faults of the latest branch, or of the trunk, once more: with other lengths, or the last one at a later time.
  [[nodiscard]] Branch repeat(std::vector<Placement> faults) const;

 private:
  /// A new run that has begun, unless it is over.
  [[nodiscard]] scenario::Run start(const std::vector<Placement>& faults) const;
  [[nodiscard]] Settled settle(scenario::Run& run, const std::vector<Placement>& faults, Duration earliest) const;
  /// Advances a settled run for as long as its state could still exceed a limit. Returns that limit if it gives up.
  [[nodiscard]] const scenario::RunLimit* await_limits(scenario::Run& run, Settled& settled) const;
  [[nodiscard]] Branch finish(scenario::Run run, std::vector<Placement> faults) const;

  const Variant* variant_;
  std::uint64_t seed_;
  std::vector<Placement> faults_;
  bool is_checked_whole_;
  Stepper* stepper_;
  std::optional<scenario::Run> run_;  // just before the last placement
};

}  // namespace kraftsim::explore
