// A line starts with the number of its grid point; sim/experiment/kept_runs.hpp defines the rest.
#include "sim/cli/runs_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <stdexcept>

#include "core/base/digest.hpp"
#include "sim/experiment/kept_format1.hpp"
#include "sim/experiment/kept_runs.hpp"
#include "sim/report/build.hpp"

namespace kraftsim::cli {
namespace {

using scenario::Document;

/// Marks the setting that --kafka-home made. Its directory is stored apart, because shards may use different paths.
constexpr const char* kOfKafkaHome = "kafka_home";

struct RunsHeader {
  ResultsOrigin origin;
  Plan plan;
  std::vector<std::string> scenario_hashes;  // by point; they cover profiles and checkpoints. Not in format 1
  std::vector<std::string> recorded;
};

RunsHeader header_of(const Plan& plan, const std::vector<Point>& points) {
  RunsHeader header{.origin = ResultsOrigin::of_this_build(ResultsKind::kSweep),
                    .plan = plan,
                    .scenario_hashes = {},
                    .recorded = report::recorded_names()};
  for (const Point& point : points) header.scenario_hashes.push_back(kraft::hex(point.scenario.hash));
  return header;
}

/// Everything that determines the runs. The path of the scenario does not.
Document plan_json(const Plan& plan) {
  Document settings = Document::array();
  for (const scenario::Override& set : plan.settings) {
    settings.push_back(Document::array({set.pointer, set.value}));
    if (set.kafka_home) settings.back().push_back(kOfKafkaHome);
  }
  Document grid = Document::array();
  for (const Axis& axis : plan.grid) grid.push_back(Document::array({axis.pointer, axis.values}));
  return {{"text", plan.text},
          {"set", std::move(settings)},
          {"grid", std::move(grid)},
          {"coordination", plan.coordination ? Document(line(*plan.coordination)) : Document()},
          {"shuffle_ties", plan.shuffle_ties},
          {"seeds", saved_seeds(plan.seeds)}};
}

Document header_json(const RunsHeader& header) {
  Document json = header.origin.header();
  json["path"] = header.plan.path;
  json.update(plan_json(header.plan));
  for (const scenario::Override& set : header.plan.settings) {
    if (set.kafka_home) json[kOfKafkaHome] = *set.kafka_home;
  }
  json["scenario_hashes"] = header.scenario_hashes;
  json["recorded"] = header.recorded;
  return json;
}

/// Format 1 stores the position in this list.
scenario::Coordination saved_coordination(const Document& saved) {
  using enum scenario::Coordination;
  int position = 0;
  for (const scenario::Coordination mode : {kKraft, kZookeeper, kMigration}) {
    if (saved == position++ || saved == line(mode)) return mode;
  }
  throw std::runtime_error(fmt::format("expected kraft, zookeeper or migration, found {}", saved.dump()));
}

void parse_header(const Document& json, RunsHeader& header) {
  if (header.origin.format == 1) {
    header.recorded = report::recorded_in_format1();
  } else {
    json.at("scenario_hashes").get_to(header.scenario_hashes);
    json.at("recorded").get_to(header.recorded);
  }
  Plan& plan = header.plan;
  plan.path = json.at("path");
  plan.text = json.at("text");
  for (const Document& set : json.at("set")) {
    plan.settings.push_back({set.at(0), set.at(1)});
    if (set.back() == kOfKafkaHome && set.size() > 2) {
      plan.settings.back().kafka_home = json.at(kOfKafkaHome).get<std::string>();
    }
  }
  for (const Document& axis : json.at("grid")) plan.grid.push_back({axis.at(0), axis.at(1)});
  if (!json.at("coordination").is_null()) plan.coordination = saved_coordination(json.at("coordination"));
  plan.shuffle_ties = json.at("shuffle_ties");
  plan.seeds = parse_saved_seeds(json.at("seeds"));
}

RunsHeader read_runs_header(const std::string& path) {
  RunsHeader header;
  header.origin = read_origin(path);
  read_header(path, [&](const Document& json) { parse_header(json, header); });
  return header;
}

std::vector<std::string> not_recorded_in(const RunsHeader& header) {
  std::vector<std::string> names = report::recorded_names();
  std::erase_if(names, [&](const std::string& name) { return std::ranges::count(header.recorded, name) > 0; });
  return names;
}

void expect_same_sweep(const std::string& path, const RunsHeader& found, const RunsHeader& expected) {
  if (one_line(plan_json(found.plan)) != one_line(plan_json(expected.plan))) {
    throw OutputError(
        fmt::format("'{}' holds results of another sweep: the scenario, --seeds or another option differs", path));
  }
  if (found.scenario_hashes != expected.scenario_hashes) {
    throw OutputError(
        fmt::format("'{}' holds results of another sweep: the scenario's profile or checkpoint differs", path));
  }
}

/// A report needs neither profile nor checkpoint. Format 1 lacks the scenario's hash, which covers both, so they are
/// read if they are there.
std::vector<Point> points_to_report(const RunsHeader& header) {
  try {
    return points_of(header.plan, /*side_files=*/header.scenario_hashes.empty());
  } catch (const scenario::ScenarioError&) {  // an error that is not about a side file is thrown again
    return points_of(header.plan, /*side_files=*/false);
  }
}

using RunsByPoint = std::vector<std::vector<scenario::RunResult>>;

/// Collects the runs of a file with this header. Both arguments must outlive the reader.
ResultReader run_reader(const RunsHeader& header, RunsByPoint& runs) {
  return [&header, &runs, not_recorded = not_recorded_in(header)](std::string_view text) {
    std::size_t point = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), point);
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    if (error != std::errc() || point >= runs.size() || !text.starts_with(' ')) {
      throw std::runtime_error("it does not start with the number of a grid point");
    }
    scenario::RunResult run = report::kept_run(text.substr(1), header.origin.format);
    if (!header.plan.seeds.contains(run.seed)) {
      throw std::runtime_error(fmt::format("seed {} is not part of this sweep", run.seed));
    }
    run.measures.not_recorded = not_recorded;
    runs[point].push_back(std::move(run));
  };
}

}  // namespace

ResultsFile open_runs_file(const OutputFile& file, const Plan& plan, std::vector<Point>& points) {
  RunsHeader header = header_of(plan, points);
  RunsByPoint runs(points.size());
  ResultReader add;
  const auto expect_same_plan = [&](const std::string& path) {
    RunsHeader theirs = read_runs_header(path);
    expect_same_sweep(path, theirs, header);
    header = std::move(theirs);
    add = run_reader(header, runs);
  };
  ResultsFile opened(file, header_json(header), expect_same_plan, [&](std::string_view text) { add(text); });
  for (std::size_t i = 0; i < points.size(); ++i) add_runs(points[i], std::move(runs[i]));
  return opened;
}

std::string run_line(std::size_t point, const scenario::RunResult& run) {
  return fmt::format("{} {}", point, report::kept_text(run));
}

MergedRuns merge_files(const std::vector<std::string>& paths) {
  const RunsHeader first = read_runs_header(paths.front());
  MergedRuns merged{.plan = first.plan,
                    .points = points_to_report(first),
                    .recorded_by = first.origin.simulator == report::simulator_id() ? "" : first.origin.build,
                    .not_recorded = not_recorded_in(first)};
  for (std::size_t i = 0; i < std::min(first.scenario_hashes.size(), merged.points.size()); ++i) {
    const std::string& hash = first.scenario_hashes[i];
    std::from_chars(hash.data(), hash.data() + hash.size(), merged.points[i].scenario.hash, 16);
  }
  RunsByPoint runs(merged.points.size());
  for (const std::string& path : paths) {
    expect_same_origin(paths.front(), path);
    const RunsHeader header = read_runs_header(path);
    expect_same_sweep(path, header, first);
    read_results(path, run_reader(header, runs));
  }
  for (std::size_t i = 0; i < runs.size(); ++i) add_runs(merged.points[i], std::move(runs[i]));
  return merged;
}

}  // namespace kraftsim::cli
