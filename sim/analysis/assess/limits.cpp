// The longest outages are the figures of the assessment, which leave out the clients that fail with their rack.
// Every other metric has the value that `run` reports.
#include "sim/analysis/assess/limits.hpp"

#include <fmt/format.h>

#include <charconv>

#include "sim/observe/measure/catalogue/queries.hpp"
#include "sim/observe/measure/catalogue/unknown.hpp"
#include "sim/support/duration_text.hpp"

namespace kraftsim::assess {

Limit Limit::parse(const std::string& text) {
  const std::string name = text.substr(0, text.find('='));
  const std::string amount = text.substr(std::min(text.size(), name.size() + 1));
  Limit limit{.metric = measure::find_metric(name)};
  if (limit.metric == nullptr) throw std::invalid_argument("unknown metric '" + name + "'; see kraftsim list metrics");
  if (is_time(limit.metric->unit)) {
    const auto duration = scenario::parse_duration(amount == "0" ? "0s" : amount).value;
    if (duration) return {limit.metric, duration->count()};
  } else {
    const auto [end, error] = std::from_chars(amount.data(), amount.data() + amount.size(), limit.value);
    if (error == std::errc() && end == amount.data() + amount.size() && limit.value >= 0) return limit;
  }
  throw std::invalid_argument(fmt::format("expected a metric and its limit, such as {}={}, got '{}'", name,
                                          is_time(limit.metric->unit) ? "15s" : "0", text));
}

Reading reading_of(const Limit& limit, const Simulated& run, const Figures& figures,
                   std::pair<bool, bool> open_clients) {
  using enum measure::Kind;
  const measure::Metric& metric = *limit.metric;
  const measure::Measures& measures = run.result.measures;
  const auto is_longest = [&](measure::Kind outage) { return &metric == measure::metric_of(outage); };
  const bool is_open = run.failure_end && run.failure_end->is_open(metric);
  const bool clients_last = figures.clients_lasting();
  if (is_longest(kControllerLost)) return {limit, figures.controller_outage.count(), is_open, figures.quorum_lasting};
  if (is_longest(kAcksAllUnavailable))
    return {limit, figures.partition_outage.count(), is_open, figures.partitions_lasting > 0};
  if (is_longest(kWritingStood))
    return {limit, figures.writing_outage.count(), open_clients.first, open_clients.first && clients_last};
  if (is_longest(kReadingStood))
    return {limit, figures.reading_outage.count(), open_clients.second, open_clients.second && clients_last};

  Reading reading{.limit = limit, .is_open = is_open && metric.is_outage_duration()};
  if (missing_input(metric, measures)) return reading;
  for (const measure::Sample& sample : metric.observed(measures)) {
    if (!reading.value || Limit{&metric, *reading.value}.is_exceeded_by(sample.value)) reading.value = sample.value;
    reading.is_open = reading.is_open || sample.open;
  }
  return reading;
}

std::string amount_text(const measure::Metric& metric, std::int64_t value) {
  return is_time(metric.unit) ? cluster::about(Duration(value)) : cluster::grouped(value);
}

std::string breach_text(const Reading& reading, const std::string& until) {
  ENSURE(reading.exceeds());
  const measure::Metric& metric = *reading.limit.metric;
  const std::string found = amount_text(metric, reading.value.value_or(0));
  return fmt::format("{} {}, which {} the limit of {}", metric.name,
                     reading.is_lasting ? fmt::format("lasts {} ({} in this run)", until, found) : "is " + found,
                     metric.more_is_better ? "is below" : "exceeds", amount_text(metric, reading.limit.value));
}

}  // namespace kraftsim::assess
