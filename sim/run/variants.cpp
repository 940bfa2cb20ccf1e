// Compares the parts of two scenarios that a run reads before its first fault.
#include "sim/run/variants.hpp"

#include <algorithm>
#include <tuple>

#include "sim/run/skip_rules.hpp"

namespace kraftsim::scenario {
namespace {

/// The binding names every member, so a new one does not compile until it is classified here.
auto warm_up_settings(const Scenario& scenario) {
  const auto& [name, description, path, arguments,             // not read by a run
               hash, value_hash, stated, files,                // likewise
               duration,                                       // Run::can_continue_as checks it
               coordination, clusters,                         // compared for one metadata mode
               faults, expect, liveness, sometimes,            // read from the first fault on
               warm_up, cold_start, timer_phase, jmx, reseed,  // compared
               replay,                                         // the caller passes the seed and the options
               stop_at_first_failover,                         // read after the last fault
               warnings, failure_rates,                        // not read by a run
               skip_settled, skip_after,                       // compared
               doubts,                                         // read at the end of a run
               saved_assumptions] = scenario;                  // not read by a run
  return std::tie(warm_up, cold_start, timer_phase, jmx, reseed, skip_settled, skip_after);
}

}  // namespace

std::optional<Time> first_fault_time(const Scenario& scenario) {
  const auto awaits_migration = [](const cluster::Fault& fault) { return !fault.when.empty(); };
  if (scenario.faults.empty() || std::ranges::any_of(scenario.faults, awaits_migration)) return std::nullopt;
  const Time first = std::ranges::min_element(scenario.faults, {}, &cluster::Fault::at)->at;
  return scenario.skip_settled ? std::min(first, Time(scenario.skip_after)) : first;  // a check reads the faults' times
}

bool has_shareable_warm_up(const Scenario& scenario, Coordination coordination) {
  return first_fault_time(scenario) && !cluster::uses_external_engine(scenario.spec(coordination));
}

bool are_variants(const Scenario& a, const Scenario& b, Coordination coordination) {
  return has_shareable_warm_up(a, coordination) && has_shareable_warm_up(b, coordination) &&
         warm_up_settings(a) == warm_up_settings(b) && a.spec(coordination) == b.spec(coordination) &&
         (!a.skip_settled ||
          obstacle_to_skipping(a, a.spec(coordination)) == obstacle_to_skipping(b, b.spec(coordination)));
}

bool are_variants(const Scenario& a, const Scenario& b) {
  const auto in_mode = [&](Coordination coordination) { return are_variants(a, b, coordination); };
  return a.coordination == b.coordination && std::ranges::all_of(a.coordination, in_mode);
}

}  // namespace kraftsim::scenario
