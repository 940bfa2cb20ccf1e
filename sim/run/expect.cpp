// Judging: one result per expectation, in the scenario's order.
#include "sim/run/expect.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "sim/observe/measure/catalogue/lower_bounds.hpp"
#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/observe/measure/catalogue/tables.hpp"
#include "sim/observe/measure/catalogue/unknown.hpp"
#include "sim/observe/measure/watched_faults.hpp"
#include "sim/observe/measure/waves.hpp"
#include "sim/observe/narrative/final_state_text.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::scenario {

std::string expectation_text(const Expectation& expected) {
  if (expected.no_alert) return "no alert " + line(*expected.no_alert);
  if (expected.metric.empty())
    return expected.verdict + " within " + kraft::line(expected.within) + " after the last fault";
  if (!expected.verdict.empty()) return expected.verdict + " at the end";
  const std::string subject = expected.metric + (expected.entry.empty() ? "" : " of clients:" + expected.entry);
  if (expected.most) return subject + " at most " + std::to_string(*expected.most);
  std::string text = subject + " p" + std::to_string(expected.quantile_millionths / 10'000);
  if (const auto tenths = expected.quantile_millionths % 10'000 / 1'000) text += "." + std::to_string(tenths);
  if (expected.above) text += " above " + kraft::line(*expected.above);
  if (expected.below) text += " below " + kraft::line(*expected.below);
  return text;
}

std::optional<Expectation> final_bound(Expectation expected) {
  if (expected.quantile_millionths != 1'000'000) expected.below.reset();
  if (expected.quantile_millionths != 0) expected.above.reset();
  return expected.most || expected.below || expected.above ? std::optional(std::move(expected)) : std::nullopt;
}

bool is_judged_per_run(const Expectation& expected, Coordination mode) {
  return expected.coordination.value_or(mode) == mode && (!expected.over_sweep || final_bound(expected));
}

namespace {

/// The latency of a record that failed. It exceeds every limit.
constexpr std::int64_t kFailedRecord = Duration::max().count();

std::vector<measure::Sample> samples_of_clients(const measure::Metric& metric, std::optional<std::int32_t> client,
                                                const measure::Measures& measures) {
  std::vector<measure::Sample> samples;
  const std::size_t rows = measure::table_per(metric.per).rows(measures);
  for (std::size_t row = 0; row < rows; ++row) {
    const std::optional<measure::Sample> sample = metric.sample(measures, row);
    if (!sample || (client && metric.client(measures, row) != *client)) continue;
    const bool has_failed = metric.failed != nullptr && metric.failed(measures, row);
    samples.push_back(has_failed ? measure::Sample{.value = kFailedRecord} : *sample);
  }
  return samples;
}

/// "it fires at 21.0 s and stands for 4.0 s; the value is 0".
std::string expectation_text(const measure::Alerts& alerts, const measure::AlertRule& rule, Duration every,
                             cluster::Naming naming) {
  const std::vector<measure::Alert>& fired = alerts.fired;
  if (fired.empty() && alerts.undecided) {
    return "not fired yet, but the condition had been true for " + measure::about(*alerts.undecided) +
           " when the run ended";
  }
  if (fired.empty() && alerts.blind >= std::max(rule.lasts, measure::kNoticed)) {
    return "not fired, because no node reported this metric for " + measure::about(alerts.blind) +
           "; only a rule with absent() detects that";
  }
  if (fired.empty() && every > std::max<Duration>(rule.lasts, std::chrono::seconds(1))) {
    return "not fired, but the metric was sampled only every " + measure::about(every) + " (\"jmx\")";
  }
  if (fired.empty()) return "none";
  const measure::Alert& first = fired.front();
  std::string text = "fired at " + measure::about(first.at.time_since_epoch()) + " and stayed active for " +
                     measure::about(first.stood) + "; the value was " + std::to_string(first.value);
  if (first.node) text += " on " + cluster::name(*first.node, naming);
  if (fired.size() > 1) text += "; fired " + std::to_string(fired.size()) + " times in total";
  return text;
}

void judge_alert(const measure::AlertRule& rule, Duration every, const RunResult& run, ExpectationResult& result) {
  if (std::ranges::count(run.measures.jmx, rule.metric, &measure::JmxSample::metric) == 0) return;
  const Time end(run.simulated - run.began->time_since_epoch());
  const measure::Alerts alerts = measure::alerts(rule, run.measures.jmx, every, end);
  if (!alerts.fired.empty() || !alerts.undecided) result.held = alerts.fired.empty();
  result.why_undecided = ReasonCode::kLowerBound;
  result.observed = expectation_text(alerts, rule, every, run.measures.naming());
}

void leave_undecided(ExpectationResult& result, ReasonCode why, std::string observed) {
  result.held.reset();
  result.why_undecided = why;
  result.observed = std::move(observed);
}

/// Exact if rounding would make it equal to the limit.
std::string observed_text(const Expectation& expected, Duration observed) {
  const std::string rounded = measure::about(observed);
  const auto looks_equal = [&](std::optional<Duration> limit) { return limit && measure::about(*limit) == rounded; };
  const bool is_close = expected.metric.empty() ? looks_equal(expected.within)
                                                : looks_equal(expected.below) || looks_equal(expected.above);
  return is_close ? kraft::line(observed) : rounded;
}

ExpectationResult judge(const Expectation& expected, std::optional<kraft::Duration> recovery, kraft::Duration watched,
                        kraft::Duration every, const RunResult& run) {
  ExpectationResult result;
  result.text = expectation_text(expected);
  if (expected.no_alert) {
    judge_alert(*expected.no_alert, every, run, result);
    return result;
  }
  if (expected.metric.empty()) {
    if (recovery) result.observed_ns = recovery->count();
    if (recovery) result.held = *recovery <= expected.within;
    // That it never lived again is an observation too, if the run lasted long enough to see it.
    if (!recovery && watched > expected.within) result.held = false;
    return result;
  }
  result = judge_bounds(expected, samples_for(expected, run.measures));
  if (expected.metric == measure::kDegradedMetric && result.held) result.observed = final_state_summary(run.measures);
  if (const auto why = missing_input(*measure::find_metric(expected.metric), run.measures)) {
    leave_undecided(result, ReasonCode::kMissingInput, "nothing, because " + *why);
  }
  return result;
}

/// Whether every value in the range is within the limits, or none is.
std::optional<bool> is_within(const measure::Range& range, const Expectation& expected) {
  const auto holds_for = [&](std::int64_t value) {
    return std::pair(!expected.above || Duration(value) > *expected.above,
                     !expected.below || Duration(value) < *expected.below);
  };
  const auto [low_is_above, low_is_below] = holds_for(range.low);
  const auto [high_is_above, high_is_below] = holds_for(range.high.value_or(Duration::max().count()));
  if (!low_is_below || !high_is_above) return false;
  if (!low_is_above || !high_is_below) return std::nullopt;
  return true;
}

/// An expectation that holds for part of a run says nothing about the rest.
void discount_if_incomplete(const measure::Measures& measures, ExpectationResult& result) {
  if (!measures.is_incomplete() || result.held == false) return;
  leave_undecided(result, ReasonCode::kIncompleteRun,
                  measures.cut_short ? "no violation, but the run ended early"
                                     : "no violation, but the run ended before a fault or a request took place");
  if (!measures.cut_short && measure::rolls_incomplete(measures, 0) > 0) {
    result.observed = "no violation, but the rolling restart did not complete";
  }
}

/// Explains an undecided lower bound that the model, and not the end of the run, is responsible for.
void name_model_gap(const Expectation& expected, const measure::Measures& measures, ExpectationResult& result) {
  if (result.held || !result.lower_bound) return;
  const measure::Metric& metric = *measure::find_metric(expected.metric);
  if (metric.so_far == measure::so_far::operation && measures.operations.ok == 0) {
    result.observed = "no metadata operation succeeded";
  }
  if (const auto gap = hidden_by(measures, metric.subject)) {
    leave_undecided(result, ReasonCode::kNotModelled, "not modelled: " + *gap);
  }
}

/// Recovery concerns the controller. An alert can concern the controller, the brokers or their partitions.
void discount_if_hidden(const Expectation& expected, const measure::Measures& measures, ExpectationResult& result) {
  using measure::Subject;
  if (result.held != true || !expected.metric.empty()) return;
  std::optional<std::string> gap = hidden_by(measures, Subject::kFailovers);
  if (!gap && expected.no_alert) gap = hidden_by(measures, Subject::kPartitions);
  if (gap) leave_undecided(result, ReasonCode::kNotModelled, "not modelled: " + *gap);
}

/// A fault that is in effect at the end of the run, or that would be injected again in a longer one.
std::optional<std::string> lasting_fault(const Scenario& scenario, const RunResult& run) {
  const measure::Measures& measures = run.measures;
  if (!measures.final_state || run.liveness) return std::nullopt;  // the liveness phase ends all faults
  const auto is_retired = [&](kraft::NodeId node) {
    return std::ranges::any_of(measures.final_state->nodes, [&](const measure::FinalNode& each) {
      return each.node == node && each.state == "absent";
    });
  };
  for (const std::int64_t index : measures.final_state->lasting_faults) {
    const measure::Struck& fault = measures.faults.at(static_cast<std::size_t>(index));
    if (!std::ranges::all_of(fault.nodes, is_retired)) return fault.fault;
  }
  for (const cluster::Fault& fault : run.faults) {
    // It impairs no node, so FinalState::lasting_faults omits it.
    const bool is_latent = traits(fault.action).persistence == cluster::Persistence::kLatent;
    if (is_latent && cluster::length(fault.action) == Duration{}) return line(fault.action);
  }
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    const cluster::Fault& fault = scenario.faults[i];
    const bool has_more =
        fault.times == 0 || std::ranges::count(measures.faults, i, &measure::Struck::planned) < fault.times;
    // Without `until` and `times`, the reader repeats a fault until the end of the run.
    if (fault.every != engine::Quantiles() && has_more && fault.until >= measures.end) return line(fault.action);
  }
  return std::nullopt;
}

/// No action begins after the end of the run, or in its liveness phase.
bool ends_before_an_action(const cluster::Workload& workload, const RunResult& run) {
  const Duration end = run.liveness && run.began ? run.liveness->began - *run.began : run.measures.end - Time{};
  return std::ranges::any_of(workload.requests, [&](const auto& request) { return request.at > end; });
}

bool has_restarted_nobody(const Scenario& scenario, const RunResult& run) {
  return std::ranges::any_of(run.measures.faults, [&](const measure::Struck& fault) {
    return fault.nodes.empty() && fault.planned.value_or(scenario.faults.size()) < scenario.faults.size() &&
           traits(scenario.faults[*fault.planned].action).termination == cluster::Termination::kRestart;
  });
}

/// A healthy final state is evidence only if the faults are over, and the operator's actions have taken effect.
void discount_if_unproven(const Scenario& scenario, const Expectation& expected, const RunResult& run,
                          ExpectationResult& result) {
  if (expected.metric != measure::kDegradedMetric || result.held != true) return;
  const std::string state = result.observed + ", but ";
  if (const std::optional<std::string> fault = lasting_fault(scenario, run)) {
    leave_undecided(result, ReasonCode::kFaultInEffect, state + "'" + *fault + "' has not ended");
  } else if (run.measures.admin_changes_failed > 0 || has_restarted_nobody(scenario, run)) {
    leave_undecided(result, ReasonCode::kActionNotDone, state + "an operator's action did not succeed");
  } else if (ends_before_an_action(scenario.spec(run.coordination).workload, run)) {
    leave_undecided(result, ReasonCode::kActionNotDone, state + "the run ended before an operator's action");
  }
}

}  // namespace

std::vector<measure::Sample> samples_for(const Expectation& expected, const measure::Measures& measures) {
  const measure::Metric* metric = measure::find_metric(expected.metric);
  ENSURE(metric != nullptr, "the reader lets no other metric pass");
  if (missing_input(*metric, measures)) return {};
  std::vector<measure::Sample> samples =
      metric->client != nullptr ? samples_of_clients(*metric, expected.client, measures) : metric->observed(measures);
  if (samples.empty() || !is_lower_bound(*metric, measures)) return samples;
  if (metric->per == "run" || hidden_by(measures, metric->subject)) {
    for (measure::Sample& sample : samples) sample.open = true;
  } else {
    samples.push_back({.value = std::ranges::min(samples, {}, &measure::Sample::value).value, .open = true});
  }
  return samples;
}

ExpectationResult judge_bounds(const Expectation& expected, std::span<const measure::Sample> samples) {
  ExpectationResult result;
  result.text = expectation_text(expected);
  const measure::Censored all(samples);
  if (all.count() == 0) return result;
  if (expected.most) {
    const measure::Sample sum = *all.sum();
    if (sum.value > *expected.most || !sum.open) result.held = sum.value <= *expected.most;
    result.lower_bound = sum.open;
    result.observed = std::to_string(sum.value) + (sum.open ? " so far" : "");
  } else {
    const measure::Range range = *all.quantile_range(expected.quantile_millionths);
    result.held = is_within(range, expected);
    if (range.low == kFailedRecord) {
      result.observed = "the record at that rank failed";
      return result;
    }
    result.observed_ns = range.low;
    result.lower_bound = range.sample().open;
    if (result.lower_bound) result.observed = "> " + measure::about(Duration(range.low));
  }
  if (result.lower_bound) result.observed += ", a lower bound";
  result.why_undecided = ReasonCode::kLowerBound;
  return result;
}

void judge_expectations(const Scenario& scenario, std::optional<kraft::Duration> recovery, kraft::Duration watched,
                        RunResult& result) {
  for (const Expectation& expected : scenario.expect) {
    if (!is_judged_per_run(expected, result.coordination)) continue;
    const Expectation of_run = expected.over_sweep ? *final_bound(expected) : expected;
    ExpectationResult& judged = result.expect.emplace_back(judge(of_run, recovery, watched, scenario.jmx, result));
    name_model_gap(expected, result.measures, judged);
    discount_if_hidden(expected, result.measures, judged);
    discount_if_incomplete(result.measures, judged);
    discount_if_unproven(scenario, expected, result, judged);
    if (result.verdict == Verdict::kViolated) continue;
    if (!judged.held) {
      if (expected.over_sweep && judged.why_undecided == ReasonCode::kNoSample) continue;  // another run may have one
      // The first reason stays, unless it is only the lack of a sample.
      const bool is_weightier = result.only_lacks_samples() && judged.why_undecided != ReasonCode::kNoSample;
      if (result.verdict == Verdict::kInconclusive && !is_weightier) continue;
      result.set_inconclusive({judged.why_undecided, judged.text}, judged.observed.empty()
                                                                       ? "no sample for the expectation: " + judged.text
                                                                       : judged.text + ": " + judged.observed);
    } else if (!*judged.held) {
      const std::string observed = !judged.observed.empty() ? (expected.most ? "observed " : "") + judged.observed
                                   : judged.observed_ns
                                       ? "observed " + observed_text(expected, Duration(*judged.observed_ns))
                                       : "never observed";
      result.set_violated("Expectation", "expected " + judged.text + ", " + observed);
    }
  }
}

}  // namespace kraftsim::scenario
