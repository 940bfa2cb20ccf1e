// Computes the values of a run from its measures.
// Only the metrics of failovers have samples that a comparison leaves out.
#include "sim/analysis/experiment/run_values.hpp"

#include <algorithm>

#include "sim/analysis/experiment/entries.hpp"
#include "sim/observe/measure/catalogue/unknown.hpp"

namespace kraftsim::report {
namespace {

std::optional<double> mean_of(std::span<const std::int64_t> samples) {
  if (samples.empty()) return std::nullopt;
  double sum = 0;
  for (const std::int64_t sample : samples) sum += static_cast<double>(sample);
  return sum / static_cast<double>(samples.size());
}

std::int64_t count_live_fencings(const measure::Measures& measures) {
  return std::ranges::count_if(measures.fencings, [&](const measure::Fenced& fenced) {
    return !fenced.asked && std::ranges::none_of(measures.processes, [&](const measure::Stretch& stretch) {
      return stretch.node == fenced.broker && stretch.is_down() && stretch.from <= fenced.from &&
             stretch.to.value_or(fenced.from) >= fenced.from;
    });
  });
}

MetricMeans plain_means_of(const measure::Metric& metric, const measure::Measures& measures, std::string_view entry) {
  if (metric.client != nullptr) {
    const RunSamples samples = samples_of(metric, measures, entry);
    const auto observed = measure::run_value(samples.observed);
    return {.observed = observed, .compared = observed, .recorded = mean_of(samples.all)};
  }
  const std::optional<double> recorded = mean_of(metric.compared(measures));
  const bool compares_all = metric.per != "failover";
  if (compares_all && !metric.can_be_open()) {
    if (!recorded) return {};
    const measure::RunValue exact{.mean = *recorded, .open = false};
    return {.observed = exact, .compared = exact, .recorded = recorded};
  }
  auto observed = measure::run_value(metric.observed(measures));
  if (observed && metric.per == "operation" && measures.has_gap(measure::GapId::kAdminCallQueue)) observed->open = true;
  return {.observed = observed,
          .compared = compares_all ? observed : measure::run_value(compared_samples(measures, metric)),
          .recorded = recorded};
}

MetricMeans means_of(const measure::Metric& metric, const measure::Measures& measures, std::string_view entry = {}) {
  MetricMeans means = plain_means_of(metric, measures, entry);
  if (means.observed && means.compared && lacks_only_tail(metric, measures, entry)) {
    means.observed->open = means.compared->open = false;
  }
  if (missing_input(metric, measures)) means.compared.reset();
  if (means.compared && is_lower_bound(metric, measures)) means.compared->open = true;
  return means;
}

}  // namespace

const MetricMeans& RunValues::of(const measure::Metric& metric, std::string_view entry) const {
  if (entry.empty()) return metrics.at(static_cast<std::size_t>(&metric - measure::metrics().data()));
  static constexpr MetricMeans kNoMeans{};
  const auto found = std::ranges::find_if(
      entries, [&](const EntryMeans& each) { return each.metric == &metric && each.entry == entry; });
  return found == entries.end() ? kNoMeans : found->means;
}

RunValues run_values(const scenario::RunResult& run) {
  const measure::Measures& measures = run.measures;
  RunValues values;
  values.seed = run.seed;
  if (run.verdict != scenario::Verdict::kHeld) {
    values.failure = run.invariant.value_or(line(run.verdict)) + ": " + run.detail;
  }
  values.data_loss = measure::data_loss(measures);
  values.failovers = std::ssize(measures.failovers);
  values.ends_in_failover = !measures.failovers.empty() && !measures.failovers.back().at(cluster::Phase::kActive);
  values.live_brokers_fenced = count_live_fencings(measures);
  values.metrics.reserve(measure::metrics().size());
  for (const measure::Metric& metric : measure::metrics()) values.metrics.push_back(means_of(metric, measures));
  for_each_entry(measures, [&](const std::string& entry, const measure::Measures& narrowed) {
    for (const measure::Metric& metric : measure::metrics()) {
      if (metric.subject != measure::Subject::kClients) continue;
      const MetricMeans means = means_of(metric, metric.client != nullptr ? measures : narrowed, entry);
      if (means.observed) values.entries.push_back({&metric, entry, means});
    }
  });
  return values;
}

std::vector<measure::Sample> compared_samples(const measure::Measures& measures, const measure::Metric& metric,
                                              std::string_view entry) {
  if (missing_input(metric, measures)) return {};
  if (metric.per != "failover") return samples_of(metric, measures, entry).observed;
  std::vector<measure::Sample> samples;
  for (std::size_t which = 0; which < measures.failovers.size(); ++which) {
    if (!is_compared(measures, measures.failovers[which])) continue;
    if (const auto sample = metric.sample(measures, which)) samples.push_back(*sample);
  }
  return samples;
}

}  // namespace kraftsim::report
