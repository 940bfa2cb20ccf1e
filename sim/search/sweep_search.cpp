// A saved line starts with the number of its grid point; sim/experiment/kept_runs.hpp defines the rest.
// Each run is saved at once, because it can have taken minutes and joining would not make it smaller.
#include "sim/search/sweep_search.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <stdexcept>
#include <utility>

#include "sim/experiment/kept_runs.hpp"
#include "sim/experiment/sweep_runner.hpp"
#include "sim/search/sweep_header.hpp"

namespace kraftsim::search {

scenario::OptionTable options_of(SweepSettings& settings) {
  return {{.flag = "until",
           .target = &settings.until,
           .value_name = "GOAL",
           .help = "add seeds until a quantile is known to a precision, such as controller_failover=5% for the median "
                   "or \"commit_latency p99=10%\"; may be repeated",
           .is_repeated = true},
          scenario::stop_at_first_option(settings.stop_at_first)};
}

SweepSearch::SweepSearch(report::Plan plan, std::vector<report::Point> points, const SweepSettings& settings,
                         std::vector<scenario::SeedRange> order)
    : plan_(std::move(plan)),
      points_(std::move(points)),
      order_(order.empty() ? plan_.seeds.ranges() : std::move(order)),
      stop_at_first_(settings.stop_at_first) {
  std::vector<std::string> until;
  until.reserve(settings.until.size());
  for (const std::string& text : settings.until) until.push_back(Goal::parse(text).text());
  std::ranges::sort(until);
  set_goals(until);
  header_ = sweep_header(plan_, points_, until);
}

SweepSearch::SweepSearch(const Header& saved)
    : plan_(saved_sweep_plan(saved)),
      points_(saved_points(saved, plan_)),
      order_(plan_.seeds.ranges()),
      header_(saved) {
  const std::vector<std::string> until = saved_goals(saved);
  saved.with_json([&](const Document&) { set_goals(until); });
}

void SweepSearch::set_goals(const std::vector<std::string>& until) {
  std::vector<Goal> goals;
  goals.reserve(until.size());
  for (const std::string& text : until) goals.push_back(Goal::parse(text));
  if (!goals.empty()) precision_.emplace(std::move(goals), most_seeds());
}

std::uint64_t SweepSearch::most_seeds() const {
  std::uint64_t seeds = 0;
  for (const scenario::SeedRange& range : order_) seeds += range.count();
  return seeds;
}

std::uint64_t SweepSearch::seed_count() const { return precision_ ? precision_->seeds() : most_seeds(); }

std::uint64_t SweepSearch::count(const Pieces& pieces) const {
  std::uint64_t runs = 0;
  for (const Piece& piece : pieces) runs += piece.count() * points_.at(piece.point).scenario.coordination.size();
  return runs;
}

Pieces SweepSearch::planned(report::Shard shard) const {
  if (precision_ && shard.of > 1) {
    throw scenario::OptionError("until",
                                "expected no shard, because the precision depends on the results of all seeds");
  }
  return shard_of(points_.size(), seed_count(), shard);
}

Pieces SweepSearch::missing(const Pieces& wanted) const {
  return has_stopped_ ? Pieces() : missing_of(wanted, completed());
}

bool SweepSearch::extend() {
  if (!precision_) return false;
  std::uint64_t furthest = 0;
  for (const Piece& piece : completed()) furthest = std::max(furthest, piece.end);
  const auto lookup = [this](const measure::Metric& metric, std::uint64_t seeds) { return samples(metric, seeds); };
  return precision_->advance(lookup, furthest);
}

std::vector<measure::SamplesByRun> SweepSearch::samples(const measure::Metric& metric, std::uint64_t seeds) const {
  const std::uint64_t last_seed = plan_.seeds.at(seeds - 1);
  std::vector<measure::SamplesByRun> sides;
  std::vector<scenario::Coordination> modes;  // of the sides
  std::vector<scenario::Coordination> measured;
  for (const report::Point& point : points_) {
    for (const report::Side& side : report::sides_of(point.scenario, point.result)) {
      modes.push_back(side.coordination);
      measure::SamplesByRun& runs = sides.emplace_back();
      for (const scenario::RunResult* run : side.runs) {
        if (run->seed > last_seed) break;
        if (!runs.emplace_back(report::samples_of(metric, run->measures).observed).empty()) {
          measured.push_back(side.coordination);
        }
      }
    }
  }
  for (std::size_t i = sides.size(); i-- > 0;) {
    if (std::ranges::find(measured, modes[i]) == measured.end())
      sides.erase(sides.begin() + static_cast<std::ptrdiff_t>(i));
  }
  return sides;
}

void SweepSearch::keep(const Piece& batch, scenario::SweepResult result) {
  add_runs(points_[batch.point], std::move(result.runs));
}

std::optional<external::EngineError> SweepSearch::run(const Pieces& pieces, const Execution& execution) {
  std::vector<const scenario::Scenario*> scenarios;
  scenarios.reserve(points_.size());
  for (const report::Point& point : points_) scenarios.push_back(&point.scenario);
  bool has_violation = false;
  const auto on_run = [&](std::size_t point, const scenario::RunResult& run) {
    const bool has_failed = run.verdict == scenario::Verdict::kViolated;
    has_violation = has_violation || has_failed;
    if (execution.keeps_unsaved) unsaved_.push_back(fmt::format("{} {}", point, report::kept_text(run)));
    execution.on_step({.count = 1, .failed = has_failed ? 1U : 0U, .is_saved_at_once = true});
  };
  const report::Stop stop = run_pieces(
      scenarios, order_, pieces,
      {.jobs = execution.jobs,
       .options = {.shuffle_ties = plan_.shuffle_ties, .fail_fast = stop_at_first_, .keep_going = execution.keep_going},
       .on_run = on_run,
       .on_batch = [this](const Piece& batch, scenario::SweepResult result) { keep(batch, std::move(result)); }});
  has_stopped_ = stop_at_first_ && has_violation && !stop.interrupted;
  return stop.engine_error;
}

std::vector<std::string> SweepSearch::take_unsaved() { return std::exchange(unsaved_, {}); }

void SweepSearch::restore(const Header& header, const SavedLines& lines) {
  const std::vector<std::string> lacking = not_recorded(header);
  std::vector<std::vector<scenario::RunResult>> runs(points_.size());
  lines([&](std::string_view text) {
    std::size_t point = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), point);
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    if (error != std::errc() || point >= runs.size() || !text.starts_with(' ')) {
      throw std::runtime_error("it does not start with the number of a grid point");
    }
    scenario::RunResult run = report::kept_run(text.substr(1), header.format);
    if (!plan_.seeds.contains(run.seed) ||
        std::ranges::count(points_[point].scenario.coordination, run.coordination) == 0) {
      throw std::runtime_error(fmt::format("seed {} is not part of this sweep", run.seed));
    }
    run.measures.not_recorded = lacking;
    runs[point].push_back(std::move(run));
  });
  for (std::size_t i = 0; i < points_.size(); ++i) add_runs(points_[i], std::move(runs[i]));
}

}  // namespace kraftsim::search
