// Watches a run after a step of a repair, until its state has stopped changing.
// Internal to this folder.
#pragma once

#include "sim/analysis/explain/detail/stepping.hpp"
#include "sim/analysis/explain/explain.hpp"

namespace kraftsim::scenario {

/// No trial lasts longer, even if replicas are still being copied.
inline constexpr Duration kLongestTrial = std::chrono::hours(6);

/// What became of the cluster. Times are those of the checks, which are whole seconds after the step.
struct RepairTrial {
  measure::Measures measures{};           // at `stable_since`; they have a final state unless there is a `failure`
  Time stable_since{};                    // the same items were degraded at every check from here on
  std::optional<Time> available_since{};  // none of them was an outage
  Time until{};                           // the last check
  std::string failure{};                  // why the run ended early; empty if it did not
  std::uint64_t work = 0;                 // as Rerun::work
  bool is_cut_off = false;                // by the budget or by Ctrl-C

  [[nodiscard]] bool is_healthy() const { return failure.empty() && !is_cut_off && !measures.ends_degraded(); }
};

struct TrialLimits {
  Time until{};  // a cluster that is still degraded is not watched beyond it
  std::uint64_t work = 0;
};

/// An outcome counts once it has lasted this long, so that every timeout has had the time to expire.
[[nodiscard]] Duration confirmation_time(const cluster::ClusterSpec& spec);
/// Whether the same nodes are degraded in the same ways.
[[nodiscard]] bool has_same_items(const measure::Measures& a, const measure::Measures& b);
/// Clients that only need a restart do not count.
[[nodiscard]] bool has_outage(const measure::Measures& measures);

/// `scenario` has the step, and lasts well beyond `limits.until`.
[[nodiscard]] RepairTrial watch_repair(const Scenario& scenario, const RepairStep& step, const TrialLimits& limits,
                                       const ExplainOptions& options);

}  // namespace kraftsim::scenario
