// The result of a forecast: yearly estimates with 95 % confidence intervals, their causes, and the verdict on limits.
// It is a function of the plan and of the outcomes, however these were divided among threads or shards.
#pragma once

#include "sim/analysis/forecast/plan.hpp"
#include "sim/run/pass_rule.hpp"
#include "sim/support/stats/statistics.hpp"

namespace kraftsim::forecast {

/// The episodes with the same overlapping failures.
struct Cause {
  std::string name;
  double share = 0;           // of the estimate
  std::uint64_t example = 0;  // the episode that adds most
  Part part{};
};

/// Of one quantity in one configuration, in the unit of its Scale.
struct YearlyEstimate {
  measure::Estimate interval{};
  bool is_observed = false;         // otherwise only `interval.high` says anything
  std::string gap{};                // why the true value may exceed the interval; empty if nothing suggests that
  std::optional<double> at_most{};  // the upper bound if that gap has its full effect; none if there is no such bound
  std::vector<Cause> causes{};      // the largest first
  double largest_share = 0;         // of the estimate, that one episode accounts for
  std::string main_rate{};          // the source that it depends on most
  double elasticity = 0;            // its relative change for a small relative change of that rate
  std::optional<measure::Estimate> difference{};  // from Plan::baseline_of; only of times
};

using YearlyEstimates = std::array<YearlyEstimate, kQuantities.size()>;

/// The year of one configuration. Its late writes are those of the clients entry that has the largest fraction.
struct Year {
  YearlyEstimates estimates{};
  std::map<Part, YearlyEstimates> parts{};  // empty if there is only kOtherFailures
  std::vector<YearlyEstimates> clients{};   // as ConfigurationSummary::clients; only of kClientQuantities
  double unrecovered = 0;                   // episodes per year
  std::optional<std::uint64_t> unrecovered_example{};
  Hazard bounded_hazard{};  // the bound on losses assumes that lesser hazards lose nothing, unless one did
};

/// A limit passes or fails only if the whole interval does.
struct LimitResult {
  std::string text;
  std::size_t configuration = 0;
  Limit limit{};
  scenario::Verdict verdict{};
  std::string clients{};  // the entry that it applies to, if there are several
  YearlyEstimate estimate{};
};

/// `years` is by configuration, and is empty until every stratum has two outcomes.
struct Forecast {
  std::vector<Year> years{};
  bool is_complete = false;           // it has all episodes, or all that its stopping rule asks for
  std::vector<LimitResult> limits{};  // only then
  scenario::Conclusion conclusion{};
};

[[nodiscard]] Forecast estimate(const Plan& plan, const Outcomes& outcomes, const std::vector<std::string>& limits,
                                const scenario::PassRule& rule);

/// An ordinary scenario that repeats the episode.
[[nodiscard]] Document example_scenario(const Plan& plan, const Outcomes& outcomes, std::uint64_t episode,
                                        std::size_t configuration);

}  // namespace kraftsim::forecast
