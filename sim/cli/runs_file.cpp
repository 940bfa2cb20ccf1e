// A line that a killed writer left incomplete is ignored; any other line that cannot be read is an error.
#include "sim/cli/runs_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <stdexcept>

#include "core/base/digest.hpp"
#include "sim/experiment/kept_format1.hpp"
#include "sim/experiment/kept_runs.hpp"
#include "sim/report/build.hpp"
#include "sim/support/document.hpp"
#include "sim/support/shell_word.hpp"
#include "sim/support/text_file.hpp"

namespace kraftsim::cli {
namespace {

using scenario::Document;

/// Marks the setting that --kafka-home made. Its directory is stored apart, because shards may use different paths.
constexpr const char* kOfKafkaHome = "kafka_home";

struct RunsHeader {
  int format = report::kKeptFormat;
  std::string build;      // "0.1.0 b66ebc8e770b"
  std::string simulator;  // report::simulator_id(); in format 1, the build
  Plan plan;
  std::vector<std::string> scenario_hashes;  // by point; they cover profiles and checkpoints. Not in format 1
  std::vector<std::string> recorded;
};

RunsHeader header_of(const Plan& plan, const std::vector<Point>& points) {
  const report::Build build = report::this_build();
  RunsHeader header{.build = fmt::format("{} {}", build.version, build.commit),
                    .simulator = report::simulator_id(),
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
  Document seeds = Document::array();  // the first and last seed of each range
  for (const scenario::SeedRange& range : plan.seeds.ranges()) seeds.insert(seeds.end(), {range.first, range.last});
  return {{"text", plan.text},
          {"set", std::move(settings)},
          {"grid", std::move(grid)},
          {"coordination", plan.coordination ? Document(line(*plan.coordination)) : Document()},
          {"shuffle_ties", plan.shuffle_ties},
          {"seeds", std::move(seeds)}};
}

std::string one_line(const Document& json) { return json.dump(-1, ' ', false, Document::error_handler_t::replace); }

std::string header_line(const RunsHeader& header) {
  Document json{{"format", header.format},
                {"kraftsim", header.build},
                {"simulator", header.simulator},
                {"path", header.plan.path}};
  json.update(plan_json(header.plan));
  for (const scenario::Override& set : header.plan.settings) {
    if (set.kafka_home) json[kOfKafkaHome] = *set.kafka_home;
  }
  json["scenario_hashes"] = header.scenario_hashes;
  json["recorded"] = header.recorded;
  return one_line(json) + '\n';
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

RunsHeader parse_header(std::string_view text) {
  const Document json = scenario::parse_document(text);
  RunsHeader header;
  header.format = json.value("format", 1);
  header.build = json.at("kraftsim");
  if (header.format < 1 || header.format > report::kKeptFormat) {
    throw std::runtime_error(fmt::format("kraftsim {} wrote format {}, and this kraftsim reads formats 1 to {}",
                                         header.build, header.format, report::kKeptFormat));
  }
  if (header.format == 1) {
    header.simulator = header.build;
    header.recorded = report::recorded_in_format1();
  } else {
    header.simulator = json.at("simulator");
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
  const Document& seeds = json.at("seeds");
  std::vector<scenario::SeedRange> ranges;
  for (std::size_t i = 0; i == 0 || i < seeds.size(); i += 2) {
    ranges.push_back({seeds.at(i), seeds.at(i + 1)});
    if (ranges.back().first > ranges.back().last) throw std::runtime_error("the first seed is larger than the last");
  }
  plan.seeds = scenario::SeedList::of(std::move(ranges));
  return header;
}

/// Calls `parse` and turns what it throws into an error with file and line.
template <class Parse> auto at_line(const std::string& path, std::size_t number, Parse parse) {
  const auto error = [&](std::string_view reason) {
    return OutputError(fmt::format("{}:{}: expected {} written by 'kraftsim sweep --save': {}", path, number,
                                   number == 1 ? "a header" : "a run", reason));
  };
  try {
    return parse();
  } catch (const Document::exception&) {
    throw error("found other content");
  } catch (const std::exception& failure) {
    throw error(failure.what());
  }
}

void expect_read(const std::string& path, const std::string& error) {
  if (!error.empty()) throw OutputError(fmt::format("'{}' cannot be read: {}", path, error));
}

RunsHeader read_header(const std::string& path) {
  std::optional<RunsHeader> header;
  expect_read(path, scenario::read_lines(path, [&](std::string_view text, bool) {
                header = at_line(path, 1, [&] { return parse_header(text); });
                return false;
              }));
  if (!header) expect_read(path, "it is empty");
  return *header;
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

enum class LastLine : std::uint8_t { kComplete, kLacksLineBreak, kTruncated };

LastLine read_runs(const std::string& path, const RunsHeader& header, std::vector<Point>& points) {
  const std::vector<std::string> not_recorded = not_recorded_in(header);
  std::vector<std::vector<scenario::RunResult>> runs(points.size());
  const auto add = [&](std::string_view text) {
    std::size_t point = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), point);
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    if (error != std::errc() || point >= points.size() || !text.starts_with(' ')) {
      throw std::runtime_error("it does not start with the number of a grid point");
    }
    scenario::RunResult run = report::kept_run(text.substr(1), header.format);
    if (!header.plan.seeds.contains(run.seed)) {
      throw std::runtime_error(fmt::format("seed {} is not part of this sweep", run.seed));
    }
    run.measures.not_recorded = not_recorded;
    runs[point].push_back(std::move(run));
  };
  LastLine last = LastLine::kComplete;
  std::size_t number = 0;
  expect_read(path, scenario::read_lines(path, [&](std::string_view text, bool complete) {
                if (!complete) last = LastLine::kLacksLineBreak;
                text = text.substr(0, text.find_last_not_of(" \t\r") + 1);
                if (++number == 1 || text.empty()) return true;
                try {
                  at_line(path, number, [&] { add(text); });
                } catch (const OutputError&) {
                  if (complete) throw;
                  last = LastLine::kTruncated;
                }
                return true;
              }));
  for (std::size_t i = 0; i < points.size(); ++i) add_runs(points[i], std::move(runs[i]));
  return last;
}

}  // namespace

RunsFile::RunsFile(const OutputFile& file, const Plan& plan, std::vector<Point>& points) : file_(file) {
  const RunsHeader ours = header_of(plan, points);
  if (!file.has_content()) {
    file.write(header_line(ours));
    return;
  }
  const std::string path = file.path().string();
  const RunsHeader theirs = read_header(path);
  if (theirs.simulator != ours.simulator || theirs.format != ours.format) {
    throw OutputError(fmt::format(
        "'{}' holds results of a different simulator (kraftsim {}; this is {}), which cannot be mixed with new ones. "
        "The file is unchanged.\nto report on it: kraftsim merge {}\nto run the sweep again: name a new file with "
        "--save",
        path, theirs.build, ours.build, scenario::shell_word(path)));
  }
  expect_same_sweep(path, theirs, ours);
  switch (read_runs(path, theirs, points)) {
    case LastLine::kComplete: break;
    case LastLine::kLacksLineBreak: file.write("\n"); break;
    case LastLine::kTruncated: file.drop_incomplete_line(); break;
  }
}

void RunsFile::add(std::size_t point, const scenario::RunResult& run) {
  try {
    if (error_.empty()) file_.write(fmt::format("{} {}\n", point, report::kept_text(run)));
  } catch (const OutputError& error) {
    error_ = error.what();
  }
}

void RunsFile::close() const {
  if (!error_.empty()) throw OutputError(error_);
}

MergedRuns merge_files(const std::vector<std::string>& paths) {
  const RunsHeader first = read_header(paths.front());
  MergedRuns merged{.plan = first.plan,
                    .points = points_to_report(first),
                    .recorded_by = first.simulator == report::simulator_id() ? "" : first.build,
                    .not_recorded = not_recorded_in(first)};
  for (std::size_t i = 0; i < std::min(first.scenario_hashes.size(), merged.points.size()); ++i) {
    const std::string& hash = first.scenario_hashes[i];
    std::from_chars(hash.data(), hash.data() + hash.size(), merged.points[i].scenario.hash, 16);
  }
  for (const std::string& path : paths) {
    const RunsHeader header = read_header(path);
    if (header.simulator != first.simulator) {
      throw OutputError(
          fmt::format("'{}' (kraftsim {}) and '{}' (kraftsim {}) hold results of different simulators, "
                      "which cannot be mixed",
                      paths.front(), first.build, path, header.build));
    }
    expect_same_sweep(path, header, first);
    read_runs(path, header, merged.points);
  }
  return merged;
}

}  // namespace kraftsim::cli
