// The catalogue has fewer than a hundred rows, so each query scans it.
// A caller that needs a selection for every run keeps it.
#include "sim/observe/measure/catalogue/queries.hpp"

#include <algorithm>

namespace kraftsim::measure {
namespace {

template <class Matches> Metrics select_metrics(Matches matches) {
  Metrics selected;
  for (const Metric& metric : metrics()) {
    if (matches(metric)) selected.push_back(&metric);
  }
  std::ranges::stable_sort(selected, {}, &Metric::role);
  return selected;
}

Metrics derived_from(const Metric& parent, Derivation derivation) {
  return select_metrics(
      [&](const Metric& each) { return each.derivation == derivation && each.parent == parent.name; });
}

}  // namespace

Metrics harm_metrics() {
  return select_metrics([](const Metric& each) { return each.is_harm() && each.derivation == Derivation::kNone; });
}

Metrics outage_metrics() {
  Metrics outages = harm_metrics();
  std::erase_if(outages, [](const Metric* each) { return !each->is_outage_duration(); });
  return outages;
}

Metrics latency_metrics() {
  return select_metrics(
      [](const Metric& each) { return each.role == Role::kLatency && each.derivation == Derivation::kNone; });
}

Metrics stages_of(const Metric& latency) { return derived_from(latency, Derivation::kStage); }

const Metric* total_of(const Metric& longest) {
  const Metrics totals = derived_from(longest, Derivation::kTotal);
  return totals.empty() ? nullptr : totals.front();
}

const Metric* metric_of(Kind event) {
  const Metric* found = nullptr;
  for (const Metric* each : harm_metrics()) {
    if (each->event == event && (found == nullptr || each->role == Role::kOutage)) found = each;
  }
  return found;
}

}  // namespace kraftsim::measure
