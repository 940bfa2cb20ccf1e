// Files are of the same exploration if their plans are equal, including the number of placements of each run.
#include "sim/cli/exploration_results.hpp"

#include <fmt/format.h>

#include "sim/cli/common.hpp"
#include "sim/experiment/kept_runs.hpp"
#include "sim/explore/saved.hpp"

namespace kraftsim::cli {
namespace {

void expect_same_exploration(const std::string& path, const explore::Plan& plan) {
  bool is_same = false;
  read_header(path, [&](const scenario::Document& json) { is_same = json.at("plan") == saved_plan(plan); });
  if (is_same) return;
  throw OutputError(
      fmt::format("'{}' holds results of another exploration: the scenario, --seeds or another option differs", path));
}

ResultReader exploration_part_reader(explore::Parts& parts) {
  return [&parts](std::string_view text) { parts.add(explore::parse_part(report::without_checksum(text))); };
}

scenario::Document exploration_header(const explore::Plan& plan, const std::string& command) {
  scenario::Document json = ResultsOrigin::of_this_build(ResultsKind::kExploration).header();
  json["plan"] = saved_plan(plan);
  json["command"] = command;
  return json;
}

}  // namespace

ExplorationFile::ExplorationFile(const OutputFile& file, const explore::Plan& plan, const std::string& command,
                                 explore::Parts& parts)
    : unsaved_(plan),
      file_(
          file, exploration_header(plan, command),
          [&](const std::string& path) { expect_same_exploration(path, plan); }, exploration_part_reader(parts)) {}

void ExplorationFile::flush() {
  for (const explore::Part& part : unsaved_.take()) file_.append(report::with_checksum(explore::part_text(part)));
}

report::exploration::Report merge_exploration_files(const std::vector<std::string>& paths) {
  explore::Plan plan;
  std::string command;
  read_header(paths.front(), [&](const scenario::Document& json) {
    plan = explore::parse_plan(json.at("plan"));
    json.at("command").get_to(command);
  });
  explore::Parts parts(plan);
  for (const std::string& path : paths) {
    expect_same_origin(paths.front(), path);
    expect_same_exploration(path, plan);
    read_results(path, exploration_part_reader(parts));
  }
  auto merged =
      report::exploration::report_of(plan, parts, {0, plan.positions()}, report::exploration::Ending::kPartsMissing);
  merged.command = command;
  return merged;
}

void print_exploration(const report::exploration::Report& report, const Arguments& arguments,
                       const std::optional<OutputFile>& junit, const std::optional<OutputFile>& page) {
  const report::Build build = report::this_build();
  print(format(arguments) == Format::kJson ? json(build, report)
                                           : text(build, report, report::Paint(text_options(arguments).colour)));
  if (junit) junit->write(junit_xml(report));
  if (page) page->write(report::exploration::page(build, report));
}

}  // namespace kraftsim::cli
