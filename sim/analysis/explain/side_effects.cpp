// Checks a changed setting for side effects.
// A value that breaks a healthy cluster can meet a limit: a broker that is always fenced has no outage after a fault.
#include <algorithm>

#include "sim/analysis/explain/detail/explainer.hpp"
#include "sim/analysis/explain/detail/stepping.hpp"
#include "sim/observe/measure/catalogue/queries.hpp"
#include "sim/run/durability_risks.hpp"

namespace kraftsim::scenario {
namespace side_effects {
namespace {

/// The harm metrics that are not 0 in a run without the scenario's faults. Empty if that run is interrupted.
measure::Metrics harm_without_faults(Scenario scenario, const ExplainOptions& options) {
  scenario.faults.clear();
  measure::Metrics harms;
  unless_interrupted(options.keep_going, [&] {
    Run run(scenario, scenario.coordination.front(), options.seed,
            {.shuffle_ties = options.shuffle_ties, .keep_going = {}});
    if (!run_before(run, kraft::kNever, options.keep_going)) return;
    const measure::Measures measures = run.result().measures;
    harms = measure::harm_metrics();
    std::erase_if(harms, [&](const measure::Metric* metric) { return metric->value(measures, 0).value_or(0) == 0; });
  });
  return harms;
}

}  // namespace
}  // namespace side_effects

std::string Explainer::new_warning(const Scenario& changed) const {
  const auto found = std::ranges::find_if(changed.warnings, [&](const Diagnostic& warning) {
    return std::ranges::count(scenario_.warnings, warning.message, &Diagnostic::message) == 0;
  });
  return found == changed.warnings.end() ? "" : found->message;
}

void Explainer::note_risks() {
  for (std::vector<Tried>* const list : {&result_.tried, &result_.defaults}) {
    for (Tried& tried : *list) {
      const std::optional<Scenario> changed = tried.what == Tried::What::kSetting ? variant(tried) : std::nullopt;
      if (changed) tried.risks = durability_risks(scenario_.clusters.front(), changed->clusters.front());
    }
  }
}

/// Only a scenario with a new warning is run.
bool Explainer::breaks_healthy_cluster(const Scenario& changed) {
  using side_effects::harm_without_faults;
  if (new_warning(changed).empty()) return false;
  if (!usual_harm_) usual_harm_ = harm_without_faults(scenario_, options_);
  const measure::Metrics& usual = *usual_harm_;
  return std::ranges::any_of(harm_without_faults(changed, options_),
                             [&](const measure::Metric* harm) { return std::ranges::count(usual, harm) == 0; });
}

}  // namespace kraftsim::scenario
