// OpenMetrics 1.0: all samples of a metric stand together, and those of one series in order of time.
#include "sim/report/trace/openmetrics.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "sim/observe/measure/jmx.hpp"

namespace kraftsim::report {
namespace {

/// Seconds with three decimals, or with nine if that would round: the timestamps of a series must increase.
std::string timestamp(kraft::Time at) {
  constexpr std::int64_t kNanosInSecond = 1'000'000'000;
  constexpr std::int64_t kNanosInMilli = 1'000'000;
  const std::int64_t seconds = kraft::nanos(at) / kNanosInSecond;
  const std::int64_t nanos = kraft::nanos(at) % kNanosInSecond;
  return nanos % kNanosInMilli == 0 ? fmt::format("{}.{:03}", seconds, nanos / kNanosInMilli)
                                    : fmt::format("{}.{:09}", seconds, nanos);
}

void add_series(std::string& text, const std::string& name, std::size_t metric, const scenario::RunResult& run) {
  std::vector<const measure::JmxSample*> samples;
  for (const measure::JmxSample& sample : run.measures.jmx) {
    if (sample.metric == metric) samples.push_back(&sample);
  }
  std::ranges::stable_sort(samples, {}, &measure::JmxSample::node);
  for (const measure::JmxSample* sample : samples) {
    text += fmt::format("{}{{instance=\"{}\",coordination=\"{}\",seed=\"{}\"}} {} {}\n", name,
                        cluster::name(sample->node, run.measures.naming()), line(run.coordination), run.seed,
                        sample->value, timestamp(sample->at));
  }
}

}  // namespace

std::string openmetrics(std::span<const scenario::RunResult> runs) {
  std::string text;
  const auto metrics = measure::jmx_metrics();
  for (std::size_t metric = 0; metric < metrics.size(); ++metric) {
    const std::string name = measure::prometheus_name(metrics[metric]);
    text += fmt::format("# TYPE {} gauge\n# HELP {} {}\n", name, name, metrics[metric].what);
    for (const scenario::RunResult& run : runs) add_series(text, name, metric, run);
  }
  return text + "# EOF\n";
}

}  // namespace kraftsim::report
