// Under "plan", the header has what determines the runs. Files are of the same swarm if their plans are equal.
#include "sim/cli/swarm_results.hpp"

#include <fmt/format.h>

#include <cstdio>

#include "sim/cli/common.hpp"
#include "sim/experiment/kept_runs.hpp"
#include "sim/swarm/saved_part.hpp"

namespace kraftsim::cli {
namespace {

scenario::Document swarm_header(const report::SwarmFacts& facts, const std::string& generator,
                                const scenario::SwarmParts& parts) {
  const scenario::SwarmResult empty = parts.sum();
  scenario::Document json = ResultsOrigin::of_this_build(ResultsKind::kSwarm).header();
  json["plan"] = {{"seeds", saved_seeds(parts.seeds())},
                  {"stop_at_first", parts.stops_at_first()},
                  {"coordination", line(empty.coordination)},
                  {"engine", line(empty.engine)},
                  {"release", empty.release},
                  {"engine_release", facts.engine_release},
                  {"allow_known_bugs", empty.allow_known_bugs},
                  {"of_file", empty.of_file},
                  {"generator", generator}};
  if (!facts.engine_program.empty()) json["plan"]["engine_program"] = facts.engine_program;
  if (!facts.upgrade_from.empty()) json["plan"]["upgrade_from"] = facts.upgrade_from;
  json["kafka_home_argument"] = facts.kafka_home_argument;
  json["file_arguments"] = facts.file_arguments;
  json["notes"] = facts.notes;
  return json;
}

MergedSwarm parse_swarm_header(const scenario::Document& json) {
  const scenario::Document& plan = json.at("plan");
  scenario::SwarmResult empty;
  empty.coordination = scenario::mode_named(plan.at("coordination").get<std::string>());
  empty.engine = scenario::swarm_engine_named(plan.at("engine").get<std::string>());
  plan.at("release").get_to(empty.release);
  plan.at("allow_known_bugs").get_to(empty.allow_known_bugs);
  plan.at("of_file").get_to(empty.of_file);
  report::SwarmFacts facts;
  facts.seeds = parse_saved_seeds(plan.at("seeds"));
  facts.is_merged = true;
  plan.at("engine_release").get_to(facts.engine_release);
  facts.engine_program = plan.value("engine_program", "");
  facts.upgrade_from = plan.value("upgrade_from", std::vector<std::string>());
  json.at("kafka_home_argument").get_to(facts.kafka_home_argument);
  json.at("file_arguments").get_to(facts.file_arguments);
  json.at("notes").get_to(facts.notes);
  return {facts, scenario::SwarmParts(facts.seeds, empty, plan.at("stop_at_first").get<bool>())};
}

std::string read_swarm_plan(const std::string& path) {
  std::string plan;
  read_header(path, [&](const scenario::Document& json) { plan = one_line(json.at("plan")); });
  return plan;
}

void expect_same_swarm(const std::string& path, const std::string& plan) {
  if (read_swarm_plan(path) == plan) return;
  throw OutputError(
      fmt::format("'{}' holds results of another swarm: the scenario, --seeds or another option differs", path));
}

ResultReader part_reader(scenario::SwarmParts& parts) {
  return [&parts](std::string_view text) { parts.add(scenario::parse_part(report::without_checksum(text))); };
}

ResultsFile open_swarm_file(const OutputFile& file, const scenario::Document& header, scenario::SwarmParts& parts) {
  const auto expect_same_plan = [&](const std::string& path) { expect_same_swarm(path, one_line(header.at("plan"))); };
  return {file, header, expect_same_plan, part_reader(parts)};
}

}  // namespace

SwarmResultsFile::SwarmResultsFile(const OutputFile& file, const report::SwarmFacts& facts,
                                   const std::string& generator, scenario::SwarmParts& parts)
    : unsaved_(parts), file_(open_swarm_file(file, swarm_header(facts, generator, parts), parts)) {}

void SwarmResultsFile::flush() {
  for (const scenario::SwarmPart& part : unsaved_.take()) file_.append(report::with_checksum(part_text(part)));
}

MergedSwarm merge_swarm_files(const std::vector<std::string>& paths) {
  std::optional<MergedSwarm> merged;
  read_header(paths.front(), [&](const scenario::Document& json) { merged = parse_swarm_header(json); });
  const std::string plan = read_swarm_plan(paths.front());
  for (const std::string& path : paths) {
    expect_same_origin(paths.front(), path);
    expect_same_swarm(path, plan);
    read_results(path, part_reader(merged.value().parts));
  }
  return merged.value();
}

void print_swarm(const report::SwarmFacts& facts, const scenario::SwarmResult& result, const Arguments& arguments,
                 const std::optional<OutputFile>& junit) {
  print(format(arguments) == Format::kJson
            ? report::swarm_json(report::this_build(), facts, result)
            : report::swarm_text(report::this_build(), facts, result, text_options(arguments)));
  if (junit) junit->write(report::swarm_junit(facts, result));
  if (is_under_github_actions()) std::fputs(report::swarm_annotations(facts, result).c_str(), stderr);
}

}  // namespace kraftsim::cli
