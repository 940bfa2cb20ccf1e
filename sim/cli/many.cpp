// Sweeps for `sweep` and `compare`. The progress line counts ended runs and violated ones; whoever asks whether to go
// on also draws it, so that no thread is needed for it.
#include "sim/cli/many.hpp"

#include <algorithm>
#include <thread>

#include <fmt/format.h>

#include "sim/cli/interrupt.hpp"
#include "sim/report/sweep_notes.hpp"
#include "sim/cli/seed.hpp"

namespace kraftsim::cli {
namespace {

namespace po = boost::program_options;

constexpr int kMostJobs = 1024;

}  // namespace

void add_seeds_option(Options& options, const Seeds& seeds, const char* said) {
  options.add_options()("seeds", po::value<Seeds>()->default_value(seeds, said)->value_name("A-B"),
                        "seed range, inclusive, or a list such as 1,5,9-12");
}

void add_sweep_options(Options& options, const Seeds& seeds, const char* said) {
  add_seeds_option(options, seeds, said);
  add_jobs_option(options);
  options.add_options()
      ("samples", po::bool_switch(), "include individual samples in JSON and CSV output");
  add_run_options(options);
}

void add_metric_option(Options& options, const char* what) {
  const auto check = [](const std::vector<std::string>& names) {
    for (const std::string& name : names) static_cast<void>(metric_named("metric", name));
  };
  options.add_options()(
      "metric", po::value<std::vector<std::string>>()->value_name("NAME")->composing()->notifier(check), what);
}

const measure::Metric& metric_named(const char* option, const std::string& name) {
  if (const measure::Metric* metric = measure::find_metric(name)) return *metric;
  throw UsageError(fmt::format("--{}: unknown metric '{}'; see kraftsim list metrics", option, name));
}

std::vector<const measure::Metric*> chosen_metrics(const Arguments& arguments) {
  std::vector<const measure::Metric*> metrics;
  if (arguments.count("metric") == 0) return metrics;
  for (const std::string& name : arguments["metric"].as<std::vector<std::string>>()) {
    const measure::Metric* metric = &metric_named("metric", name);
    if (std::ranges::count(metrics, metric) == 0) metrics.push_back(metric);
  }
  return metrics;
}

int jobs(const Arguments& arguments) {
  const int given = arguments["jobs"].as<int>();
  if (given < 0 || given > kMostJobs) {
    throw UsageError(fmt::format("--jobs: expected 1 to {}, or 0 for all cores, got '{}'", kMostJobs, given));
  }
  return given > 0 ? given : std::max(1, static_cast<int>(std::thread::hardware_concurrency()));
}

scenario::SeedList seed_list(const Arguments& arguments) { return arguments["seeds"].as<Seeds>().list; }

scenario::SeedList seed_list(const Arguments& arguments, std::uint64_t most) {
  scenario::SeedList seeds = seed_list(arguments);
  if (seeds.count() > most) {
    throw UsageError(fmt::format("--seeds: expected at most {} seeds, got {}", most, line(seeds)));
  }
  return seeds;
}

void Tally::add(const scenario::RunResult& run) {
  ++done_;
  if (run.verdict == scenario::Verdict::kViolated) ++violated_;
}

void Tally::show() { progress_.update(done_, violated_ > 0 ? fmt::format("{} failed", violated_.load()) : ""); }

scenario::SweepResult sweep_all(const scenario::Scenario& scenario, const scenario::SeedList& seeds,
                                const Arguments& arguments, Tally& tally) {
  watch_for_interrupt();
  const auto keep_going = [&tally] {
    tally.show();
    return !interrupted();
  };
  return scenario::sweep(scenario, seeds.ranges(), jobs(arguments),
                         {.shuffle_ties = flag(arguments, "shuffle-ties"), .keep_going = keep_going},
                         [&](const scenario::RunResult& run) { tally.add(run); });
}

}  // namespace kraftsim::cli
