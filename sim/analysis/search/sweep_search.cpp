// A saved result has the number of its grid point, and the run as in sim/analysis/experiment/kept_runs.hpp.
// Each run is saved at once, because it can have taken minutes and joining would not make it smaller.
#include "sim/analysis/search/sweep_search.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "sim/analysis/experiment/kept_runs.hpp"
#include "sim/analysis/experiment/sweep_runner.hpp"
#include "sim/analysis/search/sweep_header.hpp"

namespace kraftsim::search {

namespace {

Document saved_result(std::size_t point, const scenario::RunResult& run) {
  Document result{{"point", point}};
  result["run"] = report::saved_run(run);
  return result;
}

}  // namespace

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
                         const std::string& command)
    : plan_(std::move(plan)), points_(std::move(points)), stop_at_first_(settings.stop_at_first) {
  std::vector<std::string> until;
  until.reserve(settings.until.size());
  for (const std::string& text : settings.until) until.push_back(Goal::parse(text).text());
  std::ranges::sort(until);
  set_goals(until);
  header_ = Header::of_this_build(Kind::kSweep, command, sweep_keys(plan_, points_, until));
}

SweepSearch::SweepSearch(const Header& saved)
    : plan_(saved_sweep_plan(saved)), points_(saved_points(saved, plan_)), header_(saved) {
  const std::vector<std::string> until = saved_goals(saved);
  saved.with_json([&](const Document&) { set_goals(until); });
}

void SweepSearch::set_goals(const std::vector<std::string>& until) {
  std::vector<Goal> goals;
  goals.reserve(until.size());
  for (const std::string& text : until) goals.push_back(Goal::parse(text));
  if (!goals.empty()) precision_.emplace(std::move(goals), plan_.seeds.count());
}

std::uint64_t SweepSearch::seed_count() const { return precision_ ? precision_->seeds() : plan_.seeds.count(); }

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
  return has_stopped_ ? Pieces() : missing_of(wanted, completed_of(points_, plan_.seeds));
}

bool SweepSearch::extend() {
  if (!precision_) return false;
  std::uint64_t furthest = 0;
  for (const Piece& piece : completed_of(points_, plan_.seeds)) furthest = std::max(furthest, piece.end);
  const auto lookup = [this](const measure::Metric& metric, std::uint64_t seeds) { return samples(metric, seeds); };
  return precision_->advance(lookup, furthest);
}

std::vector<report::Side> SweepSearch::sides_upto(std::uint64_t seeds) const {
  const std::uint64_t last_seed = plan_.seeds.at(seeds - 1);
  std::vector<report::Side> sides;
  for (const report::Point& point : points_) {
    for (report::Side& side : report::sides_of(point.scenario, point.result)) {
      std::erase_if(side.runs, [&](const scenario::RunResult* run) { return run->seed > last_seed; });
      side.point = point.values;
      side.complete = side.runs.size() == seeds;
      sides.push_back(std::move(side));
    }
  }
  return sides;
}

std::vector<measure::SamplesByRun> SweepSearch::samples(const measure::Metric& metric, std::uint64_t seeds) const {
  std::vector<measure::SamplesByRun> sides;
  std::vector<scenario::Coordination> modes;  // of the sides
  std::vector<scenario::Coordination> measured;
  for (const report::Side& side : sides_upto(seeds)) {
    modes.push_back(side.coordination);
    measure::SamplesByRun& runs = sides.emplace_back();
    for (const scenario::RunResult* run : side.runs) {
      if (!runs.emplace_back(report::samples_of(metric, run->measures).observed).empty())
        measured.push_back(side.coordination);
    }
  }
  for (std::size_t i = sides.size(); i-- > 0;) {
    if (std::ranges::find(measured, modes[i]) == measured.end())
      sides.erase(sides.begin() + static_cast<std::ptrdiff_t>(i));
  }
  return sides;
}

std::optional<external::EngineError> SweepSearch::run(const Pieces& pieces, const Execution& execution) {
  std::vector<const scenario::Scenario*> scenarios;
  scenarios.reserve(points_.size());
  for (const report::Point& point : points_) scenarios.push_back(&point.scenario);
  bool has_violation = false;
  const auto on_run = [&](std::size_t point, const scenario::RunResult& run) {
    const bool has_failed = run.verdict == scenario::Verdict::kViolated;
    has_violation = has_violation || has_failed;
    if (execution.keeps_unsaved) unsaved_.push_back(saved_result(point, run));
    execution.on_step({.count = 1, .failed = has_failed ? 1U : 0U, .is_saved_at_once = true});
  };
  const report::Stop stop = run_pieces(
      scenarios, plan_.seeds.ranges(), pieces,
      {.jobs = execution.jobs,
       .options = {.shuffle_ties = plan_.shuffle_ties, .fail_fast = stop_at_first_, .keep_going = execution.keep_going},
       .on_run = on_run,
       .on_batch = [this](const Piece& batch, scenario::SweepResult result) {
         add_runs(points_[batch.point], std::move(result.runs));
       }});
  has_stopped_ = stop_at_first_ && has_violation && !stop.interrupted;
  return stop.engine_error;
}

std::vector<Document> SweepSearch::take_unsaved() { return std::exchange(unsaved_, {}); }

void SweepSearch::save(const ResultReader& add) const {
  for (std::size_t point = 0; point < points_.size(); ++point) {
    for (const scenario::RunResult& run : points_[point].result.runs) add(saved_result(point, run));
  }
}

void SweepSearch::restore(const SavedResults& results) {
  const std::vector<std::string> lacking = not_recorded(header_);
  std::vector<std::vector<scenario::RunResult>> runs(points_.size());
  results([&](Document result) {
    const auto point = result.at("point").get<std::size_t>();
    if (point >= runs.size()) throw std::runtime_error(fmt::format("this sweep has no grid point {}", point));
    scenario::RunResult run = report::parse_run(std::move(result.at("run")));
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
